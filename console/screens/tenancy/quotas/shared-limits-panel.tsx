import type { SharedLimitStatus } from '../../../../protocol/schemas/tenancy/shared-limit.ts';
import { formatBytes } from '../../../../protocol/units.ts';
import { useItem } from '../../../store/resource.ts';
import { sharedLimitText } from '../../../text/shared-limit-text.ts';
import { t } from '../../../text/text.ts';
import { Meter } from '../../../ui/meter.tsx';
import { Panel } from '../../../ui/panel.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { type Column, Table } from '../../../ui/table.tsx';

const SHOWN_HOLDERS_MAX = 3;

/** Shows the limits that all teams share, and who uses most of each. */
export function SharedLimitsPanel() {
  const result = useItem('getSharedLimits', { pollMs: 30_000 });
  return (
    <Panel title={sharedLimitText('title')} isFlush>
      <ResourceView of={result}>
        {({ limits }) => (
          <Table caption={sharedLimitText('title')} columns={columns()} items={limits} keyOf={({ name }) => name} />
        )}
      </ResourceView>
    </Panel>
  );
}

function amountText({ unit }: SharedLimitStatus, used: number, total: number): string {
  const format = unit === 'bytes' ? formatBytes : String;
  return t('capacity.of', { used: format(used), total: format(total) });
}

const columns = (): readonly Column<SharedLimitStatus>[] => [
  {
    label: sharedLimitText('limit'),
    cell: ({ name }) => (
      <div>
        <code>{name}</code>
        <div class="small muted">{sharedLimitText(name)}</div>
      </div>
    ),
  },
  {
    label: sharedLimitText('total'),
    cell: (limit) => (
      <Meter
        label={limit.name}
        used={limit.used}
        total={limit.capacity}
        text={amountText(limit, limit.used, limit.capacity)}
      />
    ),
  },
  {
    label: sharedLimitText('holders'),
    cell: (limit) => (
      <div>
        {limit.holders.slice(0, SHOWN_HOLDERS_MAX).map(({ type, name, used, share }) => (
          <div key={`${type}/${name}`}>
            <span class="muted">{sharedLimitText(type)}</span> {name}: {amountText(limit, used, share)}
          </div>
        ))}
      </div>
    ),
  },
];
