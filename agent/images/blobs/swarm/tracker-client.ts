import { isErrorCode, ShoalError } from '../../../../protocol/errors.ts';
import type { HostId } from '../../../../protocol/ids.ts';
import { type Detail, fromDetail } from '../../../../protocol/messages/message.ts';
import type { Clock } from '../../../foundation/lib/clock.ts';
import type { Log } from '../../../foundation/lib/log.ts';
import type { Calls } from '../../../foundation/mesh/calls.ts';
import type { RequestOf } from '../../../foundation/mesh/define-call.ts';
import { joinCall, leaveCall, SKIPPED_TRACKERS_MAX } from '../blob-calls.ts';
import type { BlobPeers } from '../blob-peers.ts';
import { REJOIN_MS } from '../core/swarm/limits.ts';
import type { Download } from './download.ts';

/** The maximum number of join calls in flight for one blob and tracker. */
const JOINS_MAX = 4;
/** How long readers wait for the tracker's first response, which may say that the blob is unavailable. */
const OPEN_MS = 2_000;
/** How long a new holder may take to announce a blob to its tracker. */
const ANNOUNCED_MS = 3_000;

export interface TrackerClientDeps {
  readonly peers: BlobPeers;
  readonly calls: Pick<Calls, 'call'>;
  readonly clock: Clock;
  readonly log: Log;
  /** Whether the download is still active. */
  readonly isActive: (download: Download) => boolean;
  /** Called with the peers that a tracker returned. */
  readonly onPeers: (download: Download, peers: readonly HostId[]) => void;
  /** Called when the tracker reports that the blob is unavailable. */
  readonly onRefused: (download: Download, error: ShoalError) => void;
}

/** Reports this host's downloads to their trackers and gets peers from them. */
export class TrackerClient {
  readonly #deps: TrackerClientDeps;
  #isStopped = false;

  constructor(deps: TrackerClientDeps) {
    this.#deps = deps;
  }

  stop(): void {
    this.#isStopped = true;
  }

  /** Starts joining the blob's tracker periodically, until the download completes or is cancelled. */
  begin(download: Download): void {
    if (!download.isOpen || download.stopJoining !== undefined) return;
    const stopOpening = this.#deps.clock.after(OPEN_MS, () => download.opened.resolve());
    // Set this first, because joining this host's own tracker can call `begin` again synchronously.
    download.stopJoining = () => {
      download.cancelNextJoin?.();
      stopOpening();
    };
    void this.join(download);
  }

  /** Joins immediately if the blob has a different tracker now. */
  follow(download: Download): void {
    if (this.#trackerOf(download) !== download.tracker) void this.join(download);
  }

  /** Joins the blob's tracker, passes on the peers that it returns, and schedules the next join. */
  async join(download: Download): Promise<void> {
    if (!this.#deps.peers.canShare()) return;
    this.#joinAgain(download, download.rejoinMs);
    const { calls, log, isActive, onPeers } = this.#deps;
    const { origin } = download;
    const { digest, sizeBytes } = download.blob;
    const tracker = this.#trackerOf(download);
    const waiting = download.joins.get(tracker) ?? 0;
    if (waiting >= JOINS_MAX) return;
    download.joins.set(tracker, waiting + 1);
    const have = Buffer.from(download.have.bits).toString('base64');
    // `origin` is left out if this host only fetches for others, so that the tracker does not count it as needing the blob.
    const passedOver = [...download.fullTrackers];
    const relayed = this.#deps.peers.relayed();
    const request = {
      digest,
      sizeBytes,
      have,
      passedOver,
      ...(relayed.length > 0 && { relayed }),
      ...(origin === undefined || !download.isOwn ? {} : { origin }),
    };
    try {
      const reply = await calls.call(tracker, joinCall, request);
      if (this.#isStopped || !isActive(download)) return;
      if (reply.failure !== undefined) {
        // Ignore a failure from a tracker that has been replaced or skipped since the call.
        if (tracker === this.#trackerOf(download)) this.#refused(download, tracker, reply.failure);
        return;
      }
      this.#switchTracker(download, tracker);
      this.#joinAgain(download, reply.rejoinMs ?? REJOIN_MS);
      onPeers(download, reply.peers);
    } catch (error) {
      if (!(error instanceof ShoalError)) throw error;
      log.debug({ tracker, digest, error }, 'the tracker of the blob did not respond');
      // Retry soon, because the tracker may have restarted and lost its list of peers.
      this.#joinAgain(download, REJOIN_MS);
      if (error.code === 'host-unreachable') await this.#joinSuccessor(download, tracker, request);
    } finally {
      download.joins.set(tracker, (download.joins.get(tracker) ?? 1) - 1);
    }
    download.opened.resolve();
  }

  /**
   * Asks the tracker's successor for peers, because a live tracker may be unreachable from this host only. The successor knows the
   * holders too. It fetches from the upstream only if this host makes no progress, and it expires this host without a leave call.
   */
  async #joinSuccessor(download: Download, tracker: HostId, request: RequestOf<typeof joinCall>): Promise<void> {
    const { peers, calls, log, isActive, onPeers } = this.#deps;
    const { digest } = download.blob;
    const successor = peers
      .trackersOf(digest)
      .find((hostId) => hostId !== tracker && !download.fullTrackers.includes(hostId));
    if (successor === undefined || this.#isStopped || !isActive(download) || tracker !== this.#trackerOf(download))
      return;
    try {
      const reply = await calls.call(successor, joinCall, request);
      if (!this.#isStopped && isActive(download)) onPeers(download, reply.peers);
    } catch (error) {
      if (!(error instanceof ShoalError)) throw error;
      log.debug({ successor, digest, error }, "the tracker's successor did not respond");
    }
  }

  #joinAgain(download: Download, rejoinMs: number): void {
    download.cancelNextJoin?.();
    if (this.#isStopped || !this.#deps.isActive(download)) return;
    download.rejoinMs = rejoinMs;
    download.cancelNextJoin = this.#deps.clock.after(rejoinMs, () => void this.join(download));
  }

  /** Notifies the tracker that a download was cancelled. Completed downloads are announced by `LocalBlobIndex` instead. */
  leave(download: Download): void {
    if (!this.#isStopped && !this.#deps.isActive(download))
      this.#leaveTracker(download, download.tracker ?? this.#trackerOf(download));
  }

  /** Records the current tracker and leaves the previous one. A temporary tracker would otherwise keep fetching after the original is back. */
  #switchTracker(download: Download, tracker: HostId): void {
    // The response arrived after the tracker changed.
    if (tracker !== this.#trackerOf(download)) {
      this.#leaveTracker(download, tracker);
      return;
    }
    const before = download.tracker;
    download.tracker = tracker;
    if (before !== undefined && before !== tracker) this.#leaveTracker(download, before);
  }

  #leaveTracker({ blob: { digest } }: Download, tracker: HostId): void {
    const { calls, log } = this.#deps;
    calls
      .call(tracker, leaveCall, { digest })
      .catch((error: unknown) => log.debug({ digest, error }, 'could not leave the tracker; the entry will expire'));
  }

  /** Handles a failure from the tracker. If its disk is full, it cannot fetch the blob, so the next member in rank is tried. */
  #refused(download: Download, tracker: HostId, { code, ...detail }: { readonly code: string } & Detail): void {
    // The blob has just been pushed again, and the tracker still remembers that the bucket could not provide it.
    const hasNewHolder = this.#deps.clock.monotonicMs() - download.holderNamedAtMs < ANNOUNCED_MS;
    if (hasNewHolder && code !== 'not-stored') return;
    download.fullTrackers = [...download.fullTrackers, tracker];
    const isTrackerFull = code === 'not-stored' && tracker !== this.#deps.peers.hostId;
    if (isTrackerFull && download.fullTrackers.length <= SKIPPED_TRACKERS_MAX) void this.join(download);
    else this.#deps.onRefused(download, new ShoalError(isErrorCode(code) ? code : 'internal', fromDetail(detail)));
  }

  #trackerOf({ blob: { digest }, fullTrackers }: Download): HostId {
    return this.#deps.peers.trackerOf(digest, fullTrackers);
  }
}
