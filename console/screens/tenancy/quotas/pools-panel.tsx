import type { PoolStatus } from '../../../../protocol/schemas/tenancy/pool.ts';
import { formatBytes } from '../../../../protocol/units.ts';
import { useItem } from '../../../store/resource.ts';
import { poolText } from '../../../text/pool-text.ts';
import { t } from '../../../text/text.ts';
import { Meter } from '../../../ui/meter.tsx';
import { Panel } from '../../../ui/panel.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { type Column, Table } from '../../../ui/table.tsx';

const SHOWN_HOLDERS_MAX = 3;

/** Shows the pools that all teams share, and who uses most of each. */
export function PoolsPanel() {
  const result = useItem('getPools', { pollMs: 30_000 });
  return (
    <Panel title={poolText('title')} isFlush>
      <ResourceView of={result}>
        {({ pools }) => (
          <Table caption={poolText('title')} columns={columns()} items={pools} keyOf={({ name }) => name} />
        )}
      </ResourceView>
    </Panel>
  );
}

function amountText({ unit }: PoolStatus, used: number, total: number): string {
  const format = unit === 'bytes' ? formatBytes : String;
  return t('capacity.of', { used: format(used), total: format(total) });
}

const columns = (): readonly Column<PoolStatus>[] => [
  {
    label: poolText('pool'),
    cell: ({ name }) => (
      <div>
        <code>{name}</code>
        <div class="small muted">{poolText(name)}</div>
      </div>
    ),
  },
  {
    label: poolText('total'),
    cell: (pool) => (
      <Meter
        label={pool.name}
        used={pool.used}
        total={pool.capacity}
        text={amountText(pool, pool.used, pool.capacity)}
      />
    ),
  },
  {
    label: poolText('holders'),
    cell: (pool) => (
      <div>
        {pool.holders.slice(0, SHOWN_HOLDERS_MAX).map(({ type, name, used, share }) => (
          <div key={`${type}/${name}`}>
            <span class="muted">{poolText(type)}</span> {name}: {amountText(pool, used, share)}
          </div>
        ))}
      </div>
    ),
  },
];
