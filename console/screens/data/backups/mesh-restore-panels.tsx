import type { RestoreStatus } from '../../../../protocol/schemas/data/backups/mesh-restore.ts';
import { call } from '../../../api/client.ts';
import { refresh, useItem } from '../../../store/resource.ts';
import { meshRestoreText as text } from '../../../text/mesh-restore-text.ts';
import { ConfirmDialog } from '../../../ui/confirm-dialog.tsx';
import { openDialog } from '../../../ui/dialog.tsx';
import { FeatureLabel } from '../../../ui/feature-label.tsx';
import { Facts, Panel } from '../../../ui/panel.tsx';
import { timeOf } from './display.tsx';
import { RestoreReportPanel } from './restore-report-panel.tsx';

const FinishDialog = () => (
  <ConfirmDialog
    title={text('finish')}
    action={text('finish')}
    description={text('finishDescription')}
    onSubmit={() => call('resumeRestore', { body: { work: 'scheduling' } }).then(() => refresh('getRestore'))}
  />
);

/** Follows the restore of a whole mesh, if there is one. */
export function MeshRestorePanels() {
  const { value: status } = useItem('getRestore', {
    query: { report: true },
    topics: ['members', 'containers', 'volumes', 'operations'],
  });
  return (
    <>
      {status?.report && <RestoreReportPanel report={status.report} />}
      {status && <RestorePanel status={status} />}
    </>
  );
}

function RestorePanel({ status }: { readonly status: RestoreStatus }) {
  if (status.backedUpAt === undefined) return null;
  const isWaiting = status.state === 'waiting';
  return (
    <Panel
      title={text('restore')}
      badge={<FeatureLabel of="mesh-restore" />}
      actions={
        isWaiting && (
          <button type="button" onClick={() => openDialog(FinishDialog)}>
            {text('finish')}
          </button>
        )
      }
    >
      <div class="column">
        {isWaiting && (
          <p class="note">
            <span>
              {text('waiting')} <code>sudo sh /opt/shoal/current/install.sh --rejoin</code>
            </span>
          </p>
        )}
        <Facts
          facts={[
            [text('backedUpAt'), timeOf(status.backedUpAt)],
            [text('missingHosts'), status.missingHosts.join(', ') || '0'],
            [text('matched'), String(status.matched)],
          ]}
        />
        {status.unmatched.length > 0 && (
          <>
            <p class="note">{text('unmatched')}</p>
            <Facts
              facts={status.unmatched.map(({ name, hostName, reason, isAppPaused }) => [
                name,
                [hostName, text(reason), ...(isAppPaused ? [text('paused')] : [])].join(' · '),
              ])}
            />
          </>
        )}
      </div>
    </Panel>
  );
}
