import { isErrorCode, ShoalError } from '../../../protocol/errors.ts';
import type { HostId } from '../../../protocol/ids.ts';
import { type Detail, fromDetail } from '../../../protocol/messages/message.ts';
import type { Clock } from '../../lib/clock.ts';
import type { Log } from '../../lib/log.ts';
import { type ImageCalls, PASSED_OVER_MAX, type RequestOf } from '../calls.ts';
import { REJOIN_MS } from '../core/swarm/limits.ts';
import type { ImagePeers } from '../image-peers.ts';
import type { Want } from './want.ts';

/** The tracker may also be seeding the first copy of every piece, so its responses can take seconds on slow links. */
const JOIN_CALL_MS = 15_000;
/** The maximum number of join calls in flight for one blob and tracker. */
const JOINS_MAX = 4;
/** How long readers wait for the tracker's first response, which may say that the blob is unavailable. */
const OPEN_MS = 2_000;
const LEAVE_CALL_MS = 2_000;

export interface JoiningParts {
  readonly peers: ImagePeers;
  readonly calls: Pick<ImageCalls, 'call'>;
  readonly clock: Clock;
  readonly log: Log;
  /** Whether the download is still active. */
  readonly isWanted: (want: Want) => boolean;
  /** Called with the peers that a tracker returned. */
  readonly onPeers: (want: Want, peers: readonly HostId[]) => void;
  /** Called when the tracker reports that the blob is unavailable. */
  readonly onRefused: (want: Want, error: ShoalError) => void;
}

/** Reports this host's downloads to their trackers and gets peers from them. */
export class Joining {
  readonly #parts: JoiningParts;
  #isStopped = false;

  constructor(parts: JoiningParts) {
    this.#parts = parts;
  }

  stop(): void {
    this.#isStopped = true;
  }

  /** Starts joining the blob's tracker periodically, until the download completes or is cancelled. */
  begin(want: Want): void {
    if (!want.isOpen || want.stopJoining !== undefined) return;
    const stopOpening = this.#parts.clock.after(OPEN_MS, () => want.opened.resolve());
    // Set this first, because joining this host's own tracker can call `begin` again synchronously.
    want.stopJoining = () => {
      want.cancelNextJoin?.();
      stopOpening();
    };
    void this.join(want);
  }

  /** Joins immediately if the blob has a different tracker now. */
  follow(want: Want): void {
    if (this.#trackerOf(want) !== want.tracker) void this.join(want);
  }

  /** Joins the blob's tracker, passes on the peers that it returns, and schedules the next join. */
  async join(want: Want): Promise<void> {
    this.#joinAgain(want, want.rejoinMs);
    const { calls, log, isWanted, onPeers } = this.#parts;
    const { origin } = want;
    const { digest, sizeBytes } = want.blob;
    const tracker = this.#trackerOf(want);
    const waiting = want.joins.get(tracker) ?? 0;
    if (waiting >= JOINS_MAX) return;
    want.joins.set(tracker, waiting + 1);
    const have = Buffer.from(want.have.bits).toString('base64');
    // `origin` is left out if this host only fetches for others, so that the tracker does not count it as needing the blob.
    const passedOver = [...want.fullTrackers];
    const request = { digest, sizeBytes, have, passedOver, ...(origin === undefined || !want.isOwn ? {} : { origin }) };
    try {
      const reply = await calls.call(tracker, 'images.join', request, { timeoutMs: JOIN_CALL_MS });
      if (this.#isStopped || !isWanted(want)) return;
      if (reply.failure !== undefined) {
        // Ignore a failure from a tracker that has been replaced or skipped since the call.
        if (tracker === this.#trackerOf(want)) this.#refused(want, tracker, reply.failure);
        return;
      }
      this.#settle(want, tracker);
      this.#joinAgain(want, reply.rejoinMs ?? REJOIN_MS);
      onPeers(want, reply.peers);
    } catch (error) {
      if (!(error instanceof ShoalError)) throw error;
      log.debug({ tracker, digest, error }, 'the tracker of the blob did not respond');
      // Retry soon, because the tracker may have restarted and lost its list of peers.
      this.#joinAgain(want, REJOIN_MS);
      if (error.code === 'host-unreachable') await this.#joinHeir(want, tracker, request);
    } finally {
      want.joins.set(tracker, (want.joins.get(tracker) ?? 1) - 1);
    }
    want.opened.resolve();
  }

  /**
   * Asks the tracker's successor for peers, because a live tracker may be unreachable from this host only. The successor knows the
   * holders too. It fetches from the upstream only if this host makes no progress, and it expires this host without a leave call.
   */
  async #joinHeir(want: Want, tracker: HostId, request: RequestOf<'images.join'>): Promise<void> {
    const { peers, calls, log, isWanted, onPeers } = this.#parts;
    const { digest } = want.blob;
    const heir = peers.trackersOf(digest).find((hostId) => hostId !== tracker && !want.fullTrackers.includes(hostId));
    if (heir === undefined || this.#isStopped || !isWanted(want) || tracker !== this.#trackerOf(want)) return;
    try {
      const reply = await calls.call(heir, 'images.join', request, { timeoutMs: JOIN_CALL_MS });
      if (!this.#isStopped && isWanted(want)) onPeers(want, reply.peers);
    } catch (error) {
      if (!(error instanceof ShoalError)) throw error;
      log.debug({ successor, digest, error }, "the tracker's successor did not respond");
    }
  }

  #joinAgain(want: Want, rejoinMs: number): void {
    want.cancelNextJoin?.();
    if (this.#isStopped || !this.#parts.isWanted(want)) return;
    want.rejoinMs = rejoinMs;
    want.cancelNextJoin = this.#parts.clock.after(rejoinMs, () => void this.join(want));
  }

  /** Notifies the tracker that a download was cancelled. Completed downloads are announced by `LocalBlobIndex` instead. */
  leave(want: Want): void {
    if (!this.#isStopped && !this.#parts.isWanted(want))
      this.#leaveTracker(want, want.tracker ?? this.#trackerOf(want));
  }

  /** Records the current tracker and leaves the previous one. A temporary tracker would otherwise keep fetching after the original is back. */
  #settle(want: Want, tracker: HostId): void {
    // The response arrived after the tracker changed.
    if (tracker !== this.#trackerOf(want)) {
      this.#leaveTracker(want, tracker);
      return;
    }
    const before = want.tracker;
    want.tracker = tracker;
    if (before !== undefined && before !== tracker) this.#leaveTracker(want, before);
  }

  #leaveTracker({ blob: { digest } }: Want, tracker: HostId): void {
    const { calls, log } = this.#parts;
    calls
      .call(tracker, 'images.leave', { digest }, { timeoutMs: LEAVE_CALL_MS })
      .catch((error: unknown) => log.debug({ digest, error }, 'could not leave the tracker; the entry will expire'));
  }

  /** Handles a failure from the tracker. If its disk is full, it cannot fetch the blob, so the next member in rank is tried. */
  #refused(want: Want, tracker: HostId, { code, ...detail }: { readonly code: string } & Detail): void {
    want.fullTrackers = [...want.fullTrackers, tracker];
    const isTrackersOwn = code === 'not-stored' && tracker !== this.#parts.peers.hostId;
    if (isTrackersOwn && want.fullTrackers.length <= PASSED_OVER_MAX) void this.join(want);
    else this.#parts.onRefused(want, new ShoalError(isErrorCode(code) ? code : 'internal', fromDetail(detail)));
  }

  #trackerOf({ blob: { digest }, fullTrackers }: Want): HostId {
    return this.#parts.peers.trackerOf(digest, fullTrackers);
  }
}
