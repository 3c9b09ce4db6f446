import { Option } from 'commander';
import { forFlag } from '../cli-error.ts';

/** Creates a flag whose value is converted by `parse`. Errors name the flag. */
export function option<T>(flags: string, description: string, parse: (text: string) => T): Option {
  const flag = new Option(flags, description);
  return flag.argParser(forFlag(flag.long ?? flags, parse));
}

/** Creates a flag that can be given several times. Its value is the list of texts. */
export const repeatable = (flags: string, description: string): Option =>
  new Option(flags, `${description} (repeatable)`).argParser((value, previous: readonly string[] = []) => [
    ...previous,
    value,
  ]);
