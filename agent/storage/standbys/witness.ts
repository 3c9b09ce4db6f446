import Type from 'typebox';
import { ShoalError } from '../../../protocol/errors.ts';
import { hasLeft, isAlive, isDead } from '../../../protocol/foundation/host-status.ts';
import type { HostId } from '../../../protocol/ids.ts';
import { limits } from '../../../protocol/limits.ts';
import { HostIdSchema, Name, VolumeName } from '../../../protocol/schemas/foundation/common.ts';
import { CopyId } from '../../../protocol/schemas/storage/old-copy.ts';
import { isStaleStandby } from '../../../protocol/storage/standby-age.ts';
import { isReachable } from '../../foundation/hosts/core/placed-container.ts';
import { subnetRecords } from '../../foundation/hosts/records.ts';
import { defineCall } from '../../foundation/mesh/define-call.ts';
import { isCurrent } from '../volumes/core/copies.ts';
import { copyRecords } from '../volumes/records.ts';
import type { StandbysContext } from './context.ts';
import type { Grant } from './core/lease-grants.ts';
import { timing } from './core/timing.ts';

const maxItems = limits.containersPerHost * limits.volumes;

/** Asks a member to confirm that the sender's copies are current. It reads no disk, so a busy one cannot make a lease expire. */
export const leaseCall = defineCall('standbys.lease', {
  request: Type.Array(Type.Object({ stack: Name, volume: VolumeName, id: CopyId }), { maxItems }),
  response: Type.Object({
    grant: Type.Enum(['granted', 'unsure', 'refused']),
    replaced: Type.Array(CopyId, { maxItems }),
  }),
  timeoutMs: timing.callMs,
});

/** A member's opinion of a host. Only `lost` is a vote for a failover, and `undecided` is the only other that is no veto. */
const Opinion = Type.Union([
  Type.Literal('lost'),
  Type.Literal('undecided'),
  Type.Literal('responds'),
  Type.Literal('shut-down'),
  Type.Literal('upgrading'),
  Type.Literal('unprobed'),
  Type.Literal('stale'),
]);
export type Opinion = Type.Static<typeof Opinion>;

/** Asks whether a host has been lost for `delayMs`, and a standby of this age and interval may replace its copy. */
export const voteCall = defineCall('standbys.vote', {
  request: Type.Object({
    hostId: HostIdSchema,
    delayMs: Type.Number(),
    ageMs: Type.Number(),
    intervalMs: Type.Number(),
  }),
  response: Opinion,
  timeoutMs: timing.callMs,
});

/** Grants leases to the hosts of volumes, and votes on whether such a host is lost. It never does both at the same time. */
export class Witness {
  readonly #context: StandbysContext;
  /** By host, on the monotonic clock: its last request for a lease, its tunnel's last response, and the last vote against it. */
  readonly #heardMs = new Map<HostId, number>();
  readonly #respondedMs = new Map<HostId, number>();
  readonly #votedMs = new Map<HostId, number>();
  /** When each host stopped being alive. It is infinite while the host is. */
  readonly #aliveUntilMs = new Map<HostId, number>();

  constructor(context: StandbysContext) {
    this.#context = context;
    const { calls, records, clock, view, hostChanges, uptimeMs } = context;
    const observe = (hostId: HostId): void => {
      const untilMs = this.#aliveUntilMs.get(hostId);
      if (isAlive(view.host(hostId)?.status)) this.#aliveUntilMs.set(hostId, Number.POSITIVE_INFINITY);
      else if (untilMs === Number.POSITIVE_INFINITY) this.#aliveUntilMs.set(hostId, clock.monotonicMs());
    };
    hostChanges.liveness.on(observe);
    hostChanges.record.on(({ hostId }) => this.#aliveUntilMs.has(hostId) || observe(hostId));
    calls.serve(
      leaseCall,
      (claims, { from }) => {
        this.#heardMs.set(from, clock.monotonicMs());
        const replaced = claims.filter(({ stack, volume, id }) => {
          const copy = records.get(copyRecords.key(stack, volume, id));
          // The activation of a copy may not have arrived yet.
          return copy !== undefined && !['filling', 'standby'].includes(copy.state) && !isCurrent(records, copy);
        });
        return {
          grant: this.#grantFor(from),
          replaced: replaced.map(({ id }) => id),
        };
      },
      {
        allowWorker: (claims, from) =>
          claims.every(
            ({ stack, volume, id }) => (records.get(copyRecords.key(stack, volume, id))?.hostId ?? from) === from,
          ),
      },
    );
    calls.serve(voteCall, async ({ hostId, delayMs, ageMs, intervalMs }, { signal }) => {
      const opinion = await this.opinionOf(hostId, signal);
      if (opinion !== 'lost') return opinion;
      // This member may have seen the host serve while the standby's host was off or cut off.
      if (isStaleStandby(Math.min(ageMs, uptimeMs()) - this.lostMs(hostId), intervalMs)) return 'stale';
      if (this.lostMs(hostId) < delayMs) return 'undecided';
      this.#votedMs.set(hostId, clock.monotonicMs());
      return opinion;
    });
  }

  /** Returns the time since a host asked for a lease. An earlier agent may have granted one until this one started. */
  silentMs(hostId: HostId): number {
    return Math.min(this.#since(this.#heardMs, hostId), this.#context.uptimeMs());
  }

  /** Returns the time since a host's containers may last have run and served. */
  lostMs(hostId: HostId): number {
    const downMs = Math.max(0, this.#since(this.#aliveUntilMs, hostId));
    return Math.min(this.silentMs(hostId), this.#since(this.#respondedMs, hostId), downMs);
  }

  async opinionOf(hostId: HostId, signal: AbortSignal): Promise<Opinion> {
    const { view, clock } = this.#context;
    const host = view.host(hostId);
    if (hasLeft(host?.status) || host?.record?.isShuttingDown) return 'shut-down';
    if (view.intentOf(hostId)?.reboot?.mayGoDown) return 'shut-down';
    if (!isDead(host?.status)) return 'undecided';
    const responds = await this.#probe(hostId, signal);
    if (responds) this.#respondedMs.set(hostId, clock.monotonicMs());
    // A dead host counts as reachable only while an upgrade restarts its agent.
    if (isReachable(view.effectiveStatusOf(hostId))) return 'upgrading';
    if (responds === undefined) return 'unprobed';
    if (responds) return 'responds';
    const isSilent =
      this.silentMs(hostId) >= timing.silenceMs && this.#since(this.#respondedMs, hostId) >= timing.tunnelSilenceMs;
    return isSilent ? 'lost' : 'undecided';
  }

  /** An earlier agent may have voted against another host until this one started. */
  #grantFor(hostId: HostId): Grant {
    if (this.#since(this.#votedMs, hostId) < timing.promiseMs) return 'refused';
    return hostId !== this.#context.hostId && this.#context.uptimeMs() < timing.promiseMs ? 'unsure' : 'granted';
  }

  /** Returns whether a host responds through the tunnel, or undefined if this host cannot tell. */
  async #probe(hostId: HostId, signal: AbortSignal): Promise<boolean | undefined> {
    const { records, dataplane, tunnelPort } = this.#context;
    const subnet = records.get(subnetRecords.key(hostId))?.subnet;
    if (subnet === undefined || tunnelPort === undefined) return undefined;
    return dataplane.probe(subnet, 'quick', signal).then(
      ({ isReachable: responds }) => responds,
      (error: unknown) => (error instanceof ShoalError ? undefined : Promise.reject(error)),
    );
  }

  #since(times: ReadonlyMap<HostId, number>, hostId: HostId): number {
    return this.#context.clock.monotonicMs() - (times.get(hostId) ?? Number.NEGATIVE_INFINITY);
  }
}
