import type { ContainerId } from '../../../../protocol/ids.ts';
import type { PlacedContainer } from '../../../foundation/hosts/core/placed-container.ts';
import type { Clock } from '../../../foundation/lib/clock.ts';
import type { Log } from '../../../foundation/lib/log.ts';
import type { HostCalls } from '../../runtime/host-calls.ts';
import type { RemoveAction } from '../core/deploy/plan-types.ts';
import type { StepContext } from './define-per-app.ts';

const RETRY_MS = 1_000;
/**
 * How long a requested removal is assumed to be in progress. A host reports it much sooner, unless its agent crashed and lost the
 * request.
 */
const REQUEST_TTL_MS = 12_000;

export interface RemovalsDeps extends Pick<StepContext, 'signal' | 'requeueAfter'> {
  readonly hosts: Pick<HostCalls, 'remove'>;
  readonly clock: Clock;
  readonly log: Log;
}

/**
 * Asks hosts to remove containers, and remembers the requests. Until its host reports the removal, a container would otherwise
 * look available, and the planner might remove another one as well.
 */
export class Removals {
  readonly #deps: RemovalsDeps;
  /** The time until which each container counts as being removed, on the monotonic clock. */
  readonly #requested = new Map<ContainerId, number>();

  constructor(deps: RemovalsDeps) {
    this.#deps = deps;
  }

  async execute(removals: readonly RemoveAction[]): Promise<void> {
    const { hosts, log, signal, requeueAfter, clock } = this.#deps;
    await Promise.all(
      [...Map.groupBy(removals, ({ hostId }) => hostId)].map(async ([hostId, own]) => {
        try {
          await hosts.remove(hostId, own, signal());
          for (const { containerId } of own) this.#requested.set(containerId, clock.monotonicMs() + REQUEST_TTL_MS);
          requeueAfter(REQUEST_TTL_MS);
        } catch (error) {
          // The containers stay in their host's record, so the next step retries.
          log.debug({ error, actions: own }, 'failed to remove containers; will retry');
          requeueAfter(RETRY_MS);
        }
      }),
    );
  }

  /** Returns the containers, with the phase `removing` for those whose removal was requested. */
  applied(containers: readonly PlacedContainer[]): readonly PlacedContainer[] {
    const nowMs = this.#deps.clock.monotonicMs();
    for (const [id, untilMs] of this.#requested) {
      if (untilMs <= nowMs) this.#requested.delete(id);
      else this.#deps.requeueAfter(untilMs - nowMs);
    }
    return containers.map((c) => (this.#requested.has(c.id) ? { ...c, phase: 'removing' } : c));
  }
}
