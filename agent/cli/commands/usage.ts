import { type Command, Option } from 'commander';
import type { ApiQuery } from '../../../protocol/api-client.ts';
import type { UsageHistory, UsagePoint } from '../../../protocol/schemas/usage.ts';
import { resolveContainerId } from '../client/resolve-container.ts';
import { type Handle, positionals } from '../command-module.ts';
import { option } from '../flags/option.ts';
import { inSeconds, parseApp, parseDuration } from '../parse/values.ts';
import type { Session } from '../session.ts';
import { formatBytes, formatCpu } from '../view/format.ts';
import { rates } from './top.ts';

interface UsageFlags {
  readonly container?: string;
  /** Milliseconds. */
  readonly since: number;
  readonly step: ApiQuery<'getHostMetrics'>['step'];
}

/** Adds `host usage`, `app usage` or `container usage`. */
export function addUsage(parent: Command, handle: Handle, noun: 'host' | 'app' | 'container'): void {
  const usage = parent
    .command('usage')
    .description(`Show ${noun === 'app' ? 'an' : 'a'} ${noun}'s resource usage history, for up to 24 hours`)
    .argument(noun === 'app' ? '<group/app>' : `<${noun}>`)
    .addOption(
      option('--since <duration>', 'Time range to show, such as 10m or 1h30m', parseDuration).default(3_600_000, '1h'),
    )
    .addOption(new Option('--step <duration>', 'Time between rows').choices(['5s', '30s', '5m']).default('5m'));
  if (noun === 'container')
    usage.option(
      '-c, --container <name>',
      "Show only one sidecar or init container, or only 'main' (default: their sum)",
    );
  handle(usage, async (session, flags: UsageFlags, args) => {
    const [name] = positionals(args);
    const api = await session.api();
    const query = { since: inSeconds(flags.since), step: flags.step };
    if (noun === 'app') {
      const { history, missing } = await api.call('getAppMetrics', { params: parseApp(name), query });
      if (missing.length > 0)
        session.info(`warning: hosts that did not respond are not included: ${missing.join(', ')}`);
      return printHistory(session, history);
    }
    const history =
      noun === 'host'
        ? await api.call('getHostMetrics', { params: { host: name }, query })
        : await api.call('getContainerMetrics', {
            params: { container: await resolveContainerId(api, name) },
            query: { ...query, container: flags.container },
          });
    printHistory(session, history);
  });
}

function printHistory(session: Session, history: UsageHistory): void {
  session.table(
    [
      { title: 'TIME', cell: ({ at }) => at },
      { title: 'CPU', cell: ({ cpuMilli }) => formatCpu(cpuMilli), isNumber: true },
      { title: 'MEMORY', cell: ({ memoryBytes }) => formatBytes(memoryBytes), isNumber: true },
      ...rates,
    ],
    pointsOf(history),
    ({ at }) => at,
    'no usage data for that time range',
  );
}

const pointsOf = ({ atMs, ...columns }: UsageHistory): readonly UsagePoint[] =>
  atMs.map((ms, at) => ({
    at: new Date(ms).toISOString(),
    cpuMilli: columns.cpuMilli[at] ?? 0,
    memoryBytes: columns.memoryBytes[at] ?? 0,
    receivedBytesPerS: columns.receivedBytesPerS[at] ?? 0,
    sentBytesPerS: columns.sentBytesPerS[at] ?? 0,
    readBytesPerS: columns.readBytesPerS[at] ?? 0,
    writtenBytesPerS: columns.writtenBytesPerS[at] ?? 0,
  }));
