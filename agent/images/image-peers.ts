import type { Digest } from '../../protocol/digest.ts';
import type { HostId } from '../../protocol/ids.ts';
import type { MeshView } from '../hosts/mesh-view.ts';
import type { Clock } from '../lib/clock.ts';
import { rank } from '../mesh/core/rendezvous.ts';
import type { PieceSource } from './blobs.ts';
import { holdersOf, rendezvousKey } from './core/holders.ts';
import { RecentAnswers } from './recent-answers.ts';

/** The number of replicas of each pushed blob, if the mesh has that many hosts. */
export const COPIES = 3;
/** The number of replicas that must be on disk before a push succeeds. */
export const WRITE_COPIES = 2;
/** A dead host still counts as a holder for this long, so that a reboot does not move any blobs. */
const AWAY_MS = 60_000;
/** Each blob has a tracker and a successor. Both receive the same announcements. */
const TRACKERS = 2;
/** The size of one generation of the placement caches. With more than twice as many blobs, some placements are recomputed. */
const KNOWN_MAX = 50_000;
/** How long the list of eligible holders is cached. Holders are looked up thousands of times in a row. */
const LOOK_MS = 500;

export interface ImagePeersParts {
  readonly hostId: HostId;
  readonly view: Pick<MeshView, 'aliveIds' | 'memberIds' | 'isEvicted' | 'host' | 'recordOf' | 'addressesOf'>;
  readonly clock: Clock;
}

/** Maps each blob to its trackers and holders, based on this member's view of the mesh. */
export class ImagePeers {
  readonly hostId: HostId;
  readonly #parts: ImagePeersParts;
  readonly #holders: RecentAnswers<Digest, readonly HostId[]>;
  #holdersFor = '';
  #members: readonly { readonly hostId: HostId; readonly zone: string }[] = [];
  #membersAtMs = Number.NEGATIVE_INFINITY;
  readonly #trackers: RecentAnswers<Digest, readonly HostId[]>;
  #trackersFor: readonly HostId[] = [];

  constructor(parts: ImagePeersParts) {
    this.#parts = parts;
    this.hostId = parts.hostId;
    this.#holders = new RecentAnswers(() => parts.clock.monotonicMs(), KNOWN_MAX);
    this.#trackers = new RecentAnswers(() => parts.clock.monotonicMs(), KNOWN_MAX);
  }

  alive(): readonly HostId[] {
    return this.#parts.view.aliveIds();
  }

  isAlive(hostId: HostId): boolean {
    return this.alive().includes(hostId);
  }

  nameOf(hostId: HostId): string {
    return this.#parts.view.host(hostId)?.name ?? hostId;
  }

  zoneOf(hostId: HostId): string {
    return this.#parts.view.host(hostId)?.labels.zone ?? '';
  }

  /** Returns the tracker (steward) of a blob and then its successor. Returns this host if no live member is known. */
  trackersOf(digest: Digest): readonly HostId[] {
    const alive = this.alive();
    // The view creates a new array only when membership changes, so comparing references is enough.
    if (alive !== this.#trackersFor) {
      this.#trackersFor = alive;
      this.#trackers.clear();
    }
    return this.#trackers.of(digest, () => {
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
    const staying = others.filter((hostId) => !this.isLeaving(hostId));
    return rank(rendezvousKey(digest), staying.length < count ? others : staying, count);
  }

  /** Whether a host is a member or an evicted member. It may be dead. */
  wasAdmitted(hostId: HostId): boolean {
    const { view } = this.#parts;
    return view.memberIds().includes(hostId) || view.isEvicted(hostId);
  }

  /** Returns the hosts that should store the replicas of a pushed blob. */
  holdersOf(digest: Digest): readonly HostId[] {
    const members = this.#dependable();
    return this.#holders.of(digest, () => holdersOf(digest, members, COPIES));
  }

  /** Whether a host is being drained or has been drained. */
  isLeaving(hostId: HostId): boolean {
    const host = this.#parts.view.host(hostId);
    return host?.drainedBy !== undefined || host?.drainedAt !== undefined;
  }

  /** Returns the address of a member's piece server, or undefined until its host record has the port. */
  sourceOf(hostId: HostId): PieceSource | undefined {
    const { view } = this.#parts;
    const port = view.recordOf(hostId)?.blobs?.port;
    if (port === undefined) return undefined;
    const addresses = view.addressesOf(hostId).flatMap((address) => address.split('/')[2] ?? []);
    return { hostId, addresses: [...new Set(addresses)], port };
  }

  /** Returns the members that can hold replicas, with their zones: those that are up or went down only recently. */
  #dependable(): readonly { readonly hostId: HostId; readonly zone: string }[] {
    const { view, clock } = this.#parts;
    if (clock.monotonicMs() - this.#membersAtMs < LOOK_MS) return this.#members;
    this.#membersAtMs = clock.monotonicMs();
    const isDependable = (hostId: HostId): boolean => {
      const host = view.host(hostId);
      if (host === undefined) return false;
      if (host.status === 'alive' || host.status === 'suspect') return true;
      return host.status === 'dead' && host.incarnation > 0 && clock.nowMs() - host.sinceMs < AWAY_MS;
    };
    const dependable = view.memberIds().filter(isDependable);
    // Draining hosts get no replicas unless there are no other hosts.
    const staying = dependable.filter((hostId) => !this.isLeaving(hostId));
    const members = (staying.length === 0 ? dependable : staying).map((hostId) => ({
      hostId,
      zone: this.zoneOf(hostId),
    }));
    const state = JSON.stringify(members);
    if (state !== this.#holdersFor) {
      this.#holdersFor = state;
      this.#holders.clear();
    }
    this.#members = members;
    return members;
  }
}
