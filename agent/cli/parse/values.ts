import { exitCodes } from '../../../protocol/errors.ts';
import { isAppName, isName } from '../../../protocol/foundation/names.ts';
import { limits } from '../../../protocol/limits.ts';
import type { AppMode } from '../../../protocol/schemas/workloads/app.ts';
import * as units from '../../../protocol/units.ts';
import { CliError, usageError } from '../cli-error.ts';

function parseBytes(text: string): number {
  const bytes = units.parseBytes(text);
  if (bytes === undefined) throw usageError(`invalid size '${text}': expected a value such as 256m or 1.5g`);
  if (!Number.isSafeInteger(bytes)) throw usageError(`size ${text} is too large`);
  return bytes;
}

/** Parses a container's memory limit or reservation. Returns bytes. */
export function parseMemory(text: string): number {
  const bytes = parseBytes(text);
  if (bytes < limits.memoryBytesMin) throw usageError(`${text} is below Docker's minimum memory limit of 6m`);
  if (bytes > limits.memoryBytesMax) {
    throw usageError(`${text} is above the maximum memory limit of ${units.writeBytes(limits.memoryBytesMax)}`);
  }
  return bytes;
}

/** A limit, or `none` for no limit. It cannot be `null`, because commander turns that into an empty string. */
export type Limit = number | 'none';

/** Converts a limit to its API form. `undefined`, for a flag that was not given, passes through. */
export const limitOrNull = <T extends Limit | undefined>(limit: T) =>
  (limit === 'none' ? null : limit) as Exclude<T, 'none'> | null;

export const parseMemoryOrNone = (text: string): Limit => (text === 'none' ? text : parseMemory(text));

export function parsePrice(text: string): Limit {
  if (text === 'none') return text;
  if (!/^\d+(\.\d+)?$/.test(text))
    throw usageError(`invalid price '${text}': expected a number such as 0.02, or 'none'`);
  return Number(text);
}

export const parseQuota = (text: string): Limit => (text === 'none' ? text : parseBytes(text));

/** Parses `0.5`, `2` or `500m`. Returns millicores. */
export function parseCpu(text: string): number {
  const milli = units.parseCores(text);
  if (milli === undefined) throw usageError(`invalid CPU amount '${text}': expected a value such as 0.5, 2 or 500m`);
  if (milli < 1 || milli > 4_096_000) throw usageError(`invalid CPU amount '${text}': expected 0.001 to 4096 cores`);
  return milli;
}

/** Parses a CPU reservation. Unlike a limit, it can be 0. */
export const parseCpuReservation = (text: string): number => (text === '0' ? 0 : parseCpu(text));

/** Parses `500ms`, `30s`, `1h30m` or `7d`. Returns milliseconds. */
export function parseDuration(text: string): number {
  const ms = units.parseDuration(text);
  if (ms === undefined) throw usageError(`invalid duration '${text}': expected a value such as 30s, 5m or 1h30m`);
  return ms;
}

/** Formats a duration for a query parameter, rounded up to whole seconds. */
export const inSeconds = (ms: number): string => `${Math.ceil(ms / 1_000)}s`;

/** Converts a timestamp, or a duration that means "this long ago", to a query parameter. */
export const parseTime = (text: string): string => (/^\d{4}-/.test(text) ? text : inSeconds(parseDuration(text)));

/** Creates a parser for integers from `min` to `max`. `what` names the value in errors. */
export function wholeNumber(what: string, min: number, max: number): (text: string) => number {
  return (text) => {
    const value = Number(text);
    if (!/^\d+$/.test(text) || value < min || value > max) {
      throw usageError(`invalid ${what} '${text}': expected an integer from ${min} to ${max}`);
    }
    return value;
  };
}

export const parseReplicas = wholeNumber('number of replicas', 0, limits.replicas);
const parseVersionNumber = wholeNumber('version number', 1, limits.versionNumber);

/** Parses `3` or `v3`. */
export const parseVersion = (text: string): number => parseVersionNumber(text.replace(/^v/, ''));

const MODES: readonly AppMode[] = ['replicated', 'global', 'job', 'cron'];

export function parseMode(text: string): AppMode {
  const mode = MODES.find((each) => each === text);
  if (mode === undefined) throw usageError(`invalid mode '${text}': expected one of ${MODES.join(', ')}`);
  return mode;
}

/** Parses `KEY=VALUE`. The value may be empty and may contain `=`. */
export function parsePair(text: string, what: string): readonly [string, string] {
  const at = text.indexOf('=');
  if (at < 1) throw usageError(`invalid ${what} '${text}': expected KEY=VALUE`);
  return [text.slice(0, at), text.slice(at + 1)];
}

export function parseName(text: string, what: string): string {
  if (!isName(text)) {
    throw usageError(
      `invalid ${what} name '${text}': use up to 63 lowercase letters, digits and dashes, with no dash at either end`,
    );
  }
  return text;
}

/** Parses the name of an app or a volume. */
export function parseAppName(text: string, what: string): string {
  if (isAppName(text)) return text;
  throw usageError(
    `invalid ${what} name '${text}': use up to 63 letters, digits, dashes, underscores and dots, start with a letter or digit, and do not end with a dash or dot`,
  );
}

export interface AppName {
  readonly stack: string;
  readonly app: string;
}

/** An argument is not of the form `STACK/APP`. */
export class InvalidAppError extends CliError {}

/** Parses `STACK/APP`. */
export function parseApp(text: string): AppName {
  const [stack, app, ...rest] = text.split('/');
  if (stack === undefined || app === undefined || rest.length > 0) {
    throw new InvalidAppError(exitCodes.usage, `invalid app '${text}': expected STACK/APP, such as shop/web`);
  }
  return { stack: parseName(stack, 'stack'), app: parseAppName(app, 'app') };
}

/** The help text of an argument that is a stack or an app. */
export const STACK_OR_APP = 'A name without a slash is a stack, even if an app has that name too';

/** Parses the argument that limits a list to `STACK` or `STACK/APP`. Without one, the filter is empty. */
export function parseAppFilter(text: string | undefined): Partial<AppName> {
  if (text === undefined) return {};
  return text.includes('/') ? parseApp(text) : { stack: parseName(text, 'stack') };
}

export function parseDatabase(text: string): { readonly stack: string; readonly database: string } {
  const [stack = '', database, ...rest] = text.split('/');
  if (database === undefined || rest.length > 0)
    throw usageError(`invalid database '${text}': expected STACK/NAME, such as shop/db`);
  return { stack: parseName(stack, 'stack'), database: parseName(database, 'database') };
}
