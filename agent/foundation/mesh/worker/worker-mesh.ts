import { ShoalError } from '../../../../protocol/errors.ts';
import type { HostId } from '../../../../protocol/ids.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { HostRecord, Liveness } from '../../../../protocol/schemas/foundation/host.ts';
import { Emitter } from '../../lib/emitter.ts';
import type { WithExtensions } from '../../lib/extensions.ts';
import { BatchWriter } from '../batch-writer.ts';
import { CatalogClock } from '../catalog-clock.ts';
import { encodeJson } from '../codec/json.ts';
import { entryKey, MergedView, parseEntryKey, type ViewDifference, type ViewEntry } from '../core/merged-view.ts';
import { forgetKey, putRecord } from '../core/records/catalog.ts';
import { formatHlc, hlcAuthor } from '../core/records/hlc.ts';
import type { SignedHostRecord } from '../core/records/host-record.ts';
import { EVICTION_PREFIX, MEMBER_PREFIX } from '../core/records/keys.ts';
import type { CatalogRecord, Hlc } from '../core/records/record.ts';
import { createMesh, type MeshState } from '../core/state.ts';
import { uplinkWrites } from '../extension-points.ts';
import { type LivenessView, type MeshListener, type MeshServiceDeps, signedBytes } from '../mesh-service.ts';
import type { Store } from '../store.ts';
import type { Admission } from '../transport.ts';

export type WorkerMeshDeps = MeshServiceDeps & { readonly store: Store };

/** The values of the entries `host` and `status`. */
export type HostEntry = { readonly record: HostRecord; readonly incarnation: number };
export type StatusEntry = { readonly status: Liveness; readonly incarnation: number };

const STORE_PREFIX = 'view/';
/** If no uplink responds for this long after startup, the worker acts on the view from its disk. */
const ALONE_MS = 5_000;
/** The delay before erased records are removed from the database's files. */
const COMPACT_MS = 10_000;
/** How long a shutdown waits for the last host record to be sent. */
const LEAVE_MS = 500;

/** Stands in for `MeshService` on a worker. The catalog and the other hosts come from its view, which is kept on disk. */
export class WorkerMesh implements LivenessView {
  readonly state: MeshState;
  readonly catalogClock: CatalogClock;
  readonly refused = { quarantined: 0, forged: 0 };
  /** Notifies when `signedRecord` or `peers` has changed. */
  readonly changed = new Emitter();
  /** This host's latest record. */
  signedRecord: SignedHostRecord | undefined;
  readonly admission: Admission = {
    isMember: (hostId) => this.#view.held.has(entryKey('peer', hostId)),
    isJoinOpen: () => false,
    addressesOf: (hostId) => [
      ...new Set([...this.#deps.disk.addresses.of(hostId), ...(this.#read<string[]>(entryKey('peer', hostId)) ?? [])]),
    ],
  };
  readonly #deps: WorkerMeshDeps & WithExtensions;
  readonly #view = new MergedView();
  readonly #writer: BatchWriter;
  readonly #statuses = new Map<HostId, ReturnType<LivenessView['status']>>();
  readonly #hosts = new Map<HostId, HostEntry>();
  /** The members whose view has arrived, oldest session first. */
  readonly #uplinks = new Set<HostId>();
  #listener: MeshListener | undefined;
  #version: { readonly incarnation: number; readonly sequence: number };
  #published: { readonly record: HostRecord; readonly json: string; readonly done: Promise<void> } | undefined;
  /** When the view counts as current, on the monotonic clock. */
  #caughtUpAtMs = Number.POSITIVE_INFINITY;
  #updated = Promise.resolve();
  #cancelCompaction: (() => void) | undefined;
  #isLeaving = false;

  constructor(deps: WorkerMeshDeps & WithExtensions) {
    const { identity, disk, clock } = deps;
    this.#deps = deps;
    this.#writer = new BatchWriter(deps.store, clock, deps.log);
    this.#version = { incarnation: disk.startIncarnation, sequence: 0 };
    this.catalogClock = new CatalogClock(clock, disk.catalog.clock);
    this.state = createMesh({ ...disk, self: identity.hostId });
  }

  /** Loads the view. Until the first one arrives, the records from the join response stand in for it. */
  async start(listener: MeshListener): Promise<void> {
    const { store, clock } = this.#deps;
    const { held } = this.#view;
    this.#listener = listener;
    for await (const [, bytes] of store.entries(STORE_PREFIX)) {
      const entry: ViewEntry = JSON.parse(Buffer.from(bytes).toString());
      held.set(entry.key, entry);
    }
    const joined = [...this.state.catalog.records.allLive()].flatMap((record) => this.#entriesOf(record));
    if (held.size > 0) this.#caughtUpAtMs = clock.monotonicMs() + ALONE_MS;
    else for (const entry of joined) held.set(entry.key, entry);
    this.#compactSoon();
    this.#announce([...joined.map(({ key }) => key), ...held.keys()]);
  }

  leaveOnStop(): void {
    this.#isLeaving = true;
  }

  async stop(): Promise<void> {
    this.#listener = undefined;
    this.#cancelCompaction?.();
    if (this.#isLeaving) await new Promise<void>((resolve) => this.#deps.clock.after(LEAVE_MS, resolve));
    await Promise.all([this.#writer.flushed(), this.#deps.disk.flushed()]);
  }

  /** Returns the members that this worker may dial. */
  peers(): HostId[] {
    return [...this.#view.held.keys()]
      .map(parseEntryKey)
      .flatMap(({ kind, id }) => (kind === 'peer' ? (id as HostId) : []));
  }

  /** Applies a difference from an uplink. Resolves when it is on disk, or the disk has failed. */
  applyView(uplink: HostId, difference: ViewDifference): Promise<void> {
    return this.#update(
      () => {
        const isFirst = this.#caughtUpAtMs === Number.POSITIVE_INFINITY;
        return [...this.#view.apply(uplink, difference), ...(isFirst ? this.#view.held.keys() : [])];
      },
      () => {
        this.#caughtUpAtMs = 0;
        this.#uplinks.add(uplink);
      },
    );
  }

  endUplink(uplink: HostId): Promise<void> {
    return this.#update(
      () => this.#view.end(uplink),
      () => this.#uplinks.delete(uplink),
    );
  }

  /** Erases what no uplink has in its view. */
  prune(): Promise<void> {
    return this.#update(() => (this.isIsolated() ? [] : this.#view.prune()));
  }

  /** Erases the view, and records this host's eviction. */
  evict(): Promise<void> {
    const { self } = this.state;
    const { held } = this.#view;
    const key = entryKey('catalog', EVICTION_PREFIX + self);
    return this.#update(() => {
      const erased = [...held.keys()].filter((each) => each !== entryKey('catalog', MEMBER_PREFIX + self));
      for (const each of erased) held.delete(each);
      held.set(key, { key, stamp: formatHlc({ ms: 0, counter: 0, author: self }), value: '{}' });
      return [key, ...erased];
    });
  }

  isCaughtUp(): boolean {
    return this.#deps.clock.monotonicMs() >= this.#caughtUpAtMs;
  }

  hasCaughtUpOnce(): boolean {
    return this.isCaughtUp();
  }

  /** A worker accepts no credentials, and its uplinks take no record from it that they have not allowed. */
  mayLackDeletions(): boolean {
    return false;
  }

  servesOutdatedCatalog(): boolean {
    return false;
  }

  /** A worker is no steward, so it has no need to wait. */
  async whenCaughtUp(): Promise<void> {}

  /** While the worker is cut off, other hosts keep their last status. */
  status(hostId: HostId): ReturnType<LivenessView['status']> {
    const sinceMs = this.#deps.disk.startedAtMs;
    if (hostId === this.state.self) return { status: 'alive', sinceMs, incarnation: this.#version.incarnation };
    return this.#statuses.get(hostId) ?? { status: 'dead', sinceMs, incarnation: 0 };
  }

  uplinksOf(hostId: HostId): readonly HostId[] {
    return hostId === this.state.self ? [...this.#uplinks] : [];
  }

  isIsolated(): boolean {
    return this.#uplinks.size === 0;
  }

  hasEveryRecord(): boolean {
    return this.signedRecord !== undefined && this.isCaughtUp();
  }

  isDiskFailing(): boolean {
    return this.#writer.isFailing;
  }

  /** Sends this host's own writes to an uplink. The records of other authors reach a worker only through its view. */
  async commit(records: readonly CatalogRecord[]): Promise<void> {
    const own = records.filter(({ author }) => author === this.state.self);
    if (own.length > 0) await this.#deps.extensions.one(uplinkWrites)?.(own);
  }

  publishHost(record: HostRecord, json: string): Promise<void> {
    const done = (this.#published?.done ?? Promise.resolve()).then(async () => {
      this.#version = { ...this.#version, sequence: this.#version.sequence + 1 };
      const unsigned = { ...this.#version, hostId: record.hostId, payload: new TextEncoder().encode(json) };
      this.signedRecord = { ...unsigned, signature: await this.#deps.identity.sign(signedBytes(unsigned)) };
      this.#listener?.onHostRecord(record, unsigned.incarnation);
      this.changed.emit();
    });
    this.#published = { record, json, done };
    return done;
  }

  /** Republishes the record in an incarnation above this host's and `known`. That tells members that a lost worker has returned. */
  startIncarnation(known: number): void {
    this.#version = { incarnation: Math.max(known, this.#version.incarnation) + 1, sequence: 0 };
    if (this.#published !== undefined) void this.publishHost(this.#published.record, this.#published.json);
  }

  /** A worker takes no part in gossip or in the image swarm. */
  step(): void {}
  onSwarm(): void {}

  #entriesOf({ key, hlc, value }: CatalogRecord): ViewEntry[] {
    const entry = { key: entryKey('catalog', key), stamp: hlc, value };
    if (!key.startsWith(MEMBER_PREFIX) || key === MEMBER_PREFIX + this.state.self) return [entry];
    const { hostId, addresses } = JSON.parse(value);
    return [entry, { key: entryKey('peer', hostId), stamp: '', value: JSON.stringify(addresses) }];
  }

  #read<Value>(key: string): Value | undefined {
    const entry = this.#view.held.get(key);
    return entry && JSON.parse(entry.value);
  }

  /** Makes one change at a time, and shows it to the modules only once it is on disk. `change` returns the keys that it has changed. */
  #update(change: () => readonly string[], onStored?: () => void): Promise<void> {
    const done = this.#updated.then(async () => {
      const keys = change();
      const wasIsolated = this.isIsolated();
      for (const key of keys) {
        const entry = this.#view.held.get(key);
        const stored = STORE_PREFIX + key;
        this.#writer.add([
          entry ? { type: 'put', key: stored, value: encodeJson(entry) } : { type: 'del', key: stored },
        ]);
      }
      if (keys.length > 0) await this.#writer.flushed().catch(() => undefined);
      if (keys.some((key) => key.startsWith('catalog/') && !this.#view.held.has(key))) this.#compactSoon();
      onStored?.();
      this.#announce(keys);
      if (wasIsolated !== this.isIsolated()) this.#listener?.onIsolated(!wasIsolated);
    });
    this.#updated = done.catch((error) => this.#deps.log.error({ error }, 'cannot update the view'));
    return done;
  }

  /** A deleted value stays in the database's files until they are rewritten. */
  #compactSoon(): void {
    const { clock, store, log } = this.#deps;
    this.#cancelCompaction ??= clock.after(COMPACT_MS, () => {
      this.#cancelCompaction = undefined;
      store.compact?.(STORE_PREFIX).catch((error) => log.warn({ error }, 'cannot erase old records from the disk'));
    });
  }

  /** Announces catalog records first, because they say which hosts exist. */
  #announce(keys: readonly string[]): void {
    const byKind = Map.groupBy([...new Set(keys)].map(parseEntryKey), ({ kind }) => kind);
    const idsOf = (kind: string) => (byKind.get(kind) ?? []).map(({ id }) => id);
    for (const key of idsOf('catalog')) this.#storeRecord(key);
    if (byKind.has('catalog')) this.#listener?.onCatalogChanged(idsOf('catalog'));
    for (const hostId of idsOf('status') as HostId[]) {
      const { status = 'dead', incarnation = 0 } = this.#read<StatusEntry>(entryKey('status', hostId)) ?? {};
      const before = this.#statuses.get(hostId);
      const sinceMs = before?.status === status ? before.sinceMs : this.#deps.clock.nowMs();
      if (incarnation === 0) this.#statuses.delete(hostId);
      else this.#statuses.set(hostId, { status, incarnation, sinceMs });
      this.#listener?.onLiveness(hostId, status, before?.status);
    }
    for (const hostId of idsOf('host') as HostId[]) {
      const entry = this.#read<HostEntry>(entryKey('host', hostId));
      const last = entry ?? this.#hosts.get(hostId);
      if (entry === undefined) this.#hosts.delete(hostId);
      else this.#hosts.set(hostId, entry);
      if (last) this.#listener?.onHostRecord(entry?.record ?? { ...last.record, containers: [] }, last.incarnation);
    }
    if (byKind.has('peer')) this.changed.emit();
  }

  #storeRecord(key: string): void {
    const entry = this.#view.held.get(entryKey('catalog', key));
    const hlc = (entry?.stamp ?? '') as Hlc;
    const author = hlcAuthor(hlc);
    if (entry === undefined) forgetKey(this.state.catalog, key);
    else putRecord(this.state.catalog, { key, hlc, author, deleted: false, value: entry.value, ancestors: [] });
  }
}

/** Creates the error for a worker that has no uplink. */
export const cutOff = (): ShoalError => new ShoalError('host-unreachable', msg('uplink.cut-off'));
