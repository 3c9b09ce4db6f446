import type { HostId, OperationId } from '../../../../protocol/ids.ts';
import type { HostIntent } from '../../../../protocol/schemas/foundation/host.ts';
import type { MoveOperationRecord } from '../../../../protocol/schemas/foundation/operation.ts';
import type { RebalanceRecord } from '../../../../protocol/schemas/workloads/move.ts';
import { staleReason } from '../../../../protocol/workloads/container-status.ts';
import type { Catalog } from '../../../foundation/catalog/catalog.ts';
import { catalogViewOf } from '../../../foundation/catalog/catalog.ts';
import { ifReadable } from '../../../foundation/catalog/core/reading.ts';
import type { Write } from '../../../foundation/catalog/core/verdict.ts';
import { RecordIndex } from '../../../foundation/catalog/record-index.ts';
import { operationRecords } from '../../../foundation/catalog/records.ts';
import type { Steward } from '../../../foundation/catalog/steward.ts';
import { watchRecords } from '../../../foundation/catalog/watch-records.ts';
import type { EventRecorder } from '../../../foundation/events/event-recorder.ts';
import { intentOf } from '../../../foundation/hosts/core/hosts.ts';
import { isGone } from '../../../foundation/hosts/core/placed-container.ts';
import type { HostsServices } from '../../../foundation/hosts/index.ts';
import { hostIntentRecords, rebalanceRecord } from '../../../foundation/hosts/records.ts';
import type { Clock } from '../../../foundation/lib/clock.ts';
import { type Controller, type Result, watch } from '../../../foundation/lib/controllers/controller.ts';
import { nowSinceMs } from '../../../foundation/lib/elapsed.ts';
import type { Log } from '../../../foundation/lib/log.ts';
import { changeOperation } from '../../../foundation/operations/change-operation.ts';
import type { HostCalls } from '../../runtime/host-calls.ts';
import { RECHECK_MS } from '../controller/define-per-app.ts';
import type { WithVolumePlacement } from '../core/deploy/version-volumes.ts';
import { readMoveOperation } from '../core/drains.ts';
import { awaitsCopies } from '../core/file-copies.ts';
import {
  deadlineMsOf,
  evaluateMoves,
  type MoveDecision,
  type ObservedContainer,
} from '../core/moves/evaluate-moves.ts';
import { mustHandOver, whyMustKeepRunning } from '../core/planned-stops.ts';
import { appRecords, stuckRecords } from '../records.ts';
import { type ObserveMovesDeps, observeMoves } from './observe-moves.ts';

/** A host has reported a restart by then. */
const REPORT_MS = 12_000;

export interface MoveControllerDeps
  extends WithVolumePlacement,
    Pick<ObserveMovesDeps, 'dnsLeaveDelayMs'>,
    Pick<HostsServices, 'controllers' | 'hostChanges' | 'view'> {
  readonly catalog: Catalog;
  readonly steward: Pick<Steward, 'change'>;
  readonly hosts: Pick<HostCalls, 'power'>;
  readonly events: Pick<EventRecorder, 'record'>;
  readonly clock: Clock;
  readonly log: Log;
}

/**
 * Enforces the deadlines of drains and rebalances and ends them, on the steward of the host or of the rebalance. The stewards of
 * the apps move the containers. All state is in the catalog and the host records, so a new steward can continue at any point.
 */
export class MoveController {
  readonly #deps: MoveControllerDeps;
  readonly #controller: Controller;
  readonly #intents: RecordIndex<HostIntent>;
  /** The primaries that were told to restart, while their hosts may not have reported that. */
  readonly #restarted = new Set<string>();

  constructor(deps: MoveControllerDeps) {
    const { catalog, controllers, hostChanges, view } = deps;
    this.#deps = deps;
    this.#intents = new RecordIndex(catalog, hostIntentRecords.prefix(), ({ drain, drainedAt }) => {
      if (drain) return ['draining'];
      return drainedAt ? ['drained'] : [];
    });
    const affectedBy = (hostId: HostId) =>
      this.#running().concat(view.host(hostId)?.drainedAt ? hostIntentRecords.key(hostId) : []);
    this.#controller = controllers.define({
      name: 'moves',
      watches: [
        watchRecords(catalog, [hostIntentRecords, rebalanceRecord], (key) => [key]),
        watchRecords(catalog, [operationRecords, stuckRecords, appRecords], () => this.#running()),
        watch(hostChanges.record, ({ hostId }) => affectedBy(hostId)),
        watch(hostChanges.status, affectedBy),
      ],
      keys: () => [...this.#running(), ...this.#intents.get('drained').map(({ key }) => key)],
      stewardKey: (key) => key,
      requires: ['synced', 'host-records'],
      debounceMs: 50,
      reconcile: (key, signal) => this.#reconcile(key, signal),
    });
  }

  /** Checks the running drains and rebalances again. */
  wake(): void {
    for (const key of this.#running()) this.#controller.wake(key);
  }

  /** Returns the steward keys of the running drains and rebalances. */
  #running(): string[] {
    return [
      ...this.#intents.get('draining'),
      ifReadable(() => this.#deps.catalog.get(rebalanceRecord.key()), undefined),
    ].flatMap((stored) => stored?.key ?? []);
  }

  async #reconcile(key: string, signal: AbortSignal): Promise<Result> {
    const { catalog, clock, view } = this.#deps;
    const intent = hostIntentRecords.owns(key) ? catalog.get(key)?.value : undefined;
    const id = (rebalanceRecord.owns(key) ? catalog.get(key)?.value : intent?.drain)?.operationId;
    const record = id && readMoveOperation(catalogViewOf(catalog), id);
    const nowMs = record ? nowSinceMs(clock, record.createdAt) : 0;
    const leftMs = record ? deadlineMsOf(record) - nowMs : 0;
    const dnsLeftMs = record?.hostId
      ? Date.parse(record.createdAt) + this.#deps.dnsLeaveDelayMs(record.hostId) - nowMs
      : 0;
    const expired = id === undefined ? [] : await this.#evaluate(key, id);
    // A drained host still has containers if it was unreachable at the deadline.
    const leftovers = view
      .containers()
      .filter((c) => c.hostId === intent?.hostId && staleReason(c) === undefined && !isGone(c))
      .filter(({ createdAt }) => Date.parse(createdAt) < Date.parse(intent?.drainedAt ?? ''));
    await this.#stopAll([...expired, ...leftovers], signal);
    if (expired.length + leftovers.length > 0) return { requeueAfterMs: RECHECK_MS };
    if (record?.hostId) await this.#handOver(record.hostId, signal);
    return { requeueAfterMs: leftMs > 0 ? Math.min(leftMs, dnsLeftMs > 0 ? dnsLeftMs : leftMs) : undefined };
  }

  /** Restarts the primaries that stay on a draining host. They hand over when they stop, and return as standbys. */
  async #handOver(hostId: HostId, signal: AbortSignal): Promise<void> {
    const { catalog, view, hosts, clock } = this.#deps;
    const records = catalogViewOf(catalog);
    const all = view.containers();
    for (const c of all.filter((each) => each.hostId === hostId && staleReason(each) === undefined)) {
      if (this.#restarted.has(c.id) || !mustHandOver(records, c, all) || whyMustKeepRunning(records, c, all)) continue;
      await hosts.power(hostId, c.id, 'restart', { signal });
      this.#restarted.add(c.id);
      clock.after(REPORT_MS, () => this.#restarted.delete(c.id) && this.wake());
    }
  }

  /** Returns the containers to stop. */
  async #evaluate(stewardKey: string, operationId: OperationId): Promise<readonly ObservedContainer[]> {
    const { catalog, clock } = this.#deps;
    let decision = { kind: 'wait' } as MoveDecision;
    await changeOperation(this.#deps, stewardKey, () => {
      const view = catalogViewOf(catalog);
      const record = readMoveOperation(view, operationId);
      // The operation record is gone, or the operation ended on the other side of a partition.
      if (record?.state !== 'running') return this.#cleanupWrites(stewardKey, undefined);
      const volumes = this.#deps.volumePlacement().ofDrain(record);
      const observed = observeMoves(record, this.#deps, clock.nowMs());
      const hasFilesToHandOver = record.moves.some((move) => awaitsCopies(view, move, observed.containers));
      const whyKept = (c: ObservedContainer) =>
        whyMustKeepRunning(view, c, observed.containers, { isAtDeadline: true });
      decision = evaluateMoves(
        record,
        { ...observed, volumes, hasFilesToHandOver, whyMustKeepRunning: whyKept },
        nowSinceMs(clock, record.createdAt),
      );
      return this.#writesOf(stewardKey, record, decision);
    });
    return decision.kind === 'expire' ? decision.stop : [];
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
    const isCancelled = end === undefined || end.record.state === 'cancelled' || end.record.state === 'superseded';
    const intent: HostIntent = {
      ...kept,
      cordoned: isCancelled ? drain.wasCordoned : true,
      ...(end?.isDrained === true ? { drainedAt: new Date(clock.nowMs()).toISOString() } : {}),
    };
    return [{ key: stewardKey, value: intent }];
  }

  async #stopAll(containers: readonly ObservedContainer[], signal: AbortSignal): Promise<void> {
    const { hosts, log } = this.#deps;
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
