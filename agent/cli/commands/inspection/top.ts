import { setTimeout as sleep } from 'node:timers/promises';
import type { Command } from 'commander';
import type { ContainerUsage, HostUsage, Usage } from '../../../../protocol/schemas/inspection/usage.ts';
import { APP_OR_CONTAINER, resolveContainerId } from '../../client/resolve-container.ts';
import type { CommandModule, Handle } from '../../command-module.ts';
import { withRangeFlags } from '../../flags/range.ts';
import type { Session } from '../../session.ts';
import { untilInterrupt } from '../../until-interrupt.ts';
import { formatBytes, formatCpu, printableLine } from '../../view/format.ts';
import { LiveArea } from '../../view/live-area.ts';
import { type Column, tableLines } from '../../view/table.ts';
import { appIn, type HistoryFlags, rates, showHistory } from './usage-history.ts';

type TopFlags = HistoryFlags & { readonly once?: boolean };

/** Hosts take a sample every 5 seconds. */
const REFRESH_MS = 2_500;

const EXAMPLES = `
The history of a host or an app covers 30 days, and that of a container 24 hours.

Examples:
  shoal top
  shoal top shop/web --since 7d
  shoal top --host h1 --since 1h`;

export const topCommands: CommandModule = { add: addTop };

function addTop(program: Command, handle: Handle): void {
  const command = program
    .command('top')
    .description('Show the resource usage of hosts and containers: live, or with --since as a history')
    .argument('[app-or-container]', APP_OR_CONTAINER)
    .option('--host <host>', 'Show only this host')
    .option('--once', 'Print the current usage once and exit');
  withRangeFlags(command)
    .option('-c, --container <name>', "History of one sidecar or init container, or of 'main' (default: their sum)")
    .addHelpText('after', EXAMPLES);
  handle(command, top);
}

async function top(session: Session, flags: TopFlags, [target]: readonly string[]): Promise<void> {
  if ((flags.since ?? flags.until ?? flags.step ?? flags.container) !== undefined)
    return showHistory(session, flags, target);
  const api = await session.api();
  const app = appIn(target);
  const params =
    target === undefined || app !== undefined ? undefined : { container: await resolveContainerId(api, target) };
  const containerId = params && (await api.call('getContainer', { params })).id;
  const fetchUsage = async () => filterUsage(await api.call('getUsage'), flags.host, app, containerId);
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

function filterUsage(usage: Usage, host?: string, app?: ReturnType<typeof appIn>, containerId?: string): Usage {
  const isHost = ({ hostId, hostName }: { readonly hostId: string; readonly hostName: string }) =>
    host === undefined || hostId === host || hostName === host;
  const isTarget = (container: ContainerUsage) =>
    (app === undefined || (container.stack === app.stack && container.app === app.app)) &&
    (containerId === undefined || container.containerId === containerId);
  return {
    hosts: usage.hosts.filter(isHost),
    containers: usage.containers.filter((container) => isHost(container) && isTarget(container)),
    missing: usage.missing.filter(isHost),
  };
}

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
