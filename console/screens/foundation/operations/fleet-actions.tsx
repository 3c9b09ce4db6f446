import type { Operation } from '../../../../protocol/schemas/foundation/operation.ts';
import { call } from '../../../api/client.ts';
import { linkTo } from '../../../store/link.ts';
import { rebootText } from '../../../text/reboot-text.ts';
import { t } from '../../../text/text.ts';
import { upgradeText as text } from '../../../text/upgrade-text.ts';
import { ActionDialog, openDialog } from '../../../ui/dialog.tsx';
import { IfAllowed } from '../../../ui/if-allowed.tsx';

/** Lets an admin pause or resume a mesh upgrade, and review a rebalance after a rolling reboot. */
export function FleetActions({ operation: { id, kind, state, paused } }: { readonly operation: Operation }) {
  if (kind === 'reboot' && state === 'succeeded')
    return (
      <a class="button" href={linkTo(['hosts'], { tab: 'rebalance' })} title={rebootText('rebalance')}>
        {t('kind.rebalance')}
      </a>
    );
  if (kind !== 'mesh-upgrade' || state !== 'running') return null;
  const action = paused === undefined ? 'pause' : 'resume';
  const dialog = () => (
    <ActionDialog
      title={text(action)}
      action={text(action)}
      onSubmit={() => call('controlMeshUpgrade', { params: { operationId: id, action } })}
    >
      <p>{text(`${action}Description`)}</p>
    </ActionDialog>
  );
  return (
    <IfAllowed permission="mesh-upgrade.control">
      <button type="button" onClick={() => openDialog(dialog)}>
        {text(action)}
      </button>
    </IfAllowed>
  );
}
