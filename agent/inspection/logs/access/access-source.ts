import { ShoalError } from '../../../../protocol/errors.ts';
import { limits } from '../../../../protocol/limits.ts';
import { type Message, msg, toDetail } from '../../../../protocol/messages/message.ts';
import {
  type AccessLogCursor,
  type AccessLogNotice,
  type AccessLogRecord,
  AccessLogRequest,
} from '../../../../protocol/schemas/inspection/access-log.ts';
import type { Clock } from '../../../foundation/lib/clock.ts';
import { Limiter } from '../../../foundation/lib/limiter.ts';
import { SharedLimit } from '../../../foundation/lib/shared-limit.ts';
import type { Calls } from '../../../foundation/mesh/calls.ts';
import { defineStream } from '../../../foundation/mesh/define-call.ts';
import { type AccessFilter, accessLineOf, LINE_FEED, type Page, scanPage } from '../core/access-lines.ts';
import { logKeyOf } from '../core/log-keys.ts';
import type { StoredSegment } from '../core/segment-files.ts';
import type { SegmentStore } from '../history/segment-store.ts';
import { sendRecords } from '../record-stream.ts';

export const accessLogStream = defineStream('logs.access', { request: AccessLogRequest, timeoutMs: 5_000 });

/** How much is read and filtered at a time. It limits the memory of a reader, and how long it keeps the agent from other work. */
const PAGE_BYTES = 128 * 1024;
const DETAIL_LENGTH_MAX = 1_024;
const START: AccessLogCursor = { segment: 0, offset: 0, header: '' };

type Records = readonly AccessLogRecord[];

export const noticeOf = (kind: AccessLogNotice['kind'], hostName: string, message: Message): AccessLogNotice => ({
  type: 'notice',
  kind,
  hostName,
  ...toDetail(message, DETAIL_LENGTH_MAX),
});

export interface AccessSourceDeps {
  readonly calls: Calls;
  readonly files: SegmentStore;
  readonly hostName: string;
  readonly clock: Clock;
}

/** Filters this host's access logs for this member and for others. */
export class AccessSource {
  readonly #deps: AccessSourceDeps;
  readonly #scans = new Limiter(1);
  readonly #readers = new SharedLimit('access-log-streams', limits.logStreams);

  constructor(deps: AccessSourceDeps) {
    this.#deps = deps;
    deps.calls.serveStream(accessLogStream, (request, { signal }) =>
      sendRecords(this.read(request, signal), deps.clock, signal),
    );
  }

  /**
   * Yields the matching lines. With `tail`, it also yields those that are as old as the oldest of them.
   *
   * @param signal must abort when the caller is done
   * @throws ShoalError rate-limited, not-stored
   */
  read(request: AccessLogRequest, signal: AbortSignal): AsyncIterable<Records> {
    if (signal.aborted) throw new ShoalError('interrupted', msg('logs.request-cancelled'));
    this.#readers.takeUntil(signal, request.tenant);
    return this.#records(request, signal);
  }

  async *#records(request: AccessLogRequest, signal: AbortSignal): AsyncGenerator<Records> {
    const { files, clock, hostName } = this.#deps;
    const key = logKeyOf(request.appUid);
    const absolute = (ms: number) => (ms < 0 ? clock.nowMs() + ms : ms);
    const { sinceMs = 0, untilMs = Infinity } = request;
    const filter = { ...request, sinceMs: absolute(sinceMs), untilMs: absolute(untilMs) };
    await files.load();
    let cursor = yield* request.cursor === undefined
      ? this.#history(key, filter, request.tail, signal)
      : this.#continue(key, request.cursor, filter, signal);
    let wasFailing = false;
    while (!signal.aborted) {
      const count = files.find(key)?.unwrittenLines ?? 0;
      const failing = noticeOf('failing', hostName, msg('access-logs.failing', { host: hostName, count }));
      const notices = count > 0 && !wasFailing ? [{ entry: { ...failing, count } }] : [];
      wasFailing = count > 0;
      yield [...notices, { cursor, isEnd: !request.follow }];
      if (!request.follow) return;
      if (files.after(key, cursor).length === 0) await files.changed(key, signal);
      cursor = yield* this.#continue(key, cursor, filter, signal);
    }
  }

  /** Yields the lines that exist now, and returns the position after them. */
  async *#history(key: string, filter: AccessFilter, tail: number | undefined, signal: AbortSignal) {
    const log = this.#deps.files.find(key);
    const all = this.#deps.files.after(key);
    const inRange = all.filter((_, index) => (all[index + 1]?.startedMs ?? Infinity) >= (filter.sinceMs ?? 0));
    const { segments, sinceMs = 0 } =
      tail === undefined ? { ...filter, segments: inRange } : await this.#findTail(key, inRange, filter, tail, signal);
    if (sinceMs < (log?.deletedUntilMs ?? 0)) yield [this.#rotated(key)];
    yield* this.#lines(key, segments, START, { ...filter, sinceMs }, signal);
    const newest = all.at(-1);
    return newest === undefined ? START : { segment: newest.startedMs, offset: newest.sizeBytes, header: '' };
  }

  /** Finds the time and the files of the newest `tail` lines. It keeps only times, so that long lines take no memory. */
  async #findTail(key: string, all: readonly StoredSegment[], filter: AccessFilter, tail: number, signal: AbortSignal) {
    const segments: StoredSegment[] = [];
    if (tail === 0) return { segments, sinceMs: Infinity };
    const times: number[] = [];
    for (const segment of all.toReversed()) {
      let isNeeded = false;
      for await (const { lines, dropped, isDamaged } of this.#pages(key, segment, START, filter, signal)) {
        isNeeded ||= isDamaged || lines.length + dropped.length > 0;
        for (const { timeMs } of lines) times.push(timeMs);
      }
      if (isNeeded) segments.unshift(segment);
      if (times.length >= tail) break;
    }
    return { segments, sinceMs: times.sort((a, b) => b - a)[tail - 1] ?? filter.sinceMs };
  }

  /** Yields the lines that were written after a position, and returns the new position. */
  async *#continue(key: string, cursor: AccessLogCursor, filter: AccessFilter, signal: AbortSignal) {
    const segments = this.#deps.files.after(key, cursor);
    const oldest = this.#deps.files.find(key)?.segments[0];
    if (oldest !== undefined && oldest.sequence > 0 && oldest.startedMs > cursor.segment) yield [this.#rotated(key)];
    return yield* this.#lines(key, segments, cursor, filter, signal);
  }

  async *#lines(
    key: string,
    segments: readonly StoredSegment[],
    from: AccessLogCursor,
    filter: AccessFilter,
    signal: AbortSignal,
  ): AsyncGenerator<Records, AccessLogCursor> {
    const { hostName: host } = this.#deps;
    let cursor = from;
    let count = 0;
    let lastMs = 0;
    let isOvertaken = false;
    let isDamaged = false;
    for (const segment of segments) {
      for await (const page of this.#pages(key, segment, from, filter, signal)) {
        cursor = page.cursor;
        isOvertaken ||= page.isDeleted;
        isDamaged ||= page.isDamaged;
        for (const dropped of page.dropped) [count, lastMs] = [count + dropped.count, dropped.timeMs];
        if (page.lines.length > 0)
          yield [...page.lines.map((line) => ({ entry: accessLineOf(line, host) })), { cursor }];
      }
    }
    if (isDamaged) yield [{ entry: noticeOf('dropped', host, msg('access-logs.damaged', { host })) }];
    if (isOvertaken) yield [this.#rotated(key)];
    const at = new Date(lastMs).toISOString();
    if (count > 0)
      yield [{ entry: { ...noticeOf('dropped', host, msg('access-logs.dropped', { host, count, at })), count } }];
    return cursor;
  }

  /** Reads a file to its end, from `from` if that position is in it. */
  async *#pages(
    key: string,
    segment: StoredSegment,
    from: AccessLogCursor,
    filter: AccessFilter,
    signal: AbortSignal,
  ): AsyncGenerator<
    Page & { readonly cursor: AccessLogCursor; readonly isDeleted: boolean; readonly isDamaged: boolean }
  > {
    let { offset, header } = from.segment === segment.startedMs ? from : START;
    do {
      const bytes = await this.#scans.run(() => this.#deps.files.read(key, segment, offset, PAGE_BYTES));
      const page = scanPage(bytes, header, filter);
      const isDeleted = bytes.length === 0 && offset < segment.sizeBytes;
      // Bytes without a line feed are a torn line, and a power cut can leave zeros.
      const isDamaged = bytes.includes(0) || (bytes.length > 0 && !bytes.includes(LINE_FEED));
      offset = isDeleted ? segment.sizeBytes : offset + (bytes.lastIndexOf(LINE_FEED) + 1 || bytes.length);
      header = page.header;
      yield { ...page, cursor: { segment: segment.startedMs, offset, header }, isDeleted, isDamaged };
    } while (offset < segment.sizeBytes && !signal.aborted);
  }

  #rotated(key: string): AccessLogRecord {
    const { files, clock, hostName: host } = this.#deps;
    const at = new Date(files.find(key)?.deletedUntilMs ?? clock.nowMs()).toISOString();
    return { entry: noticeOf('rotated', host, msg('access-logs.rotated', { host, at })) };
  }
}
