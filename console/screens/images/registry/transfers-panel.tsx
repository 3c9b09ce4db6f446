import { useSignal } from '@preact/signals';
import { useEffect } from 'preact/hooks';
import type { Transfer } from '../../../../protocol/schemas/images/image.ts';
import { formatBytes } from '../../../../protocol/units.ts';
import { followStream } from '../../../store/follow-stream.ts';
import { linkTo } from '../../../store/link.ts';
import type { ResourceState } from '../../../store/resource.ts';
import { whileActive } from '../../../store/while-active.ts';
import { t } from '../../../text/text.ts';
import { Meter } from '../../../ui/meter.tsx';
import { Panel } from '../../../ui/panel.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import type { Column } from '../../../ui/table.tsx';
import { Table } from '../../../ui/table.tsx';

/** Lists the layer transfers in progress, with their destination, sources and speed. */
export function TransfersPanel() {
  const result = useTransfers();
  return (
    <ResourceView of={result}>
      {(transfers) =>
        transfers.length > 0 && (
          <Panel title={t('images.transfers')} isFlush>
            <Table
              caption={t('images.transfers')}
              columns={columns()}
              items={transfers}
              keyOf={({ hostId, digest }) => `${hostId} ${digest}`}
            />
          </Panel>
        )
      }
    </ResourceView>
  );
}

/** Streams the layer transfers in progress, updated about once per second, while the component is mounted. */
function useTransfers(): ResourceState<readonly Transfer[]> {
  const result = useSignal<ResourceState<readonly Transfer[]>>({ value: undefined, problem: undefined });
  useEffect(
    () =>
      whileActive((abortSignal) => {
        void followStream('watchTransfers', abortSignal, {
          onEvent: ({ event, data }) => {
            if (event !== 'transfers') return;
            result.value = { value: data.items, problem: undefined };
          },
          onDisconnect: (problem) => {
            result.value = { ...result.peek(), problem };
          },
        });
      }),
    [result],
  );
  return result.value;
}

const columns = (): readonly Column<Transfer>[] => [
  { label: t('images.layer'), cell: ({ digest }) => <code title={digest}>{digest.slice(0, 19)}</code> },
  { label: t('images.to'), cell: ({ hostId, hostName }) => <a href={linkTo(['hosts', hostId])}>{hostName}</a> },
  {
    label: t('column.progress'),
    cell: ({ doneBytes, sizeBytes }) => (
      <Meter
        label={t('column.progress')}
        used={doneBytes}
        total={sizeBytes}
        text={t('capacity.of', { used: formatBytes(doneBytes), total: formatBytes(sizeBytes) })}
      />
    ),
  },
  { label: t('images.speed'), isNumber: true, cell: ({ bytesPerS }) => `${formatBytes(bytesPerS)}/s` },
  {
    label: t('images.from'),
    cell: ({ peers, originBytes }) =>
      [
        ...(originBytes > 0 ? [t('images.upstream', { bytes: formatBytes(originBytes) })] : []),
        ...peers.map(({ hostName, doneBytes }) => `${hostName} ${formatBytes(doneBytes)}`),
      ].join(' · ') || '–',
  },
];
