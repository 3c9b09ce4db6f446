import { ShoalError } from '../../../../protocol/errors.ts';
import { FEATURES } from '../../../../protocol/foundation/features.ts';
import { type HostId, ulid } from '../../../../protocol/ids.ts';
import type { CatalogServices } from '../../../foundation/catalog/index.ts';
import type { HostsServices } from '../../../foundation/hosts/index.ts';
import type { Clock } from '../../../foundation/lib/clock.ts';
import { type Controller, watch } from '../../../foundation/lib/controllers/controller.ts';
import type { Log } from '../../../foundation/lib/log.ts';
import type { ViewEntry } from '../../../foundation/mesh/core/merged-view.ts';
import type { CatalogRecord } from '../../../foundation/mesh/core/records/record.ts';
import type { RequestOf } from '../../../foundation/mesh/define-call.ts';
import type { MeshServices } from '../../../foundation/mesh/index.ts';
import type { Transport } from '../../../foundation/mesh/transport.ts';
import type { RelayRoutes } from '../../../foundation/mesh/worker/relay.ts';
import { notConnected } from '../../../foundation/mesh/worker/relay.ts';
import { cutOff, type WorkerMesh } from '../../../foundation/mesh/worker/worker-mesh.ts';
import {
  HEARTBEAT_MS,
  heartbeatCall,
  helloCall,
  recordCall,
  viewCall,
  WRITES_MAX,
  writeCall,
} from '../uplink-calls.ts';

export type UplinksDeps = MeshServices &
  CatalogServices &
  HostsServices & { readonly hostId: HostId; readonly transport: Transport; readonly clock: Clock; readonly log: Log };

interface Session {
  readonly id: string;
  /** The entries of a difference whose last page has not arrived. */
  pages: ViewEntry[];
  isOpen: boolean;
  /** Since when the member has been connected to a majority, on the monotonic clock. */
  settledSinceMs?: number | undefined;
  sentRecord?: unknown;
}

const UPLINKS = 2;
/** An uplink that has been connected to a majority for this long has all of its records. */
const SETTLED_MS = 10_000;

/** Keeps this worker connected to two members, and sends its host record, calls, writes and commands through them. */
export class Uplinks {
  readonly routes: RelayRoutes;
  readonly #deps: UplinksDeps;
  readonly #mesh: WorkerMesh;
  readonly #sessions = new Map<HostId, Session>();
  readonly #connections: Controller;
  #isLossReported = false;

  constructor(deps: UplinksDeps, mesh: WorkerMesh) {
    this.#deps = deps;
    this.#mesh = mesh;
    const { calls, controllers, view } = deps;
    let peers = '';
    this.#connections = controllers.define({
      name: 'uplinks',
      watches: [
        watch(mesh.changed, () => {
          const before = peers;
          peers = mesh.peers().join();
          return before === peers ? [] : 'all';
        }),
      ],
      keys: () => mesh.peers(),
      concurrency: Number.POSITIVE_INFINITY,
      reconcile: async (peer, signal) => ({ requeueAfterMs: await this.#maintain(peer as HostId, signal) }),
    });
    controllers.define({
      name: 'uplink-records',
      watches: [watch(mesh.changed, () => [...this.#sessions.keys()])],
      keys: () => this.#sessions.keys(),
      reconcile: (peer, signal) => this.#sendRecord(peer as HostId, signal),
    });
    calls.serve(viewCall, (page, { from }) => this.#receive(from, page));
    this.routes = {
      isWorker: (hostId) => hostId === deps.hostId || view.isWorker(hostId),
      hopsTo: (to) => this.#require().toSorted((a, b) => Number(b === to) - Number(a === to)),
    };
  }

  /** Sends this host's own catalog writes to an uplink. */
  async sendWrites(records: readonly CatalogRecord[]): Promise<void> {
    const writes = records.map(({ key, value, deleted }) => (deleted ? { key } : { key, value }));
    for (let at = 0; at < writes.length; at += WRITES_MAX)
      await this.#deps.calls.call(this.#require()[0], writeCall, writes.slice(at, at + WRITES_MAX));
  }

  /** Returns the uplinks whose view has arrived. Those that are connected to a majority come first. */
  list(): HostId[] {
    const isSettled = (peer: HostId) => Number(this.#sessions.get(peer)?.settledSinceMs !== undefined);
    const uplinks = this.#mesh.uplinksOf(this.#deps.hostId).filter((peer) => this.#sessions.has(peer));
    return uplinks.sort((a, b) => isSettled(b) - isSettled(a));
  }

  #require(): [HostId, ...HostId[]] {
    const [first, ...others] = this.list();
    if (first === undefined) throw cutOff();
    return [first, ...others];
  }

  /** Sends one heartbeat to a member, and starts or ends its session. Returns the time until the next one, if any. */
  async #maintain(peer: HostId, signal: AbortSignal): Promise<number | undefined> {
    const { calls, clock, transport, log } = this.#deps;
    const session = this.#sessions.get(peer);
    if (!this.#mesh.admission.isMember(peer)) return void this.#end(peer);
    if (session === undefined && this.#sessions.size >= UPLINKS && this.#hasSettled()) return undefined;
    try {
      const { hasSession, isSettled } = await calls.call(
        peer,
        heartbeatCall,
        { session: session?.id ?? '' },
        { signal },
      );
      if (!hasSession) this.#end(peer);
      const current = hasSession ? session : await this.#open(peer, isSettled, signal);
      if (current === undefined) return HEARTBEAT_MS;
      if (!isSettled && current.settledSinceMs !== undefined) this.#connections.wakeAll();
      current.settledSinceMs = isSettled ? (current.settledSinceMs ?? clock.monotonicMs()) : undefined;
      if (clock.monotonicMs() - (current.settledSinceMs ?? Number.POSITIVE_INFINITY) >= SETTLED_MS)
        void this.#mesh.prune();
      return HEARTBEAT_MS;
    } catch (error) {
      if (signal.aborted || !(error instanceof ShoalError)) throw error;
      const wasOpen = session !== undefined;
      this.#end(peer);
      if (error.code === 'evicted') return void (await this.#evict());
      // A router may have dropped the connection without closing it.
      if (error.code === 'timeout') transport.drop(peer);
      if (wasOpen || (this.#sessions.size === 0 && !this.#isLossReported))
        log.warn({ peer, error: error.message, uplinks: this.#sessions.size }, 'cannot reach an uplink');
      this.#isLossReported = true;
      return wasOpen ? 1 : HEARTBEAT_MS * (0.5 + clock.random() / 2);
    }
  }

  /** Starts a session if one is missing, or if this member is the only one that is connected to a majority. */
  async #open(peer: HostId, isSettled: boolean, signal: AbortSignal): Promise<Session | undefined> {
    const { calls, clock, cipher, log } = this.#deps;
    if (this.#sessions.size >= UPLINKS) {
      const [oldest] = this.#sessions.keys();
      if (!isSettled || this.#hasSettled() || oldest === undefined) return undefined;
      this.#end(oldest);
    }
    const id = ulid(clock.nowMs(), () => clock.random());
    const session: Session = {
      id,
      pages: [],
      isOpen: false,
      settledSinceMs: isSettled ? clock.monotonicMs() : undefined,
    };
    this.#sessions.set(peer, session);
    const key = Buffer.from(cipher.firstKey ?? []).toString('hex');
    const { incarnation } = await calls.call(
      peer,
      helloCall,
      { session: id, key, features: [...FEATURES] },
      { signal },
    );
    // This member's side of the mesh may have declared the worker dead.
    this.#mesh.startIncarnation(incarnation);
    session.isOpen = true;
    this.#isLossReported = false;
    log.info({ peer }, 'connected to an uplink');
    return session;
  }

  #hasSettled(): boolean {
    return this.#sessions.values().some(({ settledSinceMs }) => settledSinceMs !== undefined);
  }

  #end(peer: HostId): void {
    const session = this.#sessions.get(peer);
    if (session === undefined) return;
    this.#sessions.delete(peer);
    // The others may not have received the last changes that this uplink has sent.
    for (const other of this.#sessions.values()) other.settledSinceMs &&= this.#deps.clock.monotonicMs();
    void this.#mesh.endUplink(peer);
    if (session.isOpen) this.#connections.wakeAll();
  }

  async #evict(): Promise<void> {
    this.#deps.log.error({}, 'this worker was evicted from the mesh, and removes its containers');
    for (const peer of [...this.#sessions.keys()]) this.#end(peer);
    await this.#mesh.evict();
  }

  async #receive(from: HostId, { session: id, changed, removed, isLast }: RequestOf<typeof viewCall>): Promise<void> {
    const session = this.#sessions.get(from);
    if (session?.id !== id) throw notConnected();
    session.pages = [...session.pages, ...changed];
    if (isLast) await this.#mesh.applyView(from, { changed: session.pages.splice(0), removed });
  }

  async #sendRecord(peer: HostId, signal: AbortSignal): Promise<void> {
    const session = this.#sessions.get(peer);
    const record = this.#mesh.signedRecord;
    if (!session?.isOpen || record === undefined || record === session.sentRecord) return;
    const { incarnation, sequence } = record;
    const payload = Buffer.from(record.payload).toString();
    const signature = Buffer.from(record.signature).toString('base64');
    try {
      await this.#deps.calls.call(peer, recordCall, { incarnation, sequence, payload, signature }, { signal });
      session.sentRecord = record;
    } catch (error) {
      // The next session sends the record.
      if (this.#sessions.get(peer) === session) throw error;
    }
  }
}
