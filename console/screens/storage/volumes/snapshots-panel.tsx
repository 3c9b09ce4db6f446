import type { Snapshot } from '../../../../protocol/schemas/storage/snapshot.ts';
import type { Volume } from '../../../../protocol/schemas/storage/volume.ts';
import { can } from '../../../store/permissions.ts';
import { useList } from '../../../store/resource.ts';
import { t } from '../../../text/text.ts';
import { Age } from '../../../ui/age.tsx';
import { openDialog } from '../../../ui/dialog.tsx';
import { Empty, Panel } from '../../../ui/panel.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { type Column, Table, TwoLines } from '../../../ui/table.tsx';
import { describeSchedule } from '../../workloads/fields/schedule-field.tsx';
import { DeleteDialog, RestoreDialog, ScheduleDialog, SnapshotDialog } from './snapshot-dialogs.tsx';
import { volumeName } from './use-volumes.ts';
import { sizeOf } from './volume-table.tsx';

const topics = ['volumes'] as const;
const keyOf = ({ id }: Snapshot) => id;
const volumeOf = ({ stack, volume }: Snapshot) => `${stack}/${volume}`;

const button = (
  action: `snapshot.${'create' | 'schedule' | 'restore' | 'delete'}`,
  dialog: Parameters<typeof openDialog>[0],
) =>
  can(action) && (
    <button type="button" onClick={() => openDialog(dialog)}>
      {t(action)}
    </button>
  );

/** Shows the snapshots and the snapshot schedule of a volume. */
export function SnapshotsPanel({ volume }: { readonly volume: Volume }) {
  const query = { stack: volume.stack, volume: volume.name };
  const snapshots = useList('listSnapshots', { query, topics, keyOf });
  const { value: schedules } = useList('listSnapshotSchedules', { query, topics, keyOf: (each) => each.volume });
  const current = schedules?.[0];
  const actions = (
    <>
      {schedules &&
        button('snapshot.schedule', () => (
          <ScheduleDialog params={{ ...query, volume: current?.volume ?? volume.name }} current={current} />
        ))}
      {volume.status === 'ready' && button('snapshot.create', () => <SnapshotDialog params={query} />)}
    </>
  );
  return (
    <Panel title={t('snapshot.all')} isFlush actions={actions}>
      {current && (
        <p class="panel-body wrap">
          {t('snapshot.scheduled', {
            expression: describeSchedule(current.schedule.expression),
            zone: current.schedule.timeZone ?? 'UTC',
            keep: current.keep,
          })}
        </p>
      )}
      <ResourceView of={snapshots}>
        {(items) =>
          items.length === 0 ? (
            <Empty title={t('snapshot.none')}>{t('snapshot.noneDescription')}</Empty>
          ) : (
            <SnapshotTable snapshots={items} />
          )
        }
      </ResourceView>
    </Panel>
  );
}

/** Lists the snapshots whose volume does not exist, because no volume page shows them. */
export function OrphanSnapshotsPanel({ volumes }: { readonly volumes: readonly Volume[] }) {
  const { value: all = [] } = useList('listSnapshots', { topics, keyOf });
  const names = new Set(volumes.map(volumeName));
  const snapshots = all.filter((snapshot) => !names.has(volumeOf(snapshot)));
  if (snapshots.length === 0) return null;
  return (
    <Panel title={t('snapshot.orphans')} isFlush>
      <SnapshotTable snapshots={snapshots} />
    </Panel>
  );
}

function SnapshotTable({ snapshots }: { readonly snapshots: readonly Snapshot[] }) {
  const columns: readonly Column<Snapshot>[] = [
    {
      label: t('column.created'),
      cell: ({ id, createdAt }) => (
        <TwoLines detail={<code>{id}</code>}>
          <Age at={createdAt} />
        </TwoLines>
      ),
    },
    { label: t('volume.one'), cell: volumeOf },
    {
      label: t('volume.source'),
      cell: ({ origin, lastBefore }) => (
        <>
          {t(`snapshot.origin.${origin}`)} {lastBefore && <strong>{t(`snapshot.lastBefore.${lastBefore}`)}</strong>}
        </>
      ),
    },
    {
      label: t('snapshot.pause'),
      cell: ({ pausedMs }) => (pausedMs === undefined ? '–' : `${(pausedMs / 1_000).toFixed(2)} s`),
      isNumber: true,
    },
    { label: t('column.size'), cell: sizeOf, isNumber: true },
    {
      label: t('column.actions'),
      isActions: true,
      cell: (snapshot) => (
        <>
          {button('snapshot.restore', () => (
            <RestoreDialog snapshot={snapshot} />
          ))}
          {button('snapshot.delete', () => (
            <DeleteDialog snapshot={snapshot} />
          ))}
        </>
      ),
    },
  ];
  return <Table caption={t('snapshot.all')} columns={columns} items={snapshots.toReversed()} keyOf={keyOf} />;
}
