import type { LogEntry } from '../../../protocol/schemas/inspection/logs.ts';

/** An entry of any log. Without `at`, it is passed on as soon as it is next in its log. */
export interface TimedEntry {
  readonly type?: string;
  readonly at?: string;
}

/** Consecutive entries of one log. `isLive` means that all existing lines have been delivered. */
export interface LogBatch<Entry = LogEntry> {
  readonly entries: readonly Entry[];
  readonly isLive: boolean;
}

/** Turns a log that ends into one that can be merged. */
export async function* asHistory<Entry>(log: AsyncIterable<readonly Entry[]>): AsyncGenerator<LogBatch<Entry>> {
  for await (const entries of log) yield { entries, isLive: false };
}

/** The read position in one log. It buffers at most one batch. */
interface Cursor<Entry = TimedEntry> {
  readonly batches: AsyncIterator<LogBatch<Entry>>;
  entries: readonly Entry[];
  at: number;
  isLive: boolean;
  isEnded: boolean;
  isFetching: boolean;
}

/** The most entries that are merged before yielding, so that a long log does not block the event loop. */
const MERGE_ENTRIES_MAX = 512;

/** Merges several logs. Existing lines are ordered by time, and live lines are passed on as they arrive. */
export class MergedLogs<Entry extends TimedEntry = LogEntry> {
  readonly #cursors = new Set<Cursor<Entry>>();
  readonly #signal: AbortSignal;
  #wake: (() => void) | undefined;
  #failure: { readonly error: unknown } | undefined;

  constructor(signal: AbortSignal) {
    this.#signal = signal;
    signal.addEventListener('abort', () => this.#wake?.(), { once: true });
  }

  /** Adds a log to the merge. @param isLive true if the log has no existing lines to wait for */
  add(batches: AsyncIterable<LogBatch<Entry>>, isLive: boolean): void {
    const iterator = batches[Symbol.asyncIterator]();
    this.#cursors.add({ batches: iterator, entries: [], at: 0, isLive, isEnded: false, isFetching: false });
    this.#wake?.();
  }

  /** Yields the merged entries. @param isOpen true to keep waiting for new logs after all logs have ended */
  async *entries(isOpen: boolean): AsyncGenerator<readonly Entry[]> {
    try {
      yield* this.#history();
      while (!this.#signal.aborted) {
        for (const cursor of this.#cursors) {
          const rest = cursor.entries.slice(cursor.at);
          take(cursor, rest.length);
          if (rest.length > 0) yield rest;
          if (cursor.isEnded) this.#cursors.delete(cursor);
        }
        if (this.#cursors.size === 0 && !isOpen) return;
        await this.#waitForEntries([...this.#cursors]);
      }
    } finally {
      for (const { batches } of this.#cursors) void batches.return?.()?.catch(() => {});
    }
  }

  /** Yields entries in time order until every log is live or has ended. */
  async *#history(): AsyncGenerator<readonly Entry[]> {
    let merged: Entry[] = [];
    for (;;) {
      const waiting = [...this.#cursors].filter((cursor) => isEmpty(cursor) && !cursor.isLive && !cursor.isEnded);
      if (waiting.length > 0) {
        if (merged.length > 0) yield merged;
        merged = [];
        await this.#waitForEntries(waiting);
        if (this.#signal.aborted) return;
        continue;
      }
      const oldest = this.#oldest();
      if (oldest === undefined) break;
      const entry = oldest.entries[oldest.at];
      take(oldest, 1);
      if (entry !== undefined) merged.push(entry);
      if (merged.length >= MERGE_ENTRIES_MAX) {
        yield merged;
        merged = [];
      }
    }
    if (merged.length > 0) yield merged;
  }

  #oldest(): Cursor<Entry> | undefined {
    let oldest: Cursor<Entry> | undefined;
    for (const cursor of this.#cursors) {
      if (!isEmpty(cursor) && (oldest === undefined || headOf(cursor) < headOf(oldest))) oldest = cursor;
    }
    return oldest;
  }

  /**
   * Waits until one of the cursors has more entries, or a log is added. It uses a wake-up callback, because `Promise.race` would
   * leak one reaction on an idle log's promise for each line of the other logs.
   */
  async #waitForEntries(cursors: readonly Cursor[]): Promise<void> {
    // A batch may have arrived while the consumer was busy.
    const needsBatch = (cursor: Cursor) => isEmpty(cursor) && !cursor.isEnded;
    for (const cursor of cursors) if (needsBatch(cursor) && !cursor.isFetching) void this.#fetch(cursor);
    if (cursors.every(needsBatch) && this.#failure === undefined && !this.#signal.aborted) {
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
    }
    if (this.#failure !== undefined) throw this.#failure.error;
  }

  async #fetch(cursor: Cursor): Promise<void> {
    cursor.isFetching = true;
    try {
      const { done, value } = await cursor.batches.next();
      if (done === true) cursor.isEnded = true;
      else {
        [cursor.entries, cursor.at] = [value.entries, 0];
        cursor.isLive ||= value.isLive;
      }
    } catch (error) {
      this.#failure = { error };
    }
    cursor.isFetching = false;
    this.#wake?.();
  }
}

const isEmpty = ({ entries, at }: Cursor): boolean => at >= entries.length;

const headOf = ({ entries, at }: Cursor): string => entries[at]?.at ?? '';

function take(cursor: Cursor, count: number): void {
  cursor.at += count;
  if (isEmpty(cursor)) [cursor.entries, cursor.at] = [[], 0];
}
