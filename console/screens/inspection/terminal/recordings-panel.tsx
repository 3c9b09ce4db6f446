import { useList } from '../../../store/resource.ts';
import { t } from '../../../text/text.ts';
import { Panel } from '../../../ui/panel.tsx';
import { Table } from '../../../ui/table.tsx';
import { recordingColumns } from './recording-columns.tsx';

interface RecordingsPanelProps {
  readonly containerId: string;
  readonly onPlay: (recordingId: string) => void;
}

/** Lists a container's shell recordings. It renders nothing if there are none or the user may not read them. */
export function RecordingsPanel({ containerId, onPlay }: RecordingsPanelProps) {
  const { value: recordings = [] } = useList('listRecordings', {
    query: { container: containerId },
    topics: ['containers', 'events'],
    keyOf: ({ id }) => id,
  });
  if (recordings.length === 0) return null;
  return (
    <Panel title={t('replay.recordings')} isFlush>
      <Table
        caption={t('replay.recordings')}
        columns={recordingColumns(onPlay)}
        items={recordings.toReversed()}
        keyOf={({ id }) => id}
      />
    </Panel>
  );
}
