import { messageOfError } from '../../../protocol/errors.ts';
import { fromDetail, type Message, msg, toDetail } from '../../../protocol/messages/message.ts';
import {
  type MachineRecord,
  POOL_DETAIL_LENGTH,
  type PoolRecord,
  type PoolState,
} from '../../../protocol/schemas/fleet/machine-pool.ts';
import { watchRecords } from '../../foundation/catalog/watch-records.ts';
import { type Controller, type Result, watch } from '../../foundation/lib/controllers/controller.ts';
import { backoffMs } from '../../foundation/lib/core/backoff.ts';
import { canonicalJson } from '../../foundation/lib/core/canonical-json.ts';
import { elapsedMs } from '../../foundation/lib/elapsed.ts';
import { type MachineFacts, nextStep, WARM_UP_MS } from './core/next-step.ts';
import { machinesOf, poolsIn } from './core/pools.ts';
import { accessOf, type PoolDeps } from './deps.ts';
import { MachineActions } from './machine-actions.ts';
import { hostOf, keptHosts, movableOn, spareCheck } from './observe-hosts.ts';
import type { ProviderMachine } from './pool-driver.ts';
import { machineRecords, poolRecords, poolStateRecords, STEWARD_KEY } from './records.ts';

/** How often a pool is checked, and how often its provider is asked: while machines change, and otherwise. */
const CHECK_MS = { busy: 2_000, settled: 15_000 };
const LIST_MS = { busy: 30_000, settled: 300_000 };
const BACKOFF_MS = { first: 60_000, last: 1_800_000 };
/** How many of the emptiest machines are tried for removal in one check. */
const CANDIDATES = 10;

/** What the steward knows about a pool besides its records. A successor starts without it. */
interface Memory {
  /** The machines that waiting replicas need, and that have no record yet. */
  wanted: number;
  list?: {
    readonly atMs: number;
    /** The settings and credentials that it was made with. */
    readonly of: string;
    readonly machines?: readonly ProviderMachine[];
    readonly error?: Message;
    /** The errors of each deletion since then, by id. A deletion is repeated only if the next list still has the machine. */
    readonly deletions: Map<string, readonly Message[]>;
  };
  /** The draining machines that are needed after all. */
  readonly recalled: Set<string>;
  /** Since when the other hosts could take each machine's replicas. */
  unneeded: Map<string, number>;
}

/** Once a machine's id is known, its name no longer counts: a copy of the machine has the same tags. */
const isSame = ({ providerId, name }: MachineRecord, other: ProviderMachine): boolean =>
  providerId === undefined ? other.name === name : other.id === providerId;

/** Creates, drains and deletes the machines of all pools. */
export class PoolController {
  readonly #deps: PoolDeps;
  readonly #controller: Controller;
  readonly #memories = new Map<string, Memory>();

  constructor(deps: PoolDeps) {
    this.#deps = deps;
    const { catalog, records, hostChanges, controllers } = deps;
    const keys = () => poolsIn(records).map(({ name }) => name);
    this.#controller = controllers.define({
      name: 'machine-pools',
      watches: [
        watchRecords(catalog, [poolRecords, machineRecords], (key) => key.split('/').slice(1, 2)),
        watch(hostChanges.status, keys),
      ],
      keys,
      stewardKey: () => STEWARD_KEY,
      requires: ['synced', 'host-records', 'majority', 'resumed'],
      debounceMs: 200,
      reconcile: (name, signal) => this.#reconcile(name, signal),
      forget: (name) => this.#memories.delete(name),
    });
  }

  /** Returns how many machines a pool is about to create, and how many more it may. */
  supplyOf({ name, min, max }: PoolRecord) {
    const { wanted: asked, list } = this.#memoryOf(name);
    const active = machinesOf(this.#deps.records, name).filter(({ phase }) => phase !== 'deleting');
    // Machines that are unknown, or not yet deleted, cost money too.
    const others = list?.machines?.filter((other) => !active.some((machine) => isSame(machine, other))) ?? [];
    const free = Math.max(0, max - active.length - others.length);
    const { failure } = this.#stateOf(name);
    const isBackingOff =
      failure && elapsedMs(this.#deps.clock, failure.at) < backoffMs(failure.count, BACKOFF_MS.first, BACKOFF_MS.last);
    const isFailing = isBackingOff === true || list?.error !== undefined;
    const wanted = isFailing ? 0 : Math.min(free, Math.max(asked, min - active.length));
    return { wanted, room: free - wanted, isFailing };
  }

  /** Asks for one more machine. */
  grow(name: string): void {
    const pool = this.#deps.records.get(poolRecords.key({ name }));
    if (pool !== undefined) this.#memoryOf(name).wanted = this.supplyOf(pool).wanted + 1;
    this.#controller.wake(name);
  }

  /** Ends the drain of a pool's machine, because replicas need room. Returns false if there is none. */
  recall(name: string, isDryRun: boolean): boolean {
    const { records } = this.#deps;
    const active = machinesOf(records, name).filter(({ phase }) => phase !== 'deleting');
    if (active.length > (records.get(poolRecords.key({ name }))?.max ?? 0)) return false;
    const draining = active.find(({ phase }) => phase === 'draining');
    if (draining !== undefined && !isDryRun) this.#memoryOf(name).recalled.add(draining.name);
    return draining !== undefined;
  }

  #memoryOf(name: string): Memory {
    const memory = this.#memories.get(name) ?? { wanted: 0, recalled: new Set(), unneeded: new Map() };
    this.#memories.set(name, memory);
    return memory;
  }

  #stateOf(name: string): PoolState {
    return this.#deps.records.get(poolStateRecords.key(name)) ?? { problems: [] };
  }

  async #reconcile(name: string, signal: AbortSignal): Promise<Result> {
    const { records, steward } = this.#deps;
    const pool = records.get(poolRecords.key({ name }));
    if (pool === undefined) return;
    const isEnded = () => records.get(poolRecords.key({ name }))?.isDeleting && machinesOf(records, name).length === 0;
    if (isEnded()) {
      const writes = [poolRecords.key({ name }), poolStateRecords.key(name)].map((key) => ({ key, value: undefined }));
      return steward.change(STEWARD_KEY, () => (isEnded() ? writes : []));
    }
    const memory = this.#memoryOf(name);
    const actions = new MachineActions(this.#deps, pool, signal);
    const isBusy = machinesOf(records, name).some(({ phase }) => phase !== 'joined');
    await this.#list(pool, isBusy || this.supplyOf(pool).wanted > 0 || this.#stateOf(name).problems.length > 0);
    const problems = await this.#advance(pool, actions);
    // One machine per run, so that each is created with the pool's latest settings.
    if (this.supplyOf(pool).wanted > 0) {
      const onRecorded = () => {
        memory.wanted = Math.max(0, memory.wanted - 1);
      };
      await actions.create(onRecorded).catch((error: unknown) => this.#fail(pool, actions, messageOfError(error)));
    } else {
      memory.wanted = 0;
      problems.push(...(await this.#shrink(pool, actions)));
    }
    await this.#report(pool, actions, problems);
    return { requeueAfterMs: isBusy ? CHECK_MS.busy : CHECK_MS.settled };
  }

  /** Refreshes the provider's list if it is due. After an error there is no list, rather than an empty one. */
  async #list(pool: PoolRecord, isBusy: boolean): Promise<void> {
    const { clock, poolDriver } = this.#deps;
    const memory = this.#memoryOf(pool.name);
    const atMs = clock.monotonicMs();
    const of = canonicalJson([pool.driver, pool.settings ?? {}, pool.encrypted ?? {}]);
    if (memory.list?.of === of && atMs - memory.list.atMs < (isBusy ? LIST_MS.busy : LIST_MS.settled)) return;
    try {
      memory.list = { atMs, of, deletions: new Map(), machines: await poolDriver.list(accessOf(this.#deps, pool)) };
    } catch (error) {
      memory.list = { atMs, of, deletions: new Map(), error: messageOfError(error) };
    }
  }

  /** Takes the next step of each machine, and returns the problems. One machine's error does not hold up the others. */
  async #advance(pool: PoolRecord, actions: MachineActions): Promise<Message[]> {
    const { records, clock, view } = this.#deps;
    const memory = this.#memoryOf(pool.name);
    const { list } = memory;
    const machines = machinesOf(records, pool.name);
    const problems = [] as Message[];
    for (const machine of machines) {
      const ageMs = elapsedMs(clock, machine.since);
      const found = list?.machines?.find((other) => isSame(machine, other));
      // A list that was made before the machine entered its phase does not show that it is gone.
      const isCurrent = list?.machines !== undefined && clock.monotonicMs() - list.atMs <= ageMs;
      if (machine.phase !== 'draining') memory.recalled.delete(machine.name);
      const facts: MachineFacts = {
        ageMs,
        joinTimeoutMs: pool.joinTimeoutMs,
        listed: found ?? (isCurrent ? 'absent' : 'unknown'),
        host: hostOf(this.#deps, machine, new Map()),
        isNeeded: memory.recalled.has(machine.name),
      };
      let step = nextStep(machine, facts);
      // Finding what keeps a host reads all volumes and runs, so it is left out while a machine only waits.
      if (facts.host && (step.type !== 'wait' || machine.phase === 'draining'))
        step = nextStep(machine, { ...facts, host: hostOf(this.#deps, machine, keptHosts(this.#deps)) });
      if (step.type === 'delete' && list?.deletions.has(step.id)) {
        problems.push(...(list.deletions.get(step.id) ?? []));
        continue;
      }
      const errors: Message[] = [];
      if (step.type === 'delete') list?.deletions.set(step.id, errors);
      try {
        const host = facts.host && view.host(facts.host.hostId);
        if (host && host.pricePerHour !== pool.pricePerHour)
          await actions.run({ kind: 'host.set', hostId: host.hostId, pricePerHour: pool.pricePerHour ?? null });
        if (step.type === 'wait' && step.problem) problems.push(step.problem);
        if (!(await actions.perform(machine, step))) continue;
        if (step.type === 'give-up' && step.failure) await this.#fail(pool, actions, step.failure);
      } catch (error) {
        errors.push(msg('common.labelled', { label: machine.name, text: messageOfError(error) }));
        problems.push(...errors);
      }
    }
    const unknown = list?.machines?.filter((other) => !machines.some((machine) => isSame(machine, other))) ?? [];
    if (unknown.length > 0)
      problems.push(msg('machine-pools.unknown', { ids: unknown.slice(0, 8).map(({ id }) => id) }));
    return list?.error ? [list.error, ...problems] : problems;
  }

  /** Starts to drain a machine that has been unneeded for long enough. Only one machine of all pools drains at a time. */
  async #shrink(pool: PoolRecord, actions: MachineActions): Promise<Message[]> {
    const { records, view, clock } = this.#deps;
    const memory = this.#memoryOf(pool.name);
    const before = memory.unneeded;
    const nowMs = clock.monotonicMs();
    memory.unneeded = new Map();
    const joined = machinesOf(records, pool.name).filter(({ phase }) => phase === 'joined');
    if (joined.length <= pool.min) return [];
    const kept = keptHosts(this.#deps);
    const hasSpare = spareCheck(this.#deps);
    const ready = joined.flatMap((machine) => {
      const host = hostOf(this.#deps, machine, kept);
      return host?.state === 'ready' ? { machine, ...host, load: movableOn(this.#deps, host.hostId).length } : [];
    });
    if (ready.length <= pool.min) return [];
    const removable = ready
      .filter(({ keptFor, hostId }) => keptFor === undefined && !view.host(hostId)?.cordoned)
      .sort((a, b) => a.load - b.load)
      .slice(0, CANDIDATES)
      .filter(({ hostId }) => hasSpare(hostId));
    memory.unneeded = new Map(removable.map(({ machine: { name } }) => [name, before.get(name) ?? nowMs]));
    // A drained machine moves nothing more. It may wait long for its provider, and must not hold up other pools.
    const isMoving = ({ phase, hostId }: MachineRecord) =>
      phase === 'draining' && !(hostId && view.host(hostId)?.drainedAt);
    if (records.list(machineRecords.prefix()).some(({ value }) => isMoving(value))) return [];
    const isOver = joined.length > pool.max;
    const { idleMs } = pool;
    const isDue = ({ name, since }: MachineRecord) =>
      isOver ||
      (nowMs - (memory.unneeded.get(name) ?? nowMs) >= idleMs &&
        elapsedMs(clock, since) > WARM_UP_MS + CHECK_MS.settled);
    const due = removable.find(({ machine }) => isDue(machine));
    if (due === undefined)
      return isOver ? [msg('machine-pools.over-max', { count: joined.length, max: pool.max })] : [];
    // A drain is pointless unless the provider can then be asked to delete the machine.
    await this.#list(pool, true);
    if (memory.list?.machines?.some((other) => isSame(due.machine, other)))
      await actions.update(due.machine, { phase: 'draining' });
    return [];
  }

  /** Starts or extends the pool's backoff. */
  async #fail({ name }: PoolRecord, actions: MachineActions, reason: Message): Promise<void> {
    const { clock, events } = this.#deps;
    const state = this.#stateOf(name);
    const count = (state.failure?.count ?? 0) + 1;
    const at = new Date(clock.nowMs()).toISOString();
    await actions.write({
      key: poolStateRecords.key(name),
      value: { ...state, failure: { ...toDetail(reason, POOL_DETAIL_LENGTH), count, at } },
    });
    events.record({ kind: 'pool.machine-failed', message: msg('machine-pools.problem', { pool: name, reason }) });
  }

  /** Stores the problems. A failure is over once a later machine has joined, or the pool has long made no attempt. */
  async #report({ name }: PoolRecord, actions: MachineActions, found: readonly Message[]): Promise<void> {
    const { records, clock } = this.#deps;
    const before = this.#stateOf(name);
    const { at = '' } = before.failure ?? {};
    const hasJoined = machinesOf(records, name).some(({ phase, since }) => phase === 'joined' && since > at);
    const failure = hasJoined || elapsedMs(clock, at) > 4 * BACKOFF_MS.last ? undefined : before.failure;
    const problems = [...(failure ? [fromDetail(failure)] : []), ...found]
      .slice(0, 16)
      .map((each) => toDetail(each, POOL_DETAIL_LENGTH));
    const value = { problems, ...(failure && { failure }) };
    if (canonicalJson(value) !== canonicalJson(before)) await actions.write({ key: poolStateRecords.key(name), value });
  }
}
