import { signal } from '@preact/signals';
import { LogPosition } from '../../protocol/inspection/log-position.ts';
import type { Problem } from '../../protocol/schemas/foundation/common.ts';
import type { LogMissing } from '../../protocol/schemas/inspection/logs.ts';
import { eventStreamParser } from '../api/event-stream.ts';
import { type LogQuery, type LogSource, lineSplitter, openLog, parseLogEntry } from '../api/logs.ts';
import { ApiProblem } from '../api/problem.ts';
import { readClock } from './clock.ts';
import { IDLE_TIMEOUT_MS, STREAM_TIMEOUT_MS } from './follow-stream.ts';
import { LogBuffer, LogQueue } from './log-buffer.ts';
import { retryDelayMs } from './retry.ts';
import { whileActive } from './while-active.ts';

export type LogState = 'reading' | 'reconnecting' | 'ended';

/** Rows are rendered in batches of limited size and rate. The maximum, 10,000 lines per second, uses a few percent of a core. */
const TAKE_MS = 100;
const TAKE_MAX = 1_000;

/** Follows one log until it is stopped, reconnects after failures, and keeps the newest rows in a buffer. */
export class LogStream {
  readonly buffer = new LogBuffer();
  /** Incremented whenever the buffer changes. */
  readonly version = signal(0);
  readonly state = signal<LogState>('reading');
  readonly problem = signal<Problem | undefined>(undefined);
  readonly #source: LogSource;
  readonly #query: LogQuery;
  readonly #queue = new LogQueue();
  readonly #end: () => void;
  readonly #position = new LogPosition();
  /** Maps each container or host history that is unavailable to the name of its host. */
  readonly #missing = new Map<string, string>();
  #hasReceivedData = false;
  #nextTake: ReturnType<typeof setTimeout> | undefined;

  /** @param query the log is followed unless it has `until` or `previous` */
  constructor(source: LogSource, query: LogQuery) {
    this.#source = source;
    this.#query = query;
    this.#end = whileActive((abortSignal) => void this.#keepReading(abortSignal));
  }

  /** The names of the hosts whose logs are currently unavailable. */
  get missingHosts(): readonly string[] {
    return [...new Set(this.#missing.values())].sort();
  }

  stop(): void {
    this.#end();
    clearTimeout(this.#nextTake);
  }

  async #keepReading(abortSignal: AbortSignal): Promise<void> {
    if (this.state.peek() === 'ended') return;
    for (let tries = 0; !abortSignal.aborted; tries++) {
      try {
        if (await this.#read(abortSignal)) {
          this.state.value = 'ended';
          return;
        }
      } catch (error) {
        if (abortSignal.aborted) return;
        // Any other error means that the connection broke.
        const problem = error instanceof ApiProblem ? error.problem : undefined;
        this.problem.value = problem;
        if (problem?.retryable === false) {
          this.state.value = 'ended';
          return;
        }
      }
      if (abortSignal.aborted) return;
      if (this.#hasReceivedData) tries = 0;
      this.state.value = 'reconnecting';
      this.#hasReceivedData = false;
      await new Promise((resolve) => setTimeout(resolve, retryDelayMs(tries, Math.random())));
    }
  }

  /** Reads from one connection. Returns true if the log has ended. */
  async #read(abortSignal: AbortSignal): Promise<boolean> {
    while (!this.#queue.isEmpty) this.#take();
    const isFollowed = this.#query.until === undefined && this.#query.previous === undefined;
    const idleTimeout = new AbortController();
    let timer = setTimeout(() => idleTimeout.abort(), IDLE_TIMEOUT_MS);
    try {
      const { body } = await openLog(this.#source, this.#nextQuery(isFollowed), {
        signal: AbortSignal.any([abortSignal, idleTimeout.signal]),
        timeoutMs: STREAM_TIMEOUT_MS,
      });
      if (body === null) return true;
      this.problem.value = undefined;
      this.state.value = 'reading';
      const parseChunk = isFollowed ? eventParser() : lineParser();
      const reader = body.pipeThrough(new TextDecoderStream()).getReader();
      for (let next = await reader.read(); !next.done; next = await reader.read()) {
        clearTimeout(timer);
        if (isFollowed) timer = setTimeout(() => idleTimeout.abort(), IDLE_TIMEOUT_MS);
        const { messages, isEnd } = parseChunk(next.value);
        this.#queue.push(messages);
        this.#takeSoon();
        if (isEnd) return true;
        this.#hasReceivedData = true;
      }
      return !isFollowed;
    } finally {
      clearTimeout(timer);
      idleTimeout.abort();
    }
  }

  /** Returns the query for the next connection, which resumes after the last received line. */
  #nextQuery(isFollowed: boolean): LogQuery {
    const since = this.#position.resume(readClock());
    return {
      ...this.#query,
      ...(isFollowed ? { follow: true } : {}),
      ...(since === undefined ? {} : { since, tail: undefined }),
    };
  }

  /** Schedules the next batch relative to the previous one, so that a slow tab builds no backlog of timers and an idle tab has none. */
  #takeSoon(): void {
    if (this.#queue.isEmpty) return;
    this.#nextTake ??= setTimeout(() => {
      this.#nextTake = undefined;
      this.#take();
      this.#takeSoon();
    }, TAKE_MS);
  }

  #take(): void {
    if (this.#queue.isEmpty) return;
    const { messages, skipped } = this.#queue.take(TAKE_MAX);
    const entries = messages
      .map(parseLogEntry)
      .filter((entry) => entry.type === 'missing' || this.#position.take(entry, readClock()));
    if (entries.length === 0 && skipped === 0) return;
    for (const entry of entries) {
      if (entry.type === 'line') this.#missing.delete(entry.containerId);
      else if (isUnanswered(entry)) this.#missing.set(entry.containerId ?? entry.hostId, entry.hostName);
    }
    this.buffer.push(entries, skipped);
    this.version.value += 1;
  }
}

/** The other entries report a gap in the log of a host that has answered. */
const isUnanswered = ({ container, at, codedDetail }: LogMissing): boolean =>
  container === '' ? codedDetail?.code === 'logs.history-missing' : at === undefined;

interface ParsedChunk {
  readonly messages: readonly string[];
  readonly isEnd: boolean;
}

function eventParser(): (text: string) => ParsedChunk {
  const parse = eventStreamParser();
  return (text) => {
    const events = parse(text);
    return {
      messages: events.flatMap(({ event, data }) => (event === 'line' || event === 'missing' ? [data] : [])),
      isEnd: events.some(({ event }) => event === 'end'),
    };
  };
}

function lineParser(): (text: string) => ParsedChunk {
  const split = lineSplitter();
  return (text) => ({ messages: split(text), isEnd: false });
}
