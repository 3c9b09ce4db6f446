import type { UpgradeStep } from '../../../../protocol/schemas/fleet/release.ts';
import type { MeshUpgrade } from '../../../../protocol/schemas/foundation/operation.ts';
import { call } from '../../../api/client.ts';
import { linkTo } from '../../../store/link.ts';
import { detailText, t } from '../../../text/text.ts';
import { upgradeText as text } from '../../../text/upgrade-text.ts';
import { ActionDialog, openDialog } from '../../../ui/dialog.tsx';
import { IfAllowed } from '../../../ui/if-allowed.tsx';
import { Status } from '../../../ui/status.tsx';
import { type Column, Table } from '../../../ui/table.tsx';

const tones = {
  waiting: 'idle',
  downloading: 'busy',
  restarting: 'busy',
  done: 'ok',
  failed: 'bad',
  skipped: 'warn',
} as const;

/** Shows the progress of each host in a mesh upgrade, and lets an admin pause or resume it. */
export function UpgradeSteps({ operation: { id, state, steps, paused } }: { readonly operation: MeshUpgrade }) {
  const columns: readonly Column<UpgradeStep>[] = [
    { label: t('host.one'), cell: ({ hostId, hostName }) => <a href={linkTo(['hosts', hostId])}>{hostName}</a> },
    { label: t('column.state'), cell: ({ step }) => <Status tone={tones[step]}>{text(step)}</Status> },
  ];
  const action = paused === undefined ? 'pause' : 'resume';
  const dialog = () => (
    <ActionDialog
      title={text(action)}
      action={text(action)}
      onSubmit={() => call(`${action}MeshUpgrade`, { params: { operation: id } })}
    >
      <p>{text(`${action}Description`)}</p>
    </ActionDialog>
  );
  return (
    <>
      {state === 'running' && (
        <div class="panel-body row">
          {paused !== undefined && <p class="note wrap">{detailText(paused)}</p>}
          <IfAllowed permission="mesh-upgrade.control">
            <button type="button" onClick={() => openDialog(dialog)}>
              {text(action)}
            </button>
          </IfAllowed>
        </div>
      )}
      <Table caption={t('operation.steps')} columns={columns} items={steps} keyOf={({ hostId }) => hostId} />
    </>
  );
}
