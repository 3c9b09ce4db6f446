import type { Clock } from '../lib/clock.ts';
import type { Log } from '../lib/log.ts';
import type { Store, StoreOp } from './store.ts';

/** The delay for changes that no caller waits for, such as gossip, so that they can be batched. */
const LATER_MS = 200;
/** The retry interval after a failed write. */
const AGAIN_MS = 5_000;

/**
 * Batches changes into one synced write at a time. The changes of a failed write are retried with the next batch.
 * `flushed` rejects until they are on disk, so a record is never reported as stored when it is not.
 */
export class BatchWriter {
  readonly #store: Store;
  readonly #clock: Clock;
  readonly #log: Log;
  /** Called for each synced change, unless a later change to its key is waiting. */
  readonly #onWritten: (op: StoreOp) => void;
  /** The pending changes by key. A later change to a key replaces an earlier one. */
  readonly #waiting = new Map<string, StoreOp>();
  #running: Promise<void> | undefined;
  #next: Promise<void> | undefined;
  #isFailing = false;
  #isDue = false;

  constructor(store: Store, clock: Clock, log: Log, onWritten: (op: StoreOp) => void = () => {}) {
    this.#onWritten = onWritten;
    this.#store = store;
    this.#clock = clock;
    this.#log = log;
  }

  /** Whether the last write failed. */
  get isFailing(): boolean {
    return this.#isFailing;
  }

  /** Queues changes to be written shortly. Call `flushed` to write them now. */
  add(ops: readonly StoreOp[]): void {
    for (const op of ops) this.#waiting.set(op.key, op);
    if (this.#waiting.size > 0) this.#writeIn(LATER_MS);
  }

  #writeIn(delayMs: number): void {
    if (this.#isDue) return;
    this.#isDue = true;
    this.#clock.after(delayMs, () => {
      this.#isDue = false;
      // Ignore the error here. Callers that need the result await `flushed` themselves.
      this.flushed().catch(() => undefined);
    });
  }

  /** Writes all queued changes. Resolves when they are synced, and rejects if the write fails. */
  flushed(): Promise<void> {
    if (this.#waiting.size > 0) this.#next ??= this.#write();
    return this.#next ?? this.#running ?? Promise.resolve();
  }

  async #write(): Promise<void> {
    await this.#running?.catch(() => undefined);
    const ops = [...this.#waiting.values()];
    this.#waiting.clear();
    this.#running = this.#next;
    this.#next = undefined;
    try {
      await this.#store.write(ops);
      this.#isFailing = false;
      for (const op of ops) if (!this.#waiting.has(op.key)) this.#onWritten(op);
    } catch (error) {
      for (const op of ops) if (!this.#waiting.has(op.key)) this.#waiting.set(op.key, op);
      if (!this.#isFailing) this.#log.error({ error }, 'cannot write records to disk; retrying');
      this.#isFailing = true;
      this.#writeIn(AGAIN_MS);
      throw error;
    } finally {
      if (this.#next === undefined) this.#running = undefined;
    }
  }
}
