import { DueQueue } from '../../../../agent/foundation/lib/due-queue.ts';
import type { SwarmMessage } from '../../../../agent/foundation/mesh/core/swarm-messages.ts';
import { Distance } from '../../../../agent/images/blobs/core/swarm/distance.ts';
import type { FetchResult } from '../../../../agent/images/blobs/core/swarm/events.ts';
import { SWARM_TICK_MS } from '../../../../agent/images/blobs/core/swarm/limits.ts';
import type { HostId } from '../../../../protocol/ids.ts';
import { invariant } from '../../framework/invariants.ts';
import { forkRng, makeRng, type Rng } from '../../framework/rng.ts';
import { Trace } from '../../framework/trace.ts';
import { type Content, contentOf, pieceSizeOf } from './content.ts';
import { FluidNetwork, type Transfer } from './fluid-network.ts';
import { type Behaviour, SwarmHost, type TrackerMessage } from './swarm-host.ts';

/** The configuration of one simulated host. Rates are in bytes per millisecond. */
export interface HostPlan {
  readonly upRate: number;
  readonly downRate: number;
  readonly zone?: string;
  /** Two such hosts reach each other only through a relay. */
  readonly isBehindNat?: boolean;
  readonly behaviour?: Behaviour;
}

export interface SwarmWorldOptions {
  readonly seed: number;
  readonly hosts: readonly HostPlan[];
  readonly sizeBytes: number;
  /** Bytes per millisecond. */
  readonly originRate: number;
  /** The upstream repository, or undefined if only holders have the blob. */
  readonly origin: string | undefined;
  /** The base one-way latency. Each pair of hosts gets between half and twice this value. */
  readonly latencyMs: number;
  /** The probability that a message between two hosts is lost. */
  readonly lossProbability?: number;
}

const ORIGIN = 'origin';
/** The timeout for a connection that delivers no data. */
const STALL_MS = 10_000;
/** Other hosts detect a death after this time plus up to one second. */
const DEATH_KNOWN_MS = 2_000;

interface Request {
  readonly piece: number;
  readonly sha256: string;
  readonly from: HostId;
  transfer: Transfer | undefined;
  isOver: boolean;
}

/** Simulates hosts, their links and one upstream on a virtual clock. The same options always give the same run. */
export class SwarmWorld {
  readonly options: SwarmWorldOptions;
  readonly content: Content;
  readonly hosts: readonly SwarmHost[];
  readonly behindNat: readonly HostId[];
  readonly trace = new Trace();
  readonly #byId: ReadonlyMap<HostId, SwarmHost>;
  readonly #queue = new DueQueue<() => void>();
  readonly #network: FluidNetwork;
  readonly #rng: Rng;
  readonly #latencies = new Map<string, number>();
  readonly #requests = new Map<HostId, Request[]>();
  readonly #origins = new Map<HostId, { transfer: Transfer | undefined; isOver: boolean }>();
  #sides = new Map<HostId, number>();
  #nowMs = 0;
  originBytes = 0;
  isOriginUp = true;
  messages = 0;
  /** How many of the messages were declines. */
  declines = 0;
  /** Bytes received from peers, and how many of them were wasted. */
  peerBytes = 0;
  wastedBytes = 0;
  /** Bytes received from peers, by the `Distance` between them. */
  readonly bytesByDistance = [0, 0, 0];

  constructor(options: SwarmWorldOptions) {
    this.options = options;
    this.#rng = makeRng(options.seed);
    this.content = contentOf(`blob-${options.seed}`, options.sizeBytes);
    this.#network = new FluidNetwork(this.#queue, () => this.#nowMs);
    this.#network.addHost(ORIGIN, options.originRate, 1);
    this.hosts = options.hosts.map(({ upRate, downRate, zone = 'a', behaviour = 'honest' }, index) => {
      const id = `host-${String(index).padStart(3, '0')}` as HostId;
      this.#network.addHost(id, upRate, downRate);
      return new SwarmHost(this, id, zone, behaviour, forkRng(this.#rng));
    });
    this.behindNat = this.hosts.flatMap(({ id }, index) => (options.hosts[index]?.isBehindNat ? id : []));
    this.#byId = new Map(this.hosts.map((host) => [host.id, host]));
    for (const host of this.hosts) {
      host.boot(this.#byId.keys());
      host.settle();
      this.#scheduleTick(host, this.#rng() * SWARM_TICK_MS);
    }
  }

  get nowMs(): number {
    return this.#nowMs;
  }

  host(id: HostId): SwarmHost {
    const host = this.#byId.get(id);
    if (host === undefined) throw new Error(`no host ${id}`);
    return host;
  }

  distance(a: HostId, b: HostId): number {
    if (a !== b && this.behindNat.includes(a) && this.behindNat.includes(b)) return Distance.relayed;
    return this.host(a).zone === this.host(b).zone ? Distance.sameZone : Distance.otherZone;
  }

  after(delayMs: number, action: () => void): void {
    this.#queue.push(this.#nowMs + delayMs, action);
  }

  /** Advances time until the condition holds, checking after every event. Returns undefined if `atMostMs` passes first. */
  runUntil(condition: () => boolean, atMostMs: number): number | undefined {
    const endMs = this.#nowMs + atMostMs;
    while (!condition()) {
      const next = this.#queue.pop();
      if (next === undefined || next.atMs > endMs) return undefined;
      this.#nowMs = next.atMs;
      next.item();
    }
    return this.#nowMs;
  }

  run(forMs: number): void {
    let isOver = false;
    this.after(forMs, () => {
      isOver = true;
    });
    this.runUntil(() => isOver, forMs);
  }

  #scheduleTick(host: SwarmHost, delayMs: number): void {
    this.after(delayMs, () => {
      if (host.isUp) host.tick();
      this.#scheduleTick(host, SWARM_TICK_MS);
    });
  }

  // Messages

  #latencyMs(from: HostId, to: HostId): number {
    const key = from < to ? `${from}|${to}` : `${to}|${from}`;
    const known = this.#latencies.get(key) ?? this.options.latencyMs * (0.5 + 1.5 * this.#rng());
    this.#latencies.set(key, known);
    return known;
  }

  #canReach(from: HostId, to: HostId): boolean {
    return this.host(to).isUp && (this.#sides.get(from) ?? 0) === (this.#sides.get(to) ?? 0);
  }

  #deliver(from: HostId, to: HostId, receive: (host: SwarmHost) => void): void {
    if (from === to) this.after(0, () => receive(this.host(to)));
    else if (this.#canReach(from, to) && this.#rng() >= (this.options.lossProbability ?? 0))
      this.after(this.#latencyMs(from, to), () => {
        if (this.#canReach(from, to)) receive(this.host(to));
      });
  }

  sendSwarm(from: HostId, to: HostId, message: SwarmMessage): void {
    this.messages += 1;
    if (message.type === 'swarm-decline') this.declines += 1;
    this.note(() => `${from} -> ${to} ${JSON.stringify(message).slice(0, 150)}`);
    this.#deliver(from, to, (host) => host.onSwarmMessage(from, message));
  }

  sendTracker(from: HostId, to: HostId, message: TrackerMessage): void {
    this.#deliver(from, to, (host) => host.onTrackerMessage(message));
  }

  // Pieces

  fetch(by: HostId, from: HostId, piece: number, sha256: string): void {
    const request: Request = { piece, sha256, from, transfer: undefined, isOver: false };
    this.#requests.set(by, [...(this.#requests.get(by) ?? []), request]);
    if (!this.#canReach(by, from)) this.after(STALL_MS, () => this.#end(by, request, 'unreachable'));
    else this.after(this.#latencyMs(by, from), () => this.#serve(by, request));
  }

  #serve(by: HostId, request: Request): void {
    if (request.isOver) return;
    const { from, piece, sha256 } = request;
    const sender = this.host(from);
    const isStanding =
      sender.behaviour === 'stalls' || this.host(by).behaviour === 'hoards' || !this.#canReach(by, from);
    if (isStanding) {
      if (this.host(by).behaviour !== 'hoards') this.after(STALL_MS, () => this.#end(by, request, 'stalled'));
      return;
    }
    const hash = sender.disk.get(piece);
    if (hash === undefined) {
      this.after(this.#latencyMs(by, from), () => this.#end(by, request, 'absent'));
      return;
    }
    const sent = sender.behaviour === 'corrupts' ? `x${hash}` : hash;
    request.transfer = this.#network.start(from, by, pieceSizeOf(this.content, piece), () => {
      this.after(this.#latencyMs(by, from), () => this.#end(by, request, sent === sha256 ? 'ok' : 'corrupt'));
    });
  }

  #end(by: HostId, request: Request, end: FetchResult): void {
    if (request.isOver) return;
    request.isOver = true;
    const { transfer, piece, from, sha256 } = request;
    this.#requests.set(
      by,
      (this.#requests.get(by) ?? []).filter((one) => one !== request),
    );
    if (transfer !== undefined) {
      this.#network.stop(transfer);
      this.peerBytes += transfer.sentBytes;
      const distance = this.distance(by, from);
      this.bytesByDistance[distance] = (this.bytesByDistance[distance] ?? 0) + transfer.sentBytes;
      if (end !== 'ok') this.wastedBytes += transfer.sentBytes;
    }
    if (this.host(by).isUp) this.host(by).onFetched(piece, from, end, end === 'ok' ? sha256 : undefined);
  }

  cancel(by: HostId, from: HostId, piece: number): void {
    const request = this.#requests.get(by)?.find((one) => one.from === from && one.piece === piece);
    if (request !== undefined) this.after(0, () => this.#end(by, request, 'cancelled'));
  }

  // Upstream

  fetchOrigin(by: HostId, pieces: readonly number[]): void {
    invariant(this.#origins.get(by)?.isOver !== false, 'one request to the upstream', () => by);
    const fetch = { transfer: undefined, isOver: false };
    this.#origins.set(by, fetch);
    this.note(() => `${by} fetches ${pieces.length} pieces from the upstream`);
    this.after(2 * this.options.latencyMs, () => this.#nextFromOrigin(by, fetch, pieces, 0));
  }

  #nextFromOrigin(
    by: HostId,
    fetch: { transfer: Transfer | undefined; isOver: boolean },
    pieces: readonly number[],
    index: number,
  ): void {
    if (fetch.isOver) return;
    const piece = pieces[index];
    const { digest } = this.content;
    if (piece === undefined || !this.isOriginUp) {
      fetch.isOver = true;
      const failure = this.isOriginUp
        ? undefined
        : { code: 'upstream-unavailable', detail: 'The registry cannot be reached.' };
      this.host(by).track({ type: 'origin-ended', digest, failure });
      return;
    }
    const size = pieceSizeOf(this.content, piece);
    fetch.transfer = this.#network.start(ORIGIN, by, size, () => {
      this.originBytes += size;
      this.host(by).onOriginPiece(piece);
      this.#nextFromOrigin(by, fetch, pieces, index + 1);
    });
  }

  stopOrigin(by: HostId): void {
    const fetch = this.#origins.get(by);
    if (fetch === undefined || fetch.isOver) return;
    fetch.isOver = true;
    if (fetch.transfer === undefined || fetch.transfer.isOver) return;
    this.#network.stop(fetch.transfer);
    this.originBytes += fetch.transfer.sentBytes;
  }

  /** The hosts that are currently fetching from the upstream. */
  get fetchers(): readonly HostId[] {
    return [...this.#origins].filter(([, { isOver }]) => !isOver).map(([id]) => id);
  }

  // Faults

  /** Simulates a power failure. Connections close immediately, and other hosts detect the death later. */
  kill(id: HostId): void {
    const host = this.host(id);
    host.isUp = false;
    this.note(() => `${id} dies`);
    this.stopOrigin(id);
    this.#breakTransfers((by, from) => by === id || from === id);
    this.#membersChanged();
  }

  /** Restarts a host with its existing disk. */
  restart(id: HostId): void {
    this.note(() => `${id} starts again`);
    this.host(id).boot(this.#reachableFrom(id));
    this.#membersChanged();
  }

  /** Makes all other hosts consider a running host dead for `ms`. */
  mistakeForDead(id: HostId, ms: number): void {
    this.note(() => `${id} is taken for dead`);
    for (const host of this.hosts) {
      if (host.id === id) continue;
      host.onMembers(this.#reachableFrom(host.id).filter((member) => member !== id));
      this.after(ms, () => host.onMembers(this.#reachableFrom(host.id)));
    }
  }

  /** Splits the hosts into groups that cannot reach each other. All can still reach the upstream. */
  partition(groups: readonly (readonly HostId[])[]): void {
    this.#sides = new Map(groups.flatMap((group, side) => group.map((id) => [id, side] as const)));
    this.#breakTransfers((by, from) => this.#sides.get(by) !== this.#sides.get(from));
    this.#membersChanged();
  }

  heal(): void {
    this.#sides = new Map();
    this.#membersChanged();
  }

  #breakTransfers(isBroken: (by: HostId, from: HostId) => boolean): void {
    for (const [by, requests] of this.#requests)
      for (const request of requests)
        if (isBroken(by, request.from)) this.after(0, () => this.#end(by, request, 'unreachable'));
  }

  #reachableFrom(id: HostId): HostId[] {
    return this.hosts
      .filter((other) => other.id === id || (other.isUp && this.#canReach(id, other.id)))
      .map(({ id }) => id);
  }

  #membersChanged(): void {
    for (const host of this.hosts)
      this.after(DEATH_KNOWN_MS + 1_000 * this.#rng(), () => {
        if (host.isUp) host.onMembers(this.#reachableFrom(host.id));
      });
  }

  note(line: () => string): void {
    const atMs = this.#nowMs;
    this.trace.add(() => `${atMs.toFixed(1)} ${line()}`);
  }
}
