import { type Command, Option } from 'commander';
import {
  type ContainerOptions,
  containerOptions,
  type OptionName,
  optionNames,
} from '../../../protocol/workloads/container-options.ts';
import { parseMemory, wholeNumber } from '../parse/values.ts';
import { option, repeatable } from './option.ts';

/** Adds the flags that Shoal shares with `docker run`. Bind mounts have none of their own: `--volume` takes them. */
export function withContainerOptionFlags(command: Command): Command {
  for (const name of optionNames)
    if (name !== 'binds') command.addOption(flagOf(name).helpGroup('Container options, as in docker run:'));
  return command;
}

function flagOf(name: OptionName): Option {
  const format = containerOptions[name];
  const flag = `${format.short ? `-${format.short}, ` : ''}--${format.flag}`;
  const { description } = format;
  switch (format.kind) {
    case 'toggle':
      return new Option(flag, description);
    case 'size':
      return option(`${flag} <size>`, `${description}, such as 256m`, parseMemory);
    case 'number':
      return option(`${flag} <number>`, description, wholeNumber('number', 0, Number.MAX_SAFE_INTEGER));
    case 'text':
      return new Option(`${flag} <value>`, `${description}: ${format.syntax}`);
    case 'list':
      return repeatable(`${flag} <value>`, `${description}: ${format.syntax}`);
  }
}

/** Returns the name under which the parsed flags hold an option: `addHost` for `--add-host`. */
export const flagNameOf = (name: OptionName): string =>
  containerOptions[name].flag.replace(/-(.)/g, (_dash, letter: string) => letter.toUpperCase());

/** Collects the container options from parsed flags, except bind mounts. The server checks their notation. */
export function optionsFromFlags(flags: object): ContainerOptions {
  const values = new Map<string, unknown>(Object.entries(flags));
  const entries = optionNames.map((name) => [name, values.get(flagNameOf(name))] as const);
  return Object.fromEntries(entries.filter(([name, value]) => name !== 'binds' && value !== undefined));
}
