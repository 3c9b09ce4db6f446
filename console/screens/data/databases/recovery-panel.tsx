import { backupText } from '../../../text/backup-text.ts';
import { detailText } from '../../../text/text.ts';
import { Panel } from '../../../ui/panel.tsx';
import { DialogButton } from '../../stacks/builds/dialog-button.tsx';
import { timeOf } from '../backups/display.tsx';
import { RestoreDialog } from '../backups/restore-dialog.tsx';

/** Shows the times to which a database can be restored. */
export function RecoveryPanel({ database: { stack, name, recovery } }: { readonly database: Database }) {
  if (recovery === undefined) return null;
  const { ranges, off } = recovery;
  const last = ranges.at(-1);
  const restore = last && (
    <DialogButton permission="backup.restore" label={backupText('restoreToTime')}>
      <RestoreDialog stack={stack} only={[name]} range={last} />
    </DialogButton>
  );
  return (
    <Panel title={backupText('recovery')} actions={restore}>
      {off && <p>{detailText(off)}</p>}
      {!off && !last && <p>{backupText('noRange')}</p>}
      {ranges.map(({ fromAt, toAt }) => (
        <p key={fromAt}>
          {backupText(toAt ? 'range' : 'openRange', { from: timeOf(fromAt), to: timeOf(toAt ?? fromAt) })}
        </p>
      ))}
    </Panel>
  );
}
