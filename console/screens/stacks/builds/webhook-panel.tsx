import { isAlive } from '../../../../protocol/foundation/host-status.ts';
import type { BuildWebhook, WebhookDelivery } from '../../../../protocol/schemas/stacks/build-trigger.ts';
import { refName } from '../../../../protocol/stacks/build-summary.ts';
import { publicOrigin } from '../../../../protocol/traffic/public-origin.ts';
import { call } from '../../../api/client.ts';
import { useHosts } from '../../../store/lists.ts';
import { buildText } from '../../../text/build-text.ts';
import { t } from '../../../text/text.ts';
import { Age } from '../../../ui/age.tsx';
import { ConfirmDialog } from '../../../ui/confirm-dialog.tsx';
import { ActionDialog, closeDialog, openDialog } from '../../../ui/dialog.tsx';
import { MessageText } from '../../../ui/message-text.tsx';
import { Panel } from '../../../ui/panel.tsx';
import { type Column, Table } from '../../../ui/table.tsx';
import { BuildStatus } from './build-table.tsx';
import { CopyField } from './copy-field.tsx';
import { DialogButton } from './dialog-button.tsx';

interface Props {
  readonly stack: string;
  readonly definition?: string;
  readonly webhook: BuildWebhook;
}

/** Shows the webhook of a definition or a stack, its latest deliveries, and any problem with polling. */
export function WebhookPanel(props: Props) {
  const { path, isEnabled, deliveries, pollProblem } = props.webhook;
  return (
    <>
      {pollProblem && (
        <p class="note">
          {buildText('trigger.poll')}: <MessageText of={pollProblem} />
        </p>
      )}
      <Panel title={buildText('trigger.webhook')} actions={<Actions {...props} />} isFlush>
        <div class="panel-body column-tight">
          {isEnabled && <WebhookUrl path={path} />}
          {(!isEnabled || deliveries.length === 0) && (
            <p class="muted">{buildText(isEnabled ? 'noDeliveries' : 'webhookHint')}</p>
          )}
        </div>
        {deliveries.length > 0 && (
          <Table caption={buildText('deliveries')} columns={columns()} items={deliveries} keyOf={({ id }) => id} />
        )}
      </Panel>
    </>
  );
}

function Actions({ stack, definition, webhook: { isEnabled } }: Props) {
  const set = (body: { readonly isEnabled: boolean }) =>
    call('setWebhook', { params: { stack }, body: { ...body, definition } });
  const label = buildText(isEnabled ? 'rotate' : 'enable');
  const generate = async (): Promise<void> => {
    const webhook = await set({ isEnabled: true });
    openDialog(() => <NewSecret {...webhook} />);
  };
  return (
    <>
      <DialogButton permission="webhook.set" label={label}>
        <ActionDialog title={label} action={label} isDanger={isEnabled} onSubmit={generate}>
          <p>{buildText(isEnabled ? 'rotateHint' : 'webhookHint')}</p>
        </ActionDialog>
      </DialogButton>
      {isEnabled && (
        <DialogButton permission="webhook.set" label={buildText('disable')}>
          <ConfirmDialog
            title={buildText('trigger.webhook')}
            action={buildText('disable')}
            description={buildText('disableHint')}
            onSubmit={() => set({ isEnabled: false })}
          />
        </DialogButton>
      )}
    </>
  );
}

/** Returns an address of the API that other machines can reach. */
export const usePublicOrigin = (): string =>
  publicOrigin(
    location.origin,
    useHosts().value?.find(({ status, isBehindNat }) => isAlive(status) && !isBehindNat)?.api,
  );

const WebhookUrl = ({ path }: { readonly path: string }) => (
  <CopyField label={buildText('webhookUrl')} value={usePublicOrigin() + path} />
);

const NewSecret = ({ path, secret = '' }: BuildWebhook) => (
  <div>
    <h2 id="dialog-title">{buildText('trigger.webhook')}</h2>
    <p>{buildText('secretOnce')}</p>
    <WebhookUrl path={path} />
    <CopyField label={buildText('webhookSecret')} value={secret} />
    <footer>
      <button type="button" onClick={closeDialog}>
        {t('action.close')}
      </button>
    </footer>
  </div>
);

const columns = (): readonly Column<WebhookDelivery>[] => [
  { label: buildText('received'), cell: ({ receivedAt }) => <Age at={receivedAt} /> },
  { label: buildText('ref'), cell: ({ refs }) => refs.map(refName).join(', ') || '–' },
  { label: t('column.state'), cell: ({ state }) => <BuildStatus state={state} /> },
  {
    label: t('column.detail'),
    cell: (delivery) => (
      <span class="wrap">
        <MessageText of={delivery} />
      </span>
    ),
  },
];
