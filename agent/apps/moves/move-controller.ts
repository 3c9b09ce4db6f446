import { staleReason } from '../../../protocol/container-status.ts';
import type { HostId, OperationId } from '../../../protocol/ids.ts';
import type { HostIntent } from '../../../protocol/schemas/host.ts';
import type { RebalanceRecord } from '../../../protocol/schemas/move.ts';
import type { MoveOperationRecord } from '../../../protocol/schemas/operation.ts';
import type { Catalog } from '../../catalog/catalog.ts';
import { catalogViewOf } from '../../catalog/catalog.ts';
import type { Write } from '../../catalog/core/verdict.ts';
import { operationRecords } from '../../catalog/records.ts';
import type { Steward } from '../../catalog/steward.ts';
import type { EventRecorder } from '../../events/event-recorder.ts';
import { intentOf } from '../../hosts/core/hosts.ts';
import { isGone } from '../../hosts/core/placed-container.ts';
import type { MeshView } from '../../hosts/mesh-view.ts';
import { hostIntentRecords, rebalanceRecord } from '../../hosts/records.ts';
import type { Clock } from '../../lib/clock.ts';
import type { Log } from '../../lib/log.ts';
import { ReconcileLoop } from '../../lib/reconcile-loop.ts';
import { changeOperation } from '../../operations/change-operation.ts';
import type { HostCalls } from '../../runtime/host-calls.ts';
import type { WithVolumePlacement } from '../core/deploy/version-volumes.ts';
import { readMoveOperation } from '../core/drains.ts';
import { awaitsCopies } from '../core/file-copies.ts';
import { evaluateMoves, type MoveDecision, type ObservedContainer } from '../core/moves/evaluate-moves.ts';
import { observeMoves } from './observe-moves.ts';

/** Drains and rebalances are checked this often, because no event signals that a deadline has passed. */
const SWEEP_MS = 5_000;
const SOON_MS = 50;
const RETRY_MS = 1_000;

export interface MoveControllerDeps extends WithVolumePlacement {
  readonly selfId: HostId;
  readonly catalog: Catalog;
  readonly view: Pick<MeshView, 'stewardOf' | 'containers' | 'host' | 'hosts' | 'effectiveStatusOf'>;
  readonly steward: Pick<Steward, 'change'>;
  readonly hosts: Pick<HostCalls, 'power'>;
  readonly events: Pick<EventRecorder, 'record'>;
  readonly clock: Clock;
  readonly log: Log;
  /** Checks whether this member has synced enough state to act. */
  readonly isReady: () => boolean;
}

/**
 * Enforces the deadlines of drains and rebalances and ends them, on the steward of the host or of the rebalance. The stewards of
 * the apps move the containers. All state is in the catalog and the host records, so a new steward can continue at any point.
 */
export class MoveController {
  readonly #deps: MoveControllerDeps;
  readonly #stopped = new AbortController();
  readonly #rounds: ReconcileLoop;

  constructor(deps: MoveControllerDeps) {
    this.#deps = deps;
    this.#rounds = new ReconcileLoop({
      ...{ clock: deps.clock, log: deps.log, what: 'reconciling drains and rebalances' },
      ...{ soonMs: SOON_MS, everyMs: SWEEP_MS, retryMs: RETRY_MS },
      round: async () => {
        for (const { stewardKey, operationId } of this.#own()) await this.#evaluate(stewardKey, operationId);
        await this.#stopAll(this.#leftovers());
      },
    });
  }

  start(): void {
    this.#rounds.start();
  }

  stop(): void {
    this.#stopped.abort();
    this.#rounds.stop();
  }

  /** Schedules a round, because a host record or the desired state of a host changed. */
  wake(): void {
    this.#rounds.wake();
  }

  /** Returns the running drains and rebalances that this member is the steward of. */
  #own(): readonly { stewardKey: string; operationId: OperationId }[] {
    const { catalog, view, selfId, isReady } = this.#deps;
    if (!isReady()) return [];
    const drains = catalog.list(hostIntentRecords.prefix()).flatMap(({ key, value }) => {
      return value.drain === undefined ? [] : [{ stewardKey: key, operationId: value.drain.operationId }];
    });
    const rebalance = catalog.get(rebalanceRecord.key())?.value;
    const moves =
      rebalance === undefined ? [] : [{ stewardKey: rebalanceRecord.key(), operationId: rebalance.operationId }];
    return [...drains, ...moves].filter(({ stewardKey }) => view.stewardOf(stewardKey) === selfId);
  }

  /** Returns the containers left on drained hosts that were unreachable at the deadline and have come back. */
  #leftovers(): readonly ObservedContainer[] {
    const { catalog, view, selfId, isReady } = this.#deps;
    if (!isReady()) return [];
    const own = catalog.list(hostIntentRecords.prefix()).filter(({ key }) => view.stewardOf(key) === selfId);
    const drainedAt = new Map(own.map(({ value }) => [value.hostId, value.drainedAt]));
    return view
      .containers()
      .filter((c) => staleReason(c) === undefined && !isGone(c))
      .filter(({ hostId, createdAt }) => Date.parse(createdAt) < Date.parse(drainedAt.get(hostId) ?? ''));
  }

  async #evaluate(stewardKey: string, operationId: OperationId): Promise<void> {
    const { catalog, clock } = this.#deps;
    let decision: MoveDecision = { kind: 'wait' };
    await changeOperation(this.#deps, stewardKey, () => {
      const view = catalogViewOf(catalog);
      const record = readMoveOperation(view, operationId);
      // The operation record is gone, or the operation ended on the other side of a partition.
      if (record?.state !== 'running') return this.#cleanupWrites(stewardKey, undefined);
      const volumes = this.#deps.volumePlacement().ofDrain(record);
      const observed = observeMoves(record, this.#deps, clock.nowMs());
      const hasFilesToHandOver = record.moves.some((move) => awaitsCopies(view, move, observed.containers));
      decision = evaluateMoves(record, { ...observed, volumes, hasFilesToHandOver });
      return this.#writesOf(stewardKey, record, decision);
    });
    await this.#execute(decision);
  }

  #writesOf(stewardKey: string, record: MoveOperationRecord, decision: MoveDecision): readonly Write[] {
    const key = operationRecords.key(record.id);
    switch (decision.kind) {
      case 'wait':
        return [];
      case 'expire':
        return decision.unmoved.length === record.unmoved.length
          ? []
          : [{ key, value: { ...record, unmoved: decision.unmoved } }];
      case 'narrow': {
        const rebalance: RebalanceRecord = { operationId: record.id, moves: [...decision.moves] };
        return [
          { key, value: { ...record, unmoved: decision.unmoved } },
          { key: stewardKey, value: rebalance },
        ];
      }
      case 'end':
        return [{ key, value: decision.record }, ...this.#cleanupWrites(stewardKey, decision)];
    }
  }

  /** Returns the writes that clear a finished drain from the host's intent, or delete the record of a finished rebalance. */
  #cleanupWrites(stewardKey: string, end: Extract<MoveDecision, { kind: 'end' }> | undefined): readonly Write[] {
    if (stewardKey === rebalanceRecord.key()) return [{ key: stewardKey, value: undefined }];
    const hostId = stewardKey.slice(hostIntentRecords.prefix().length) as HostId;
    const { catalog, clock } = this.#deps;
    const { drain, ...kept } = intentOf(catalogViewOf(catalog), hostId);
    if (drain === undefined) return [];
    const isCancelled = end === undefined || end.record.state === 'cancelled';
    const intent: HostIntent = {
      ...kept,
      cordoned: isCancelled ? drain.wasCordoned : true,
      ...(end?.isDrained === true ? { drainedAt: new Date(clock.nowMs()).toISOString() } : {}),
    };
    return [{ key: stewardKey, value: intent }];
  }

  async #execute(decision: MoveDecision): Promise<void> {
    if (decision.kind === 'expire') await this.#stopAll(decision.stop);
  }

  async #stopAll(containers: readonly ObservedContainer[]): Promise<void> {
    const { hosts, log } = this.#deps;
    const { signal } = this.#stopped;
    const stop = ({ hostId, id, isGlobal }: ObservedContainer) =>
      hosts.power(hostId, id, 'remove', { why: isGlobal === true ? 'drained' : 'drain deadline', signal });
    const results = await Promise.allSettled(containers.map(stop));
    // The container stays in its host's record, so the next round retries.
    for (const result of results) {
      if (result.status === 'rejected')
        log.debug({ error: result.reason }, 'failed to remove a container from a drained host; will retry');
    }
  }
}
