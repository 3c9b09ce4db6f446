import type { AccessLogLine } from '../schemas/inspection/access-log.ts';
import { formatBytesShort } from '../units.ts';

/** How much of a container's log is shown before and after a request. */
export const AROUND_MS = 30_000;

/** Formats the duration of a request as `12ms` or `1.25s`. */
export const requestDuration = (ms: number): string => (ms < 1_000 ? `${ms}ms` : `${(ms / 1_000).toFixed(2)}s`);

const same = (text: string): string => text;

/** Formats a request as one line, without its time. Spaces separate the fields, and `-` stands for an empty one. */
export function accessLogText(line: AccessLogLine, clean = same, paintStatus = same): string {
  const { client, method, host, path, status, sentBytes, durationMs, container, requestId, failure } = line;
  const words = (...fields: readonly (string | undefined)[]) =>
    fields.map((field) => clean(field ?? '').replaceAll(' ', '%20') || '-');
  return [
    ...words(client, method, `${host}${path}`),
    paintStatus(String(status)),
    formatBytesShort(sentBytes),
    requestDuration(durationMs),
    ...words(container, requestId),
    ...(failure === undefined ? [] : words(failure)),
  ].join(' ');
}
