import { Command, CommanderError, type Option } from 'commander';
import { ExtraSpec } from '../../../protocol/schemas/workloads/version.ts';
import { optionNames } from '../../../protocol/workloads/container-options.ts';
import { extraFields, extrasOf } from '../../../protocol/workloads/extra-containers.ts';
import { splitCommand } from '../../../protocol/workloads/split-command.ts';
import { forFlag, usageError } from '../cli-error.ts';
import { type DraftSpec, type SpecFlags, type SpecSources, specFromFlags } from '../parse/spec.ts';
import { flagNameOf } from './container-options.ts';
import { repeatable } from './option.ts';
import { refuseRepeatedFlags } from './repeated-flags.ts';

/** The flags that add and remove sidecars and init containers. */
export interface ExtraFlags {
  readonly sidecar?: readonly string[];
  readonly initContainer?: readonly string[];
  readonly removeContainer?: readonly string[];
}

const SYNTAX = 'NAME [FLAGS] IMAGE [COMMAND...]';

/** The flags of the main container that an extra container accepts too. */
const OWN_FLAGS = new Set([
  'memory',
  'memoryReservation',
  'cpu',
  'cpuReservation',
  'env',
  'envFile',
  'volume',
  'scratch',
  'configFile',
  'secret',
  'init',
  'stopSignal',
  'stopGrace',
  'entrypoint',
  ...optionNames.filter((name) => name in ExtraSpec.properties).map(flagNameOf),
]);

export function withExtraFlags(command: Command): Command {
  const flags = [
    repeatable('--sidecar <container>', `Run a container next to the main one: '${SYNTAX}'`),
    repeatable(
      '--init-container <container>',
      'Run a container to completion before the others; written like --sidecar',
    ),
    repeatable('--remove-container <name>', 'Remove a sidecar or init container of --from or --file'),
  ];
  for (const flag of flags) command.addOption(flag.helpGroup('Sidecars and init containers:'));
  return command;
}

export const hasExtraFlags = ({ sidecar, initContainer, removeContainer }: ExtraFlags): boolean =>
  (sidecar ?? initContainer ?? removeContainer) !== undefined;

/**
 * Applies the flags to a spec. A container replaces the one of the same name, and is otherwise added last.
 *
 * @param mainFlags returns the definitions of the main container's flags
 * @throws CliError with exit code 2 if a flag has an invalid value
 */
export function withExtras(
  base: DraftSpec,
  flags: ExtraFlags,
  mainFlags: () => readonly Option[],
  sources: SpecSources,
): DraftSpec {
  if (!hasExtraFlags(flags)) return base;
  const { removeContainer: removed = [] } = flags;
  const unknown = removed.find((name) => !extrasOf(base).some((extra) => extra.name === name));
  if (unknown !== undefined) throw usageError(`--remove-container: no sidecar or init container is named '${unknown}'`);
  const parse = (text: string) => parseExtra(text, mainFlags(), sources);
  const added = {
    initContainers: (flags.initContainer ?? []).map(forFlag('--init-container', parse)),
    sidecars: (flags.sidecar ?? []).map(forFlag('--sidecar', parse)),
  };
  const spec = { ...base };
  for (const field of extraFields) {
    const kept = (base[field] ?? []).filter(({ name }) => !removed.includes(name));
    spec[field] = [
      ...kept.map((old) => added[field].find(({ name }) => name === old.name) ?? old),
      ...added[field].filter(({ name }) => !kept.some((old) => old.name === name)),
    ];
  }
  return spec;
}

/** Parses a container's name followed by the arguments of a `docker run`. */
function parseExtra(text: string, mainFlags: readonly Option[], sources: SpecSources): ExtraSpec {
  const [name, ...args] = splitCommand(text) ?? [];
  const parser = new Command().argument('[words...]').passThroughOptions().helpOption(false).exitOverride();
  parser.configureOutput({ writeErr: () => {} });
  for (const flag of mainFlags) if (OWN_FLAGS.has(flag.attributeName())) parser.addOption(flag);
  refuseRepeatedFlags(parser);
  try {
    parser.parse(args, { from: 'user' });
  } catch (error) {
    if (!(error instanceof CommanderError)) throw error;
    throw usageError(`${error.message.replace(/^error: /, '').split('\n')[0]} for container '${name}'`);
  }
  const [image, ...command] = parser.args;
  if (name === undefined || name.startsWith('-') || image === undefined)
    throw usageError(`expected '${SYNTAX}' with matching quotes, such as 'logs busybox tail -F /logs/app.log'`);
  return { ...specFromFlags({}, parser.opts<SpecFlags>(), command, sources), name, image };
}
