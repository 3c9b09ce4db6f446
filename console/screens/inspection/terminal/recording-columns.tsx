import type { Recording } from '../../../../protocol/schemas/inspection/recording.ts';
import { formatBytes } from '../../../../protocol/units.ts';
import { call } from '../../../api/client.ts';
import { formatElapsed } from '../../../format/time.ts';
import { refresh } from '../../../store/resource.ts';
import { t } from '../../../text/text.ts';
import { Age } from '../../../ui/age.tsx';
import { ConfirmDialog } from '../../../ui/confirm-dialog.tsx';
import { openDialog } from '../../../ui/dialog.tsx';
import { IfAllowed } from '../../../ui/if-allowed.tsx';
import { Badge, Status } from '../../../ui/status.tsx';
import type { Column } from '../../../ui/table.tsx';

/** Returns the table columns that all lists of recordings share. */
export const recordingColumns = (onPlay: (id: string) => void): readonly Column<Recording>[] => [
  { label: t('deploy.command'), cell: ({ command }) => <code class="wrap">{command.join(' ')}</code> },
  { label: t('column.by'), cell: ({ openedBy }) => openedBy },
  { label: t('column.started'), cell: ({ openedAt }) => <Age at={openedAt} /> },
  { label: t('recording.duration'), cell: (recording) => <Lasted recording={recording} /> },
  {
    label: t('column.size'),
    cell: ({ sizeBytes, isCut }) => (
      <span class="row">
        <span class="nowrap">{formatBytes(sizeBytes)}</span>
        {isCut && <Badge tone="warn">{t('replay.cut')}</Badge>}
      </span>
    ),
  },
  {
    label: t('column.actions'),
    isActions: true,
    cell: ({ id, state }) => (
      <>
        <button type="button" onClick={() => onPlay(id)}>
          {t('replay.play')}
        </button>
        {state !== 'running' && (
          <IfAllowed permission="recording.delete">
            <button type="button" class="danger" onClick={() => openDialog(() => <Remove id={id} />)}>
              {t('action.delete')}
            </button>
          </IfAllowed>
        )}
      </>
    ),
  },
];

function Lasted({ recording: { state, openedAt, endedAt } }: { readonly recording: Recording }) {
  if (state === 'running') return <Status tone="busy">{t('recording.running')}</Status>;
  if (state === 'broken-off' || endedAt === undefined) return <Status tone="warn">{t('recording.brokenOff')}</Status>;
  return formatElapsed(Date.parse(endedAt) - Date.parse(openedAt));
}

async function remove(id: string): Promise<void> {
  await call('deleteRecording', { params: { recording: id } });
  refresh('listRecordings');
}

const Remove = ({ id }: { readonly id: string }) => (
  <ConfirmDialog
    title={t('recording.removeTitle')}
    action={t('action.delete')}
    description={t('recording.removeDescription')}
    onSubmit={() => remove(id)}
  />
);
