import { type OptionName, optionFormats, optionNames } from '../../../protocol/container-options.ts';
import type { ContainerOptions } from '../../../protocol/schemas/workloads/container-options.ts';

/** Returns the name under which the parsed flags hold an option: `addHost` for `--add-host`. */
export const flagNameOf = (name: OptionName): string =>
  optionFormats[name].flag.replace(/-(.)/g, (_dash, letter: string) => letter.toUpperCase());

/** Collects the container options from parsed flags, except bind mounts. The server checks their notation. */
export function optionsFromFlags(flags: object): ContainerOptions {
  const values = new Map<string, unknown>(Object.entries(flags));
  const entries = optionNames.map((name) => [name, values.get(flagNameOf(name))] as const);
  return Object.fromEntries(entries.filter(([name, value]) => name !== 'binds' && value !== undefined));
}
