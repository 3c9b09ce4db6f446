import { refName, STACK_POLL_MS } from '../../../../protocol/build-summary.ts';
import type { GitSettings, GitStack, Push } from '../../../../protocol/schemas/git-stack.ts';
import { writeDuration } from '../../../../protocol/units.ts';
import { call } from '../../../api/client.ts';
import { useItem } from '../../../store/resource.ts';
import { buildText } from '../../../text/build-text.ts';
import { sourceText } from '../../../text/source-text.ts';
import { detailText, t } from '../../../text/text.ts';
import { Age } from '../../../ui/age.tsx';
import { ConfirmDialog } from '../../../ui/confirm-dialog.tsx';
import { Empty, Facts, Panel } from '../../../ui/panel.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { type Column, Table } from '../../../ui/table.tsx';
import { CopyField } from '../../builds/copy-field.tsx';
import { DialogButton } from '../../builds/dialog-button.tsx';
import { WebhookPanel } from '../../builds/webhook-panel.tsx';
import { pushLink } from '../display.ts';
import { ForgePanel } from '../previews/forge-panel.tsx';
import { CommitId, PushStatus } from './push-status.tsx';

export const useGitStack = (group: string) => useItem('getGitStack', { params: { group }, topics: ['apps'] });

export const pollingText = ({ pollIntervalMs = STACK_POLL_MS }: GitSettings): string =>
  pollIntervalMs === 0 ? sourceText('noPolling') : sourceText('polling', { interval: writeDuration(pollIntervalMs) });

/** Shows the pushes, the repository and the webhook of a git stack. A preview takes its settings from its parent. */
export function RepositoryPanels({ name, isPreview }: { readonly name: string; readonly isPreview: boolean }) {
  return (
    <ResourceView of={useGitStack(name)}>
      {(git) => (
        <>
          <PushesPanel git={git} />
          {!isPreview && (
            <div class="grid">
              <SettingsPanel git={git} />
              <div class="stack">
                <StackWebhook group={name} />
                <ForgePanel group={name} />
              </div>
            </div>
          )}
        </>
      )}
    </ResourceView>
  );
}

function PushesPanel({ git: { name, pushes } }: { readonly git: GitStack }) {
  const columns: readonly Column<Push>[] = [
    {
      label: sourceText('commit'),
      cell: ({ id, commit, subject }) => (
        <a class="wrap" href={pushLink(name, id)}>
          <CommitId commit={commit} /> {subject}
        </a>
      ),
    },
    { label: t('column.state'), cell: (push) => <PushStatus push={push} /> },
    { label: buildText('trigger'), cell: ({ trigger }) => sourceText(`trigger.${trigger}`) },
    { label: t('column.created'), cell: ({ createdAt }) => <Age at={createdAt} /> },
    { label: t('column.detail'), cell: (push) => <span class="wrap">{detailText(push).split('\n')[0] || '–'}</span> },
  ];
  return (
    <Panel title={sourceText('pushes')} isFlush>
      {pushes.length === 0 ? (
        <Empty title={sourceText('noPushes')} />
      ) : (
        <Table caption={sourceText('pushes')} columns={columns} items={pushes} keyOf={({ id }) => id} />
      )}
    </Panel>
  );
}

function SettingsPanel({ git: { name, settings, head, allowed } }: { readonly git: GitStack }) {
  const { url, branch, auth, composeFiles = [] } = settings;
  const facts = [
    [buildText('git'), url],
    [buildText('branch'), branch ?? (head ? refName(head.ref) : sourceText('defaultBranch'))],
    [buildText('auth'), buildText(`auth.${auth?.type ?? 'none'}`)],
    [buildText('authSecret'), auth?.secret],
    [sourceText('composeFiles'), composeFiles.join(', ')],
    [buildText('trigger.poll'), pollingText(settings)],
    [sourceText('allowed'), allowed.join(', ')],
  ] as const;
  const disconnect = (
    <DialogButton permission="git-stack.delete" label={sourceText('disconnect')}>
      <ConfirmDialog
        title={sourceText('disconnectTitle', { name })}
        action={sourceText('disconnect')}
        description={sourceText('disconnectHint')}
        onSubmit={() => call('disconnectStack', { params: { group: name } })}
      />
    </DialogButton>
  );
  return (
    <Panel title={sourceText('repository')} actions={disconnect}>
      <div class="stack">
        <Facts facts={facts.filter(([, value]) => value)} />
        {auth?.type === 'deploy-key' && auth.publicKey && (
          <CopyField label={buildText('keyHint')} value={auth.publicKey} />
        )}
      </div>
    </Panel>
  );
}

const StackWebhook = (params: { readonly group: string }) => (
  <WebhookPanel
    result={useItem('getStackWebhook', { params, topics: ['apps', 'builds'] })}
    permission="git-stack.set-webhook"
    enable={() => call('setStackWebhook', { params })}
    disable={() => call('deleteStackWebhook', { params })}
  />
);
