import { hasLeft, isDead, isDown, isUp } from '../../../protocol/foundation/host-status.ts';
import type { HostId } from '../../../protocol/ids.ts';
import { releaseLimits } from '../../../protocol/schemas/fleet/release.ts';
import type { HostRecord, Liveness } from '../../../protocol/schemas/foundation/host.ts';
import type { Catalog } from '../catalog/catalog.ts';
import { ifReadable } from '../catalog/core/reading.ts';
import type { Clock } from '../lib/clock.ts';
import { elapsedMs } from '../lib/elapsed.ts';
import type { LivenessView } from '../mesh/mesh-service.ts';
import { WITNESS_WAIT_MS } from './core/host-health.ts';
import { ENGINE_LOST_MS, effectiveStatusOf, type PlacedContainer } from './core/placed-container.ts';
import { restartRecords } from './records.ts';

/** How long to wait for a new host record from a host that is alive again. */
const RECORD_WAIT_MS = 10_000;

/** Tracks how long each host, or its Docker engine, has been down. That decides when its containers count as lost. */
export class EffectiveStatuses {
  readonly #catalog: Catalog;
  readonly #liveness: LivenessView;
  readonly #clock: Clock;
  readonly #startedAtMs: number;
  /** When this member learned that a host's Docker engine is unreachable, on the monotonic clock. */
  readonly #engineDownSinceMs = new Map<HostId, number>();
  /** When each host got its status, on the monotonic clock. */
  readonly #statuses = new Map<HostId, { readonly status: Liveness; readonly sinceMs: number }>();

  /** Hosts that were dead or shut down, and have not reported their containers since. `sinceMs` is on the monotonic clock. */
  readonly #awaitingRecord = new Map<
    HostId,
    { readonly status: Liveness; readonly incarnation: number; readonly sinceMs: number }
  >();

  constructor(deps: { readonly catalog: Catalog; readonly liveness: LivenessView; readonly clock: Clock }) {
    this.#catalog = deps.catalog;
    this.#liveness = deps.liveness;
    this.#clock = deps.clock;
    this.#startedAtMs = deps.clock.monotonicMs();
  }

  setRecord(record: HostRecord, incarnation: number): void {
    if (record.engine.state === 'ready') {
      this.#engineDownSinceMs.delete(record.hostId);
      if (incarnation > (this.#awaitingRecord.get(record.hostId)?.incarnation ?? 0))
        this.#awaitingRecord.delete(record.hostId);
    } else if (!this.#engineDownSinceMs.has(record.hostId)) {
      this.#engineDownSinceMs.set(record.hostId, this.#clock.monotonicMs());
    }
  }

  livenessChanged(hostId: HostId): void {
    const { status, incarnation } = this.#liveness.status(hostId);
    if (this.#statuses.get(hostId)?.status !== status)
      this.#statuses.set(hostId, { status, sinceMs: this.#clock.monotonicMs() });
    if (isDown(status)) {
      const sinceMs = this.#awaitingRecord.get(hostId)?.sinceMs ?? this.#clock.monotonicMs();
      this.#awaitingRecord.set(hostId, { status, incarnation, sinceMs });
    }
  }

  forget(hostId: HostId): void {
    this.#engineDownSinceMs.delete(hostId);
    this.#statuses.delete(hostId);
    this.#awaitingRecord.delete(hostId);
  }

  /** Returns a host's status for scheduling. A host that is alive again still counts as dead until it reports its containers. */
  of(hostId: HostId): Pick<PlacedContainer, 'hostStatus' | 'hostLostMs'> {
    const { status } = this.#liveness.status(hostId);
    const nowMs = this.#clock.monotonicMs();
    const statusMs = nowMs - (this.#statuses.get(hostId)?.sinceMs ?? this.#startedAtMs);
    const engineDownSinceMs = this.#engineDownSinceMs.get(hostId);
    const awaiting = this.#awaitingRecord.get(hostId);
    const isAwaiting = awaiting !== undefined && (engineDownSinceMs !== undefined || statusMs < RECORD_WAIT_MS);
    const isBooting = isUp(status) && isAwaiting && hasLeft(awaiting.status) && statusMs < ENGINE_LOST_MS;
    if (isBooting) return effectiveStatusOf('left', nowMs - awaiting.sinceMs, 0);
    if (hasLeft(status)) return effectiveStatusOf(status, statusMs, 0);
    if ((isDead(status) || isAwaiting) && this.#restartLeftMs(hostId) > 0) return effectiveStatusOf('suspect', 0, 0);
    if (isUp(status) && isAwaiting) return effectiveStatusOf('dead', nowMs - awaiting.sinceMs, 0);
    return effectiveStatusOf(status, statusMs, nowMs - (engineDownSinceMs ?? nowMs));
  }

  /** Returns when this member learned that a host's Docker engine is unreachable, on the wall clock, if it still is. */
  engineDownAtMs(hostId: HostId): number | undefined {
    const sinceMs = this.#engineDownSinceMs.get(hostId);
    return sinceMs === undefined ? undefined : this.#clock.nowMs() - (this.#clock.monotonicMs() - sinceMs);
  }

  /** Returns the time until a timeout may change {@link of}. It is infinite if none is running. */
  timeoutMs(hostId: HostId): number {
    const leftMs = (sinceMs: number | undefined, limitMs: number) =>
      sinceMs === undefined ? 0 : sinceMs + limitMs - this.#clock.monotonicMs();
    const awaitedSinceMs = this.#awaitingRecord.has(hostId) ? this.#statuses.get(hostId)?.sinceMs : undefined;
    const timeoutsMs = [
      leftMs(awaitedSinceMs, WITNESS_WAIT_MS),
      leftMs(awaitedSinceMs, RECORD_WAIT_MS),
      leftMs(awaitedSinceMs, ENGINE_LOST_MS),
      leftMs(this.#engineDownSinceMs.get(hostId), ENGINE_LOST_MS),
      this.#restartLeftMs(hostId),
    ];
    return Math.min(...timeoutsMs.filter((ms) => ms > 0));
  }

  #restartLeftMs(hostId: HostId): number {
    const restart = ifReadable(() => this.#catalog.get(restartRecords.key(hostId))?.value, undefined);
    const { restartMs } = releaseLimits;
    return restart === undefined ? 0 : restartMs - elapsedMs(this.#clock, Date.parse(restart.untilAt) - restartMs);
  }
}
