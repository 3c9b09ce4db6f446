import Type from 'typebox';
import { ShoalError } from '../../../protocol/errors.ts';
import { limits } from '../../../protocol/limits.ts';
import { fromDetail, type Message, msg, toDetail } from '../../../protocol/messages/message.ts';
import { POOL_DETAIL_LENGTH } from '../../../protocol/schemas/fleet/machine-pool.ts';
import { Bytes, CpuMilli, Name } from '../../../protocol/schemas/foundation/common.ts';
import { detailOf } from '../../../protocol/schemas/foundation/message.ts';
import { watchRecords } from '../../foundation/catalog/watch-records.ts';
import { outsidePauseOf } from '../../foundation/hosts/core/outside-pause.ts';
import { dropOldest } from '../../foundation/lib/core/drop-oldest.ts';
import { elapsedMs } from '../../foundation/lib/elapsed.ts';
import { defineCall, type RequestOf } from '../../foundation/mesh/define-call.ts';
import type { MachineNeed, MachineReply } from '../../workloads/placement/core/auction-types.ts';
import { slotsOn } from './core/fit-replicas.ts';
import { WARM_UP_MS } from './core/next-step.ts';
import { type Demand, planGrowth } from './core/plan-growth.ts';
import { machinesOf, poolsIn } from './core/pools.ts';
import type { PoolDeps } from './deps.ts';
import { movableOn, newMachineOf } from './observe-hosts.ts';
import type { PoolController } from './pool-controller.ts';
import { poolRecords, STEWARD_KEY } from './records.ts';

/** Waiting replicas ask again every few seconds, and those that were refused about every minute. */
const ACTIVE_MS = 12_000;
const REMEMBERED_MS = 180_000;
/** A machine still counts as upcoming for this long after it has joined, so that the auctions get to it first. */
const SETTLE_MS = 20_000;
/** How long a pool does not grow for replicas that its last machine did not take. */
const USELESS_MS = 1_800_000;
const DEMANDS_MAX = 1_000;

const Count = Type.Integer({ minimum: 1, maximum: limits.replicas });
const requestCall = defineCall('machine-pools.request', {
  request: Type.Object({
    id: Type.String({ maxLength: 256 }),
    isDryRun: Type.Boolean(),
    count: Count,
    memoryReservationBytes: Bytes,
    cpuMilli: CpuMilli,
    isAllOrNothing: Type.Boolean(),
    pools: Type.Array(Type.Object({ name: Name, freeBytes: Bytes, freeCpuMilli: Bytes, slots: Count }), {
      maxItems: limits.machinePools,
    }),
  }),
  response: Type.Object({ isWaiting: Type.Boolean(), reason: detailOf(POOL_DETAIL_LENGTH) }),
  timeoutMs: 3_000,
});

interface KnownDemand {
  readonly demand: Demand;
  readonly firstMs: number;
  readonly lastMs: number;
  /** The pools that created a machine for it, which then took no replica, and when that was last seen. */
  readonly useless: Map<string, number>;
}

const listed = (isWaiting: boolean, reasons: readonly Message[]): MachineReply => ({
  isWaiting,
  reason: msg('common.lines', { lines: reasons }),
});

/** Turns replicas that fit on no host into new machines. Requests are repeated while they wait, so the steward keeps them in memory. */
export class MachineRequests {
  readonly #deps: PoolDeps;
  readonly #controller: PoolController;
  readonly #demands = new Map<string, KnownDemand>();

  constructor(deps: PoolDeps, controller: PoolController) {
    this.#deps = deps;
    this.#controller = controller;
    // A change of a pool may be the repair of what made it useless.
    watchRecords(deps.catalog, [poolRecords])(() => this.#demands.clear());
    deps.calls.serve(requestCall, async (request) => {
      const { isWaiting, reason } = this.#decide(request);
      return { isWaiting, reason: toDetail(reason, POOL_DETAIL_LENGTH) };
    });
  }

  /** Asks the steward for machines. Returns undefined if there is no pool in the replicas' cluster. */
  async request({ count, isAllOrNothing, isDryRun, ...replica }: MachineNeed): Promise<MachineReply | undefined> {
    const { records, view, calls } = this.#deps;
    const { appUid, cluster, revision, memoryReservationBytes, cpuMilli } = replica.requirement;
    const pools: RequestOf<typeof requestCall>['pools'] = [];
    const reasons: Message[] = [];
    const cheapestFirst = poolsIn(records).sort(
      (a, b) => (a.pricePerHour ?? 0) - (b.pricePerHour ?? 0) || a.memoryCapacityBytes - b.memoryCapacityBytes,
    );
    for (const pool of cheapestFirst) {
      const machine = pool.isDeleting ? undefined : newMachineOf(this.#deps, pool);
      const fit = machine && slotsOn(machine, replica);
      if (machine === undefined || fit === undefined || fit.rule === 'not-in-cluster') continue;
      const { allocatableBytes, promisedBytes, cpuMilli: totalMilli, promisedCpuMilli } = machine.host.capacity;
      const free = { freeBytes: allocatableBytes - promisedBytes, freeCpuMilli: totalMilli - promisedCpuMilli };
      if (fit.replicas > 0) pools.push({ name: pool.name, ...free, slots: Math.min(fit.replicas, count) });
      else reasons.push(msg('machine-pools.would-not-fit', { pool: pool.name, reason: fromDetail(fit) }));
    }
    if (pools.length === 0) return reasons.length === 0 ? undefined : listed(false, reasons);
    const id = `${appUid}/${cluster}/${revision}`;
    const request = { id, isDryRun, count, memoryReservationBytes, cpuMilli, isAllOrNothing, pools };
    try {
      const { isWaiting, reason } = await calls.call(view.stewardOf(STEWARD_KEY) ?? calls.hostId, requestCall, request);
      return { isWaiting, reason: fromDetail(reason) };
    } catch (error) {
      if (!(error instanceof ShoalError)) throw error;
      // A steward that has died is replaced within seconds.
      return { isWaiting: true, reason: msg('machine-pools.waiting', { pools: pools.map(({ name }) => name) }) };
    }
  }

  #decide({ id, isDryRun, ...asked }: RequestOf<typeof requestCall>): MachineReply {
    const { records, view, clock } = this.#deps;
    if (!view.conditions().majority) return { isWaiting: false, reason: msg('machine-pools.no-majority') };
    if (outsidePauseOf(records)) return { isWaiting: false, reason: msg('offsite-restore.paused') };
    const nowMs = clock.monotonicMs();
    for (const [key, { lastMs }] of this.#demands) if (nowMs - lastMs > REMEMBERED_MS) this.#demands.delete(key);
    const { firstMs = nowMs, useless = new Map<string, number>() } = this.#demands.get(id) ?? {};
    for (const [name, atMs] of useless) if (nowMs - atMs > USELESS_MS) useless.delete(name);
    const names = asked.pools.map(({ name }) => name);
    const supplies = new Map(
      poolsIn(records).map((pool) => {
        const { wanted, room, isFailing } = this.#controller.supplyOf(pool);
        const { upcoming, hasUnused } = this.#newMachines(pool.name, nowMs - firstMs);
        if (hasUnused) useless.set(pool.name, nowMs);
        const isStopped = isFailing || useless.has(pool.name);
        return [
          pool.name,
          { upcoming: wanted + upcoming, room: isStopped ? 0 : room, isFailing, max: pool.max },
        ] as const;
      }),
    );
    const recalled = names.filter((name) => !useless.has(name) && this.#controller.recall(name, isDryRun));
    if (recalled.length > 0) return { isWaiting: true, reason: msg('machine-pools.waiting', { pools: recalled }) };
    const earlier = [...this.#demands].flatMap(([key, each]) =>
      key !== id && each.firstMs <= firstMs && nowMs - each.lastMs < ACTIVE_MS ? each.demand : [],
    );
    const { created, awaited } = planGrowth(asked, earlier, supplies);
    if (!isDryRun) {
      for (const name of created) this.#controller.grow(name);
      this.#demands.set(id, {
        demand: awaited.length > 0 ? asked : { ...asked, count: 0 },
        firstMs,
        lastMs: nowMs,
        useless,
      });
      dropOldest(this.#demands, DEMANDS_MAX);
    }
    if (awaited.length > 0) return { isWaiting: true, reason: msg('machine-pools.waiting', { pools: awaited }) };
    // The provider's own words may name the account, so only mesh admins see them.
    const reasonOf = (pool: string) => {
      const { isFailing, max = 0 } = supplies.get(pool) ?? {};
      if (useless.has(pool)) return msg('machine-pools.took-nothing', { pool });
      return isFailing ? msg('machine-pools.unavailable', { pool }) : msg('machine-pools.at-max', { pool, max });
    };
    return listed(false, names.map(reasonOf));
  }

  /** Counts the machines that will soon take replicas, and checks whether one that has joined during a wait took none. */
  #newMachines(pool: string, waitedMs: number) {
    let upcoming = 0;
    let hasUnused = false;
    for (const { phase, since, hostId } of machinesOf(this.#deps.records, pool)) {
      const ageMs = elapsedMs(this.#deps.clock, since);
      const isEmpty = phase === 'joined' && hostId !== undefined && movableOn(this.#deps, hostId).length === 0;
      if (phase === 'booting' || (phase === 'joined' && ageMs < (isEmpty ? WARM_UP_MS : SETTLE_MS))) upcoming += 1;
      else hasUnused ||= isEmpty && ageMs < waitedMs;
    }
    return { upcoming, hasUnused };
  }
}
