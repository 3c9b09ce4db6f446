import type { Clock } from '../../../foundation/lib/clock.ts';
import type { Store } from '../../../foundation/mesh/store.ts';
import { revisionOf } from '../../placement/core/requirement.ts';
import type { Requirement } from '../../placement/core/types.ts';
import type { ContainerIdentity } from '../core/container.ts';

const PREFIX = 'filled-disk/';
const BARRED_MS = 60 * 60_000;

/** Remembers the versions that have filled this host's disk, so that their replacements do not fill it again. */
export class BarredVersions {
  readonly #store: Store;
  readonly #clock: Clock;
  /** On the monotonic clock. The store has the time of day. */
  readonly #untilMs = new Map<string, number>();

  constructor(store: Store, clock: Clock) {
    this.#store = store;
    this.#clock = clock;
  }

  async load(): Promise<void> {
    for await (const [key, value] of this.#store.entries(PREFIX))
      this.#untilMs.set(key, Number(new TextDecoder().decode(value)) - this.#clock.nowMs() + this.#clock.monotonicMs());
  }

  add({ appUid, version, specHash }: ContainerIdentity): void {
    this.#untilMs.set(`${PREFIX}${appUid}/${revisionOf(version, specHash)}`, this.#clock.monotonicMs() + BARRED_MS);
  }

  /** Without a revision, all versions of the app match. */
  has({ appUid, revision = '' }: Requirement): boolean {
    const nowMs = this.#clock.monotonicMs();
    return [...this.#untilMs].some(([key, ms]) => ms > nowMs && key.startsWith(`${PREFIX}${appUid}/${revision}`));
  }

  /** Writes the entries and deletes expired ones. It fails while the disk is full. */
  async save(): Promise<void> {
    const nowMs = this.#clock.monotonicMs();
    const writes = [...this.#untilMs].map(([key, ms]) =>
      ms > nowMs
        ? {
            type: 'put' as const,
            key,
            value: new TextEncoder().encode(String(Math.round(ms - nowMs + this.#clock.nowMs()))),
          }
        : { type: 'del' as const, key },
    );
    await this.#store.write(writes);
    for (const { type, key } of writes) if (type === 'del') this.#untilMs.delete(key);
  }
}
