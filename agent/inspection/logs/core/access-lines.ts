import type { AccessLogLine, AccessLogRequest } from '../../../../protocol/schemas/inspection/access-log.ts';
import { accessLogFields } from '../../../traffic/ingress/core/proxy-state.ts';

/**
 * A file of an access log has the proxy's lines unchanged. Two more kinds of line start with a character that no time starts with:
 *
 *     #ROUTE_ID NOT_BEFORE_MS    the header of a batch of lines
 *     !TIME_MS COUNT             lines were dropped
 */
const HEADER = /^#([0-9a-f]{12}) (\d{1,15})$/;
const DROPPED = /^!(\d{1,15}) (\d{1,15})$/;

/** @param notBeforeMs requests that began earlier belong to a deleted app, whose route had the same id */
export const headerLine = (routeId: string, notBeforeMs: number): string => `#${routeId} ${Math.floor(notBeforeMs)}`;

export const droppedLine = (atMs: number, count: number): string => `!${Math.floor(atMs)} ${count}`;

export const LINE_FEED = 10;
/** A longer line is not from the proxy, but from a damaged file. */
const LINE_BYTES_MAX = 8_192;
const TIME_MAX_MS = 1e14;

type Field = (typeof accessLogFields)[number];
const column = Object.fromEntries(accessLogFields.map((field, index) => [field, index])) as Record<Field, number>;
const decoder = new TextDecoder();

/** Selects lines. The times are absolute. */
export type AccessFilter = Pick<AccessLogRequest, 'route' | 'status' | 'slowMs' | 'requestId' | 'sinceMs' | 'untilMs'>;

/** A line that is split into its fields, which are not yet safe to show. */
export interface RawLine {
  readonly timeMs: number;
  readonly routeId: string;
  readonly fields: readonly string[];
}

export interface Page {
  /** The matching lines, oldest first. */
  readonly lines: readonly RawLine[];
  readonly dropped: readonly { readonly timeMs: number; readonly count: number }[];
  /** The header that is in force at the end. */
  readonly header: string;
}

/** Finds the matching lines in a part of a file. It skips damaged lines, and a last line without a line feed. */
export function scanPage(bytes: Uint8Array, firstHeader: string, filter: AccessFilter): Page {
  const { sinceMs = 0, untilMs = TIME_MAX_MS } = filter;
  const isInRange = (timeMs: number) => timeMs >= sinceMs && timeMs <= Math.min(untilMs, TIME_MAX_MS);
  const matches = matcherOf(filter);
  const lines: RawLine[] = [];
  const dropped: Page['dropped'][number][] = [];
  let header = HEADER.exec(firstHeader);
  for (
    let start = 0, end = bytes.indexOf(LINE_FEED);
    end >= 0;
    start = end + 1, end = bytes.indexOf(LINE_FEED, start)
  ) {
    if (end - start > LINE_BYTES_MAX) continue;
    const text = decoder.decode(bytes.subarray(start, end));
    if (text.includes('\0')) continue;
    if (text.startsWith('#')) header = HEADER.exec(text);
    else if (text.startsWith('!')) {
      const [, timeMs, count] = DROPPED.exec(text) ?? [];
      if (isInRange(Number(timeMs))) dropped.push({ timeMs: Number(timeMs), count: Number(count) });
    } else {
      const routeId = header?.[1];
      if (routeId === undefined || (filter.route ?? routeId) !== routeId) continue;
      const fields = text.split('\t');
      const timeMs = Number(fields[column.timeMs]);
      if (fields.length < accessLogFields.length || !isInRange(timeMs) || !matches(fields)) continue;
      if (timeMs - numberOf(fields, 'durationMs') >= Number(header?.[2])) lines.push({ timeMs, routeId, fields });
    }
  }
  return { lines: lines.sort((a, b) => a.timeMs - b.timeMs), dropped, header: header?.[0] ?? '' };
}

function matcherOf({ status, slowMs = 0, requestId }: AccessFilter): (fields: readonly string[]) => boolean {
  const prefixes = status?.split(',').map((each) => each.replace('xx', '')) ?? [''];
  return (fields) =>
    prefixes.some((prefix) => fields[column.status]?.startsWith(prefix)) &&
    numberOf(fields, 'durationMs') >= slowMs &&
    (requestId === undefined || fields[column.requestId] === requestId);
}

function numberOf(fields: readonly string[], field: Field): number {
  const value = Math.round(Number(fields[column[field]]));
  return Number.isSafeInteger(value) && value > 0 ? value : 0;
}

/** Control characters, line separators, and the invisible characters that reorder or hide text. */
const UNSAFE = /[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu;

/** Converts a line to what the API returns, which is safe to print. */
export function accessLineOf({ timeMs, routeId, fields }: RawLine, hostName: string): AccessLogLine {
  const text = (field: Field) => (fields[column[field]] ?? '').replace(UNSAFE, encodeURIComponent);
  const line: AccessLogLine = {
    type: 'line',
    at: new Date(timeMs).toISOString(),
    hostName,
    routeId,
    requestId: text('requestId'),
    client: text('client'),
    scheme: text('scheme'),
    host: text('host'),
    method: text('method'),
    path: text('target'),
    httpVersion: text('httpVersion'),
    status: numberOf(fields, 'status'),
    sentBytes: numberOf(fields, 'sentBytes'),
    durationMs: numberOf(fields, 'durationMs'),
  };
  for (const field of ['container', 'failure', 'user', 'referer', 'userAgent'] as const) {
    if (fields[column[field]] !== '') line[field] = text(field);
  }
  // The app itself sent the status, which the line shows already.
  if (line.failure === 'status') delete line.failure;
  return line;
}

export function countLines(bytes: Uint8Array): number {
  let count = 0;
  for (let at = bytes.indexOf(LINE_FEED); at >= 0; at = bytes.indexOf(LINE_FEED, at + 1)) count += 1;
  return count;
}
