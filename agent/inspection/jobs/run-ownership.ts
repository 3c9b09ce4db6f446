import type { HostId } from '../../../protocol/ids.ts';
import type { Run } from '../../../protocol/schemas/workloads/run.ts';
import type { Catalog } from '../../foundation/catalog/catalog.ts';
import type { MeshView } from '../../foundation/hosts/mesh-view.ts';
import type { Clock } from '../../foundation/lib/clock.ts';
import { runRecords } from '../../workloads/apps/records.ts';

/** How long a steward waits before it starts an inherited run. An attempt by the previous steward reaches it within this time. */
const TAKEOVER_MS = 10_000;

export interface RunOwnershipDeps {
  readonly hostId: HostId;
  readonly catalog: Pick<Catalog, 'record'>;
  readonly view: Pick<MeshView, 'conditions'>;
  readonly clock: Clock;
}

/**
 * Decides whether this member's copy of a waiting run can be trusted to show all of its attempts. It can if this member wrote the
 * record itself, and has neither lost nor regained the majority since. Any other run may have been started by another steward, so
 * it is taken over only by the side of a partition that has the majority, and only after a delay.
 */
export class RunOwnership {
  readonly #deps: RunOwnershipDeps;
  /** The keys of pending runs whose current record this member wrote. */
  readonly #own = new Set<string>();
  #hasMajority: boolean | undefined;
  /** When the majority was last lost or regained, on the monotonic clock. */
  #sinceMs = 0;

  constructor(deps: RunOwnershipDeps) {
    this.#deps = deps;
  }

  /** Must be called when a run's record changes. */
  runChanged(key: string, run: Run | undefined): void {
    const { catalog, hostId } = this.#deps;
    this.membersChanged();
    if (run?.state === 'pending' && catalog.record(key)?.author === hostId) this.#own.add(key);
    else this.#own.delete(key);
  }

  /** Must be called when the liveness of a member changes. */
  membersChanged(): void {
    const { majority } = this.#deps.view.conditions();
    if (majority === this.#hasMajority) return;
    this.#hasMajority = majority;
    this.#sinceMs = this.#deps.clock.monotonicMs();
    this.#own.clear();
  }

  /** @param waitingSinceMs when this steward first saw the run waiting, on the monotonic clock */
  canStart({ stack, app, id }: Run, waitingSinceMs: number): boolean {
    this.membersChanged();
    return this.#own.has(runRecords.key(stack, app, id)) || this.canTakeOver(waitingSinceMs);
  }

  /** Checks that this member has had the majority for long enough to know of other stewards' attempts. */
  canTakeOver(waitingSinceMs = 0): boolean {
    this.membersChanged();
    const waitedMs = this.#deps.clock.monotonicMs() - Math.max(this.#sinceMs, waitingSinceMs);
    return this.#hasMajority === true && waitedMs >= TAKEOVER_MS;
  }
}
