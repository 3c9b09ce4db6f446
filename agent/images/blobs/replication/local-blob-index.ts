import type { Digest } from '../../../../protocol/digest.ts';
import { ShoalError } from '../../../../protocol/errors.ts';
import type { HostId } from '../../../../protocol/ids.ts';
import { limits } from '../../../../protocol/limits.ts';
import type { Clock } from '../../../foundation/lib/clock.ts';
import type { Controller, Controllers } from '../../../foundation/lib/controllers/controller.ts';
import { Emitter } from '../../../foundation/lib/emitter.ts';
import type { Log } from '../../../foundation/lib/log.ts';
import { createPacer } from '../../../foundation/lib/pacer.ts';
import type { Calls } from '../../../foundation/mesh/calls.ts';
import type { RequestOf } from '../../../foundation/mesh/define-call.ts';
import { ANNOUNCED_MAX, announceCall } from '../blob-calls.ts';
import type { BlobPeers } from '../blob-peers.ts';
import type { Blobs } from '../blobs.ts';

/** Changes within this time are sent in one announcement. */
const BATCH_MS = 20;
const RETRY_MS = 1_000;
/** Full lists are repeated without a known reason, because announcements can be lost. */
const FULL_LIST_MS = 90_000;
/** With many blobs they are repeated less often, so that their average cost stays the same. */
const FULL_LIST_PER_BLOB_MS = 50;
/** How long the other members get to see this host as alive, before it replaces what they know about its blobs. */
const SETTLE_MS = 5_000;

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
  readonly peers: Pick<BlobPeers, 'alive' | 'isAlive' | 'trackersOf'>;
  readonly calls: Pick<Calls, 'call'>;
  readonly controllers: Controllers;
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
  /** Trackers that are due a full list, which replaces the earlier announcements. */
  readonly #needsFullList = new Set<HostId>();
  /** Trackers whose last announcement from this host was an empty full list. Nothing can have been lost, so they need no repeat. */
  readonly #knownEmpty = new Set<HostId>();
  readonly #announcements: Controller;
  readonly #reviews: Controller;
  /** When the next full lists are due, on the monotonic clock. */
  #fullListDueMs = Number.POSITIVE_INFINITY;
  #isReviewDue = false;

  constructor(deps: LocalBlobIndexDeps) {
    this.#deps = deps;
    this.#reviews = deps.controllers.define({ name: 'blob-trackers', reconcile: (_, signal) => this.#review(signal) });
    this.#announcements = deps.controllers.define({
      name: 'blob-announcements',
      keys: () => [...this.#pending.keys(), ...this.#needsFullList],
      debounceMs: BATCH_MS,
      concurrency: limits.members,
      reconcile: (tracker, signal) => this.#announce(tracker as HostId, signal),
    });
  }

  async start(): Promise<void> {
    for (const { digest, sizeBytes, isComplete, isPinned } of await this.#deps.blobs.list()) {
      if (isComplete) this.#add(digest, sizeBytes, isPinned);
    }
    // Trackers may still have the entries of this host's previous run.
    this.announceAll();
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
    this.#isReviewDue = true;
    this.#reviews.wake();
  }

  /** Announces blobs again to a tracker that restarted and lost its state. */
  trackerRestarted(restarted: HostId): void {
    for (const held of this.#held.values())
      held.announcedTo = held.announcedTo.filter((tracker) => tracker !== restarted);
    this.membersChanged();
  }

  /** Sends each tracker its full list, which repairs any lost announcements. */
  announceAll(delayMs = SETTLE_MS): void {
    this.#fullListDueMs = Math.min(this.#fullListDueMs, this.#deps.clock.monotonicMs() + delayMs);
    this.#reviews.wake();
  }

  #add(digest: Digest, sizeBytes: number, isPinned: boolean): void {
    this.#held.set(digest, { sizeBytes, isPinned, announcedTo: this.#held.get(digest)?.announcedTo ?? [] });
    for (const tracker of this.#deps.peers.trackersOf(digest)) this.#enqueue(tracker, digest, true);
  }

  /** Queues each blob for the trackers that do not know it, or for all its trackers if full lists are due. */
  async #review(signal: AbortSignal) {
    const { peers, clock } = this.#deps;
    const pace = createPacer(clock);
    const isFull = clock.monotonicMs() >= this.#fullListDueMs;
    if (isFull) this.#fullListDueMs = clock.monotonicMs() + Math.max(FULL_LIST_MS, this.size * FULL_LIST_PER_BLOB_MS);
    const blobs = isFull || this.#isReviewDue ? this.#held : [];
    this.#isReviewDue = false;
    for (const [digest, held] of blobs) {
      held.announcedTo = isFull ? [] : held.announcedTo.filter((tracker) => peers.isAlive(tracker));
      for (const tracker of peers.trackersOf(digest))
        if (!held.announcedTo.includes(tracker)) this.#enqueue(tracker, digest, true);
      await pace();
      signal.throwIfAborted();
    }
    for (const tracker of isFull ? peers.alive() : [])
      if (!this.#knownEmpty.has(tracker)) this.#needsFullList.add(tracker);
    for (const tracker of this.#needsFullList) this.#announcements.wake(tracker);
    return { requeueAfterMs: this.#fullListDueMs - clock.monotonicMs() };
  }

  #enqueue(tracker: HostId, digest: Digest, isHeld: boolean): void {
    const changes = this.#pending.get(tracker) ?? { held: new Set(), dropped: new Set() };
    this.#pending.set(tracker, changes);
    (isHeld ? changes.held : changes.dropped).add(digest);
    (isHeld ? changes.dropped : changes.held).delete(digest);
    this.#announcements.wake(tracker);
  }

  async #announce(tracker: HostId, signal: AbortSignal) {
    const isFull = this.#needsFullList.delete(tracker);
    const isConfirmed = await (isFull ? this.#sendFullList(tracker, signal) : this.#sendChanges(tracker, signal));
    if (!this.#deps.peers.isAlive(tracker)) this.#pending.delete(tracker);
    else if (isFull && !isConfirmed) this.#needsFullList.add(tracker);
    if (!this.#pending.has(tracker) && !this.#needsFullList.has(tracker)) return;
    return { requeueAfterMs: isConfirmed ? 0 : RETRY_MS };
  }

  async #sendChanges(tracker: HostId, signal: AbortSignal): Promise<boolean> {
    const changes = this.#pending.get(tracker);
    if (changes === undefined) return true;
    const held = [...changes.held].slice(0, ANNOUNCED_MAX);
    const dropped = [...changes.dropped].slice(0, ANNOUNCED_MAX);
    // Remove them before sending, so that changes during the call are queued again.
    for (const digest of held) changes.held.delete(digest);
    for (const digest of dropped) changes.dropped.delete(digest);
    const isConfirmed = await this.#send(tracker, held, { dropped, isAll: false }, signal);
    if (!isConfirmed)
      for (const digest of [...held, ...dropped]) (this.#held.has(digest) ? changes.held : changes.dropped).add(digest);
    if (changes.held.size + changes.dropped.size === 0) this.#pending.delete(tracker);
    return isConfirmed;
  }

  async #sendFullList(tracker: HostId, signal: AbortSignal): Promise<boolean> {
    const { peers } = this.#deps;
    const held = [...this.#held.keys()].filter((digest) => peers.trackersOf(digest).includes(tracker));
    // A list that does not fit in one call is sent as incremental changes, without `isAll`.
    if (held.length > ANNOUNCED_MAX) return true;
    this.#pending.delete(tracker);
    const isConfirmed = await this.#send(tracker, held, { dropped: [], isAll: true }, signal);
    if (isConfirmed && held.length === 0) this.#knownEmpty.add(tracker);
    return isConfirmed;
  }

  /** Returns whether the tracker confirmed. A failed call may still have arrived, so the blobs are marked as announced either way. */
  async #send(
    tracker: HostId,
    digests: readonly Digest[],
    changes: Pick<RequestOf<typeof announceCall>, 'dropped' | 'isAll'>,
    signal: AbortSignal,
  ): Promise<boolean> {
    const { calls, log } = this.#deps;
    const held = digests.flatMap((digest) => this.#entry(digest) ?? []);
    for (const { digest } of held) this.#markAnnounced(digest, tracker);
    if (held.length > 0) this.#knownEmpty.delete(tracker);
    try {
      await calls.call(tracker, announceCall, { held, ...changes }, { signal });
      return true;
    } catch (error) {
      if (!(error instanceof ShoalError)) throw error;
      log.debug({ tracker, error }, 'could not announce blobs to a tracker; retrying');
      return false;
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
