import type { Digest } from '../../../protocol/digest.ts';
import { ShoalError } from '../../../protocol/errors.ts';
import type { HostId } from '../../../protocol/ids.ts';
import type { Clock } from '../../lib/clock.ts';
import { Emitter } from '../../lib/emitter.ts';
import type { Log } from '../../lib/log.ts';
import type { Calls } from '../../mesh/calls.ts';
import type { RequestOf } from '../../mesh/define-call.ts';
import type { Blobs } from '../blobs.ts';
import { ANNOUNCED_MAX, announceCall } from '../image-calls.ts';
import type { ImagePeers } from '../image-peers.ts';

/** Changes within this time are sent in one announcement. */
const BATCH_MS = 20;
const RETRY_MS = 1_000;
const REVIEW_BATCH = 100;

interface Held {
  readonly sizeBytes: number;
  isPinned: boolean;
  /** The trackers that this blob was announced to, including announcements still in flight. */
  announcedTo: readonly HostId[];
}

/** Changes that have not been announced to a tracker yet. */
interface PendingChanges {
  readonly held: Set<Digest>;
  readonly dropped: Set<Digest>;
}

export interface LocalBlobIndexDeps {
  readonly blobs: Pick<Blobs, 'list'>;
  readonly peers: Pick<ImagePeers, 'alive' | 'isAlive' | 'trackersOf'>;
  readonly calls: Pick<Calls, 'call'>;
  readonly clock: Clock;
  readonly log: Log;
}

/**
 * Indexes the complete blobs on this host and announces each one to its tracker and the tracker's successor. Trackers rebuild
 * their state from these announcements whenever membership changes, so blob locations are never persisted.
 */
export class LocalBlobIndex {
  /** A blob was pinned or unpinned, or a pinned blob was removed. */
  readonly pinChanged = new Emitter<[digest: Digest]>();
  readonly #deps: LocalBlobIndexDeps;
  readonly #held = new Map<Digest, Held>();
  readonly #pending = new Map<HostId, PendingChanges>();
  readonly #busy = new Set<HostId>();
  readonly #timers = new Map<HostId, () => void>();
  /** Trackers that are due a full list, which replaces the earlier announcements. */
  readonly #needsFullList = new Set<HostId>();
  /** Trackers whose last announcement from this host was an empty full list. Nothing can have been lost, so they need no repeat. */
  readonly #knownEmpty = new Set<HostId>();
  /** Blobs whose trackers have not been recomputed since the last membership change. */
  #review: Digest[] = [];
  #cancelReview: (() => void) | undefined;
  #isStopped = false;

  constructor(deps: LocalBlobIndexDeps) {
    this.#deps = deps;
  }

  async start(): Promise<void> {
    for (const { digest, sizeBytes, isComplete, isPinned } of await this.#deps.blobs.list()) {
      if (isComplete) this.#add(digest, sizeBytes, isPinned);
    }
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancelReview?.();
    for (const cancel of this.#timers.values()) cancel();
    this.#timers.clear();
  }

  get size(): number {
    return this.#held.size;
  }

  sizeOf(digest: Digest): number | undefined {
    return this.#held.get(digest)?.sizeBytes;
  }

  isPinned(digest: Digest): boolean {
    return this.#held.get(digest)?.isPinned ?? false;
  }

  digests(): readonly Digest[] {
    return [...this.#held.keys()];
  }

  /** Adds a complete blob. Call it only for the store's event: a download may resolve after the blob has already been removed again. */
  stored(digest: Digest, sizeBytes: number): void {
    if (!this.#held.has(digest)) this.#add(digest, sizeBytes, false);
  }

  /** Records that a blob was pinned or unpinned. Does nothing if the blob has been removed. */
  pinned(digest: Digest, isPinned: boolean): void {
    const held = this.#held.get(digest);
    if (held === undefined || held.isPinned === isPinned) return;
    this.#add(digest, held.sizeBytes, isPinned);
    this.pinChanged.emit(digest);
  }

  removed(digest: Digest): void {
    const held = this.#held.get(digest);
    if (held === undefined) return;
    this.#held.delete(digest);
    if (held.isPinned) this.pinChanged.emit(digest);
    for (const tracker of held.announcedTo) this.#enqueue(tracker, digest, false);
  }

  /** Announces blobs to their new trackers after a membership change. */
  membersChanged(): void {
    const { peers } = this.#deps;
    for (const tracker of this.#pending.keys()) if (!peers.isAlive(tracker)) this.#pending.delete(tracker);
    this.#review = [...this.#held.keys()];
    this.#cancelReview?.();
    this.#reviewSome();
  }

  /** Announces blobs again to a tracker that restarted and lost its state. */
  trackerRestarted(restarted: HostId): void {
    for (const held of this.#held.values())
      held.announcedTo = held.announcedTo.filter((tracker) => tracker !== restarted);
    this.membersChanged();
  }

  /** Sends each tracker its full list, which repairs any lost announcements. */
  announceAll(): void {
    for (const held of this.#held.values()) held.announcedTo = [];
    for (const tracker of this.#deps.peers.alive())
      if (!this.#knownEmpty.has(tracker)) this.#needsFullList.add(tracker);
    this.membersChanged();
    for (const tracker of this.#needsFullList) this.#schedule(tracker, BATCH_MS);
  }

  #add(digest: Digest, sizeBytes: number, isPinned: boolean): void {
    this.#held.set(digest, { sizeBytes, isPinned, announcedTo: this.#held.get(digest)?.announcedTo ?? [] });
    for (const tracker of this.#deps.peers.trackersOf(digest)) this.#enqueue(tracker, digest, true);
  }

  /** Works in batches, because hashing thousands of blobs against hundreds of members would block the event loop. */
  #reviewSome(): void {
    const { peers, clock } = this.#deps;
    this.#cancelReview = undefined;
    for (const digest of this.#review.splice(-REVIEW_BATCH)) {
      const held = this.#held.get(digest);
      if (held === undefined) continue;
      held.announcedTo = held.announcedTo.filter((tracker) => peers.isAlive(tracker));
      for (const tracker of peers.trackersOf(digest))
        if (!held.announcedTo.includes(tracker)) this.#enqueue(tracker, digest, true);
    }
    if (this.#review.length > 0) this.#cancelReview = clock.after(0, () => this.#reviewSome());
  }

  #enqueue(tracker: HostId, digest: Digest, isHeld: boolean): void {
    if (this.#isStopped) return;
    const changes = this.#pending.get(tracker) ?? { held: new Set(), dropped: new Set() };
    this.#pending.set(tracker, changes);
    (isHeld ? changes.held : changes.dropped).add(digest);
    (isHeld ? changes.dropped : changes.held).delete(digest);
    this.#schedule(tracker, BATCH_MS);
  }

  #schedule(tracker: HostId, delayMs: number): void {
    if (this.#isStopped || this.#busy.has(tracker) || this.#timers.has(tracker)) return;
    const cancel = this.#deps.clock.after(delayMs, () => {
      this.#timers.delete(tracker);
      void this.#announce(tracker);
    });
    this.#timers.set(tracker, cancel);
  }

  async #announce(tracker: HostId): Promise<void> {
    if (this.#needsFullList.has(tracker) && this.#review.length === 0) return this.#announceFullList(tracker);
    const changes = this.#pending.get(tracker);
    if (changes === undefined) return;
    const held = [...changes.held].slice(0, ANNOUNCED_MAX);
    const dropped = [...changes.dropped].slice(0, ANNOUNCED_MAX);
    // Remove them before sending, so that changes during the call are queued again.
    for (const digest of held) changes.held.delete(digest);
    for (const digest of dropped) changes.dropped.delete(digest);
    const isConfirmed = await this.#send(tracker, held, { dropped, isAll: false });
    if (!isConfirmed)
      for (const digest of [...held, ...dropped]) (this.#held.has(digest) ? changes.held : changes.dropped).add(digest);
    if (!this.#deps.peers.isAlive(tracker)) this.#pending.delete(tracker);
    else if (changes.held.size + changes.dropped.size > 0) this.#schedule(tracker, isConfirmed ? 0 : RETRY_MS);
    else this.#pending.delete(tracker);
  }

  async #announceFullList(tracker: HostId): Promise<void> {
    this.#needsFullList.delete(tracker);
    const { peers } = this.#deps;
    const held = [...this.#held.keys()].filter((digest) => peers.trackersOf(digest).includes(tracker));
    // A list that does not fit in one call is sent as incremental changes, without `isAll`.
    if (held.length > ANNOUNCED_MAX) return this.#schedule(tracker, 0);
    this.#pending.delete(tracker);
    const isConfirmed = await this.#send(tracker, held, { dropped: [], isAll: true });
    if (isConfirmed && held.length === 0) this.#knownEmpty.add(tracker);
    if (!isConfirmed && peers.isAlive(tracker)) this.#needsFullList.add(tracker);
    if (this.#pending.has(tracker) || this.#needsFullList.has(tracker))
      this.#schedule(tracker, isConfirmed ? 0 : RETRY_MS);
  }

  /** Returns whether the tracker confirmed. A failed call may still have arrived, so the blobs are marked as announced either way. */
  async #send(
    tracker: HostId,
    digests: readonly Digest[],
    changes: Pick<RequestOf<typeof announceCall>, 'dropped' | 'isAll'>,
  ): Promise<boolean> {
    const { calls, log } = this.#deps;
    const held = digests.flatMap((digest) => this.#entry(digest) ?? []);
    for (const { digest } of held) this.#markAnnounced(digest, tracker);
    if (held.length > 0) this.#knownEmpty.delete(tracker);
    this.#busy.add(tracker);
    try {
      await calls.call(tracker, announceCall, { held, ...changes });
      return true;
    } catch (error) {
      if (!(error instanceof ShoalError)) throw error;
      log.debug({ tracker, error }, 'could not announce blobs to a tracker; retrying');
      return false;
    } finally {
      this.#busy.delete(tracker);
    }
  }

  #entry(digest: Digest) {
    const held = this.#held.get(digest);
    return held === undefined ? undefined : { digest, sizeBytes: held.sizeBytes, isPinned: held.isPinned };
  }

  #markAnnounced(digest: Digest, tracker: HostId): void {
    const held = this.#held.get(digest);
    if (held !== undefined && !held.announcedTo.includes(tracker)) held.announcedTo = [...held.announcedTo, tracker];
  }
}
