import type { GitStack, Push } from '../../../../../protocol/schemas/stacks/git-stack.ts';
import { linkTo } from '../../../../store/link.ts';
import { useStack } from '../../../../store/lists.ts';
import { useEach } from '../../../../store/resource.ts';
import { sourceText } from '../../../../text/source-text.ts';
import { t } from '../../../../text/text.ts';
import { Age } from '../../../../ui/age.tsx';
import { Empty, PageHead } from '../../../../ui/panel.tsx';
import { ResourceView } from '../../../../ui/resource-view.tsx';
import { CancelButton } from '../../../foundation/operations/operation.tsx';
import { ProgressView } from '../../../foundation/operations/progress-view.tsx';
import { pushLink } from '../display.ts';
import { DeployHeadButton } from './deploy-head-button.tsx';
import { Commit, PushStatus } from './push-status.tsx';
import { pollingText, useGitStack } from './repository-panels.tsx';

/** Follows one push: its builds with their logs, its rollout, and then the stack's URLs. */
export function PushScreen({ name, id }: { readonly name: string; readonly id: string }) {
  const [git, stack] = [useGitStack(name), useStack(name)];
  const value = git.value && stack.value && { git: git.value, deploys: stack.value.deploys ?? [] };
  return (
    <ResourceView of={{ value, problem: git.problem ?? stack.problem }}>
      {(loaded) => {
        const push = [loaded.git.push, ...loaded.deploys].find(
          (each): each is Push => each?.id === id && !!each.trigger,
        );
        if (push !== undefined) return <PushView git={loaded.git} push={push} />;
        return (
          <Empty title={sourceText('pushGone')}>
            <a href={linkTo(['stacks', name, 'deploys'])}>{sourceText('pushes')}</a>
          </Empty>
        );
      }}
    </ResourceView>
  );
}

function PushView({ git, push }: { readonly git: GitStack; readonly push: Push }) {
  const { name, settings, push: latest = push } = git;
  const { state, operationId, confirmedBy } = push;
  const isBranch = push.ref.startsWith('refs/heads/');
  // This hook takes a list, so it makes no request while the push has no operation.
  const requests = operationId === undefined ? [] : [{ params: { operation: operationId } }];
  const [operation] = useEach('getOperation', requests, { topics: ['operations', 'apps', 'containers'] }).value ?? [];
  return (
    <>
      <PageHead
        crumbs={
          <>
            <a href={linkTo(['stacks'])}>{t('nav.stacks')}</a> / <a href={linkTo(['stacks', name])}>{name}</a>
          </>
        }
        title={
          <span class="row">
            {sourceText('pushTitle', { number: push.number, commit: push.commit.slice(0, 7) })}{' '}
            <PushStatus push={push} isBadge />
          </span>
        }
        actions={
          <>
            {operation && <CancelButton operation={operation} />}
            {latest.id === push.id ? (
              (state === 'waiting' || (state === 'failed' && isBranch)) && <DeployHeadButton name={name} push={push} />
            ) : (
              <a class="button" href={pushLink(name, latest.id)}>
                {sourceText('latestPush')}
              </a>
            )}
          </>
        }
      />
      <ProgressView stack={name} push={push} operation={operation}>
        <p class="muted">
          <Commit of={push} /> · {sourceText(`trigger.${push.trigger}`)} {push.createdBy && `(${push.createdBy})`} ·{' '}
          <Age at={push.createdAt} /> {confirmedBy && `· ${sourceText('confirmedBy', { user: confirmedBy })}`}
        </p>
        {!git.webhook.isEnabled && push.previous === undefined && isBranch && state === 'succeeded' && (
          <p class="muted">
            {pollingText(settings)} <a href={linkTo(['stacks', name, 'settings'])}>{sourceText('addWebhook')}</a>
          </p>
        )}
      </ProgressView>
    </>
  );
}
