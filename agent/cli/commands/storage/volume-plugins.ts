import type { Command } from 'commander';
import { limits } from '../../../../protocol/limits.ts';
import type { PluginRequest, PluginState, VolumePlugin } from '../../../../protocol/schemas/storage/volume-plugin.ts';
import { parseDriverOptions } from '../../../../protocol/volume-mounts.ts';
import { usageError } from '../../cli-error.ts';
import { type Handle, positionals } from '../../command-module.ts';
import { readLocal } from '../../local-file.ts';
import type { Session } from '../../session.ts';

export interface DriverFlags {
  readonly driver?: string;
  readonly driverOpt?: readonly string[];
  readonly driverOptFile?: string;
}

/** Returns the plugin that the flags of `shoal volume create` describe. */
export function pluginOfFlags({ driver, driverOpt = [], driverOptFile }: DriverFlags): PluginRequest | undefined {
  if (driver === undefined) {
    if (driverOpt.length === 0 && driverOptFile === undefined) return undefined;
    throw usageError(`${driverOptFile === undefined ? '--driver-opt' : '--driver-opt-file'} requires --driver`);
  }
  const lines =
    driverOptFile === undefined ? [] : readLocal(driverOptFile, limits.driverOptionsBytes).toString().split(/\r?\n/);
  const options = parseDriverOptions([...lines, ...driverOpt]);
  if (typeof options !== 'number') return { driver, options };
  const place =
    options < lines.length
      ? `line ${options + 1} of ${driverOptFile}`
      : `--driver-opt number ${options - lines.length + 1}`;
  throw usageError(`${place} is invalid: expected KEY=VALUE, with each key given once`);
}

export function addPluginCommands(volume: Command, handle: Handle): void {
  const plugin = volume.command('plugin').description('Manage the Docker volume plugins that volumes may use');
  handle(plugin.command('ls').description('List the allowed plugins, and their state on each host'), listPlugins);
  const named = (name: string, description: string) =>
    plugin.command(name).description(description).argument('<driver>');
  handle(named('allow', 'Allow a plugin that is installed on some hosts'), allowPlugin);
  handle(named('disallow', 'Disallow a plugin that no volume uses'), disallowPlugin);
}

const hostsIn = ({ hosts }: VolumePlugin, wanted: PluginState): string =>
  hosts
    .flatMap(({ hostName, state }) => (state === wanted ? hostName : []))
    .sort()
    .join(',');

async function listPlugins(session: Session): Promise<void> {
  const plugins = await (await session.api()).list('listVolumePlugins', {});
  session.table(
    [
      { title: 'DRIVER', cell: ({ driver }) => driver },
      { title: 'READY ON', cell: (plugin) => hostsIn(plugin, 'ready') || '-' },
      { title: 'MISSING ON', cell: (plugin) => hostsIn(plugin, 'missing') || '-' },
      { title: 'UNRESPONSIVE ON', cell: (plugin) => hostsIn(plugin, 'unresponsive') || '-' },
    ],
    plugins,
    ({ driver }) => driver,
    'no volume plugins are allowed',
  );
}

async function allowPlugin(session: Session, _flags: object, args: readonly string[]): Promise<void> {
  const [driver] = positionals(args);
  const plugin = await (await session.api()).call('allowVolumePlugin', { params: { driver } });
  const ready = hostsIn(plugin, 'ready');
  session.done(`volume plugin ${driver} allowed${ready && `; it works on ${ready}`}`, plugin);
  if (ready === '')
    session.info(`warning: ${driver} works on no host yet; install and start it on the hosts that need it`);
}

async function disallowPlugin(session: Session, _flags: object, args: readonly string[]): Promise<void> {
  const [driver] = positionals(args);
  await (await session.api()).call('disallowVolumePlugin', { params: { driver } });
  session.done(`volume plugin ${driver} disallowed`);
}
