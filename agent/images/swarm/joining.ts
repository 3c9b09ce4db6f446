import { isErrorCode, ShoalError } from '../../../protocol/errors.ts';
import type { HostId } from '../../../protocol/ids.ts';
import { type Detail, fromDetail } from '../../../protocol/messages/message.ts';
import type { Clock } from '../../lib/clock.ts';
import type { Log } from '../../lib/log.ts';
import { type ImageCalls, PASSED_OVER_MAX, type RequestOf } from '../calls.ts';
import { REJOIN_MS } from '../core/swarm/limits.ts';
import type { ImagePeers } from '../image-peers.ts';
import type { Want } from './want.ts';

/** The tracker may be the one that sends the first copies of all pieces, so on slow cables its answers take seconds. */
const JOIN_CALL_MS = 15_000;
/** Joins of one blob that wait for an answer of one tracker. */
const JOINS_MAX = 4;
/** Readers of the blob wait this long for a tracker that may say that nobody can give it. */
const OPEN_MS = 2_000;
const LEAVE_CALL_MS = 2_000;

export interface JoiningParts {
  readonly peers: ImagePeers;
  readonly calls: Pick<ImageCalls, 'call'>;
  readonly clock: Clock;
  readonly log: Log;
  /** Whether this is still what is wanted. */
  readonly isWanted: (want: Want) => boolean;
  /** Members to exchange it with. */
  readonly onPeers: (want: Want, peers: readonly HostId[]) => void;
  /** Nobody can give it. */
  readonly onRefused: (want: Want, error: ShoalError) => void;
}

/** Keeps the trackers of wanted blobs informed, and learns from them whom to exchange with. */
export class Joining {
  readonly #parts: JoiningParts;
  #isStopped = false;

  constructor(parts: JoiningParts) {
    this.#parts = parts;
  }

  stop(): void {
    this.#isStopped = true;
  }

  /** From now on its tracker knows that it is wanted here, until it is whole or given up. */
  begin(want: Want): void {
    if (!want.isOpen || want.stopJoining !== undefined) return;
    const stopOpening = this.#parts.clock.after(OPEN_MS, () => want.opened.resolve());
    // First: joining at this host's own tracker may come back to here at once.
    want.stopJoining = () => {
      want.cancelNextJoin?.();
      stopOpening();
    };
    void this.join(want);
  }

  /** Joins at once when another member is in charge now. */
  follow(want: Want): void {
    if (this.#trackerOf(want) !== want.tracker) void this.join(want);
  }

  /** Says to the blob's tracker that it is wanted here, now and as often as it asks for, and takes the members it names as peers. */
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
    // A host that only fetches for others does not count as one that wants it.
    const passedOver = [...want.fullTrackers];
    const request = { digest, sizeBytes, have, passedOver, ...(origin === undefined || !want.isOwn ? {} : { origin }) };
    try {
      const reply = await calls.call(tracker, 'images.join', request, { timeoutMs: JOIN_CALL_MS });
      if (this.#isStopped || !isWanted(want)) return;
      if (reply.failure !== undefined) {
        // Once another one is in charge, or this one is passed over, what it says counts no more.
        if (tracker === this.#trackerOf(want)) this.#refused(want, tracker, reply.failure);
        return;
      }
      this.#settle(want, tracker);
      this.#joinAgain(want, reply.rejoinMs ?? REJOIN_MS);
      onPeers(want, reply.peers);
    } catch (error) {
      if (!(error instanceof ShoalError)) throw error;
      log.debug({ tracker, digest, error }, 'the tracker of a blob did not answer');
      // It may have started anew, and not know who takes part.
      this.#joinAgain(want, REJOIN_MS);
      if (error.code === 'host-unreachable') await this.#joinHeir(want, tracker, request);
    } finally {
      want.joins.set(tracker, (want.joins.get(tracker) ?? 1) - 1);
    }
    want.opened.resolve();
  }

  /**
   * A tracker may be alive for all and out of this host's reach. Its heir knows the holders too; it sees that it is not in charge, and
   * fetches only when this host gets nowhere. It forgets this host by itself.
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
      log.debug({ heir, digest, error }, 'the heir of a tracker did not answer');
    }
  }

  #joinAgain(want: Want, rejoinMs: number): void {
    want.cancelNextJoin?.();
    if (this.#isStopped || !this.#parts.isWanted(want)) return;
    want.rejoinMs = rejoinMs;
    want.cancelNextJoin = this.#parts.clock.after(rejoinMs, () => void this.join(want));
  }

  /** Given up: the tracker need not count on this host. That it has the whole is told by `Holdings`. */
  leave(want: Want): void {
    if (!this.#isStopped && !this.#parts.isWanted(want))
      this.#leaveTracker(want, want.tracker ?? this.#trackerOf(want));
  }

  /** A tracker that was in charge while another was away would go on fetching for those who are with that one again. */
  #settle(want: Want, tracker: HostId): void {
    // Its answer came late: another is in charge by now.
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
      .catch((error: unknown) => log.debug({ digest, error }, 'the tracker was not told; it forgets by itself'));
  }

  /** A tracker that can't store a blob can't fetch it for others either: the next in line does. */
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
