import type { Prices, UsageDetail, UsageReport, UsageRow } from '../../../../protocol/schemas/tenancy/quota.ts';
import { compareText } from '../../../foundation/lib/core/order.ts';
import { type Amounts, mergeRow } from './usage-days.ts';

/** What one row of a usage record holds. */
export interface DailyUsage {
  readonly day: string;
  /** `team/stack/app` or `team`. */
  readonly name: string;
  readonly amounts: Amounts;
  /** The amounts are those of `STORAGE_AND_BUILDS_SHARD`. */
  readonly isStorageOrBuild?: boolean;
  /** The amounts are those of `pricedShardOf`. */
  readonly isPriced?: boolean;
}

export const teamIn = (name: string): string => name.split('/')[0] ?? '';

const rounded = (value: number): number => Math.round(value * 1e6) / 1e6;

const gibDays = (mibSeconds: number): number => rounded(mibSeconds / 1_024 / 86_400);

const storageAndBuildColumns = (amounts: Amounts | undefined) =>
  amounts && {
    volumeGibDays: gibDays(amounts[0]),
    backupGibDays: gibDays(amounts[1]),
    buildHours: rounded(amounts[2] / 3_600),
  };

/** Adds up usage to the requested detail, and prices it. */
export function reportRows(usage: readonly DailyUsage[], by: UsageDetail, prices: Prices): UsageRow[] {
  const sums = new Map<string, Amounts>();
  const storageAndBuilds = new Map<string, Amounts>();
  const onPricedHosts = new Map<string, Amounts>();
  for (const { day, name, amounts, isStorageOrBuild, isPriced } of usage) {
    const key = `${by === 'day' ? day : ''}/${by === 'team' ? teamIn(name) : name}`;
    mergeRow(sums, key, isStorageOrBuild || isPriced ? [0, 0, 0] : amounts, (a, b) => a + b);
    if (isPriced) mergeRow(onPricedHosts, key, amounts, (a, b) => a + b);
    if (isStorageOrBuild) mergeRow(storageAndBuilds, key, amounts, (a, b) => a + b);
  }
  const hasPrice =
    (prices.memoryGibHour ?? prices.cpuHour ?? prices.storageGibDay) !== undefined || onPricedHosts.size > 0;
  const { memoryGibHour = 0, cpuHour = 0, storageGibDay = 0 } = prices;
  return [...sums]
    .sort(([a], [b]) => compareText(a, b))
    .map(([key, [memory, cpu, storage]]) => {
      const [day, team = '', stack, app] = key.split('/');
      const memoryGibHours = rounded(memory / 1_024 / 3_600);
      const cpuHours = rounded(cpu / 1_000 / 3_600);
      const storageGibDays = gibDays(storage);
      const [pricedMemory, pricedCpu, hostCost] = onPricedHosts.get(key) ?? [0, 0, 0];
      const cost = rounded(
        memoryGibHours * memoryGibHour + cpuHours * cpuHour + storageGibDays * storageGibDay + hostCost / 1e6,
      );
      const names = { ...(day && { day }), team, ...(stack && app && { stack, app }) };
      return {
        ...names,
        memoryGibHours: rounded((memory + pricedMemory) / 1_024 / 3_600),
        cpuHours: rounded((cpu + pricedCpu) / 1_000 / 3_600),
        storageGibDays,
        ...storageAndBuildColumns(storageAndBuilds.get(key)),
        ...(hasPrice && { cost }),
      };
    });
}

/** Writes a cell as RFC 4180 says. Text that a spreadsheet would run as a formula gets a leading apostrophe (OWASP, CSV Injection). */
function csvCell(value: string | number = ''): string {
  const text = String(value).replace(/^[\s=+\-@]/, "'$&");
  return /[",;\s]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text;
}

export function reportCsv({ month, prices, rows }: UsageReport): string {
  const header =
    'period,team,stack,app,memory_gib_hours,cpu_hours,storage_gib_days,cost,currency,volume_gib_days,backup_gib_days,build_hours';
  const lines = rows.map(({ day = month, team, stack, app, memoryGibHours, cpuHours, storageGibDays, cost, ...held }) =>
    [
      day,
      team,
      stack,
      app,
      memoryGibHours,
      cpuHours,
      storageGibDays,
      cost,
      prices.currency,
      held.volumeGibDays,
      held.backupGibDays,
      held.buildHours,
    ]
      .map(csvCell)
      .join(','),
  );
  return `${[header, ...lines].join('\r\n')}\r\n`;
}
