import type { Digest } from '../../../protocol/digest.ts';
import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { PINNED_SHARE_MAX } from '../../../protocol/schemas/image.ts';
import type { Clock } from '../../lib/clock.ts';
import type { Log } from '../../lib/log.ts';
import { ReconcileLoop } from '../../lib/reconcile-loop.ts';
import type { Blobs } from '../blobs.ts';
import { isSpare } from '../core/holders.ts';
import type { ImageCatalog } from '../image-catalog.ts';
import { type ImagePeers, WRITE_COPIES } from '../image-peers.ts';
import type { Holdings } from './holdings.ts';
import { longestCopyMs, type Replication, type SizedBlob } from './replication.ts';

const ROUND_MS = 10_000;
/** The delay after a change, so that a burst of changes causes only one round. */
const SOON_MS = 1_000;
/** How many replicas are downloaded in parallel. It is low so that rebalancing does not slow down pulls. */
const COPIES_AT_ONCE = 2;
/** How many blobs are checked before yielding to the event loop. */
const TURN = 100;
/** The maximum number of replicas that this host releases in one round. */
const RELEASED_MAX = 256;
/** The maximum number of replicas handed off in one round after the quota was lowered. A long round delays the next one. */
const RELIEVED_MAX = 16;

export interface KeeperParts {
  readonly blobs: Blobs;
  readonly images: ImageCatalog;
  readonly peers: ImagePeers;
  readonly holdings: Holdings;
  readonly replication: Pick<Replication, 'keep' | 'handOn' | 'locate' | 'isPromised'>;
  readonly clock: Clock;
  readonly log: Log;
  /** Whether this member has synced enough of the catalog to act on it. */
  readonly isReady: () => boolean;
  /** Called when the host record must be published again. */
  readonly changed: () => void;
}

/**
 * Reconciles this host's replicas. It downloads and pins the pushed blobs that are assigned to this host, and unpins those that
 * are no longer assigned once their new holders have them. Every host does this independently, so no leader is needed.
 */
export class Keeper {
  readonly #parts: KeeperParts;
  readonly #stopped = new AbortController();
  readonly #rounds: ReconcileLoop;
  #leftBytes: number | undefined;

  constructor(parts: KeeperParts) {
    this.#parts = parts;
    this.#rounds = new ReconcileLoop({
      ...{ clock: parts.clock, log: parts.log, what: 'reconciling blob replicas' },
      ...{ soonMs: SOON_MS, everyMs: ROUND_MS, retryMs: ROUND_MS },
      round: async () => {
        if (parts.isReady()) await this.#reconcile();
      },
    });
  }

  start(): void {
    this.#rounds.start();
  }

  stop(): void {
    this.#stopped.abort(new ShoalError('not-ready', msg('images.agent-stopping')));
    this.#rounds.stop();
  }

  /**
   * The size of the pinned blobs that still have to move to other hosts during a drain. Undefined before the first round and
   * when this host is not being drained.
   */
  get leftBytes(): number | undefined {
    return this.#leftBytes;
  }

  /** Schedules a round. Call it when members or images change. */
  wake(): void {
    this.#rounds.wake();
  }

  async #reconcile(): Promise<void> {
    const { images, peers, holdings } = this.#parts;
    const missing: SizedBlob[] = [];
    const foreign: Digest[] = [];
    let looked = 0;
    const own = images.ownBlobs();
    for (const [digest, sizeBytes] of own) {
      if (++looked % TURN === 0) await this.#pause();
      const isDuty = peers.holdersOf(digest).includes(peers.hostId);
      const isKept = holdings.isPinned(digest);
      if (isDuty && !isKept) missing.push({ digest, sizeBytes });
      if (!isDuty && isKept) foreign.push(digest);
    }
    await this.#bring(missing);
    await this.#relieve(own);
    await this.#release(foreign);
    await this.#unpin(this.#leftToOthers());
    this.#count(foreign);
  }

  #count(foreign: readonly Digest[]): void {
    const { peers, holdings, changed } = this.#parts;
    const before = this.#leftBytes;
    this.#leftBytes = peers.isLeaving(peers.hostId)
      ? foreign
          .filter((digest) => holdings.isPinned(digest))
          .reduce((sum, digest) => sum + (holdings.sizeOf(digest) ?? 0), 0)
      : undefined;
    if (this.#leftBytes !== before) changed();
    if ((this.#leftBytes ?? 0) > 0) this.#rounds.wake();
  }

  async #bring(missing: readonly SizedBlob[]): Promise<void> {
    const { log, replication } = this.#parts;
    const queue = [...missing];
    const refused: SizedBlob[] = [];
    const work = async () => {
      for (let blob = queue.shift(); blob !== undefined; blob = queue.shift()) {
        if (this.#stopped.signal.aborted) return;
        try {
          await this.#keep(blob);
        } catch (error) {
          if (!(error instanceof ShoalError)) throw error;
          if (error.code === 'not-stored') refused.push(blob);
          log.debug({ digest: blob.digest, error }, 'could not store a replica; retrying in the next round');
        }
      }
    };
    await Promise.all(Array.from({ length: COPIES_AT_ONCE }, work));
    if (refused.length > 0) await replication.handOn(refused);
  }

  /** Hands off replicas that exceed a lowered quota. Each is unpinned here once two other hosts have pinned it. */
  async #relieve(own: ReadonlyMap<Digest, number>): Promise<void> {
    const { blobs, holdings, replication, peers } = this.#parts;
    const kept = [...own]
      .filter(([digest]) => holdings.isPinned(digest))
      .map(([digest, sizeBytes]) => ({ digest, sizeBytes }));
    if (kept.length === 0) return;
    const { pinnedBytes, quotaBytes } = await blobs.usage();
    let tooManyBytes = pinnedBytes - quotaBytes * PINNED_SHARE_MAX;
    const surplus: SizedBlob[] = [];
    for (const blob of kept.sort((a, b) => b.sizeBytes - a.sizeBytes)) {
      if (tooManyBytes <= 0 || surplus.length === RELIEVED_MAX) break;
      surplus.push(blob);
      tooManyBytes -= blob.sizeBytes;
    }
    if (surplus.length === 0) return;
    await replication.handOn(surplus);
    const digests = surplus.map(({ digest }) => digest);
    const located = await replication.locate(digests);
    const keepersOf = (digest: Digest) =>
      (located.get(digest)?.holders ?? []).filter(
        ({ hostId, isPinned }) => isPinned && hostId !== peers.hostId && !peers.isLeaving(hostId),
      );
    await this.#unpin(digests.filter((digest) => keepersOf(digest).length >= WRITE_COPIES));
  }

  /** Uses a timeout, so that a blob whose holders are unreachable does not block the others forever. */
  async #keep(blob: SizedBlob): Promise<void> {
    const { replication, clock } = this.#parts;
    const late = new AbortController();
    const isLate = () => late.abort(new ShoalError('timeout', msg('images.replication-timeout')));
    const cancel = clock.after(longestCopyMs(blob.sizeBytes), isLate);
    try {
      await replication.keep(blob, AbortSignal.any([late.signal, this.#stopped.signal]));
    } finally {
      cancel();
    }
  }

  /** Unpins surplus replicas. They stay in the cache, so a wrong decision does not lose data. */
  async #release(all: readonly Digest[]): Promise<void> {
    if (all.length === 0) return;
    const { peers, replication, clock } = this.#parts;
    // Start at a random position, so that replicas that cannot be released yet do not block the rest.
    const first = Math.floor(clock.random() * all.length);
    const digests = [...all.slice(first), ...all.slice(0, first)].slice(0, RELEASED_MAX);
    const located = await replication.locate(digests);
    const safe = digests.filter((digest) => {
      const wanted = peers.holdersOf(digest);
      const keepers = (located.get(digest)?.holders ?? [])
        .filter(({ hostId, isPinned }) => isPinned && (wanted.includes(hostId) || !peers.isLeaving(hostId)))
        .map(({ hostId }) => hostId);
      return isSpare(digest, peers.hostId, wanted, keepers);
    });
    await this.#unpin(safe);
  }

  /**
   * Returns the pinned blobs that only upstream images still reference, because the pushed image was deleted. They can become
   * evictable cache entries. Unreferenced blobs are left alone: they are either garbage-collected soon or part of an unfinished push.
   */
  #leftToOthers(): readonly Digest[] {
    const { images, holdings, replication } = this.#parts;
    const own = images.ownBlobs();
    const former = holdings
      .digests()
      .filter((digest) => holdings.isPinned(digest) && !own.has(digest) && !replication.isPromised(digest));
    if (former.length === 0) return [];
    const named = images.namedBlobs();
    return former.filter((digest) => named.has(digest));
  }

  async #unpin(digests: readonly Digest[]): Promise<void> {
    const { blobs, holdings } = this.#parts;
    if (digests.length === 0) return;
    await blobs.pin(digests, false);
    for (const digest of digests) holdings.pinned(digest, false);
  }

  #pause(): Promise<void> {
    return new Promise((resolve) => this.#parts.clock.after(0, resolve));
  }
}
