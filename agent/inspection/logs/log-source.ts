import { ShoalError } from '../../../protocol/errors.ts';
import { timestampKey } from '../../../protocol/inspection/log-position.ts';
import { limits } from '../../../protocol/limits.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { ContainerState } from '../../../protocol/schemas/foundation/host.ts';
import { type LogRecord, LogRequest } from '../../../protocol/schemas/inspection/logs.ts';
import { selectContainer } from '../../../protocol/workloads/extra-containers.ts';
import type { Engine, LogRange } from '../../foundation/docker/engine.ts';
import type { Clock } from '../../foundation/lib/clock.ts';
import { pause } from '../../foundation/lib/pause.ts';
import { SharedLimit } from '../../foundation/lib/shared-limit.ts';
import type { Calls } from '../../foundation/mesh/calls.ts';
import { defineStream } from '../../foundation/mesh/define-call.ts';
import { type Line, LineJoiner } from './core/line-joiner.ts';
import { resumeTimeOf } from './core/log-keys.ts';
import { TailBuffer } from './core/tail-buffer.ts';
import { hasText } from './has-text.ts';
import type { HistorySource } from './history/history-source.ts';
import type { LoggingContainer } from './history/log-sink.ts';
import { MergedLogs } from './merged-logs.ts';
import { sendRecords } from './record-stream.ts';
import { tailLines } from './tail-lines.ts';

export const logStream = defineStream('logs.read', { request: LogRequest, timeoutMs: 5_000, toWorkers: true });

/** How often a followed container is checked while it is stopped or not yet created. */
const POLL_MS = 1_000;
/** The most text that is buffered to return the tail of a filtered log. */
const FILTERED_CHARS_MAX = 4 * 1024 * 1024;
const BATCH_LINES = 128;

type DockerContainer = LoggingContainer & Pick<ContainerState, 'engineId'>;
type Records = AsyncIterable<readonly LogRecord[]>;

export interface LogSourceDeps {
  readonly calls: Calls;
  readonly engine: Pick<Engine, 'logs' | 'inspect'>;
  readonly clock: Clock;
  /** Returns a container of this host, or undefined if it no longer exists. */
  readonly find: (containerId: string) => ContainerState | undefined;
  readonly history: Pick<HistorySource, 'previous' | 'sourcesOf'>;
}

/** Serves the logs of this host's containers to this member and to others. It reads from Docker on demand, and adds the lines of other sources from the history. */
export class LogSource {
  readonly #deps: LogSourceDeps;
  readonly #readers = new SharedLimit('log-streams', limits.logStreams);

  constructor(deps: LogSourceDeps) {
    this.#deps = deps;
    deps.calls.serveStream(logStream, (request, { signal }) =>
      sendRecords(this.read(request, signal), deps.clock, signal),
    );
  }

  /**
   * Yields batches of lines. With `follow`, yields the existing lines, an `isLive` marker, and then new lines until the container is removed.
   *
   * @throws ShoalError not-found, rate-limited
   */
  read(original: LogRequest, signal: AbortSignal): AsyncIterable<readonly LogRecord[]> {
    if (signal.aborted) throw new ShoalError('interrupted', msg('logs.request-cancelled'));
    const { history, clock } = this.#deps;
    const request = withLocalSince(original, clock.nowMs());
    if (request.previous !== true && this.#find(request) === undefined) {
      throw new ShoalError('not-found', msg('logs.container-gone'));
    }
    this.#readers.takeUntil(signal, request.tenant);
    return request.previous === true ? history.previous(request, signal) : this.#records(request, signal);
  }

  /**
   * Like `read`, but for the agent's own use: it does not count towards the limit on log streams.
   *
   * @param removed a container that is being removed and may no longer be in the host's record
   */
  tail(request: LogRequest, signal: AbortSignal, removed?: DockerContainer): AsyncIterable<readonly LogRecord[]> {
    return this.#records(request, signal, removed);
  }

  #find({ containerId, extra }: LogRequest): ContainerState | undefined {
    const replica = this.#deps.find(containerId);
    return replica && selectContainer(replica, extra);
  }

  async *#records(
    original: LogRequest,
    signal: AbortSignal,
    container: DockerContainer | undefined = this.#find(original),
  ): AsyncGenerator<readonly LogRecord[]> {
    if (container === undefined) return;
    const { clock, history } = this.#deps;
    const request = fromPositions(original);
    const sources = history.sourcesOf(container, original, signal);
    const isNew = ({ at = '~', stream = 'stdout' }: LogRecord) => at > (request.positions?.[stream] ?? '');
    const beganAt = new Date(clock.nowMs()).toISOString().replace('Z', '000000Z');
    let last = request.after ?? '';
    let hasExited = false;
    async function* existing(batches: Records) {
      for await (const records of batches) {
        const newRecords = after(request.after ?? '', records);
        last = latest(last, newRecords);
        yield newRecords.filter(isNew);
      }
    }
    const { engineId } = container;
    const fromDocker = engineId === undefined ? [] : [existing(this.#history(engineId, request, signal))];
    yield* merge([...fromDocker, sources.next()], false, signal);
    if (!request.follow) return;
    yield [{ isLive: true }];
    if (last === '') last = request.untilExit === true ? (request.since ?? new Date(0).toISOString()) : beganAt;
    const ended = new AbortController();
    const live = AbortSignal.any([signal, ended.signal]);
    async function* liveOutput(batches: Records) {
      for await (const records of batches) {
        hasExited ||= records[0]?.isEnd === true;
        if (!hasExited) yield records.filter(isNew);
      }
      ended.abort();
    }
    async function* liveSources() {
      while (!live.aborted) {
        await sources.changed(live);
        yield* sources.next();
      }
    }
    try {
      yield* merge([liveOutput(this.#live(request, last, live)), liveSources()], true, signal);
    } finally {
      ended.abort();
    }
    if (hasExited) yield [{ isEnd: true }];
  }

  /** Yields the lines written after `last`. The container may not exist in Docker yet, and may restart at any time. */
  async *#live(request: LogRequest, last: string, signal: AbortSignal): AsyncGenerator<readonly LogRecord[]> {
    const { clock, engine } = this.#deps;
    const { untilExit = false } = request;
    let seen = { last, startedAt: '' };
    let hasFollowed = false;
    /** A completed container writes no more, so Docker need not be asked again. */
    let isComplete = false;
    while (!signal.aborted) {
      const state = this.#find(request);
      if (state === undefined) return;
      const container =
        state.engineId === undefined || isComplete ? undefined : await engine.inspect(state.engineId, signal);
      isComplete = state.phase === 'completed' && !untilExit;
      const isRunning = container?.state === 'running';
      if (container !== undefined && (isRunning || untilExit || container.startedAt !== seen.startedAt)) {
        const since = seen.last;
        const range = { ...rangeOf(request), since, follow: isRunning };
        seen = { last: since, startedAt: container.startedAt };
        for await (const records of this.#lines(container.engineId, range, request, signal)) {
          // Compare with the start of this read, not with the latest line: stdout and stderr are each ordered only within themselves.
          const newRecords = after(since, records);
          seen = { ...seen, last: latest(seen.last, newRecords) };
          if (newRecords.length > 0) yield newRecords;
        }
      }
      if (untilExit && !isRunning) return yield [{ isEnd: true }];
      // Docker ends a followed log when the container exits, so that case needs no wait.
      if (!untilExit || hasFollowed) await pause(clock, POLL_MS, signal);
      hasFollowed = true;
    }
  }

  /** Yields the existing lines. With a filter, `tail` is applied here, because Docker would also count lines that do not match. */
  async *#history(engineId: string, request: LogRequest, signal: AbortSignal): AsyncGenerator<readonly LogRecord[]> {
    const { tail, grep, until, stream } = request;
    const since = request.after ?? request.since;
    // Docker would read its whole log to find that out.
    if (since !== undefined && until !== undefined && timestampKey(since) > timestampKey(until)) return;
    const times = { ...(since === undefined ? {} : { since }), ...(until === undefined ? {} : { until }) };
    const range: LogRange = { ...rangeOf(request), follow: false, ...times };
    if (tail === undefined) {
      yield* this.#lines(engineId, range, request, signal);
      return;
    }
    if ((grep ?? until ?? stream) === undefined) {
      yield* tailLines(
        (messages, joiner) => this.#lines(engineId, { ...range, tail: messages }, request, signal, joiner),
        tail,
      );
      return;
    }
    const newest = new TailBuffer<LogRecord>(tail, FILTERED_CHARS_MAX, ({ text = '' }) => text.length);
    for await (const records of this.#lines(engineId, range, request, signal)) {
      for (const record of records) newest.add(record);
    }
    const { items } = newest;
    for (let at = 0; at < items.length; at += BATCH_LINES) yield items.slice(at, at + BATCH_LINES);
  }

  async *#lines(
    engineId: string,
    range: LogRange,
    { grep }: LogRequest,
    signal: AbortSignal,
    joiner = new LineJoiner(),
  ): AsyncGenerator<readonly LogRecord[]> {
    const isWanted = ({ text }: Line) => grep === undefined || hasText(text, grep);
    for await (const messages of this.#deps.engine.logs(engineId, range, signal)) {
      const lines = messages.flatMap((message) => joiner.push(message) ?? []).filter(isWanted);
      if (lines.length > 0) yield lines.map(recordOf);
    }
    const rest = joiner.flush().filter(isWanted);
    if (rest.length > 0) yield rest.map(recordOf);
  }
}

const recordOf = ({ at, stream, text, isCut }: Line): LogRecord => ({ at, stream, text, ...(isCut ? { isCut } : {}) });

const withLocalSince = (request: LogRequest, nowMs: number): LogRequest =>
  request.agoMs === undefined
    ? request
    : { ...request, since: new Date(Math.max(0, nowMs - request.agoMs)).toISOString() };

const after = (timestamp: string, records: readonly LogRecord[]): readonly LogRecord[] =>
  timestamp === '' ? records : records.filter(({ at = '' }) => at > timestamp);

const latest = (timestamp: string, records: readonly LogRecord[]): string =>
  records.reduce((newest, { at = '' }) => (at > newest ? at : newest), timestamp);

/** Starts Docker's log where the positions require it, unless the request starts later. */
function fromPositions(request: LogRequest): LogRequest {
  const resumed = resumeTimeOf(request.positions ?? {});
  const start = request.after ?? request.since;
  return resumed === undefined || (start !== undefined && timestampKey(start) > resumed)
    ? request
    : { ...request, after: resumed };
}

function merge(logs: readonly Records[], isLive: boolean, signal: AbortSignal): Records {
  const merged = new MergedLogs<LogRecord>(signal);
  async function* batchesOf(log: Records) {
    for await (const entries of log) yield { entries, isLive };
  }
  for (const log of logs) merged.add(batchesOf(log), isLive);
  return merged.entries(false);
}

const rangeOf = ({ stream }: LogRequest) => (stream === undefined ? {} : { stream });
