import type { Transfer } from '../../../../protocol/schemas/images/image.ts';
import type { ImagesPlatform } from '../api.ts';

/** Hosts do not push transfer progress, so they are polled at this interval while a client is watching. */
const POLL_MS = 1_000;

interface Watcher {
  readonly next: (transfers: readonly Transfer[]) => void;
  readonly end: () => void;
}

/** Polls the transfers of all hosts and shares each result among the watchers. It does not poll when there are no watchers. */
export class TransferFeed {
  readonly #platform: ImagesPlatform;
  readonly #watchers = new Set<Watcher>();
  #timer: NodeJS.Timeout | undefined;
  #isPolling = false;

  constructor(platform: ImagesPlatform) {
    this.#platform = platform;
  }

  /** Calls `next` immediately and then about once a second, and `end` if polling fails. Returns a function that unsubscribes. */
  watch(watcher: Watcher): () => void {
    this.#watchers.add(watcher);
    void this.#poll();
    return () => {
      this.#watchers.delete(watcher);
      if (this.#watchers.size === 0) clearTimeout(this.#timer);
    };
  }

  /** Runs one poll at a time. The next one is scheduled after this one has finished. */
  async #poll(): Promise<void> {
    if (this.#isPolling) return;
    this.#isPolling = true;
    clearTimeout(this.#timer);
    try {
      const transfers = await this.#platform.images.transfers();
      for (const watcher of this.#watchers) watcher.next(transfers);
    } catch {
      // Clients reconnect, and get the error then if it persists.
      for (const watcher of [...this.#watchers]) watcher.end();
      this.#watchers.clear();
    }
    this.#isPolling = false;
    if (this.#watchers.size > 0) this.#timer = setTimeout(() => void this.#poll(), POLL_MS);
  }
}
