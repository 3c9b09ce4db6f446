import { type Command, Option } from 'commander';
import { type OptionName, optionFormats, optionNames } from '../../../protocol/container-options.ts';
import { ContainerOptions } from '../../../protocol/schemas/workloads/container-options.ts';
import { parseMemory, wholeNumber } from '../parse/values.ts';
import { option, repeatable } from './option.ts';

/** `-i` and `-h` are not among them, because they mean `--image` and `--help`. */
const SHORT_FLAGS: Partial<Record<OptionName, string>> = { user: '-u, ', workdir: '-w, ', tty: '-t, ' };

/** Adds the flags that Shoal shares with `docker run`. Bind mounts have none of their own: `--volume` takes them. */
export function withContainerOptionFlags(command: Command): Command {
  for (const name of optionNames)
    if (name !== 'binds') command.addOption(flagOf(name).helpGroup('Container options, as in docker run:'));
  return command;
}

function flagOf(name: OptionName): Option {
  const format = optionFormats[name];
  const flag = `${SHORT_FLAGS[name] ?? ''}--${format.flag}`;
  const { description } = ContainerOptions.properties[name] as { readonly description?: string };
  switch (format.kind) {
    case 'toggle':
      return new Option(flag, description);
    case 'size':
      return option(`${flag} <size>`, `${description}, such as 256m`, parseMemory);
    case 'number':
      return option(`${flag} <number>`, `${description}`, wholeNumber('number', 0, Number.MAX_SAFE_INTEGER));
    case 'text':
      return new Option(`${flag} <value>`, `${description}: ${format.syntax}`);
    case 'list':
      return repeatable(`${flag} <value>`, `${description}: ${format.syntax}`);
  }
}
