import type { ContainerId, HostId } from '../../../../protocol/ids.ts';
import type { PlacedContainer } from '../../../foundation/hosts/core/placed-container.ts';
import type { Clock } from '../../../foundation/lib/clock.ts';
import type { Placement } from '../../placement/core/auction-types.ts';
import { RESERVATION_MS } from '../../placement/core/ledger.ts';

/**
 * An award counts as lost if its host has not reported the container within this time. It is longer than a reservation, so a
 * delayed award can no longer be applied by then.
 */
const PENDING_MS = RESERVATION_MS + 2_000;

interface Pending extends Placement {
  readonly appUid: string;
  /** The expiry time, on the monotonic clock. */
  readonly untilMs: number;
}

/** Tracks awarded replicas until their hosts report them, so that they are not placed twice. */
export class PendingAwards {
  readonly #clock: Clock;
  readonly #pending = new Map<ContainerId, Pending>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  get all(): readonly Placement[] {
    return [...this.#pending.values()];
  }

  /** The time until the next award counts as lost. It is infinite if there is none. */
  get leftMs(): number {
    return Math.min(...this.#pending.values().map(({ untilMs }) => untilMs)) - this.#clock.monotonicMs();
  }

  expect(appUid: string, given: readonly Placement[]): void {
    const untilMs = this.#clock.monotonicMs() + PENDING_MS;
    for (const placement of given) this.#pending.set(placement.containerId, { ...placement, appUid, untilMs });
  }

  /** Drops the awards that were reported, were lost, or belong to an earlier app with the same name. */
  forget(appUid: string, containers: readonly PlacedContainer[], aliveIds: readonly HostId[]): void {
    const seen = new Set(containers.map((c) => c.id));
    const up = new Set(aliveIds);
    for (const [containerId, pending] of this.#pending) {
      const isLost = pending.untilMs <= this.#clock.monotonicMs() || !up.has(pending.hostId);
      if (seen.has(containerId) || isLost || pending.appUid !== appUid) this.#pending.delete(containerId);
    }
  }
}
