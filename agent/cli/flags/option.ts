import { type Command, Option } from 'commander';
import { CliError, forFlag, usageError } from '../cli-error.ts';
import type { Io } from '../io.ts';

/** Throws a usage error if a flag's text is invalid. */
type Check = (text: string, env: Io['env']) => unknown;
/** Has an entry for every repeatable flag. */
const checks = new WeakMap<Option, Check | undefined>();

export const isRepeatable = (flag: Option): boolean => checks.has(flag);

/** Creates a flag whose value is converted by `parse`. Errors name the flag. */
export function option<T>(flags: string, description: string, parse: (text: string) => T): Option {
  const flag = new Option(flags, description);
  return flag.argParser(forFlag(flag.long ?? flags, parse));
}

/** Makes a command go on parsing after an invalid flag value. The returned function throws one error that lists them all. */
export function deferFlagErrors(command: Command, env: Io['env']): () => void {
  const errors: CliError[] = [];
  for (const flag of command.options) {
    const { parseArg } = flag;
    if (parseArg === undefined) continue;
    flag.argParser((text, previous: unknown) => {
      try {
        forFlag(flag.long ?? flag.flags, () => checks.get(flag)?.(text, env))(text);
        return parseArg(text, previous);
      } catch (error) {
        if (!(error instanceof CliError)) throw error;
        errors.push(error);
        return previous;
      }
    });
  }
  return () => {
    if (errors.length > 1) throw usageError(errors.map(({ message }) => message).join('\n'));
    if (errors[0] !== undefined) throw errors[0];
  };
}

/** Creates a flag that can be given several times. Its value is the list of texts. {@link deferFlagErrors} runs `check` on each. */
export function repeatable(flags: string, description: string, check?: Check): Option {
  const flag = new Option(flags, `${description} (repeatable)`);
  checks.set(flag, check);
  return flag.argParser((value, previous: readonly string[] = []) => [...previous, value]);
}
