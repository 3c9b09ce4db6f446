import type { HostId } from '../../../../protocol/ids.ts';
import { type Message, msg, toDetail } from '../../../../protocol/messages/message.ts';
import type { LogEntry, LogMissing } from '../../../../protocol/schemas/inspection/logs.ts';
import type { Clock } from '../../../foundation/lib/clock.ts';
import { compareText } from '../../../foundation/lib/core/order.ts';
import { Limiter } from '../../../foundation/lib/limiter.ts';
import { createPacer } from '../../../foundation/lib/pacer.ts';
import type { StoredSegment } from '../core/segment-files.ts';
import { decodeLine, TIME_CHARS } from './batches.ts';
import { type LineFilter, type Match, type Origin, scanSegment } from './scan-segment.ts';
import type { SegmentCursor, SegmentStore } from './segment-store.ts';

/** Matches wait for older ones in later files only up to this size. Beyond it, they are sent out of order. */
const HELD_CHARS_MAX = 1024 ** 2;
/** The memory that a match takes besides its text. */
const MATCH_CHARS = 64;
const BATCH_CHARS = 16 * 1024;
/** The oldest time of a file is that of a first line, and the other stream can be a little behind it. */
const SLACK_MS = 1_000;
/** A full file, and the write that took it over its size. */
const SCRATCH_BYTES = 1.5 * 1024 ** 2;
const DETAIL_LENGTH_MAX = 1_024;

/** A segment of a log, from an offset. */
export interface Part {
  readonly key: string;
  readonly segment: StoredSegment;
  readonly offset: number;
}

export interface Query extends LineFilter {
  readonly tail?: number | undefined;
  /** Whose turns the search uses. */
  readonly team?: string | undefined;
}

export interface HistorySearchDeps {
  readonly files: SegmentStore;
  readonly hostId: HostId;
  readonly hostName: string;
  readonly clock: Clock;
}

/** Formats a time with nanoseconds. */
export const nanoTime = (ms: number): string => new Date(Math.max(0, ms)).toISOString().replace('Z', '000000Z');

/** Returns the parts of a log that follow a position. */
export const partsOf = (key: string, segments: readonly StoredSegment[], from?: SegmentCursor): Part[] =>
  segments
    .map((segment) => ({ key, segment, offset: segment.startedMs === from?.segment ? from.offset : 0 }))
    .filter(({ segment, offset }) => segment.startedMs >= (from?.segment ?? 0) && offset < segment.sizeBytes);

export const endOf = ({ startedMs, sizeBytes }: StoredSegment): SegmentCursor => ({
  segment: startedMs,
  offset: sizeBytes,
});

/** Reports lines that a host's history lacks. */
export const hostGap = (
  { hostId, hostName }: Pick<LogMissing, 'hostId' | 'hostName'>,
  code: string,
  message: Message,
): LogMissing => ({ type: 'missing', container: '', hostId, hostName, code, ...toDetail(message, DETAIL_LENGTH_MAX) });

/** The lines of Docker and those of other sources each have their own tail. */
const tailKeyOf = ({ container, source }: Origin): string => `${container.name} ${source === undefined}`;

/** Finds lines in this host's history. Teams take turns, one file at a time. */
export class HistorySearch {
  readonly #deps: HistorySearchDeps;
  readonly #turns = new Limiter(2);
  readonly #pace: () => Promise<void>;

  constructor(deps: HistorySearchDeps) {
    this.#deps = deps;
    this.#pace = createPacer(deps.clock);
  }

  /** Yields the matching lines by time, and entries for what is missing. @throws ShoalError not-stored */
  async *entries(all: readonly Part[], query: Query, signal: AbortSignal): AsyncGenerator<readonly LogEntry[]> {
    const { hostName: host } = this.#deps;
    const sinceMs = Date.parse(query.since);
    const untilMs = Date.parse(query.until);
    const inRange = all.filter(({ segment }) => !(segment.newestMs < sinceMs || segment.oldestMs - SLACK_MS > untilMs));
    const tails = query.tail === undefined ? undefined : await this.#findTails(inRange, query, query.tail, signal);
    const parts = (tails?.parts ?? inRange).toSorted((a, b) => a.segment.oldestMs - b.segment.oldestMs);
    let held: Match[] = [];
    for await (const [index, { matches, isDamaged, isDeleted }] of this.#scans(parts, query, signal)) {
      const at = nanoTime(parts[index]?.segment.startedMs ?? 0);
      const params = { host, at: `${at.slice(0, 19)}Z` };
      if (isDamaged) yield [hostGap(this.#deps, 'not-stored', msg('logs.history-damaged', params))];
      if (isDeleted) yield [hostGap(this.#deps, 'not-found', msg('logs.history-overtaken', params))];
      const wanted = tails === undefined ? matches : matches.filter(tails.includes);
      held = held.concat(wanted).sort((a, b) => compareText(a.line, b.line));
      const next = parts[index + 1]?.segment;
      const limit = next === undefined ? '~' : nanoTime(next.oldestMs);
      let count = held.length;
      let chars = 0;
      for (let line = held.at(-1)?.line; line !== undefined && line >= limit; line = held[count - 1]?.line) {
        chars += line.length + MATCH_CHARS;
        if (chars > HELD_CHARS_MAX) break;
        count -= 1;
      }
      yield* this.#batches(held.splice(0, count));
    }
  }

  /** Finds where the newest lines of each container begin. It keeps only times, so that long lines take no memory. */
  async #findTails(all: readonly Part[], query: Query, tail: number, signal: AbortSignal) {
    const found = new Map<string, { count: number; at: string }>();
    const isShort = (origin: Origin) => (found.get(tailKeyOf(origin))?.count ?? 0) < tail;
    const isWanted = (origin: Origin) => isShort(origin) && query.isWanted(origin);
    const newestFirst = tail === 0 ? [] : all.toReversed();
    const parts = [] as Part[];
    // The files are scanned ahead, so the counts are checked again.
    for await (const [index, { matches, isDamaged }] of this.#scans(newestFirst, { ...query, isWanted }, signal)) {
      let isNeeded = isDamaged;
      for (const { line, origin } of matches.sort((a, b) => compareText(b.line, a.line))) {
        if (!isShort(origin)) continue;
        const count = (found.get(tailKeyOf(origin))?.count ?? 0) + (origin.gap === undefined ? 1 : 0);
        found.set(tailKeyOf(origin), { count, at: line.slice(0, TIME_CHARS) });
        isNeeded = true;
      }
      if (isNeeded) parts.unshift(...newestFirst.slice(index, index + 1));
    }
    const includes = ({ line, origin }: Match) => isShort(origin) || line >= (found.get(tailKeyOf(origin))?.at ?? '');
    return { parts, includes };
  }

  /** Scans the parts in order. The next one is decompressed in the thread pool meanwhile. */
  async *#scans(parts: readonly Part[], query: Query, signal: AbortSignal) {
    const scratches = parts.length > 2 ? [0, 1].map(() => Buffer.allocUnsafe(SCRATCH_BYTES)) : [];
    const read = (index: number) => {
      const part = parts[index];
      if (part === undefined) return undefined;
      const task = () => this.#deps.files.read(part.key, part.segment, part.offset, Infinity, scratches[index % 2]);
      const reading = this.#turns.run(task, query.team);
      reading.catch(() => {});
      return reading;
    };
    for (let index = 0, next = read(0); next !== undefined && !signal.aborted; index++) {
      const current = next;
      next = read(index + 1);
      const bytes = await current;
      await this.#pace();
      yield [index, { ...(await scanSegment(bytes, query, this.#pace)), isDeleted: bytes.length === 0 }] as const;
    }
  }

  async *#batches(matches: readonly Match[]): AsyncGenerator<readonly LogEntry[]> {
    let entries = [] as LogEntry[];
    let chars = 0;
    for (const match of matches) {
      entries.push(this.#entryOf(match));
      chars += match.line.length;
      if (chars < BATCH_CHARS) continue;
      yield entries;
      [entries, chars] = [[], 0];
      await this.#pace();
    }
    if (entries.length > 0) yield entries;
  }

  #entryOf({ line, origin: { container, source, gap } }: Match): LogEntry {
    const { id: containerId, name, replica, version } = container;
    const common = { containerId, container: name, replica, hostName: this.#deps.hostName };
    if (gap === undefined) return { type: 'line', ...common, version, ...(source && { source }), ...decodeLine(line) };
    return { ...hostGap(this.#deps, 'rate-limited', describeGap(gap)), ...common, at: gap.to };
  }
}

function describeGap({ from, to, count, isExact, isRemoved }: NonNullable<Origin['gap']>): Message {
  const times = { from: `${from.slice(0, 23)}Z`, to: `${to.slice(0, 23)}Z` };
  if (isRemoved) return msg('logs.gap-removed', times);
  if (count === undefined) return msg('logs.gap-rotated', times);
  return isExact ? msg('logs.gap-dropped', { ...times, count }) : msg('logs.gap-too-fast', { ...times, count });
}
