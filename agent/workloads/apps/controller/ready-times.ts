import { isAlive } from '../../../../protocol/foundation/host-status.ts';
import type { ContainerId } from '../../../../protocol/ids.ts';
import type { PlacedContainer } from '../../../foundation/hosts/core/placed-container.ts';
import type { Clock } from '../../../foundation/lib/clock.ts';

/**
 * Tracks how long containers have been continuously ready. It uses this steward's own clock, because the clocks of hosts may be
 * wrong. A new steward starts from zero, which only delays replacements a little.
 */
export class ReadyTimes {
  readonly #clock: Clock;
  readonly #sinceMs = new Map<ContainerId, number>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Updates the timers from the current state of all containers of the app. */
  observe(containers: readonly PlacedContainer[]): void {
    const isUp = (c: PlacedContainer) => c.ready || c.phase === 'stopped';
    const ready = new Set(containers.filter((c) => isUp(c) && isAlive(c.hostStatus)).map(({ id }) => id));
    for (const id of this.#sinceMs.keys()) if (!ready.has(id)) this.#sinceMs.delete(id);
    for (const id of ready) if (!this.#sinceMs.has(id)) this.#sinceMs.set(id, this.#clock.monotonicMs());
  }

  /** Checks whether a container has been ready for at least `forMs`. */
  hasBeenReady(id: ContainerId, forMs: number): boolean {
    const sinceMs = this.#sinceMs.get(id);
    return sinceMs !== undefined && this.#clock.monotonicMs() - sinceMs >= forMs;
  }

  /** Returns the time until the next container has been ready for `forMs`, or undefined if there is none to wait for. */
  nextMs(forMs: number): number | undefined {
    const nowMs = this.#clock.monotonicMs();
    const left = [...this.#sinceMs.values()].map((sinceMs) => sinceMs + forMs - nowMs).filter((ms) => ms > 0);
    return left.length === 0 ? undefined : Math.min(...left);
  }
}
