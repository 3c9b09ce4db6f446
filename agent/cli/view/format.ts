import { writeConstraint } from '../../../protocol/foundation/constraints.ts';
import { partsOf } from '../../../protocol/inspection/escapes.ts';
import type { Constraint } from '../../../protocol/schemas/foundation/common.ts';
import { formatBytesShort as formatBytes, formatDuration } from '../../../protocol/units.ts';
import type { Memory } from '../../../protocol/workloads/memory.ts';

export { formatBytesShort as formatBytes, formatDuration, writeCores as formatCpu } from '../../../protocol/units.ts';

/** Formats the time since an RFC 3339 timestamp. Returns an empty string if the timestamp is missing or invalid. */
export function formatAge(timestamp: string | undefined, nowMs: number): string {
  const atMs = Date.parse(timestamp ?? '');
  return Number.isNaN(atMs) ? '' : formatDuration(nowMs - atMs);
}

export const yesNo = (isOn: boolean): string => (isOn ? 'yes' : 'no');

/** Shortens a hash to 12 digits, as Docker does. */
export const shortHex = (hex: string | undefined): string => (hex ?? '').slice(0, 12);

/** Removes control characters from untrusted text, so that it cannot move the cursor or hide output in a terminal. */
export function printable(text: string): string {
  // biome-ignore lint/suspicious/noControlCharactersInRegex: removing them is the purpose
  return text.replace(/[\u0000-\u0008\u000b-\u001f\u007f-\u009f\u202a-\u202e\u2066-\u2069]/g, '').replaceAll('\t', ' ');
}

/** Escapes the control characters that `JSON.stringify` leaves in its output. */
export const printableJson = (json: string): string =>
  json.replace(/[\u007f-\u009f\u202a-\u202e\u2066-\u2069]/g, (character) => {
    return `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`;
  });

/** Works like `printable`, and also replaces line breaks with spaces. */
export const printableLine = (text: string): string => printable(text).replaceAll('\n', ' ');

/** Matches the SGR parameters that most terminals support. */
const PLAIN_SGR = /^[0-9;]*$/;

/** Sanitizes a log line. With `hasColor`, the line keeps its colors, which are reset at its end. */
export function printableLog(line: string, hasColor: boolean): string {
  let isColored = false;
  const shown = partsOf(line).map((part) => {
    if ('text' in part) return printableLine(part.text);
    if (!hasColor || !PLAIN_SGR.test(part.sgr)) return '';
    isColored = !/^0*$/.test(part.sgr);
    return `\u001b[${part.sgr}m`;
  });
  return `${shown.join('')}${isColored ? '\u001b[0m' : ''}`;
}

/** Formats a number with its noun: `1 host`, `3 hosts`. */
export const count = (amount: number, noun: string): string => `${amount} ${noun}${amount === 1 ? '' : 's'}`;

/** Formats the rules that select hosts: `zone==a and cores>=8`. */
export const selectorText = ({ selector }: { readonly selector: readonly Constraint[] }): string =>
  selector.map(writeConstraint).join(' and ') || 'all hosts';

/** Formats a memory reservation, and the limit if it differs: `64M`, `64M (no limit)` or `64M (limit 1G)`. */
export function formatMemory({ memoryBytes, memoryLimitBytes }: Memory): string {
  // A container that has ended reserves nothing.
  if (memoryBytes === 0) return '';
  if (memoryLimitBytes === memoryBytes) return formatBytes(memoryBytes);
  const limit = memoryLimitBytes === undefined ? 'no limit' : `limit ${formatBytes(memoryLimitBytes)}`;
  return `${formatBytes(memoryBytes)} (${limit})`;
}
