import { utimes } from 'node:fs/promises';
import type { Clock } from '../../../foundation/lib/clock.ts';
import type { DiskBlob } from './disk-blob.ts';
import type { Layout } from './layout.ts';

/** A crash loses at most this much of the usage history. */
const FLUSH_MS = 5 * 60_000;

/** Persists each blob's last-use time as the mtime of its metadata or journal file. Writes are periodic and not synced. */
export class LastUseTimes {
  readonly #layout: Layout;
  readonly #clock: Clock;
  readonly #stale = new Set<DiskBlob>();
  readonly #stopFlushing: () => void;
  #flushed = Promise.resolve();

  constructor(layout: Layout, clock: Clock) {
    this.#layout = layout;
    this.#clock = clock;
    this.#stopFlushing = clock.every(FLUSH_MS, () => void this.#flush());
  }

  used(blob: DiskBlob): void {
    blob.usedAtMs = this.#clock.nowMs();
    this.#stale.add(blob);
  }

  /** Restores the mtime at the next flush, because rewriting the file does not count as a use. */
  rewritten(blob: DiskBlob): void {
    this.#stale.add(blob);
  }

  forget(blob: DiskBlob): void {
    this.#stale.delete(blob);
  }

  async close(): Promise<void> {
    this.#stopFlushing();
    await this.#flush();
  }

  /** Waits for the previous flush, which could otherwise overwrite a time with an older one. */
  #flush(): Promise<void> {
    this.#flushed = this.#flushed.then(() => this.#write());
    return this.#flushed;
  }

  async #write(): Promise<void> {
    const blobs = [...this.#stale];
    this.#stale.clear();
    for (const { digest, isComplete, usedAtMs } of blobs) {
      const path = isComplete ? this.#layout.metadata(digest) : this.#layout.journal(digest);
      // If this fails, the only effect is a less accurate eviction order.
      await utimes(path, usedAtMs / 1000, usedAtMs / 1000).catch(() => undefined);
    }
  }
}
