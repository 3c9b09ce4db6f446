import type { MachinePool } from '../../../../protocol/schemas/fleet/machine-pool.ts';
import { formatBytes, formatCores } from '../../../../protocol/units.ts';
import { call } from '../../../api/client.ts';
import { linkTo } from '../../../store/link.ts';
import { refresh, useItem } from '../../../store/resource.ts';
import { machineText } from '../../../text/machine-pool-text.ts';
import { detailText, t } from '../../../text/text.ts';
import { Age } from '../../../ui/age.tsx';
import { openDialog } from '../../../ui/dialog.tsx';
import { EditAndDelete } from '../../../ui/edit-and-delete.tsx';
import { IfAllowed } from '../../../ui/if-allowed.tsx';
import { Empty, Facts, Panel } from '../../../ui/panel.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { Status } from '../../../ui/status.tsx';
import { type Column, Table } from '../../../ui/table.tsx';
import { POLL_MS } from '../../traffic/network/display.ts';
import { PoolDialog } from './pool-dialog.tsx';

/** Shows the machine pools, with their machines and problems. */
export function PoolsTab() {
  const create = (
    <IfAllowed permission="machine-pool.put">
      <button type="button" class="primary" onClick={() => openDialog(() => <PoolDialog />)}>
        {machineText('create')}
      </button>
    </IfAllowed>
  );
  return (
    <ResourceView of={useItem('listMachinePools', { pollMs: POLL_MS })}>
      {({ items }) => (
        <div class="column">
          <Panel title={t('hosts.tab.pools')} actions={create}>
            {items.length === 0 ? (
              <Empty icon="hosts" title={machineText('none')}>
                <p>{machineText('about')}</p>
              </Empty>
            ) : (
              <p>{machineText('about')}</p>
            )}
          </Panel>
          {items.map((pool) => (
            <PoolPanel key={pool.name} pool={pool} />
          ))}
        </div>
      )}
    </ResourceView>
  );
}

const columns = (): readonly Column<MachinePool['machines'][number]>[] => [
  {
    label: machineText('machine'),
    cell: ({ name, hostId, phase }) =>
      hostId && phase !== 'deleting' ? <a href={linkTo(['hosts', hostId])}>{name}</a> : name,
  },
  {
    label: t('column.state'),
    cell: ({ phase }) => <Status tone={phase === 'joined' ? 'ok' : 'busy'}>{machineText(phase)}</Status>,
  },
  { label: t('column.since'), cell: ({ since }) => <Age at={since} /> },
  { label: machineText('providerId'), cell: ({ providerId = '–' }) => <span class="mono">{providerId}</span> },
  { label: machineText('keptFor'), cell: ({ keptFor }) => (keptFor ? detailText(keptFor) : '–') },
];

function PoolPanel({ pool }: { readonly pool: MachinePool }) {
  const { name, machines, problems } = pool;
  const actions = (
    <EditAndDelete
      edits="machine-pool.put"
      deletes="machine-pool.delete"
      edit={() => <PoolDialog pool={pool} />}
      title={`${t('action.delete')} ${name}`}
      description={machineText('deleteHint')}
      onDelete={() => call('deleteMachinePool', { params: { pool: name } }).then(() => refresh('listMachinePools'))}
    />
  );
  return (
    <Panel title={pool.isDeleting ? `${name} (${machineText('deleting')})` : name} actions={actions}>
      {problems.map((problem) => (
        <p key={problem.detail} class="note wrap" role="alert">
          {detailText(problem)}
        </p>
      ))}
      <Facts
        facts={[
          [machineText('driver'), pool.driver],
          [machineText('min'), pool.min],
          [machineText('max'), pool.max],
          [machineText('memory'), formatBytes(pool.memoryCapacityBytes)],
          [machineText('cpu'), formatCores(pool.cpuMilli)],
          [machineText('price'), pool.pricePerHour ?? '–'],
        ]}
      />
      {machines.length > 0 && <Table caption={name} columns={columns()} items={machines} keyOf={(each) => each.name} />}
    </Panel>
  );
}
