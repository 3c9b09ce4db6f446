import type { RestoreReport, UnfinishedItem } from '../../../../protocol/schemas/data/backups/mesh-restore.ts';
import { formatBytes } from '../../../../protocol/units.ts';
import { call } from '../../../api/client.ts';
import { refresh } from '../../../store/resource.ts';
import { meshRestoreText as text } from '../../../text/mesh-restore-text.ts';
import { ConfirmDialog } from '../../../ui/confirm-dialog.tsx';
import { openDialog } from '../../../ui/dialog.tsx';
import { MessageText } from '../../../ui/message-text.tsx';
import { Notices } from '../../../ui/notices.tsx';
import { Facts, Panel } from '../../../ui/panel.tsx';
import { timeOf } from './display.tsx';

const ResumeDialog = () => (
  <ConfirmDialog
    title={text('resume')}
    action={text('resume')}
    description={text('resumeDescription')}
    onSubmit={() => call('resumeRestore', { body: { work: 'outside' } }).then(() => refresh('getRestore'))}
  />
);

function stateOf(item: UnfinishedItem): string {
  const { state, bytes = 0, totalBytes } = item;
  const progress = totalBytes ? [`${formatBytes(bytes)} / ${formatBytes(totalBytes)}`] : [];
  return [text(state), ...progress].join(' · ');
}

/** Shows the report of a whole mesh's restore, and ends its pause. */
export function RestoreReportPanel({ report }: { readonly report: RestoreReport }) {
  const { isPaused, backupId, backedUpAt, volumeCount, volumesLeft, unfinished, notes, dns, delegation } = report;
  const resume = isPaused && (
    <button type="button" onClick={() => openDialog(ResumeDialog)}>
      {text('resume')}
    </button>
  );
  return (
    <Panel title={text('report')} actions={resume}>
      <div class="column">
        {isPaused && <p class="note">{text('workPaused')}</p>}
        <Facts
          facts={[
            [text('backedUpAt'), `${timeOf(backedUpAt)} · ${backupId}`],
            [text('volumes'), `${volumeCount - volumesLeft} / ${volumeCount}`],
          ]}
        />
        {unfinished.map((item) => (
          <p key={`${item.kind} ${item.name} ${item.detail}`} class="lines">
            <strong>{item.name}</strong> {stateOf(item)} {item.detail && '· '}
            <MessageText of={item} />
          </p>
        ))}
        <Notices of={notes} />
        {delegation.length > 0 && <p>{text('delegation')}</p>}
        {delegation.length > 0 && (
          <pre class="code-block">
            {delegation.map(({ name, type, value }) => `${name} ${type} ${value}`).join('\n')}
          </pre>
        )}
        {dns.length > 0 && <p>{text('dns')}</p>}
        {dns.length > 0 && <Facts facts={dns.map(({ name, addresses }) => [name, addresses.join(', ')])} />}
      </div>
    </Panel>
  );
}
