import { isAlive, isSuspect } from '../../../protocol/foundation/host-status.ts';
import type { HostId } from '../../../protocol/ids.ts';
import { HostRecord, type Liveness } from '../../../protocol/schemas/foundation/host.ts';
import type { Clock } from '../lib/clock.ts';
import { canonicalJson } from '../lib/core/canonical-json.ts';
import { assertNever } from '../lib/core/context.ts';
import type { Log } from '../lib/log.ts';
import { CatalogClock } from './catalog-clock.ts';
import { CatchUp } from './catch-up.ts';
import { applyPatch, createPatch } from './codec/host-patch.ts';
import type { MeshEffect, MeshEvent } from './core/events.ts';
import { hostRecordsIn, withoutInvalid } from './core/host-records-in.ts';
import type { LivenessChange } from './core/membership/state.ts';
import { meshStep } from './core/mesh.ts';
import type { GossipMessage } from './core/messages.ts';
import type { SignedHostRecord } from './core/records/host-record.ts';
import { compareVersions } from './core/records/host-records.ts';
import type { Conflict } from './core/records/merge.ts';
import type { CatalogRecord } from './core/records/record.ts';
import { createMesh, type MeshState } from './core/state.ts';
import { isSwarmMessage, type SwarmMessage } from './core/swarm-messages.ts';
import { summaryOf } from './core/sync/respond.ts';
import { TICK_MS } from './core/tick-clock.ts';
import { WorkerLiveness } from './core/worker-liveness.ts';
import type { Identity } from './identity.ts';
import type { LoadedMesh } from './mesh-disk.ts';
import type { Transport } from './transport.ts';
import { admit, parseLimited } from './worker/input-gate.ts';

/** Receives the mesh core's notifications, in order. */
export interface MeshListener {
  onCatalogChanged(keys: readonly string[]): void;
  /** @param incarnation the host's incarnation when it published the record */
  onHostRecord(record: HostRecord, incarnation: number): void;
  /** `previous` is undefined the first time that this agent hears about the member. */
  onLiveness(hostId: HostId, status: Liveness, previous: Liveness | undefined): void;
  /**
   * Other members had a wrong status for this host, and it is refuted. `alive` means an incarnation of a previous run.
   */
  onMistaken(heldFor: Liveness): void;
  onIsolated(isIsolated: boolean): void;
  onConflict(conflict: Conflict): void;
  /** Another machine keeps publishing records under this host's identity. */
  onDuplicateIdentity(): void;
}

/** Liveness of the admitted members, as the membership core sees it. */
export interface LivenessView {
  status(hostId: HostId): { readonly status: Liveness; readonly sinceMs: number; readonly incarnation: number };
  isIsolated(): boolean;
  /** Returns the live members that have a session with a worker, best first. */
  uplinksOf?(hostId: HostId): readonly HostId[];
}

export interface MeshServiceDeps {
  readonly transport: Transport;
  readonly identity: Identity;
  readonly disk: LoadedMesh;
  readonly clock: Clock;
  readonly log: Log;
}

/** For this long after startup, a member that has not heard from a majority considers itself isolated. */
const STARTING_MS = 30_000;

/** How long the connections stay open after this member has announced that it leaves. */
const LEAVE_MS = 1_000;

/** A wrongly suspected host republishes its record within this time. */
const REPUBLISH_MS = 10_000;

/** This many foreign records of this host within the window indicate a duplicate identity. A lost disk causes one. */
const DUPLICATE_RECORDS = 5;
const DUPLICATE_WINDOW_MS = 60_000;
/** A duplicate identity persists until an operator fixes it, so it is reported at most this often. */
const DUPLICATE_REPORT_MS = 3_600_000;

/** Feeds the pure mesh core with messages, link changes and ticks, and applies its effects. */
export class MeshService implements LivenessView {
  readonly state: MeshState;
  readonly catalogClock: CatalogClock;
  /** The number of received records that were rejected since startup. */
  readonly refused = { quarantined: 0, forged: 0 };
  readonly #deps: MeshServiceDeps;
  readonly #log: Log;
  readonly #since = new Map<HostId, number>();
  readonly #workers: WorkerLiveness;
  /** The workers that have a session with this member. */
  #sessions: HostId[] = [];
  readonly #heard = new Set<HostId>();
  readonly #catchUp: CatchUp;
  /** Broadcast records whose signature is being verified. The next patch can arrive before they are stored. */
  readonly #pending = new Map<HostId, SignedHostRecord>();
  #listener: MeshListener | undefined;
  #onSwarm: (from: HostId, message: SwarmMessage) => void = () => {};
  #stopTicks: (() => void) | undefined;
  #version: { readonly incarnation: number; readonly sequence: number };
  /** The latest publication of this host's record. Publications are chained so that they stay in order. */
  #published: { readonly record: HostRecord; readonly json: string; readonly done: Promise<void> } | undefined;
  /** Cancels the scheduled republication, which a new record makes unnecessary. */
  #cancelRepublish: (() => void) | undefined;
  #isStopped = false;
  #isLeaving = false;
  /** What this host's record says about its catalog. */
  #reported = { isDiskFailing: false, isCatalogOutdated: false };
  #startedAtMs = 0;
  /** When peers had a newer record of this host than the host itself, on the monotonic clock. */
  #aheadAtMs: readonly number[] = [];
  #duplicateReportedAtMs = Number.NEGATIVE_INFINITY;

  constructor(deps: MeshServiceDeps) {
    const { identity, disk } = deps;
    this.#deps = deps;
    this.#log = deps.log.child({ part: 'mesh' });
    this.#version = { incarnation: disk.startIncarnation, sequence: 0 };
    this.catalogClock = new CatalogClock(deps.clock, disk.catalog.clock);
    this.state = createMesh({
      self: identity.hostId,
      startIncarnation: disk.startIncarnation,
      catalog: disk.catalog,
      hosts: disk.hosts,
    });
    this.#workers = new WorkerLiveness(this.state);
    this.#catchUp = new CatchUp({
      state: this.state,
      clock: deps.clock,
      catalogClock: this.catalogClock,
      send: (to, message) => deps.transport.send(to, message),
    });
    deps.transport.onMessage((from, message) => void this.#receive(from, message));
    deps.transport.onLink((peer, state) => this.#onLink(peer, state));
  }

  start(listener: MeshListener): void {
    this.#listener = listener;
    this.#startedAtMs = this.#deps.clock.monotonicMs();
    this.#catchUp.start();
    this.#stopTicks = this.#deps.clock.every(TICK_MS, () => {
      this.#catchUp.onTick();
      this.step({ type: 'tick' });
      this.#updateReport();
    });
  }

  #updateReport(): void {
    const isDiskFailing = this.isDiskFailing();
    const isCatalogOutdated = this.#catchUp.servesOutdatedCatalog();
    if (isDiskFailing === this.#reported.isDiskFailing && isCatalogOutdated === this.#reported.isCatalogOutdated)
      return;
    this.#reported = { isDiskFailing, isCatalogOutdated };
    this.#republish();
  }

  /** Makes `stop` announce that this host has shut down, so that the others neither suspect it nor assume a partition. */
  leaveOnStop(): void {
    this.#isLeaving = true;
  }

  /** Stops the service. Rejects if pending changes cannot be written to disk. */
  async stop(): Promise<void> {
    if (this.#isLeaving) {
      // The modules that listen have stopped already.
      this.#listener = undefined;
      this.#onSwarm = () => {};
      this.step({ type: 'leave' });
      await new Promise<void>((resolve) => this.#deps.clock.after(LEAVE_MS, resolve));
    }
    this.#isStopped = true;
    this.#stopTicks?.();
    this.#catchUp.stop();
    this.#cancelRepublish?.();
    await this.#deps.disk.flushed();
  }

  /** Returns false for a moment after a start, a freeze or a partition, while this member fetches what it has missed. */
  isCaughtUp(): boolean {
    return this.#catchUp.isDone();
  }

  /**
   * Returns true while this member catches up after so long that its catalog may have records whose tombstones are gone, such as a
   * revoked token. That takes about a second, or 60 s if no peer answers.
   */
  mayLackDeletions(): boolean {
    return this.#catchUp.mayLackDeletions();
  }

  /** Returns true while this member goes on with such a catalog, because no peer has answered. */
  servesOutdatedCatalog(): boolean {
    return this.#catchUp.servesOutdatedCatalog();
  }

  /** Returns whether this member has caught up after its start. From then on, it can serve requests. */
  hasCaughtUpOnce(): boolean {
    return this.#catchUp.wasDoneOnce();
  }

  /** Resolves when this member has caught up after a freeze or a partition, which takes about a second. */
  whenCaughtUp(): Promise<void> {
    return this.#catchUp.done();
  }

  status(hostId: HostId) {
    const { membership } = this.state;
    const sinceMs = this.#since.get(hostId) ?? this.#deps.disk.startedAtMs;
    if (hostId === membership.self) return { status: 'alive' as const, sinceMs, incarnation: membership.incarnation };
    if (this.state.workers.has(hostId)) return { ...this.#workers.statusOf(hostId), sinceMs };
    const member = membership.members.get(hostId);
    // A member that has not been seen since this agent started counts as dead.
    if (member === undefined || member.incarnation === 0) return { status: 'dead' as const, sinceMs, incarnation: 0 };
    return { status: member.status, sinceMs, incarnation: member.incarnation };
  }

  uplinksOf(hostId: HostId): readonly HostId[] {
    return this.#workers.uplinksOf(hostId);
  }

  /** Tells all members which workers have a session with this one. */
  setWorkerSessions(workers: readonly HostId[]): void {
    this.#sessions = workers.toSorted();
    this.#workers.setListed(this.state.self, this.#sessions);
    this.#updateWorkers();
    this.#republish();
  }

  /** Verifies and broadcasts a worker's record. Returns false if it is invalid or not signed by that worker. */
  async publishWorker(record: SignedHostRecord): Promise<boolean> {
    const decoded = admit(HostRecord, parseLimited(record.payload));
    if (!decoded.ok || decoded.value.hostId !== record.hostId || !this.state.workers.has(record.hostId)) return false;
    if (!(await this.#deps.identity.verify(record.hostId, signedBytes(record), record.signature))) return false;
    const held = this.state.hosts.get(record.hostId)?.signed;
    if (!this.#isStopped && (held === undefined || compareVersions(record, held) > 0))
      this.step({ type: 'publish-worker', record, patch: createPatch(record, held) });
    return true;
  }

  #updateWorkers(): void {
    for (const { hostId, status, previous } of this.#workers.update()) {
      if (status !== previous) this.#since.set(hostId, this.#deps.clock.nowMs());
      this.#listener?.onLiveness(hostId, status, previous);
    }
  }

  /** Also true shortly after startup if most members are silent, because a partition is likelier than their failure. */
  isIsolated(): boolean {
    const { membership } = this.state;
    if (membership.isIsolated) return true;
    if (this.#deps.clock.monotonicMs() - this.#startedAtMs > STARTING_MS) return false;
    const heard = [...membership.members.values()].filter(({ incarnation }) => incarnation > 0).length;
    return (heard + 1) * 2 <= membership.members.size + 1 && membership.members.size > 0;
  }

  /** Returns whether all running members' records have arrived. Until then, their containers would look missing. */
  hasEveryRecord(): boolean {
    const { membership, hosts } = this.state;
    // A starting host knows its own containers only after it has inspected its engine.
    if (hosts.get(membership.self) === undefined || this.#workers.isAwaited()) return false;
    return [...membership.members.values()].every(
      ({ hostId, status, incarnation }) => incarnation === 0 || !isAlive(status) || hosts.get(hostId) !== undefined,
    );
  }

  /** Returns whether this member's disk rejects writes because it is full, broken or read-only. */
  isDiskFailing(): boolean {
    return this.#deps.disk.isFailing();
  }

  /** Merges and broadcasts records. Resolves when they are on this member's disk. */
  async commit(records: readonly CatalogRecord[]): Promise<void> {
    const isKnown = (record: CatalogRecord) => this.state.catalog.records.get(record.key)?.hlc === record.hlc;
    if (records.every(isKnown)) return this.#deps.disk.flushed();
    this.step({ type: 'publish-catalog', records });
    await this.#deps.disk.flushed();
  }

  /** Signs and broadcasts a new record of this host. `json` is its canonical JSON. */
  publishHost(record: HostRecord, json: string): Promise<void> {
    const before = this.#published?.done ?? Promise.resolve();
    const done = before.then(() => this.#signAndBroadcast(record, json));
    this.#published = { record, json, done };
    return done;
  }

  async #signAndBroadcast(record: HostRecord, json: string): Promise<void> {
    this.#version = { ...this.#version, sequence: this.#version.sequence + 1 };
    this.#cancelRepublish?.();
    this.#cancelRepublish = undefined;
    const { incarnation, sequence } = this.#version;
    const workers = this.#sessions;
    const { isDiskFailing, isCatalogOutdated } = this.#reported;
    const report = { ...(isDiskFailing && { isDiskFailing }), ...(isCatalogOutdated && { isCatalogOutdated }) };
    const added = { ...(workers.length > 0 && { workers }), ...report };
    const payload = new TextEncoder().encode(
      Object.keys(added).length === 0 ? json : canonicalJson({ ...JSON.parse(json), ...added }),
    );
    const signature = await this.#deps.identity.sign(signedBytes({ incarnation, sequence, payload }));
    if (this.#isStopped) return;
    const signed = { hostId: record.hostId, incarnation, sequence, payload, signature };
    const patch = createPatch(signed, this.state.hosts.get(record.hostId)?.signed);
    this.step({ type: 'publish-host', record: signed, patch });
    this.#listener?.onHostRecord(Object.keys(report).length === 0 ? record : { ...record, ...report }, incarnation);
  }

  step(event: MeshEvent): void {
    const { clock } = this.#deps;
    const effects = meshStep(this.state, event, { nowMs: this.catalogClock.nowMs(), rng: () => clock.random() });
    if (event.type === 'members') this.#workers.invalidate();
    for (const effect of effects) this.#apply(effect);
    this.#updateWorkers();
  }

  /** Sets the handler for image transfer messages, which the mesh only carries. Without a handler they are dropped. */
  onSwarm(handler: (from: HostId, message: SwarmMessage) => void): void {
    this.#onSwarm = handler;
  }

  async #receive(from: HostId, message: GossipMessage): Promise<void> {
    if (isSwarmMessage(message)) {
      if (!this.#isStopped && this.state.membership.members.has(from)) this.#onSwarm(from, message);
      return;
    }
    if (!this.#isStopped) this.#catchUp.onMessage(from, message);
    const whole = this.#restored(from, message);
    if (whole === undefined) return;
    const [record] = whole.type === 'delta' ? hostRecordsIn(whole) : [];
    if (record !== undefined) this.#pending.set(record.hostId, record);
    const valid = await this.#verified(from, whole);
    if (record !== undefined && this.#pending.get(record.hostId) === record) this.#pending.delete(record.hostId);
    if (valid !== undefined && !this.#isStopped) this.step({ type: 'message', from, message: valid });
  }

  /** Applies the patch in a message, if it has one. If that fails, asks the sender for the whole record. */
  #restored(from: HostId, message: GossipMessage): GossipMessage | undefined {
    if (message.type !== 'delta' || message.delta.kind !== 'host') return message;
    const { hostId } = message.delta.record;
    const whole = applyPatch(message, this.state.hosts.get(hostId)?.signed, this.#pending.get(hostId));
    if (whole === undefined && !this.#isStopped) this.#deps.transport.send(from, { type: 'graft', ids: [message.id] });
    return whole;
  }

  /** Verifies the signatures of host records that are newer than the stored ones. The core ignores the rest. */
  async #verified(from: HostId, message: GossipMessage): Promise<GossipMessage | undefined> {
    const { identity } = this.#deps;
    const newer = hostRecordsIn(message).filter((record) => {
      const held = this.state.hosts.get(record.hostId)?.signed;
      return held === undefined || compareVersions(record, held) > 0;
    });
    if (newer.length === 0) return message;
    const checks = await Promise.all(
      newer.map((record) => identity.verify(record.hostId, signedBytes(record), record.signature)),
    );
    const invalid = new Set(newer.filter((_, index) => checks[index] !== true));
    this.refused.forged += invalid.size;
    if (invalid.size > 0)
      this.#log.warn({ from, count: invalid.size }, 'host records with a wrong signature were dropped');
    return withoutInvalid(message, (record) => !invalid.has(record));
  }

  #onLink(peer: HostId, state: 'up' | 'down'): void {
    if (state === 'up' && !this.#isStopped) {
      this.#catchUp.onLink(peer);
      // Start anti-entropy now instead of waiting for the next round.
      if (!this.isCaughtUp()) this.#deps.transport.send(peer, summaryOf(this.state.view, false));
    }
    this.step({ type: 'link', peer, state });
  }

  /**
   * Handles a peer having a newer record of this host than the host itself, after a lost disk or a clock that was set
   * back. Peers have ignored everything that this agent has published since it started.
   */
  #onOwnRecordAhead({ incarnation, sequence }: { readonly incarnation: number; readonly sequence: number }): void {
    if (compareVersions({ incarnation, sequence }, this.#version) <= 0) return;
    this.#detectDuplicateIdentity();
    this.#startIncarnation(incarnation + 1);
  }

  /** Switches to a new incarnation and republishes the latest record. */
  #startIncarnation(incarnation: number): void {
    this.#version = { incarnation, sequence: 0 };
    this.#republish();
  }

  #republish(): void {
    this.#cancelRepublish?.();
    this.#cancelRepublish = undefined;
    if (this.#published !== undefined) void this.publishHost(this.#published.record, this.#published.json);
  }

  /**
   * Republishes this host's record after a refutation. Members that saw this host as dead consider its containers lost
   * until they get a record with a higher incarnation, so that case is urgent. Suspicions are frequent on busy hosts
   * and matter only if the refutation was late, so the record can wait.
   */
  #onMistaken({ previous: heldFor, incarnation }: LivenessChange): void {
    if (incarnation > this.#version.incarnation) this.#version = { incarnation, sequence: 0 };
    // A late death report may follow the newest record. One delayed republication then covers all such reports.
    if (!isSuspect(heldFor) && this.#version.sequence === 0) this.#republish();
    else this.#cancelRepublish ??= this.#deps.clock.after(REPUBLISH_MS, () => this.#republish());
    this.#listener?.onMistaken(heldFor);
  }

  #detectDuplicateIdentity(): void {
    const nowMs = this.#deps.clock.monotonicMs();
    this.#aheadAtMs = [...this.#aheadAtMs, nowMs].filter((atMs) => nowMs - atMs < DUPLICATE_WINDOW_MS);
    if (this.#aheadAtMs.length < DUPLICATE_RECORDS || nowMs - this.#duplicateReportedAtMs < DUPLICATE_REPORT_MS) return;
    this.#duplicateReportedAtMs = nowMs;
    this.#listener?.onDuplicateIdentity();
  }

  #apply(effect: MeshEffect): void {
    const { transport, disk, clock } = this.#deps;
    switch (effect.type) {
      case 'send':
        transport.send(effect.to, effect.message);
        break;
      case 'keep':
        transport.keep(effect.peers);
        break;
      case 'persist-catalog':
        disk.persist(effect.records, effect.removed);
        break;
      case 'vector-changed':
        disk.persistVector();
        break;
      case 'deliver-host': {
        const { hostId, incarnation } = effect.record;
        const record = this.state.hosts.get(hostId)?.value;
        if (record === undefined) break;
        if (this.state.workers.has(hostId)) {
          this.#workers.recordChanged(hostId);
          // The uplink has checked this record, but could not remove fields from it, because it is signed.
          const admitted = admit(HostRecord, record);
          if (admitted.ok) this.#listener?.onHostRecord(admitted.value, incarnation);
          else this.refused.quarantined += 1;
          break;
        }
        disk.addresses.learn(hostId, record.addresses);
        this.#workers.setListed(hostId, record.workers ?? []);
        this.#listener?.onHostRecord(record, incarnation);
        break;
      }
      case 'own-record-ahead':
        this.#onOwnRecordAhead(effect);
        break;
      case 'catalog-changed':
        this.#listener?.onCatalogChanged(effect.keys);
        break;
      case 'conflict':
        this.#listener?.onConflict(effect);
        break;
      case 'quarantined':
        this.refused.quarantined += 1;
        this.#log.debug({ what: effect.what, reason: effect.reason }, 'a record was quarantined');
        break;
      case 'liveness-changed': {
        const { hostId, status, previous } = effect;
        this.#catchUp.onLiveness(effect);
        if (hostId === this.state.self) {
          this.#onMistaken(effect);
          break;
        }
        this.#workers.invalidate();
        const isFirst = !this.#heard.has(hostId);
        this.#heard.add(hostId);
        if (isFirst || status !== previous) this.#since.set(hostId, clock.nowMs());
        this.#listener?.onLiveness(hostId, status, isFirst ? undefined : previous);
        break;
      }
      case 'isolated-changed':
        this.#listener?.onIsolated(effect.isIsolated);
        break;
      default:
        assertNever(effect);
    }
  }
}

/** Returns the bytes that a host signs. They cover both the version and the payload, so neither can be replaced. */
export function signedBytes(record: Pick<SignedHostRecord, 'incarnation' | 'sequence' | 'payload'>): Uint8Array {
  const head = new TextEncoder().encode(`shoal-host-record\n${record.incarnation}\n${record.sequence}\n`);
  const bytes = new Uint8Array(head.length + record.payload.length);
  bytes.set(head);
  bytes.set(record.payload, head.length);
  return bytes;
}
