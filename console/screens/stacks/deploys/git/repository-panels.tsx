import type { GitSettings, GitStack } from '../../../../../protocol/schemas/stacks/git-stack.ts';
import { gitSettings } from '../../../../../protocol/stacks/build-settings.ts';
import { DEFAULT_POLL_MS, refName } from '../../../../../protocol/stacks/build-summary.ts';
import { writeDuration } from '../../../../../protocol/units.ts';
import { call } from '../../../../api/client.ts';
import { linkTo } from '../../../../store/link.ts';
import { useItem } from '../../../../store/resource.ts';
import { buildText } from '../../../../text/build-text.ts';
import { sourceText } from '../../../../text/source-text.ts';
import { stackText } from '../../../../text/stack-text.ts';
import { ConfirmDialog } from '../../../../ui/confirm-dialog.tsx';
import { IfAllowed } from '../../../../ui/if-allowed.tsx';
import { Panel } from '../../../../ui/panel.tsx';
import { ResourceView } from '../../../../ui/resource-view.tsx';
import { DialogButton } from '../../builds/dialog-button.tsx';
import { SourceFacts } from '../../builds/source-facts.tsx';
import { WebhookPanel } from '../../builds/webhook-panel.tsx';
import { ForgePanel } from '../previews/forge-panel.tsx';

export const useGitStack = (stack: string) => useItem('getGitStack', { params: { stack }, topics: ['apps', 'builds'] });

export const pollingText = ({ pollIntervalMs = DEFAULT_POLL_MS }: GitSettings): string =>
  pollIntervalMs === 0 ? sourceText('noPolling') : sourceText('polling', { interval: writeDuration(pollIntervalMs) });

/** Shows the repository, the webhook and the forge of a git stack. */
export function RepositoryPanels({ name }: { readonly name: string }) {
  return (
    <ResourceView of={useGitStack(name)}>
      {(git) => (
        <div class="grid">
          <SettingsPanel git={git} />
          <div class="column">
            <WebhookPanel stack={name} webhook={git.webhook} />
            <ForgePanel stack={name} />
          </div>
        </div>
      )}
    </ResourceView>
  );
}

function SettingsPanel({ git: { name, settings, head } }: { readonly git: GitStack }) {
  const more = [
    [buildText('latestRef'), settings.branch === undefined && head && refName(head.ref)],
    [sourceText('composeFiles'), settings.composeFiles?.join(', ')],
    [buildText('trigger.poll'), pollingText(settings)],
  ] as const;
  const disconnect = (
    <DialogButton permission="git-stack.delete" label={sourceText('disconnect')}>
      <ConfirmDialog
        title={sourceText('disconnectTitle', { name })}
        action={sourceText('disconnect')}
        description={sourceText('disconnectHint')}
        onSubmit={() => call('disconnectStack', { params: { stack: name } })}
      />
    </DialogButton>
  );
  const actions = (
    <>
      <IfAllowed permission="git-stack.put">
        <a class="button" href={linkTo(['deploy-stack', name])}>
          {stackText('redeploy')}
        </a>
      </IfAllowed>
      {disconnect}
    </>
  );
  return (
    <Panel title={sourceText('repository')} actions={actions}>
      <SourceFacts source={settings} settings={{ ...gitSettings(settings), poll: '' }} more={more} />
    </Panel>
  );
}
