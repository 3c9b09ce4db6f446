import type { Stack } from '../../../../protocol/schemas/stacks/stack.ts';
import { sitesFirst } from '../../../../protocol/stacks/main-url.ts';
import { isDeployedFromSource, sourceAppsOf } from '../../../../protocol/stacks/stack-parts.ts';
import { linkTo } from '../../../store/link.ts';
import { canReadMesh } from '../../../store/permissions.ts';
import { forkText } from '../../../text/fork-text.ts';
import { sourceText } from '../../../text/source-text.ts';
import { stackPageText } from '../../../text/stack-page-text.ts';
import { stackText } from '../../../text/stack-text.ts';
import { teamText } from '../../../text/team-text.ts';
import { t } from '../../../text/text.ts';
import { Age } from '../../../ui/age.tsx';
import { Icon } from '../../../ui/icon.tsx';
import { IfAllowed } from '../../../ui/if-allowed.tsx';
import { PageHead } from '../../../ui/panel.tsx';
import { StackStatus } from '../../health/overview/workload-card.tsx';
import { teamOfStack, useTeams } from '../../tenancy/teams/parts.tsx';
import { ShareDialog } from '../../tenancy/teams/share-dialog.tsx';
import { canOpen } from '../../traffic/network/display.ts';
import { DialogButton } from '../builds/dialog-button.tsx';
import { formatExpiry } from './display.ts';
import { DeployHeadButton } from './git/deploy-head-button.tsx';
import { CommitId } from './git/push-status.tsx';
import { PowerButtons } from './power-buttons.tsx';

type Props = { readonly stack: Stack };

const hasPath = (url: string): boolean => /\/\/[^/]+\/./.test(url);

/** Shows a stack's state, its main URL, the deploy that runs, and its actions. An open panel has its own Restart and Stop. */
export function StackHead({ stack, hasPanel }: Props & { readonly hasPanel: boolean }) {
  const { name, git, preview, fork, deploy, expiresAt, description } = stack;
  const apps = isDeployedFromSource(stack) ? sourceAppsOf(stack) : stack.apps;
  // A whole site comes before a path of it, such as that of an API.
  const urls = apps
    .flatMap((app) => app.urls)
    .filter((url) => canOpen({}, url))
    .sort((a, b) => Number(hasPath(a)) - Number(hasPath(b)));
  const url = urls.find((each) => each.startsWith('https:')) ?? sitesFirst(urls)[0];
  return (
    <PageHead
      crumbs={
        <>
          <a href={linkTo(['stacks'])}>{t('nav.stacks')}</a> {preview && '/ '}
          {preview && <a href={linkTo(['stacks', preview.parent, 'previews'])}>{sourceText('previewOf', preview)}</a>}
        </>
      }
      title={
        <span class="row">
          {name} <StackStatus stack={stack} isBadge />
        </span>
      }
      subtitle={
        <div class="head-facts">
          {url && (
            <a href={url} target="_blank" rel="noreferrer">
              <Icon name="network" size={14} />
              {url}
            </a>
          )}
          <TeamFact stack={stack} />
          {fork && <a href={linkTo(['stacks', name, 'settings'])}>{forkText('forkOf', { source: fork.source })}</a>}
          {deploy?.commit && (
            <span>
              <Icon name="builds" size={14} />
              {git?.branch} <CommitId commit={deploy.commit} />
            </span>
          )}
          {deploy && (
            <span>
              {stackPageText('deploy', { number: deploy.number })} · <Age at={deploy.createdAt} />
            </span>
          )}
          {expiresAt && <span>{`${stackText('expires')} ${formatExpiry(stack)}`}</span>}
          {!isDeployedFromSource(stack) && <span>{stackText('noSource')}</span>}
          {!preview && description && <p class="wrap">{description}</p>}
        </div>
      }
      actions={
        <>
          {!hasPanel && !stack.bin && <PowerButtons stack={name} />}
          {!preview && (
            <DialogButton permission="owner.set" label={teamText('share')}>
              <ShareDialog stack={name} />
            </DialogButton>
          )}
          {!preview && <PrimaryAction stack={stack} />}
        </>
      }
    />
  );
}

/** Names the team of a stack, or of a preview's parent. A mesh without teams shows nothing. */
function TeamFact({ stack }: Props) {
  const { value: teams = [] } = useTeams();
  const team = teamOfStack(teams, stack.preview?.parent ?? stack.name)?.name;
  const icon = <Icon name="teams" size={14} />;
  if (team !== undefined)
    return (
      <a href={linkTo(['teams', team])}>
        {icon}
        {teamText('ofTeam', { team })}
      </a>
    );
  if (teams.length === 0 || !canReadMesh()) return null;
  return (
    <span>
      {icon}
      {teamText('noTeam')}
    </span>
  );
}

function PrimaryAction({ stack }: Props) {
  const { name, git } = stack;
  if (git) return <DeployHeadButton name={name} push={git.push} />;
  return isDeployedFromSource(stack) ? (
    <IfAllowed permission="stack.deploy">
      <a class="button primary" href={linkTo(['deploy-stack', name])}>
        {stackText('redeploy')}
      </a>
    </IfAllowed>
  ) : (
    <IfAllowed permission="app.deploy">
      <a class="button primary" href={linkTo(['deploy'], { stack: name })}>
        {stackPageText('deployApp')}
      </a>
    </IfAllowed>
  );
}
