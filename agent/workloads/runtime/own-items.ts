import type { Clock } from '../../foundation/lib/clock.ts';
import { elapsedMs } from '../../foundation/lib/elapsed.ts';
import { Limiter } from '../../foundation/lib/limiter.ts';
import type { Store, StoreOp } from '../../foundation/mesh/store.ts';

const PREFIX = 'engine-item/';

/** Remembers what Shoal has put into the Docker engine, and since when it is unused. Docker cannot label a pulled image. */
export class OwnItems {
  readonly #store: Store;
  readonly #clock: Clock;
  /** The time of day, or 0 while the item is in use. */
  readonly #unusedSinceMs = new Map<string, number>();
  readonly #unsaved = new Set<string>();
  readonly #saves = new Limiter(1);

  constructor(store: Store, clock: Clock) {
    this.#store = store;
    this.#clock = clock;
  }

  async load(): Promise<void> {
    for await (const [key, value] of this.#store.entries(PREFIX))
      this.#unusedSinceMs.set(key.slice(PREFIX.length), Number(new TextDecoder().decode(value)));
  }

  has(name: string): boolean {
    return this.#unusedSinceMs.has(name);
  }

  /** Returns how long each item has been unused. */
  unusedMs(): Map<string, number> {
    const since = (atMs: number) => (atMs === 0 ? 0 : Math.max(0, elapsedMs(this.#clock, atMs)));
    return new Map([...this.#unusedSinceMs].map(([name, atMs]) => [name, since(atMs)]));
  }

  /** Adds an item, or notes whether it is still in use. */
  set(name: string, isInUse: boolean): void {
    const before = this.#unusedSinceMs.get(name);
    const atMs = isInUse ? 0 : before || this.#clock.nowMs();
    if (atMs !== before) this.#unsaved.add(name);
    this.#unusedSinceMs.set(name, atMs);
  }

  delete(name: string): void {
    if (this.#unusedSinceMs.delete(name)) this.#unsaved.add(name);
  }

  /** Writes the changes. It fails while the disk is full, and the next call writes them again. */
  save(): Promise<void> {
    return this.#saves.run(async () => {
      const names = [...this.#unsaved];
      if (names.length === 0) return;
      this.#unsaved.clear();
      try {
        await this.#store.write(names.map((name) => this.#writeOf(name)));
      } catch (error) {
        for (const name of names) this.#unsaved.add(name);
        throw error;
      }
    });
  }

  #writeOf(name: string): StoreOp {
    const key = PREFIX + name;
    const atMs = this.#unusedSinceMs.get(name);
    return atMs === undefined ? { type: 'del', key } : { type: 'put', key, value: new TextEncoder().encode(`${atMs}`) };
  }
}
