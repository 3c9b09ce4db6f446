import type { Digest } from '../../../protocol/digest.ts';
import { ShoalError } from '../../../protocol/errors.ts';
import type { HostId } from '../../../protocol/ids.ts';
import type { Clock } from '../../lib/clock.ts';
import type { Log } from '../../lib/log.ts';
import type { Blobs } from '../blobs.ts';
import { ANNOUNCED_MAX, type ImageCalls, type RequestOf } from '../calls.ts';
import type { ImagePeers } from '../image-peers.ts';

const ANNOUNCE_CALL_MS = 3_000;
/** Changes within this time are sent in one announcement. */
const GATHER_MS = 20;
const RETRY_MS = 1_000;
const REVIEWED_AT_ONCE = 100;

interface Held {
  readonly sizeBytes: number;
  isPinned: boolean;
  /** The trackers that this blob was announced to, including announcements still in flight. */
  told: readonly HostId[];
}

/** Changes that have not been announced to a tracker yet. */
interface News {
  readonly held: Set<Digest>;
  readonly dropped: Set<Digest>;
}

export interface HoldingsParts {
  readonly blobs: Pick<Blobs, 'list'>;
  readonly peers: Pick<ImagePeers, 'alive' | 'isAlive' | 'trackersOf'>;
  readonly calls: Pick<ImageCalls, 'call'>;
  readonly clock: Clock;
  readonly log: Log;
}

/**
 * Indexes the complete blobs on this host and announces each one to its tracker and the tracker's successor. Trackers rebuild
 * their state from these announcements whenever membership changes, so blob locations are never persisted.
 */
export class Holdings {
  readonly #parts: HoldingsParts;
  readonly #held = new Map<Digest, Held>();
  readonly #news = new Map<HostId, News>();
  readonly #busy = new Set<HostId>();
  readonly #timers = new Map<HostId, () => void>();
  /** Trackers that are due a full list, which replaces the earlier announcements. */
  readonly #whole = new Set<HostId>();
  /** Trackers whose last announcement from this host was an empty full list. Nothing can have been lost, so they need no repeat. */
  readonly #unconcerned = new Set<HostId>();
  /** Blobs whose trackers have not been recomputed since the last membership change. */
  #review: Digest[] = [];
  #cancelReview: (() => void) | undefined;
  #isStopped = false;

  constructor(parts: HoldingsParts) {
    this.#parts = parts;
  }

  async start(): Promise<void> {
    for (const { digest, sizeBytes, isComplete, isPinned } of await this.#parts.blobs.list()) {
      if (isComplete) this.#hold(digest, sizeBytes, isPinned);
    }
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancelReview?.();
    for (const cancel of this.#timers.values()) cancel();
    this.#timers.clear();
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
    if (!this.#held.has(digest)) this.#hold(digest, sizeBytes, false);
  }

  /** Records that a blob was pinned or unpinned. Does nothing if the blob has been removed. */
  pinned(digest: Digest, isPinned: boolean): void {
    const held = this.#held.get(digest);
    if (held !== undefined && held.isPinned !== isPinned) this.#hold(digest, held.sizeBytes, isPinned);
  }

  removed(digest: Digest): void {
    const held = this.#held.get(digest);
    if (held === undefined) return;
    this.#held.delete(digest);
    for (const tracker of held.told) this.#tell(tracker, digest, false);
  }

  /** Announces blobs to their new trackers after a membership change. */
  membersChanged(): void {
    const { peers } = this.#parts;
    for (const tracker of this.#news.keys()) if (!peers.isAlive(tracker)) this.#news.delete(tracker);
    this.#review = [...this.#held.keys()];
    this.#cancelReview?.();
    this.#reviewSome();
  }

  /** Announces blobs again to a tracker that restarted and lost its state. */
  forgotten(by: HostId): void {
    for (const held of this.#held.values()) held.told = held.told.filter((tracker) => tracker !== by);
    this.membersChanged();
  }

  /** Sends each tracker its full list, which repairs any lost announcements. */
  tellAll(): void {
    for (const held of this.#held.values()) held.told = [];
    for (const tracker of this.#parts.peers.alive()) if (!this.#unconcerned.has(tracker)) this.#whole.add(tracker);
    this.membersChanged();
    for (const tracker of this.#whole) this.#soon(tracker, GATHER_MS);
  }

  #hold(digest: Digest, sizeBytes: number, isPinned: boolean): void {
    this.#held.set(digest, { sizeBytes, isPinned, told: this.#held.get(digest)?.told ?? [] });
    for (const tracker of this.#parts.peers.trackersOf(digest)) this.#tell(tracker, digest, true);
  }

  /** Works in batches, because hashing thousands of blobs against hundreds of members would block the event loop. */
  #reviewSome(): void {
    const { peers, clock } = this.#parts;
    this.#cancelReview = undefined;
    for (const digest of this.#review.splice(-REVIEWED_AT_ONCE)) {
      const held = this.#held.get(digest);
      if (held === undefined) continue;
      held.told = held.told.filter((tracker) => peers.isAlive(tracker));
      for (const tracker of peers.trackersOf(digest))
        if (!held.told.includes(tracker)) this.#tell(tracker, digest, true);
    }
    if (this.#review.length > 0) this.#cancelReview = clock.after(0, () => this.#reviewSome());
  }

  #tell(tracker: HostId, digest: Digest, isHeld: boolean): void {
    if (this.#isStopped) return;
    const news = this.#news.get(tracker) ?? { held: new Set(), dropped: new Set() };
    this.#news.set(tracker, news);
    (isHeld ? news.held : news.dropped).add(digest);
    (isHeld ? news.dropped : news.held).delete(digest);
    this.#soon(tracker, GATHER_MS);
  }

  #soon(tracker: HostId, delayMs: number): void {
    if (this.#isStopped || this.#busy.has(tracker) || this.#timers.has(tracker)) return;
    const cancel = this.#parts.clock.after(delayMs, () => {
      this.#timers.delete(tracker);
      void this.#announce(tracker);
    });
    this.#timers.set(tracker, cancel);
  }

  async #announce(tracker: HostId): Promise<void> {
    if (this.#whole.has(tracker) && this.#review.length === 0) return this.#announceWhole(tracker);
    const news = this.#news.get(tracker);
    if (news === undefined) return;
    const held = [...news.held].slice(0, ANNOUNCED_MAX);
    const dropped = [...news.dropped].slice(0, ANNOUNCED_MAX);
    // Remove them before sending, so that changes during the call are queued again.
    for (const digest of held) news.held.delete(digest);
    for (const digest of dropped) news.dropped.delete(digest);
    const isTold = await this.#send(tracker, held, { dropped, isAll: false });
    if (!isTold)
      for (const digest of [...held, ...dropped]) (this.#held.has(digest) ? news.held : news.dropped).add(digest);
    if (!this.#parts.peers.isAlive(tracker)) this.#news.delete(tracker);
    else if (news.held.size + news.dropped.size > 0) this.#soon(tracker, isTold ? 0 : RETRY_MS);
    else this.#news.delete(tracker);
  }

  async #announceWhole(tracker: HostId): Promise<void> {
    this.#whole.delete(tracker);
    const { peers } = this.#parts;
    const held = [...this.#held.keys()].filter((digest) => peers.trackersOf(digest).includes(tracker));
    // A list that does not fit in one call is sent as incremental changes, without `isAll`.
    if (held.length > ANNOUNCED_MAX) return this.#soon(tracker, 0);
    this.#news.delete(tracker);
    const isTold = await this.#send(tracker, held, { dropped: [], isAll: true });
    if (isTold && held.length === 0) this.#unconcerned.add(tracker);
    if (!isTold && peers.isAlive(tracker)) this.#whole.add(tracker);
    if (this.#news.has(tracker) || this.#whole.has(tracker)) this.#soon(tracker, isTold ? 0 : RETRY_MS);
  }

  /** Returns whether the tracker confirmed. A failed call may still have arrived, so the blobs are marked as announced either way. */
  async #send(
    tracker: HostId,
    digests: readonly Digest[],
    news: Pick<RequestOf<'images.announce'>, 'dropped' | 'isAll'>,
  ): Promise<boolean> {
    const { calls, log } = this.#parts;
    const held = digests.flatMap((digest) => this.#entry(digest) ?? []);
    for (const { digest } of held) this.#noteTold(digest, tracker);
    if (held.length > 0) this.#unconcerned.delete(tracker);
    this.#busy.add(tracker);
    try {
      await calls.call(tracker, 'images.announce', { held, ...news }, { timeoutMs: ANNOUNCE_CALL_MS });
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

  #noteTold(digest: Digest, tracker: HostId): void {
    const held = this.#held.get(digest);
    if (held !== undefined && !held.told.includes(tracker)) held.told = [...held.told, tracker];
  }
}
