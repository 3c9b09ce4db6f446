import type { UsageHistory, UsagePoint } from '../../../../protocol/schemas/inspection/usage.ts';
import { usageError } from '../../cli-error.ts';
import { resolveContainerId } from '../../client/resolve-container.ts';
import { type RangeFlags, rangeQuery, warnOfLimitations } from '../../flags/range.ts';
import { parseApp } from '../../parse/values.ts';
import type { Session } from '../../session.ts';
import { formatBytes, formatCpu } from '../../view/format.ts';
import type { Column } from '../../view/table.ts';

const rate = (bytes: number): string => `${formatBytes(Math.round(bytes))}/s`;

/** The network and disk columns of a usage table. */
export const rates: Column<UsagePoint>[] = [
  { title: 'RECEIVED', cell: ({ receivedBytesPerS }) => rate(receivedBytesPerS), isNumber: true },
  { title: 'SENT', cell: ({ sentBytesPerS }) => rate(sentBytesPerS), isNumber: true },
  { title: 'READ', cell: ({ readBytesPerS }) => rate(readBytesPerS), isNumber: true },
  { title: 'WRITTEN', cell: ({ writtenBytesPerS }) => rate(writtenBytesPerS), isNumber: true },
];

export type HistoryFlags = RangeFlags & { readonly host?: string; readonly container?: string };

/** Returns the app that an `<app-or-container>` argument names, unless it names a container. */
export const appIn = (target: string | undefined) => (target?.split('/').length === 2 ? parseApp(target) : undefined);

/** Prints the usage history of an app, a container or a host. */
export async function showHistory(session: Session, flags: HistoryFlags, target: string | undefined): Promise<void> {
  const { host, container } = flags;
  const api = await session.api();
  const app = appIn(target);
  const query = rangeQuery(flags);
  if (container !== undefined && (target === undefined || app !== undefined))
    throw usageError('--container needs a replica, such as STACK/APP/0');
  if (host !== undefined && target === undefined)
    return printHistory(session, await api.call('getHostMetrics', { params: { host }, query }));
  if (host !== undefined || target === undefined)
    throw usageError('a history is of either an app, a container or --host');
  if (app !== undefined) {
    const { history, missing } = await api.call('getAppMetrics', { params: app, query });
    return printHistory(session, history, missing);
  }
  if (flags.step === '1h') throw usageError("--step: a container's history has steps of 5s, 30s or 5m");
  const history = await api.call('getContainerMetrics', {
    params: { container: await resolveContainerId(api, target) },
    query: { ...query, step: query.step === '1h' ? '5m' : query.step, container },
  });
  printHistory(session, history);
}

function printHistory(session: Session, history: UsageHistory, missing: readonly string[] = []): void {
  warnOfLimitations(session, { ...history, missing });
  session.table(
    [
      { title: 'TIME', cell: ({ at }) => at },
      { title: 'CPU', cell: ({ cpuMilli }) => formatCpu(cpuMilli), isNumber: true },
      { title: 'MEMORY', cell: ({ memoryBytes }) => formatBytes(memoryBytes), isNumber: true },
      { title: 'PEAK', cell: ({ memoryPeakBytes }) => formatBytes(memoryPeakBytes), isNumber: true },
      ...rates,
    ],
    pointsOf(history),
    ({ at }) => at,
    'no usage data for that time range',
  );
}

const pointsOf = ({ atMs, ...columns }: UsageHistory): readonly (UsagePoint & { readonly memoryPeakBytes: number })[] =>
  atMs.map((ms, at) => ({
    at: new Date(ms).toISOString(),
    cpuMilli: columns.cpuMilli[at] ?? 0,
    memoryBytes: columns.memoryBytes[at] ?? 0,
    memoryPeakBytes: (columns.memoryPeakBytes ?? columns.memoryBytes)[at] ?? 0,
    receivedBytesPerS: columns.receivedBytesPerS[at] ?? 0,
    sentBytesPerS: columns.sentBytesPerS[at] ?? 0,
    readBytesPerS: columns.readBytesPerS[at] ?? 0,
    writtenBytesPerS: columns.writtenBytesPerS[at] ?? 0,
  }));
