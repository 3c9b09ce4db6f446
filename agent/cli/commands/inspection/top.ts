import { setTimeout as sleep } from 'node:timers/promises';
import type { Command } from 'commander';
import type { ContainerUsage, HostUsage, Usage, UsagePoint } from '../../../../protocol/schemas/inspection/usage.ts';
import type { CommandModule, Handle } from '../../command-module.ts';
import { parseApp } from '../../parse/values.ts';
import type { Session } from '../../session.ts';
import { untilInterrupt } from '../../until-interrupt.ts';
import { formatBytes, formatCpu, printableLine } from '../../view/format.ts';
import { LiveArea } from '../../view/live-area.ts';
import { type Column, tableLines } from '../../view/table.ts';

interface TopFlags {
  readonly once?: boolean;
  readonly app?: string;
  readonly host?: string;
}

/** Hosts take a sample every 5 seconds. */
const REFRESH_MS = 2_500;

export const topCommands: CommandModule = { parent: 'host', add: addTop };

function addTop(parent: Command, handle: Handle): void {
  handle(
    parent
      .command('top')
      .description('Show the live resource usage of hosts and containers')
      .option('--once', 'Print the usage once and exit')
      .option('--app <stack/app>', 'Filter containers by app')
      .option('--host <host>', 'Filter by host'),
    top,
  );
}

async function top(session: Session, flags: TopFlags): Promise<void> {
  const api = await session.api();
  const fetchUsage = async () => filterUsage(await api.call('getUsage'), flags);
  const isLive = flags.once !== true && session.io.out.isTty && session.options.json !== true;
  if (!isLive) {
    const usage = await fetchUsage();
    if (session.options.json === true) session.json(usage);
    else if (session.options.quiet === true) for (const { containerId } of usage.containers) session.print(containerId);
    else session.lines(linesOf(session, usage));
    return;
  }
  const area = new LiveArea(session.io.out);
  await untilInterrupt(session, async () => {
    for (;;) {
      const lines = linesOf(session, await fetchUsage());
      const maxLines = Math.max(5, session.io.out.rows() - 2);
      area.draw(
        lines.length > maxLines ? [...lines.slice(0, maxLines - 1), `... ${lines.length - maxLines + 1} more`] : lines,
      );
      await sleep(REFRESH_MS, undefined, { signal: session.signal });
    }
  });
}

function filterUsage(usage: Usage, flags: TopFlags): Usage {
  const app = flags.app === undefined ? undefined : parseApp(flags.app);
  const isHost = ({ hostId, hostName }: { readonly hostId: string; readonly hostName: string }) =>
    flags.host === undefined || hostId === flags.host || hostName === flags.host;
  const isApp = (container: ContainerUsage) =>
    app === undefined || (container.stack === app.stack && container.app === app.app);
  return {
    hosts: usage.hosts.filter(isHost),
    containers: usage.containers.filter((container) => isHost(container) && isApp(container)),
    missing: usage.missing.filter(isHost),
  };
}

const rate = (bytes: number): string => `${formatBytes(Math.round(bytes))}/s`;

/** The network and disk columns of a usage table. */
export const rates: Column<UsagePoint>[] = [
  { title: 'RECEIVED', cell: ({ receivedBytesPerS }) => rate(receivedBytesPerS), isNumber: true },
  { title: 'SENT', cell: ({ sentBytesPerS }) => rate(sentBytesPerS), isNumber: true },
  { title: 'READ', cell: ({ readBytesPerS }) => rate(readBytesPerS), isNumber: true },
  { title: 'WRITTEN', cell: ({ writtenBytesPerS }) => rate(writtenBytesPerS), isNumber: true },
];

function linesOf(session: Session, { hosts, containers, missing }: Usage): string[] {
  const hostColumns: Column<HostUsage>[] = [
    { title: 'HOST', cell: ({ hostName }) => hostName },
    { title: 'CPU', cell: ({ cpuMilli }) => formatCpu(cpuMilli), isNumber: true },
    { title: 'MEMORY', cell: ({ memoryBytes }) => formatBytes(memoryBytes), isNumber: true },
    ...rates,
  ];
  const containerColumns: Column<ContainerUsage>[] = [
    { title: 'CONTAINER', cell: ({ container }) => container },
    { title: 'HOST', cell: ({ hostName }) => hostName },
    { title: 'CPU', cell: ({ cpuMilli }) => formatCpu(cpuMilli), isNumber: true },
    {
      title: 'MEMORY',
      cell: ({ memoryBytes, memoryLimitBytes }) =>
        `${formatBytes(memoryBytes)} / ${memoryLimitBytes === 0 ? 'no limit' : formatBytes(memoryLimitBytes)}`,
      isNumber: true,
    },
    ...rates,
  ];
  const busiest = [...containers].sort((a, b) => b.cpuMilli - a.cpuMilli);
  return [
    ...tableLines(hostColumns, hosts, session.paint),
    ...(busiest.length === 0 ? [] : ['', ...tableLines(containerColumns, busiest, session.paint)]),
    ...missing.map(({ hostName, code }) => session.paint('bad', printableLine(`${hostName}: no response (${code})`))),
  ];
}
