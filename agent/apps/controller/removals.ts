import type { ContainerId } from '../../../protocol/ids.ts';
import type { PlacedContainer } from '../../hosts/core/placed-container.ts';
import type { Clock } from '../../lib/clock.ts';
import type { Log } from '../../lib/log.ts';
import type { HostCalls } from '../../runtime/host-calls.ts';
import type { RemoveAction } from '../core/deploy/plan.ts';

const AGAIN_MS = 1_000;
/**
 * How long a requested removal is assumed to be in progress. A host reports it much sooner, unless its agent crashed and lost the
 * request.
 */
const ASKED_MS = 12_000;

export interface RemovalsParts {
  readonly hosts: Pick<HostCalls, 'power'>;
  readonly clock: Clock;
  readonly log: Log;
  /** Aborted when the agent stops. */
  readonly signal: AbortSignal;
  readonly later: (delayMs: number) => void;
}

/**
 * Asks hosts to remove containers, and remembers the requests. Until its host reports the removal, a container would otherwise
 * look available, and the planner might remove another one as well.
 */
export class Removals {
  readonly #parts: RemovalsParts;
  /** The time until which each container counts as being removed, on the monotonic clock. */
  readonly #asked = new Map<ContainerId, number>();

  constructor(parts: RemovalsParts) {
    this.#parts = parts;
  }

  async carryOut(removals: readonly RemoveAction[]): Promise<void> {
    const { hosts, log, signal, later, clock } = this.#parts;
    const results = await Promise.allSettled(
      removals.map(async ({ hostId, containerId, why }) => {
        await hosts.power(hostId, containerId, 'remove', { why, signal });
        this.#asked.set(containerId, clock.monotonicMs() + ASKED_MS);
      }),
    );
    results.forEach((result, index) => {
      // The container stays in its host's record, so the next step retries.
      if (result.status === 'rejected')
        log.debug({ error: result.reason, action: removals[index] }, 'failed to remove a container; will retry');
    });
    if (results.some((result) => result.status === 'rejected')) later(AGAIN_MS);
  }

  /** Returns the containers, with the phase `removing` for those whose removal was requested. */
  applied(containers: readonly PlacedContainer[]): readonly PlacedContainer[] {
    const nowMs = this.#parts.clock.monotonicMs();
    for (const [id, untilMs] of this.#asked) if (untilMs <= nowMs) this.#asked.delete(id);
    return containers.map((c) => (this.#asked.has(c.id) ? { ...c, phase: 'removing' } : c));
  }
}
