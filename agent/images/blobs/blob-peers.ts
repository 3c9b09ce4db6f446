import type { Digest } from '../../../protocol/digest.ts';
import { ShoalError } from '../../../protocol/errors.ts';
import { isUp } from '../../../protocol/foundation/host-status.ts';
import type { HostId } from '../../../protocol/ids.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { MeshView } from '../../foundation/hosts/mesh-view.ts';
import type { Clock } from '../../foundation/lib/clock.ts';
import { elapsedMs } from '../../foundation/lib/elapsed.ts';
import { rank } from '../../foundation/mesh/core/rendezvous.ts';
import type { ReplicaRules } from './blob-references.ts';
import type { PieceSource } from './blobs.ts';
import { holdersOf, rendezvousKey } from './core/holders.ts';
import { Distance } from './core/swarm/distance.ts';
import { MemoCache } from './memo-cache.ts';

/** The number of replicas of each pushed blob, if the mesh has that many hosts. */
export const COPIES = 3;
/** The number of replicas that must be on disk before a push succeeds. */
export const WRITE_COPIES = 2;
/** A dead host still counts as a holder for this long, so that a reboot does not move any blobs. */
const AWAY_MS = 60_000;
/** Each blob has a tracker and a successor. Both receive the same announcements. */
const TRACKERS = 2;
/** The size of one generation of the placement caches. With more than twice as many blobs, some placements are recomputed. */
const CACHED_MAX = 10_000;
/** How long the list of eligible holders is cached. Holders are looked up thousands of times in a row. */
const ELIGIBLE_CACHE_MS = 500;

export interface BlobPeersDeps {
  readonly hostId: HostId;
  readonly view: Pick<
    MeshView,
    | 'aliveIds'
    | 'memberIds'
    | 'isEvicted'
    | 'isDraining'
    | 'abilitiesOf'
    | 'stewardOf'
    | 'isRelayed'
    | 'host'
    | 'recordOf'
    | 'serverAddressesOf'
  >;
  readonly clock: Clock;
  readonly replicaRules?: () => ReplicaRules;
}

/** Maps each blob to its trackers and holders, based on this member's view of the mesh. A worker is alone in its own swarm. */
export class BlobPeers {
  readonly hostId: HostId;
  readonly #deps: BlobPeersDeps;
  readonly #holders: MemoCache<Digest, readonly HostId[]>;
  #holdersFor = '';
  #members: readonly { readonly hostId: HostId; readonly zone: string; readonly isDraining: boolean }[] = [];
  #membersAtMs = Number.NEGATIVE_INFINITY;
  readonly #trackers: MemoCache<Digest, readonly HostId[]>;
  #trackersFor: readonly HostId[] = [];
  readonly #alone: readonly HostId[];

  constructor(deps: BlobPeersDeps) {
    this.#deps = deps;
    this.hostId = deps.hostId;
    this.#alone = [deps.hostId];
    this.#holders = new MemoCache(() => deps.clock.monotonicMs(), CACHED_MAX);
    this.#trackers = new MemoCache(() => deps.clock.monotonicMs(), CACHED_MAX);
  }

  /** Checks whether this host exchanges blobs with peers and upstreams. Otherwise it gets them all from {@link uplink}. */
  canShare(): boolean {
    return this.#deps.view.abilitiesOf(this.hostId).canShareBlobs;
  }

  /** On a worker, returns the member that provides its blobs. @throws ShoalError not-ready while it is cut off */
  uplink(): HostId {
    const uplink = this.#deps.view.stewardOf('blobs');
    if (uplink === undefined) throw new ShoalError('not-ready', msg('images.no-uplink'));
    return uplink;
  }

  /** Returns the hosts that may exchange pieces with this one. */
  members(): readonly HostId[] {
    return this.canShare() ? this.#deps.view.memberIds() : this.#alone;
  }

  alive(): readonly HostId[] {
    return this.canShare() ? this.#deps.view.aliveIds() : this.#alone;
  }

  isAlive(hostId: HostId): boolean {
    return this.alive().includes(hostId);
  }

  nameOf(hostId: HostId): string {
    return this.#deps.view.host(hostId)?.name ?? hostId;
  }

  zoneOf(hostId: HostId): string {
    return this.#deps.view.host(hostId)?.labels.zone ?? '';
  }

  distanceOf(hostId: HostId): number {
    if (this.#deps.view.isRelayed(this.hostId, hostId)) return Distance.relayed;
    return this.zoneOf(hostId) === this.zoneOf(this.hostId) ? Distance.sameZone : Distance.otherZone;
  }

  /** Returns the live members that this host reaches only through a relay. */
  relayed(): HostId[] {
    return this.alive().filter((hostId) => this.distanceOf(hostId) === Distance.relayed);
  }

  /** Returns the tracker (steward) of a blob and then its successor. Returns this host if no live member is known. */
  trackersOf(digest: Digest): readonly HostId[] {
    const alive = this.alive();
    // The view creates a new array only when membership changes, so comparing references is enough.
    if (alive !== this.#trackersFor) {
      this.#trackersFor = alive;
      this.#trackers.clear();
    }
    return this.#trackers.get(digest, () => {
      const ranked = rank(rendezvousKey(digest), alive, TRACKERS);
      return ranked.length === 0 ? [this.hostId] : ranked;
    });
  }

  /** @param passedOver members to skip because their disks are full */
  trackerOf(digest: Digest, passedOver: readonly HostId[] = []): HostId {
    const tracker = passedOver.length === 0 ? this.trackersOf(digest)[0] : this.nextFor(digest, passedOver, 1)[0];
    return tracker ?? this.hostId;
  }

  /** Returns the `count` highest-ranked live members for a blob, apart from `except`. Draining hosts are used only if there are too few others. */
  nextFor(digest: Digest, except: readonly HostId[], count: number): readonly HostId[] {
    const others = this.alive().filter((hostId) => !except.includes(hostId));
    const staying = others.filter((hostId) => !this.isDraining(hostId));
    return rank(rendezvousKey(digest), staying.length < count ? others : staying, count);
  }

  /** Whether a host is a member or an evicted member. It may be dead. */
  wasAdmitted(hostId: HostId): boolean {
    const { view } = this.#deps;
    return view.memberIds().includes(hostId) || (view.isEvicted(hostId) && view.abilitiesOf(hostId).canShareBlobs);
  }

  /** Returns the hosts that should store the replicas of a pushed blob. */
  holdersOf(digest: Digest): readonly HostId[] {
    const members = this.#eligibleHolders();
    const barred = this.barredHostsOf(digest);
    const choose = () => {
      const allowed = members.filter(({ hostId }) => !barred.includes(hostId));
      // Draining hosts get no replicas unless there are no other hosts.
      const staying = allowed.filter(({ isDraining }) => !isDraining);
      return holdersOf(digest, staying.length === 0 ? allowed : staying, COPIES);
    };
    return barred.length > 0 ? choose() : this.#holders.get(digest, choose);
  }

  /** Returns the members that must not keep a blob. */
  barredHostsOf(digest: Digest): readonly HostId[] {
    return this.#deps.replicaRules?.().barredHostsOf(digest) ?? [];
  }

  /** Returns a text that changes whenever the holders of any blob may have changed. */
  placement(): string {
    this.#eligibleHolders();
    return this.#holdersFor;
  }

  /** Whether a host is being drained or has been drained. */
  isDraining(hostId: HostId): boolean {
    return this.#deps.view.isDraining(hostId);
  }

  /** Returns the address of a member's piece server, or undefined until its host record has the port. */
  sourceOf(hostId: HostId): PieceSource | undefined {
    const { view } = this.#deps;
    const port = view.recordOf(hostId)?.blobs?.port;
    if (port === undefined) return undefined;
    return { hostId, addresses: view.serverAddressesOf(hostId), port };
  }

  /** Returns the members that can hold replicas, with their zones: those that are up or went down only recently. */
  #eligibleHolders(): readonly { readonly hostId: HostId; readonly zone: string; readonly isDraining: boolean }[] {
    const { view, clock } = this.#deps;
    if (clock.monotonicMs() - this.#membersAtMs < ELIGIBLE_CACHE_MS) return this.#members;
    this.#membersAtMs = clock.monotonicMs();
    const isEligible = (hostId: HostId): boolean => {
      const host = view.host(hostId);
      if (host === undefined) return false;
      if (isUp(host.status)) return true;
      return host.incarnation > 0 && elapsedMs(clock, host.sinceMs) < AWAY_MS;
    };
    const members = this.members()
      .filter(isEligible)
      .map((hostId) => ({ hostId, zone: this.zoneOf(hostId), isDraining: this.isDraining(hostId) }));
    const state = JSON.stringify(members);
    if (state !== this.#holdersFor) {
      this.#holdersFor = state;
      this.#holders.clear();
    }
    this.#members = members;
    return members;
  }
}
