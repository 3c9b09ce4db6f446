import type { ContainerId, HostId } from '../../../protocol/ids.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { VolumeCopy } from '../../../protocol/schemas/storage/volume.ts';
import { type Controller, type Result, watch } from '../../foundation/lib/controllers/controller.ts';
import { isCurrent } from '../volumes/core/copies.ts';
import type { StandbysContext } from './context.ts';
import { isLeaseGranted } from './core/lease-grants.ts';
import { keyOf, type StandbySet, standbyCopiesOf } from './core/sets.ts';
import { timing } from './core/timing.ts';
import { leaseCall } from './witness.ts';

/** Times are monotonic. */
interface Lease {
  /** When the last successful request was sent. */
  grantedMs: number | undefined;
  /** When this agent first needed the lease. A writer that already runs has one lease period from then. */
  readonly neededMs: number;
  wasRenewed: boolean;
}

/**
 * Keeps containers off this host's copies while a failover may have replaced them. With automatic failover, a copy needs a lease all
 * the time. With a manual one, it needs one confirmation after the agent has started.
 */
export class Leases {
  readonly #context: StandbysContext;
  /** By the id of the copy. */
  readonly #leases = new Map<string, Lease>();
  /** The copies that were current according to the catalog on disk, and have not been confirmed since. */
  readonly #unconfirmed = new Set<string>();
  readonly #stopped = new Map<ContainerId, VolumeCopy>();
  readonly #controller: Controller;

  constructor(context: StandbysContext) {
    this.#context = context;
    const { controllers, hostChanges, watchSets, nearbySets } = context;
    const ifUsed = (stack?: string) => (this.#stopped.size > 0 || nearbySets(stack).length > 0 ? [''] : []);
    this.#controller = controllers.define({
      name: 'standby-leases',
      watches: [watchSets(ifUsed), watch(hostChanges.members, () => ifUsed())],
      debounceMs: 200,
      retry: { firstMs: timing.renewMs / 2, maxMs: timing.renewMs },
      reconcile: (_key, signal) => this.#reconcile(signal),
    });
  }

  /** Call this before the first container can start. */
  init(): void {
    for (const { id } of this.#ownSets().flatMap(({ sources }) => sources)) this.#unconfirmed.add(id);
  }

  mayStart(copy: VolumeCopy): boolean {
    const set = this.#context.setOf(copy.stack, copy.volume);
    // The start guard refuses a copy that is not current.
    if (set === undefined || !set.sources.some(({ id }) => id === copy.id)) return true;
    const mayStart = set.isAutomatic ? this.#isValid(copy) : !this.isUnconfirmed(set);
    if (!mayStart) this.#controller.wake();
    return mayStart;
  }

  isUnconfirmed(set: StandbySet): boolean {
    return set.sources.some(({ id }) => this.#unconfirmed.has(id)) && this.#standbyHostsOf(set).length > 0;
  }

  #ownSets(): StandbySet[] {
    return this.#context.nearbySets().filter(({ hostId }) => hostId === this.#context.hostId);
  }

  /** Lists the other hosts that could promote a copy. A first update tells this host of a new one. */
  #standbyHostsOf(set: StandbySet): HostId[] {
    const { records, view } = this.#context;
    const hostIds = new Set(standbyCopiesOf(records, set).map(({ hostId }) => hostId));
    return [...hostIds].filter((hostId) => hostId !== set.hostId && view.isHost(hostId));
  }

  #leaseOf({ id }: VolumeCopy): Lease {
    const lease = this.#leases.get(id) ?? {
      grantedMs: undefined,
      neededMs: this.#context.clock.monotonicMs(),
      wasRenewed: false,
    };
    this.#leases.set(id, lease);
    return lease;
  }

  #isValid({ id }: VolumeCopy): boolean {
    const grantedMs = this.#leases.get(id)?.grantedMs;
    return grantedMs !== undefined && this.#context.clock.monotonicMs() - grantedMs < timing.leaseMs;
  }

  async #reconcile(signal: AbortSignal): Promise<Result> {
    const { records, clock, copies, setSuspended } = this.#context;
    const own = this.#ownSets();
    for (const set of own) if (!this.isUnconfirmed(set)) for (const { id } of set.sources) this.#unconfirmed.delete(id);
    const sets = own.filter((set) => set.isAutomatic || this.isUnconfirmed(set));
    const ids = new Set(sets.flatMap(({ sources }) => sources.map(({ id }) => id)));
    for (const id of this.#leases.keys()) if (!ids.has(id)) this.#leases.delete(id);
    if (sets.length > 0) await this.#renew(sets, signal);
    for (const [containerId, copy] of this.#stopped) {
      if (isCurrent(records, copy) && ids.has(copy.id) && !this.#isValid(copy)) continue;
      this.#stopped.delete(containerId);
      if (isCurrent(records, copy)) setSuspended(containerId, false);
    }
    const hasExpired = (copy: VolumeCopy) => {
      const { grantedMs, neededMs } = this.#leaseOf(copy);
      return clock.monotonicMs() - (grantedMs ?? neededMs) >= timing.leaseMs;
    };
    await Promise.all(
      sets.filter((set) => set.isAutomatic && set.sources.some(hasExpired)).map((set) => this.#fence(set, signal)),
    );
    // If the app still runs, only the agent has restarted. A crash must not keep the app down then.
    for (const set of sets.filter((each) => !each.isAutomatic && this.isUnconfirmed(each)))
      if ((await copies.users(set.sources, signal)).some(({ isRunning }) => isRunning))
        for (const { id } of set.sources) this.#unconfirmed.delete(id);
    return { requeueAfterMs: sets.length > 0 ? timing.renewMs : undefined };
  }

  /** A majority grants a lease. The hosts of the standby alone may extend it, because no other host can promote. That excludes workers. */
  async #renew(sets: readonly StandbySet[], signal: AbortSignal): Promise<void> {
    const { calls, view, clock } = this.#context;
    const claims = sets.flatMap(({ sources }) => sources.map(({ stack, volume, id }) => ({ stack, volume, id })));
    const leasesOf = (set: StandbySet) => set.sources.map((copy) => this.#leaseOf(copy));
    const alive = view.aliveIds();
    const { majority } = view.conditions();
    const promotersOf = (set: StandbySet) =>
      this.#standbyHostsOf(set).every((hostId) => view.isMember(hostId)) ? this.#standbyHostsOf(set) : [];
    const isSafeFromVotes = (set: StandbySet) => !set.isAutomatic || set.sources.every((c) => this.#isValid(c));
    const canExtend = (set: StandbySet) =>
      promotersOf(set).length > 0 && isSafeFromVotes(set) && (majority || !set.isAutomatic);
    const needsAll = (set: StandbySet) =>
      !canExtend(set) ||
      leasesOf(set).some(({ wasRenewed }) => !wasRenewed) ||
      this.#standbyHostsOf(set).some((hostId) => !alive.includes(hostId));
    // A new agent has not seen the standby's host yet, which may be the only one that knows of a failover.
    const standbyHosts = sets.flatMap((set) =>
      this.#standbyHostsOf(set).filter((hostId) => alive.includes(hostId) || this.isUnconfirmed(set)),
    );
    const asked = [...new Set([...standbyHosts, ...(sets.some(needsAll) ? alive : [])])].filter((hostId) =>
      view.isMember(hostId),
    );
    for (const set of sets) leasesOf(set);
    const sentMs = clock.monotonicMs();
    const responses = await Promise.all(asked.map((hostId) => calls.tryCall(hostId, leaseCall, claims, { signal })));
    const grants = new Map(asked.map((hostId, at) => [hostId, responses[at]?.grant ?? 'refused']));
    const replaced = new Set(responses.flatMap((response) => response?.replaced ?? []));
    for (const set of sets) {
      const round = {
        grants,
        memberCount: view.memberIds().length,
        promoters: promotersOf(set),
        isSafeFromVotes: isSafeFromVotes(set),
        canExtend: canExtend(set),
      };
      const isGranted = isLeaseGranted(round) && !set.sources.some(({ id }) => replaced.has(id));
      for (const lease of leasesOf(set))
        Object.assign(lease, { wasRenewed: isGranted }, isGranted && { grantedMs: sentMs });
      if (isGranted) for (const { id } of set.sources) this.#unconfirmed.delete(id);
    }
  }

  /** Stops the writers of a set, and kills those that are slow, whatever their grace period. */
  async #fence(set: StandbySet, signal: AbortSignal): Promise<void> {
    const { copies, engine, events, setSuspended, waitUntil, hostId, name: host } = this.#context;
    const writers = async () =>
      (await copies.users(set.sources, signal)).flatMap(({ isRunning, isWriter, replica, engineId }) =>
        isRunning && isWriter && replica ? { id: replica.id, engineId } : [],
      );
    const running = await writers();
    if (running.length === 0) return;
    if (running.some(({ id }) => !this.#stopped.has(id))) {
      const message = msg('standbys.event-fenced', { volume: keyOf(set), host });
      events.record({ kind: 'volume.fenced', message, stack: set.stack, host: hostId });
    }
    for (const { id } of running) {
      this.#stopped.set(id, set.sources[0]);
      setSuspended(id, true);
    }
    if (await waitUntil(async () => (await writers()).length === 0, timing.stopMs, signal)) return;
    await Promise.all((await writers()).map(({ engineId }) => engine.kill(engineId, 'SIGKILL', signal)));
  }
}
