import type { Digest } from '../../../protocol/digest.ts';
import { ShoalError } from '../../../protocol/errors.ts';
import type { HostId } from '../../../protocol/ids.ts';
import { msg, toDetail } from '../../../protocol/messages/message.ts';
import type { Clock } from '../../lib/clock.ts';
import type { Log } from '../../lib/log.ts';
import { Limiter } from '../../runtime/limiter.ts';
import type { Blobs } from '../blobs.ts';
import type { ImageCalls, ReplyOf, RequestOf } from '../calls.ts';
import type { OriginFailure, TrackerEffect, TrackerEvent } from '../core/swarm/events.ts';
import { SWARM_TICK_MS } from '../core/swarm/limits.ts';
import { createTracker, isTrackerIdle, stepTracker } from '../core/swarm/tracker.ts';
import type { ImagePeers } from '../image-peers.ts';
import type { Origins } from './origins.ts';
import { FALSE_ORIGIN, type Swarm } from './swarm.ts';
import { Ticks } from './ticks.ts';

/** The maximum number of concurrent upstream downloads on this host. Further ones are queued. */
const FETCHES_MAX = 16;
/** Single-piece downloads have their own queue, because Docker needs an image's config before anything else. */
const SMALL_FETCHES_MAX = 8;

export interface TrackingParts {
  readonly blobs: Blobs;
  readonly peers: ImagePeers;
  readonly calls: ImageCalls;
  readonly origins: Origins;
  readonly swarm: Pick<Swarm, 'want' | 'originPiece'>;
  readonly clock: Clock;
  readonly log: Log;
}

/** Acts as the tracker for the blobs that this member is the steward of, and downloads them from the upstream for the whole mesh. */
export class Tracking {
  readonly #parts: TrackingParts;
  readonly #tracker;
  readonly #fetching = new Limiter(FETCHES_MAX);
  readonly #fetchingSmall = new Limiter(SMALL_FETCHES_MAX);
  readonly #leases = new Map<Digest, AbortController>();
  readonly #ticks: Ticks;

  constructor(parts: TrackingParts) {
    this.#parts = parts;
    this.#tracker = createTracker({ self: parts.peers.hostId });
    const { calls } = parts;
    calls.handle('images.join', async (from, request) => this.#join(from, request));
    calls.handle('images.leave', async (from, { digest }) => {
      this.#step({ type: 'leave', from, digest });
      return {};
    });
    calls.handle('images.announce', async (from, { held, dropped, isAll }) => {
      this.#step({ type: 'announced', from, zone: parts.peers.zoneOf(from), held, dropped, isAll });
      return {};
    });
    calls.handle('images.locate', async (_from, { digests }) => ({ blobs: digests.flatMap((d) => this.#locate(d)) }));
    this.#ticks = new Ticks({
      clock: parts.clock,
      periodMs: SWARM_TICK_MS,
      isActive: () => !isTrackerIdle(this.#tracker),
      onTick: () => this.#step({ type: 'tick' }),
    });
  }

  stop(): void {
    this.#ticks.stop();
    for (const lease of this.#leases.values()) lease.abort(new ShoalError('not-ready', msg('images.agent-stopping')));
    this.#leases.clear();
  }

  gone(peer: HostId): void {
    this.#step({ type: 'gone', peer });
  }

  membersChanged(): void {
    this.#step({ type: 'members-changed' });
  }

  #locate(digest: Digest): ReplyOf<'images.locate'>['blobs'] {
    const held = [...(this.#tracker.holders.get(digest) ?? [])];
    const [first] = held;
    if (first === undefined) return [];
    const holders = held.map(([hostId, { isPinned }]) => ({ hostId, isPinned }));
    return [{ digest, sizeBytes: first[1].sizeBytes, holders }];
  }

  #join(from: HostId, request: RequestOf<'images.join'>): ReplyOf<'images.join'> {
    const { digest, sizeBytes, have, origin, passedOver } = request;
    const { peers } = this.#parts;
    const zone = peers.zoneOf(from);
    const inCharge = passedOver === undefined ? peers.hostId : peers.trackerOf(digest, passedOver);
    const effects = this.#step({
      type: 'join',
      from,
      zone,
      digest,
      sizeBytes,
      have: Buffer.from(have, 'base64'),
      origin,
      inCharge: inCharge === peers.hostId ? undefined : inCharge,
    });
    const joined = effects.find((effect) => effect.type === 'joined');
    if (joined === undefined) return { peers: [] };
    const { rejoinMs, failure } = joined;
    return { peers: [...joined.peers], rejoinMs, ...(failure === undefined ? {} : { failure: { ...failure } }) };
  }

  #step(event: TrackerEvent): readonly TrackerEffect[] {
    const { clock } = this.#parts;
    const effects = stepTracker(this.#tracker, event, { nowMs: clock.monotonicMs(), rng: () => clock.random() });
    this.#ticks.wake();
    for (const effect of effects) {
      if (effect.type === 'fetch-origin') void this.#fetchOrigin(effect);
      if (effect.type === 'cancel-origin') this.#leases.get(effect.digest)?.abort(unwanted());
    }
    return effects;
  }

  async #fetchOrigin(effect: Extract<TrackerEffect, { type: 'fetch-origin' }>): Promise<void> {
    const { digest } = effect;
    const lease = new AbortController();
    this.#leases.set(digest, lease);
    try {
      const { whole } = await this.#bringFromOrigin(effect, lease.signal);
      this.#step({ type: 'origin-ended', digest, failure: undefined });
      // Keep the blob open until it is complete, because peers need the pieces that only this host has.
      await whole;
    } catch (error) {
      // The tracker cancelled this fetch and expects no result. It may have started another one since.
      if (lease.signal.aborted) return;
      const failure = this.#failureOf(digest, error);
      this.#step({ type: failure.code === FALSE_ORIGIN ? 'origin-mismatch' : 'origin-ended', digest, failure });
    } finally {
      if (this.#leases.get(digest) === lease) this.#leases.delete(digest);
      lease.abort(unwanted());
    }
  }

  /** Resolves when the upstream has sent the requested pieces. `completed` resolves when the whole blob is on this host. */
  async #bringFromOrigin(
    { digest, sizeBytes, origin, pieces }: Extract<TrackerEffect, { type: 'fetch-origin' }>,
    signal: AbortSignal,
  ): Promise<{ readonly whole: Promise<void> }> {
    const { blobs, origins, swarm } = this.#parts;
    const { access, name } = origins.of(origin);
    const fetching = swarm.want({ digest, sizeBytes, isLease: true }, signal);
    await fetching.opened;
    const onPiece = (piece: number, sha256: string) => {
      swarm.originPiece(digest, piece, sha256);
      this.#step({ type: 'origin-piece', digest, piece });
    };
    const request = { digest, sizeBytes, access, repository: name.repository, pieces: [...pieces] };
    await (pieces.length === 1 ? this.#fetchingSmall : this.#fetching).run(async () => {
      // The fetch may have been cancelled while it was queued.
      signal.throwIfAborted();
      await blobs.fetchOrigin(request, onPiece, signal);
    });
    return { whole: fetching.done };
  }

  #failureOf(digest: Digest, error: unknown): OriginFailure {
    if (!(error instanceof ShoalError)) throw error;
    this.#parts.log.debug({ digest, error }, 'could not fetch a blob from the upstream registry');
    return { code: error.code, ...toDetail(error.codedMessage, 2_048) };
  }
}

const unwanted = (): ShoalError => new ShoalError('cancelled', msg('images.download-cancelled'));
