import type { HostId } from '../../../../protocol/ids.ts';
import type { Liveness } from '../../../../protocol/schemas/foundation/host.ts';
import { type MeshState, runningMembers } from './state.ts';

/** How long a worker is suspect after its uplinks have reported that it is gone. */
const SUSPECT_MS = 5_000;
/** The same if its last uplink has failed or restarted, which says nothing about the worker. */
const UPLINK_LOST_MS = 20_000;
/** After this member's start, workers have this long to reconnect. */
const STARTING_MS = 12_000;

interface Tracked {
  readonly status: Liveness;
  readonly incarnation: number;
  /** Its last uplinks, each with the incarnation of the record that listed it. */
  readonly uplinks: readonly (readonly [HostId, number | undefined])[];
  /** When a suspect worker is dead, in tick time. */
  readonly deadAtMs?: number | undefined;
}

/** `previous` is undefined for the first status of a worker. */
export interface WorkerChange {
  readonly hostId: HostId;
  readonly status: Liveness;
  readonly previous: Liveness | undefined;
}

/** Derives the liveness of workers without probing them: a worker is alive while a running member lists it in its host record. */
export class WorkerLiveness {
  readonly #state: MeshState;
  readonly #listed = new Map<HostId, readonly HostId[]>();
  readonly #tracked = new Map<HostId, Tracked>();
  #uplinks = new Map<HostId, HostId[]>();
  /** When `update` next has something to do, in tick time. */
  #dueMs = 0;

  constructor(state: MeshState) {
    this.#state = state;
  }

  /** Sets the workers that have a session with a member. */
  setListed(member: HostId, workers: readonly HostId[]): void {
    if (workers.join() === (this.#listed.get(member) ?? []).join()) return;
    if (workers.length === 0) this.#listed.delete(member);
    else this.#listed.set(member, workers);
    this.invalidate();
  }

  recordChanged(worker: HostId): void {
    const { status, incarnation } = this.statusOf(worker);
    if (status !== 'alive' || incarnation !== this.#incarnationOf(worker)) this.invalidate();
  }

  /** Must be called when the members, the workers or the liveness of a member have changed. */
  invalidate(): void {
    this.#dueMs = 0;
  }

  statusOf(worker: HostId): Pick<Tracked, 'status' | 'incarnation'> {
    const { status = 'suspect', incarnation = 0 } = this.#tracked.get(worker) ?? {};
    return { status, incarnation };
  }

  /** Returns this member first, and suspect members last. */
  uplinksOf(worker: HostId): readonly HostId[] {
    return this.#uplinks.get(worker) ?? [];
  }

  /** Checks whether this member has just started, and a worker may still report its containers. */
  isAwaited(): boolean {
    const { time, workers } = this.#state;
    if (time.ms >= STARTING_MS) return false;
    return [...workers].some((id) => this.statusOf(id).incarnation === 0);
  }

  /** Returns the workers whose status or incarnation has changed. */
  update(): WorkerChange[] {
    const { self, workers, membership, time } = this.#state;
    if (time.ms < this.#dueMs || workers.size + this.#tracked.size === 0) return [];
    this.#dueMs = time.ms < STARTING_MS ? STARTING_MS : Number.POSITIVE_INFINITY;
    const isSuspect = (id: HostId) => Number(membership.members.get(id)?.status === 'suspect');
    const running = [self, ...runningMembers(this.#state).toSorted((a, b) => isSuspect(a) - isSuspect(b))];
    this.#uplinks = new Map();
    for (const member of running)
      for (const worker of this.#listed.get(member) ?? [])
        if (workers.has(worker)) this.#uplinks.set(worker, [...this.uplinksOf(worker), member]);
    for (const worker of this.#tracked.keys()) if (!workers.has(worker)) this.#tracked.delete(worker);
    return [...workers].flatMap((hostId) => {
      const before = this.#tracked.get(hostId);
      const next = this.#next(hostId, before, running);
      if (next === undefined) return [];
      this.#tracked.set(hostId, next);
      this.#dueMs = Math.min(this.#dueMs, next.deadAtMs ?? this.#dueMs);
      const isSame = next.status === before?.status && next.incarnation === before.incarnation;
      return isSame ? [] : { hostId, status: next.status, previous: before?.status };
    });
  }

  #next(worker: HostId, before: Tracked | undefined, running: readonly HostId[]): Tracked | undefined {
    const { self, hosts, time } = this.#state;
    const incarnation = this.#incarnationOf(worker);
    const uplinks = this.uplinksOf(worker).map((id) => [id, this.#incarnationOf(id)] as const);
    if (uplinks.length > 0) return { status: 'alive', incarnation, uplinks };
    if (hosts.get(worker)?.value?.isShuttingDown) return { status: 'left', incarnation, uplinks };
    if (before === undefined && time.ms < STARTING_MS) return undefined;
    const isReported = before?.uplinks.some(
      ([id, listedIn]) => id === self || (running.includes(id) && this.#incarnationOf(id) === listedIn),
    );
    const deadAtMs =
      before?.status === 'alive' ? time.ms + (isReported ? SUSPECT_MS : UPLINK_LOST_MS) : before?.deadAtMs;
    if (deadAtMs === undefined || time.ms >= deadAtMs) return { status: 'dead', incarnation, uplinks };
    return { status: 'suspect', incarnation, uplinks, deadAtMs };
  }

  #incarnationOf(hostId: HostId): number {
    return this.#state.hosts.get(hostId)?.signed.incarnation ?? 0;
  }
}
