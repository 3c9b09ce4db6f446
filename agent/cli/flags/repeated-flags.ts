import type { Command, Option } from 'commander';
import { usageError } from '../cli-error.ts';
import { isRepeatable } from './option.ts';

const pairKey = (text: string) => text.replace(/=.*/s, '');
const headerName = (text: string) => text.replace(/:.*/s, '').trim().toLowerCase();

/** For the repeatable flags that keep one value per key: the key of a value. A flag written as `<key=value>` needs no entry. */
const KEYS: Readonly<Record<string, (text: string) => string>> = {
  env: pairKey,
  label: pairKey,
  sysctl: pairKey,
  ulimit: pairKey,
  'request-header': headerName,
  'response-header': headerName,
  route: (text) => text.replace(/:\d+$/, ''),
  sidecar: (text) => text.trim().replace(/\s.*/s, ''),
  'init-container': (text) => text.trim().replace(/\s.*/s, ''),
};

/**
 * Returns a function to call with each setting of a command line. It throws a usage error if the setting already has another value.
 * The error does not show the values, which may be secret.
 */
export function repetitionCheck(): (name: string, value: unknown) => void {
  const values = new Map<string, unknown>();
  return (name, value) => {
    if (values.has(name) && values.get(name) !== value)
      throw usageError(`${name} is given twice, with different values`, 'remove one of them');
    values.set(name, value);
  };
}

/** Returns what a value of a flag sets, or undefined if it only adds to a list. */
function settingOf(flag: Option, text: string): string | undefined {
  if (!isRepeatable(flag)) return flag.long ?? flag.flags;
  const keyOf = /=value>$/i.test(flag.flags) ? pairKey : KEYS[flag.name()];
  return keyOf && `${flag.long} ${keyOf(text)}`;
}

/** Makes a command and its subcommands refuse a flag that would discard an earlier one. Commander would keep only the last. */
export function refuseRepeatedFlags(command: Command): void {
  const check = repetitionCheck();
  const latest = new Map<string, Option>();
  for (const flag of command.options) {
    command.on(`option:${flag.name()}`, (text?: string) => {
      const earlier = latest.get(flag.attributeName()) ?? flag;
      // `--no-allow --allow CIDR` replaces a list, so both have an effect.
      if (earlier !== flag && !isRepeatable(flag))
        throw usageError(`${flag.long} would undo ${earlier.long}`, 'remove one of them');
      latest.set(flag.attributeName(), flag);
      const setting = settingOf(flag, text ?? '');
      if (setting !== undefined) check(setting, text);
    });
  }
  for (const subcommand of command.commands) refuseRepeatedFlags(subcommand);
}
