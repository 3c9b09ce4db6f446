import type { ContainerId } from '../../../protocol/ids.ts';
import type { App, HostLossPolicy } from '../../../protocol/schemas/workloads/app.ts';
import type { Attempt, Run } from '../../../protocol/schemas/workloads/run.ts';
import type { Catalog } from '../../foundation/catalog/catalog.ts';
import {
  canReplace,
  DEFAULT_HOST_LOSS,
  graceLeftMs,
  isReachable,
  type PlacedContainer,
} from '../../foundation/hosts/core/placed-container.ts';
import type { MeshView } from '../../foundation/hosts/mesh-view.ts';
import type { Clock } from '../../foundation/lib/clock.ts';
import { OUTAGE_MS } from '../../foundation/operations/core/steps.ts';
import type { StepContext } from '../../workloads/apps/controller/define-per-app.ts';
import { versionRecords } from '../../workloads/apps/records.ts';
import { RESERVATION_MS } from '../../workloads/placement/core/ledger.ts';
import { hasEnded, type Observed } from './core/attempts.ts';
import { retriesOf } from './core/run-progress.ts';

/** A host accepts an award only while its reservation lasts. The rest is time for its record to arrive. */
const UNREPORTED_MS = RESERVATION_MS + 5_000;

export interface AttemptObserverDeps extends StepContext {
  readonly view: Pick<MeshView, 'isHost' | 'effectiveStatusOf' | 'recordOf' | 'conditions'>;
  readonly catalog: Catalog;
  readonly clock: Clock;
}

/** Works out from the host records what has become of the containers of one job's attempts. */
export class AttemptObserver {
  readonly #deps: AttemptObserverDeps;
  /** When a container that its host does not report counts as gone, on the monotonic clock. */
  readonly #goneAtMs = new Map<ContainerId, number>();

  constructor(deps: AttemptObserverDeps) {
    this.#deps = deps;
  }

  observe(app: App, run: Run, { containerId, hostId }: Attempt, containers: readonly PlacedContainer[]): Observed {
    const { view, clock, requeueAfter, watchAllHosts } = this.#deps;
    const container = containers.find(({ id }) => id === containerId);
    if (container !== undefined && hasEnded(container)) return { kind: 'reported', container };
    if (!view.isHost(hostId)) return { kind: 'host-lost' };
    watchAllHosts();
    const status = view.effectiveStatusOf(hostId);
    if (!isReachable(status)) {
      const policy = this.#hostLossPolicyOf(app, run);
      requeueAfter(graceLeftMs(status.hostLostMs, policy));
      const isLost = run.cancelRequested === true || canReplace(status, policy, view.conditions());
      return { kind: isLost ? 'host-lost' : 'uncertain' };
    }
    if (container !== undefined) {
      this.#goneAtMs.set(containerId, 0);
      return { kind: 'reported', container };
    }
    if (view.recordOf(hostId)?.engine.state !== 'ready') return { kind: 'uncertain' };
    const goneAtMs = this.#goneAtMs.get(containerId) ?? clock.monotonicMs() + UNREPORTED_MS;
    this.#goneAtMs.set(containerId, goneAtMs);
    const leftMs = goneAtMs - clock.monotonicMs();
    if (leftMs > 0) requeueAfter(leftMs);
    return { kind: leftMs > 0 ? 'uncertain' : 'gone' };
  }

  /** The last attempt of a job outlasts a short outage, because nothing replaces it, and a deploy may be waiting for its result. */
  #hostLossPolicyOf(app: App, run: Run): HostLossPolicy {
    const policy = app.onHostLoss ?? DEFAULT_HOST_LOSS;
    const spec = this.#deps.catalog.get(versionRecords.key(run.stack, run.app, run.version))?.value.spec;
    const isLast = app.mode === 'job' && run.attempts.length > retriesOf(spec ?? {});
    return isLast ? { ...policy, afterMs: Math.max(policy.afterMs, OUTAGE_MS) } : policy;
  }

  /** Forgets all containers but those of these runs. */
  retain(runs: readonly Run[]): void {
    const ids = new Set(runs.flatMap(({ attempts }) => attempts.map(({ containerId }) => containerId)));
    for (const id of this.#goneAtMs.keys()) if (!ids.has(id)) this.#goneAtMs.delete(id);
  }
}
