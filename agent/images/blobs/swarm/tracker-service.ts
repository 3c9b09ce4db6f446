import type { Digest } from '../../../../protocol/digest.ts';
import { ShoalError } from '../../../../protocol/errors.ts';
import type { HostId } from '../../../../protocol/ids.ts';
import { cacheNamespace, parseCachedName } from '../../../../protocol/images/upstream-cache.ts';
import { msg, toDetail } from '../../../../protocol/messages/message.ts';
import type { Clock } from '../../../foundation/lib/clock.ts';
import { Limiter } from '../../../foundation/lib/limiter.ts';
import type { Log } from '../../../foundation/lib/log.ts';
import type { Calls } from '../../../foundation/mesh/calls.ts';
import type { RequestOf, ResponseOf } from '../../../foundation/mesh/define-call.ts';
import { announceCall, joinCall, leaveCall, locateCall } from '../blob-calls.ts';
import type { BlobPeers } from '../blob-peers.ts';
import { type BlobBucket, type BlobOrigin, BUCKET_ORIGIN } from '../blob-references.ts';
import type { Blobs } from '../blobs.ts';
import type { OriginFailure, TrackerEffect, TrackerEvent } from '../core/swarm/events.ts';
import { SWARM_TICK_MS } from '../core/swarm/limits.ts';
import { createTracker, isTrackerIdle, stepTracker } from '../core/swarm/tracker.ts';
import { type Swarm, UPSTREAM_MISMATCH } from './swarm.ts';
import { Ticker } from './ticker.ts';

/** The maximum number of concurrent upstream downloads on this host. Further ones are queued, and teams take turns. */
const FETCHES_MAX = 16;
/** Single-piece downloads have their own queue, because Docker needs an image's config before anything else. */
const SMALL_FETCHES_MAX = 8;

export interface TrackerServiceDeps {
  readonly blobs: Blobs;
  readonly peers: BlobPeers;
  readonly calls: Calls;
  /** Returns the registry that an upstream repository is fetched from, and its name there. */
  readonly originOf: (repository: string) => BlobOrigin;
  readonly blobBucket: () => Pick<BlobBucket, 'originOf'>;
  readonly swarm: Pick<Swarm, 'download' | 'originPiece'>;
  readonly clock: Clock;
  readonly log: Log;
}

/** Acts as the tracker for the blobs that this member is the steward of, and downloads them from the upstream for the whole mesh. */
export class TrackerService {
  readonly #deps: TrackerServiceDeps;
  readonly #tracker;
  readonly #fetching = new Limiter(FETCHES_MAX);
  readonly #fetchingSmall = new Limiter(SMALL_FETCHES_MAX);
  readonly #originFetches = new Map<Digest, AbortController>();
  readonly #ticker: Ticker;

  constructor(deps: TrackerServiceDeps) {
    this.#deps = deps;
    this.#tracker = createTracker({ self: deps.peers.hostId });
    const { calls } = deps;
    calls.serve(joinCall, async (request, { from }) => this.#join(from, request));
    calls.serve(leaveCall, async ({ digest }, { from }) => {
      this.#step({ type: 'leave', from, digest });
      return {};
    });
    calls.serve(announceCall, async ({ held, dropped, isAll }, { from }) => {
      this.#step({ type: 'announced', from, zone: deps.peers.zoneOf(from), held, dropped, isAll });
      return {};
    });
    calls.serve(locateCall, async ({ digests }) => ({ blobs: digests.flatMap((d) => this.#locate(d)) }));
    this.#ticker = new Ticker({
      clock: deps.clock,
      periodMs: SWARM_TICK_MS,
      isActive: () => !isTrackerIdle(this.#tracker),
      onTick: () => this.#step({ type: 'tick' }),
    });
  }

  stop(): void {
    this.#ticker.stop();
    for (const cancel of this.#originFetches.values())
      cancel.abort(new ShoalError('not-ready', msg('images.agent-stopping')));
    this.#originFetches.clear();
  }

  gone(peer: HostId): void {
    this.#step({ type: 'gone', peer });
  }

  membersChanged(): void {
    this.#step({ type: 'members-changed' });
  }

  #locate(digest: Digest): ResponseOf<typeof locateCall>['blobs'] {
    const held = [...(this.#tracker.holders.get(digest) ?? [])];
    const [first] = held;
    if (first === undefined) return [];
    const holders = held.map(([hostId, { isPinned }]) => ({ hostId, isPinned }));
    return [{ digest, sizeBytes: first[1].sizeBytes, holders }];
  }

  #join(from: HostId, request: RequestOf<typeof joinCall>): ResponseOf<typeof joinCall> {
    const { digest, sizeBytes, have, origin, passedOver, relayed } = request;
    const { peers } = this.#deps;
    const zone = peers.zoneOf(from);
    const inCharge = peers.trackerOf(digest, passedOver);
    const effects = this.#step({
      type: 'join',
      from,
      zone,
      digest,
      sizeBytes,
      have: Buffer.from(have, 'base64'),
      origin,
      relayed,
      inCharge: inCharge === peers.hostId ? undefined : inCharge,
    });
    const joined = effects.find((effect) => effect.type === 'joined');
    if (joined === undefined) return { peers: [] };
    const { rejoinMs, failure } = joined;
    return { peers: [...joined.peers], rejoinMs, ...(failure === undefined ? {} : { failure: { ...failure } }) };
  }

  #step(event: TrackerEvent): readonly TrackerEffect[] {
    const { clock } = this.#deps;
    const effects = stepTracker(this.#tracker, event, { nowMs: clock.monotonicMs(), rng: () => clock.random() });
    this.#ticker.wake();
    for (const effect of effects) {
      if (effect.type === 'fetch-origin') void this.#fetchOrigin(effect);
      if (effect.type === 'cancel-origin') this.#originFetches.get(effect.digest)?.abort(cancelled());
    }
    return effects;
  }

  async #fetchOrigin(effect: Extract<TrackerEffect, { type: 'fetch-origin' }>): Promise<void> {
    const { digest } = effect;
    const cancel = new AbortController();
    this.#originFetches.set(digest, cancel);
    let source: BlobOrigin | undefined;
    try {
      const { originOf, blobBucket } = this.#deps;
      source = effect.origin === BUCKET_ORIGIN ? await blobBucket().originOf(digest) : originOf(effect.origin);
      const { completed } = await this.#downloadFromOrigin(effect, source, cancel.signal);
      this.#step({ type: 'origin-ended', digest, failure: undefined });
      // Keep the blob open until it is complete, because peers need the pieces that only this host has.
      await completed;
    } catch (error) {
      // The tracker cancelled this fetch and expects no result. It may have started another one since.
      if (cancel.signal.aborted) return;
      const failure = this.#failureOf(digest, error, source);
      this.#step({ type: failure.code === UPSTREAM_MISMATCH ? 'origin-mismatch' : 'origin-ended', digest, failure });
    } finally {
      if (this.#originFetches.get(digest) === cancel) this.#originFetches.delete(digest);
      cancel.abort(cancelled());
    }
  }

  /** Resolves when the upstream has sent the requested pieces. `completed` resolves when the whole blob is on this host. */
  async #downloadFromOrigin(
    { digest, sizeBytes, origin, pieces }: Extract<TrackerEffect, { type: 'fetch-origin' }>,
    { access, name }: BlobOrigin,
    signal: AbortSignal,
  ): Promise<{ readonly completed: Promise<void> }> {
    const { blobs, swarm } = this.#deps;
    const download = swarm.download({ digest, sizeBytes, repository: origin, isForOthers: true }, signal);
    await download.opened;
    const onPiece = (piece: number, sha256: string) => {
      swarm.originPiece(digest, piece, sha256);
      this.#step({ type: 'origin-piece', digest, piece });
    };
    const request = { digest, sizeBytes, access, repository: name.repository, pieces: [...pieces] };
    const cached = parseCachedName(origin);
    await (pieces.length === 1 ? this.#fetchingSmall : this.#fetching).run(async () => {
      // The fetch may have been cancelled while it was queued.
      signal.throwIfAborted();
      await blobs.fetchOrigin(request, onPiece, signal);
    }, cached && cacheNamespace(cached.team));
    return { completed: download.done };
  }

  #failureOf(digest: Digest, thrown: unknown, source: BlobOrigin | undefined): OriginFailure {
    if (!(thrown instanceof ShoalError)) throw thrown;
    const error = source?.explain?.(thrown) ?? thrown;
    this.#deps.log.debug({ digest, error }, 'could not fetch a blob from the upstream registry');
    return { code: error.code, ...toDetail(error.codedMessage, 2_048) };
  }
}

const cancelled = (): ShoalError => new ShoalError('interrupted', msg('images.download-cancelled'));
