import type { Command } from 'commander';
import { usageError } from '../../cli-error.ts';
import type { CommandModule, Handle } from '../../command-module.ts';
import { option } from '../../flags/option.ts';
import { parseApp, parseCpu, parseMemory, parseName } from '../../parse/values.ts';
import type { Session } from '../../session.ts';
import { count, formatBytes } from '../../view/format.ts';

interface CapacityFlags {
  readonly memory?: number;
  readonly cpu?: number;
  readonly cluster?: string;
  readonly app?: string;
}

export const capacityCommands: CommandModule = { parent: 'host', add: addCapacity };

function addCapacity(parent: Command, handle: Handle): void {
  const capacity = parent
    .command('capacity')
    .description('Show how many more replicas of a given size fit on each host');
  handle(
    capacity
      .addOption(option('-m, --memory <size>', 'Memory per replica, such as 256m', parseMemory))
      .addOption(option('--cpu <cores>', 'CPU per replica, such as 0.5', parseCpu))
      .option('--app <stack/app>', "Use the size and placement rules of an app's latest version")
      .option('--cluster <name>', "Cluster to check (default: the app's, or all hosts)"),
    showCapacity,
  );
}

async function showCapacity(session: Session, flags: CapacityFlags): Promise<void> {
  if ((flags.memory === undefined) === (flags.app === undefined)) throw usageError('specify either --memory or --app');
  if (flags.app !== undefined) parseApp(flags.app);
  const cluster = flags.cluster === undefined ? undefined : parseName(flags.cluster, 'cluster');
  const query = { memoryBytes: flags.memory, cpuMilli: flags.cpu, app: flags.app, cluster };
  const api = await session.api();
  const response = await api.call('getCapacity', { query });
  if (session.options.json === true) return session.json(response);
  session.table(
    [
      { title: 'HOST', cell: (host) => host.hostName },
      { title: 'ZONE', cell: (host) => host.zone },
      { title: 'FITS', cell: (host) => host.replicas, isNumber: true },
      {
        title: 'RESERVED',
        cell: (host) => `${formatBytes(host.promisedBytes)}/${formatBytes(host.allocatableBytes)}`,
        isNumber: true,
      },
      { title: 'LIMITED BY', cell: (host) => host.rule },
      { title: 'REASON', cell: (host) => host.detail },
    ],
    response.hosts,
    (host) => host.hostName,
    'no hosts',
  );
  session.info(`${count(response.total, 'more replica')} of ${formatBytes(response.memoryBytes)} would fit`);
}
