import type { Command } from 'commander';
import type { UsageHistory, UsagePoint } from '../../../../protocol/schemas/inspection/usage.ts';
import { resolveContainerId } from '../../client/resolve-container.ts';
import { type Handle, positionals } from '../../command-module.ts';
import { type RangeFlags, rangeQuery, warnOfLimitations, withRangeFlags } from '../../flags/range.ts';
import { parseApp } from '../../parse/values.ts';
import type { Session } from '../../session.ts';
import { formatBytes, formatCpu } from '../../view/format.ts';
import { rates } from '../inspection/top.ts';

/** Adds `host usage`, `app usage` or `container usage`. */
export function addUsage(parent: Command, handle: Handle, noun: 'host' | 'app' | 'container'): void {
  const usage = parent
    .command('usage')
    .description(
      `Show ${noun === 'app' ? 'an' : 'a'} ${noun}'s resource usage history, for up to ${noun === 'container' ? '24 hours' : '30 days'}`,
    )
    .argument(noun === 'app' ? '<stack/app>' : `<${noun}>`);
  withRangeFlags(usage, noun === 'container' ? ['5s', '30s', '5m'] : undefined);
  if (noun === 'container')
    usage.option(
      '-c, --container <name>',
      "Show only one sidecar or init container, or only 'main' (default: their sum)",
    );
  handle(usage, async (session, flags: RangeFlags & { readonly container?: string }, args) => {
    const [name] = positionals(args);
    const api = await session.api();
    const query = rangeQuery(flags);
    if (noun === 'app') {
      const { history, missing } = await api.call('getAppMetrics', { params: parseApp(name), query });
      return printHistory(session, history, missing);
    }
    const history =
      noun === 'host'
        ? await api.call('getHostMetrics', { params: { host: name }, query })
        : await api.call('getContainerMetrics', {
            params: { container: await resolveContainerId(api, name) },
            query: { ...query, step: query.step === '1h' ? '5m' : query.step, container: flags.container },
          });
    printHistory(session, history);
  });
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
