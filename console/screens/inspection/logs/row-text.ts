import type { LogEntry, LogLine } from '../../../../protocol/schemas/inspection/logs.ts';
import { extraNameIn } from '../../../../protocol/workloads/extra-containers.ts';
import { plain } from './ansi.ts';
import { localInput } from './log-filters.ts';

/** The number of replica colours in `style/logs.css`. */
const COLOURS = 6;

/** Returns a stable colour for a replica. The first six replicas all get different colours. */
export const replicaColour = ({ replica }: Pick<LogLine, 'replica'>): number => (replica % COLOURS) + 1;

export type MergedApps = { readonly stack: string; readonly apps: readonly string[] };

/** Names the app and the replica of a line, padded to one width. A container's name is `STACK-APP-REPLICA-XXXX`. */
export function appLabel({ container, replica }: Pick<LogLine, 'container' | 'replica'>, { stack, apps }: MergedApps) {
  const app = container.slice(stack.length + 1).replace(/-\d+-\w{4}(\.[a-z\d-]+)?$/, '');
  const width = Math.min(20, Math.max(...apps.map(({ length }) => length))) + 3;
  const text = `${app} #${replica} ${extraNameIn(container) ?? ''}`.trim().padEnd(width, '\u00a0');
  return { text, colour: (Math.max(0, apps.indexOf(app)) % COLOURS) + 1 };
}

/** Formats a log entry for a downloaded file. */
export const fileLine = (entry: LogEntry): string =>
  entry.type === 'line'
    ? `${entry.at} ${entry.container} ${entry.source ?? entry.stream} ${plain(entry.text)}${entry.isCut ? ' …' : ''}`
    : `# ${entry.container || 'history'} on ${entry.hostName}: ${entry.code} ${entry.detail}`;

/** A row is truncated at this length. Expanding it shows the whole line. */
const ROW_CHARS_MAX = 1_000;
export const rowPart = (text: string): string =>
  text.length > ROW_CHARS_MAX ? `${text.slice(0, ROW_CHARS_MAX)} …` : text;

/** Pretty-prints a line that is a JSON object or array. It returns undefined for any other line. */
export function asJson(text: string): string | undefined {
  const trimmed = plain(text).trim();
  if (!/^[{[]/.test(trimmed)) return undefined;
  try {
    return JSON.stringify(JSON.parse(trimmed), undefined, 2);
  } catch {
    return undefined;
  }
}

/** Guesses whether a line is JSON, without parsing it. */
export const looksLikeJson = (text: string): boolean => /^\s*[{[].*[}\]]\s*$/s.test(text);

/** Formats a timestamp as `12:34:56.789` in the user's time zone. */
function clockTime(at: string): string {
  const date = new Date(at);
  if (Number.isNaN(date.getTime())) return at;
  const two = (value: number): string => String(value).padStart(2, '0');
  const ms = String(date.getMilliseconds()).padStart(3, '0');
  return `${two(date.getHours())}:${two(date.getMinutes())}:${two(date.getSeconds())}.${ms}`;
}

/** Like `clockTime`, with the date in front unless it is today's. */
export function dayAndTime(at: string, nowMs: number): string {
  const [day, today] = [at, nowMs].map((time) => localInput(new Date(time).getTime()).slice(0, 10));
  return day === today ? clockTime(at) : `${day} ${clockTime(at)}`;
}
