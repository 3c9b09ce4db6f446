import { parseDuration } from '../../../protocol/units.ts';
import { splitCommand } from '../../../protocol/workloads/split-command.ts';
import { usageError } from '../cli-error.ts';

export function parseBackupId(text: string): string {
  if (/^bk_[0-9A-Z]{26}$/.test(text)) return text;
  throw usageError(`invalid backup ID '${text}': expected bk_ and 26 characters`, 'shoal backup ls');
}

/** Parses `2 hours ago`, `2h`, `yesterday`, `now` or a date with an optional time, which is local unless it has a zone. Returns a timestamp. */
export function parsePastTime(text: string, nowMs = Date.now()): string {
  const duration = text
    .replace(/^now$/, '0')
    .replace(/^yesterday$/, '1d')
    .replace(/ ago$/, '')
    .replace(/(\d+) ?w(eeks?)?\b/, (_, weeks) => `${weeks * 7}d`)
    .replaceAll(/(second|sec|minute|min|hour|day)s?/g, (unit) => unit.charAt(0));
  const [, day, time = '00:00'] = /^(\d{4}-\d\d-\d\d)(?:[T ](.+))?$/.exec(text) ?? [];
  // PostgreSQL writes a zone as `+00` in results, and as ` UTC` in its log.
  const zoned = time.replace(/ UTC$/, 'Z').replace(/ ?([+-]\d\d)$/, '$1:00');
  const at = new Date(day === undefined ? nowMs - (parseDuration(duration) ?? Number.NaN) : `${day}T${zoned}`);
  // Date reads February 30 as a day in March.
  if (at.getTime() >= 0 && (day === undefined || new Date(day).toISOString().startsWith(day))) return at.toISOString();
  throw usageError(`invalid time '${text}': expected a value such as '2 hours ago', 3d or '2027-01-31 12:00'`);
}

/** Splits the command that runs before a backup. An empty text means no command. */
export function parseBackupCommand(text: string): readonly string[] {
  const args = splitCommand(text);
  if (args === undefined) throw usageError('invalid command: it has an unclosed quote');
  return args;
}

/** Parses `HOST:/PATH`. */
export function parseHostPath(text: string): { readonly hostName: string; readonly path: string } {
  const [, hostName, path] = /^([^:/]+):(\/.+?)\/?$/.exec(text) ?? [];
  if (hostName === undefined || path === undefined)
    throw usageError(`invalid host path '${text}': expected HOST:/PATH, such as h1:/srv/uploads`);
  return { hostName, path };
}
