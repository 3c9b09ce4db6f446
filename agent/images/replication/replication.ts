import type { Digest } from '../../../protocol/digest.ts';
import { type ErrorCode, ShoalError } from '../../../protocol/errors.ts';
import type { HostId } from '../../../protocol/ids.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { PINNED_SHARE_MAX } from '../../../protocol/schemas/image.ts';
import type { Clock } from '../../lib/clock.ts';
import { humanBytes } from '../../lib/core/format.ts';
import type { Log } from '../../lib/log.ts';
import type { Blobs } from '../blobs.ts';
import { type BlobLocations, type ImageCalls, LOCATED_MAX } from '../calls.ts';
import { type ImagePeers, WRITE_COPIES } from '../image-peers.ts';
import type { Swarm } from '../swarm/swarm.ts';
import type { Holdings } from './holdings.ts';
import { Promises } from './promises.ts';

const LOCATE_CALL_MS = 2_000;
/** Returns the timeout for copying a blob: 30 s plus the transfer time on an idle 1 Mbit/s link. */
export const longestCopyMs = (sizeBytes: number): number => 30_000 + Math.ceil(sizeBytes / 125);
/** How many hosts may be skipped when placing one replica. */
const PASSED_MAX = 8;
/** Errors that are specific to one host, so another host may succeed. */
const ownTroubles: readonly ErrorCode[] = ['not-stored', 'host-unreachable', 'not-ready'];
/** Shorter than the duration of a lease. */
const PROMISE_AGAIN_MS = 30_000;
/** Long enough to outlast a running sweep, which uses the last-use times from when it started. */
const HELD_MS = 10_000;
/** The maximum number of blobs that are replicated in the background, before a manifest needs them. */
const AHEAD_MAX = 16;

export interface SizedBlob {
  readonly digest: Digest;
  readonly sizeBytes: number;
}

export interface ReplicationParts {
  readonly blobs: Blobs;
  readonly peers: ImagePeers;
  readonly calls: ImageCalls;
  readonly holdings: Holdings;
  readonly swarm: Pick<Swarm, 'want'>;
  readonly clock: Clock;
  readonly log: Log;
}

/** Replicates pushed blobs to enough hosts before the push is acknowledged. */
export class Replication {
  readonly #parts: ReplicationParts;
  readonly #promises: Promises;
  /** Blobs that are being replicated in the background. */
  readonly #ahead = new Set<Digest>();

  constructor(parts: ReplicationParts) {
    this.#parts = parts;
    this.#promises = new Promises(parts.clock);
    const { calls, blobs, holdings } = parts;
    calls.handle('images.keep', async (from, blob, signal) => {
      await this.keep({ ...blob, holder: from }, signal);
      return {};
    });
    calls.handle('images.touch', async (_from, { digests, isPromise }) => {
      const held = digests.filter((digest) => holdings.sizeOf(digest) !== undefined);
      if (isPromise) for (const digest of held) this.#promises.promise(digest);
      await blobs.touch(held);
      return { held };
    });
  }

  /** Downloads a blob and pins it as a replica. @throws ShoalError if no host can provide it or the disk is full */
  async keep(blob: SizedBlob & { readonly holder?: HostId | undefined }, signal: AbortSignal): Promise<void> {
    const { swarm, blobs, holdings } = this.#parts;
    const { digest } = blob;
    this.#promises.copied(digest);
    await this.#checkRoom(blob);
    if (!this.isPromised(digest)) throw new ShoalError('not-found', msg('images.blob-deleted', { digest }));
    if (holdings.sizeOf(digest) === undefined) await swarm.want(blob, signal).done;
    await blobs.pin([digest], true);
    await blobs.touch([digest]);
    if (holdings.sizeOf(digest) === undefined)
      throw new ShoalError('not-stored', msg('images.blob-evicted', { digest }));
    holdings.pinned(digest, true);
  }

  async #checkRoom({ digest, sizeBytes }: SizedBlob): Promise<void> {
    const { blobs, holdings } = this.#parts;
    if (holdings.isPinned(digest)) return;
    const { pinnedBytes, quotaBytes } = await blobs.usage();
    if (pinnedBytes + sizeBytes <= quotaBytes * PINNED_SHARE_MAX) return;
    this.#promises.forgetCopy(digest);
    const sizes = {
      limit: humanBytes(quotaBytes * PINNED_SHARE_MAX),
      used: humanBytes(pinnedBytes),
      size: humanBytes(sizeBytes),
    };
    throw new ShoalError('not-stored', msg('images.replica-quota-exceeded', sizes));
  }

  /**
   * Asks other hosts to store replicas that do not fit on this host, unless the blob has enough replicas already. It starts at a
   * random blob and stops at the first one that no host has space for.
   */
  async handOn(blobs: readonly SizedBlob[]): Promise<void> {
    const { peers, clock, log } = this.#parts;
    const located = await this.locate(blobs.map(({ digest }) => digest));
    const first = Math.floor(clock.random() * blobs.length);
    const leaving = peers.alive().filter((hostId) => hostId === peers.hostId || peers.isLeaving(hostId));
    for (const blob of [...blobs.slice(first), ...blobs.slice(0, first)]) {
      const holders = located.get(blob.digest)?.holders ?? [];
      const wanted = peers.holdersOf(blob.digest);
      const keepers = holders.filter(({ hostId, isPinned }) => isPinned && !leaving.includes(hostId));
      if (holders.length === 0 || keepers.length >= wanted.length) continue;
      const passedOver = [...wanted, ...leaving, ...keepers.map(({ hostId }) => hostId)];
      const [next] = peers.nextFor(blob.digest, passedOver, 1);
      if (next === undefined) continue;
      try {
        await this.#keepNear(next, blob, [...passedOver, next]);
      } catch (error) {
        if (!(error instanceof ShoalError)) throw error;
        log.debug({ digest: blob.digest, error }, 'could not hand off a replica; retrying in the next round');
        if (error.code === 'not-stored') return;
      }
    }
  }

  /** Whether a blob is leased. A leased blob must not be removed, even if the catalog has no reference to it. */
  isPromised(digest: Digest): boolean {
    return this.#promises.has(digest);
  }

  /** Ends the leases on new replicas of these blobs, because a user is deleting them. */
  deleted(digests: readonly Digest[]): void {
    for (const digest of digests) this.#promises.forgetCopy(digest);
  }

  /** Asks the trackers which hosts hold these blobs. Blobs whose trackers do not respond are left out, unless this host has them. */
  async locate(digests: readonly Digest[]): Promise<ReadonlyMap<Digest, BlobLocations[number]>> {
    return (await this.#locate(digests)).found;
  }

  async #locate(digests: readonly Digest[]) {
    const { log } = this.#parts;
    const found = new Map<Digest, BlobLocations[number]>();
    const unanswered = await this.#ask(digests, 0, found);
    // If a tracker has just failed, its successor has received the same announcements.
    const silent = await this.#ask(unanswered, 1, found);
    if (silent.length > 0)
      log.debug({ count: silent.length }, 'could not locate blobs because their trackers did not respond');
    for (const digest of digests) this.#addOwn(found, digest);
    return { found, silent: new Set(silent) };
  }

  /** Queries the trackers (rank 0) or their successors (rank 1). Returns the blobs for which there was no response. */
  async #ask(digests: readonly Digest[], rank: 0 | 1, found: Map<Digest, BlobLocations[number]>): Promise<Digest[]> {
    const { peers, calls } = this.#parts;
    const byTracker = Map.groupBy(digests, (digest) => peers.trackersOf(digest)[rank]);
    const asks = [...byTracker].flatMap(([tracker, all]) =>
      chunks(all, LOCATED_MAX).map(async (part) => {
        if (tracker === undefined) return part;
        try {
          const request = { digests: part };
          const { blobs } = await calls.call(tracker, 'images.locate', request, { timeoutMs: LOCATE_CALL_MS });
          for (const blob of blobs) found.set(blob.digest, blob);
          return [];
        } catch (error) {
          if (!(error instanceof ShoalError)) throw error;
          return part;
        }
      }),
    );
    return (await Promise.all(asks)).flat();
  }

  /**
   * Returns the sizes of the blobs that a holder confirms it has. Trackers learn about removals with a delay, so they are not enough.
   *
   * @param shouldLease whether the holders also lease the blobs
   */
  async find(digests: readonly Digest[], shouldLease = false): Promise<ReadonlyMap<Digest, number>> {
    const located = await this.locate(digests);
    const confirmed = await this.#touchAll(located, shouldLease);
    const found = [...located.values()].filter(({ digest }) => confirmed.has(digest));
    return new Map(found.map(({ digest, sizeBytes }) => [digest, sizeBytes]));
  }

  /** Protects a local blob from a sweep that is already running, because a client was just informed that the blob exists. */
  hold(digest: Digest): void {
    this.#promises.promise(digest, HELD_MS);
  }

  /**
   * Leases a blob on its holders and returns its size, for a client that will reference the blob instead of uploading it. Missing
   * replicas are started in the background, and `ensureReplicated` waits for them later.
   */
  async promise(digest: Digest): Promise<number | undefined> {
    const located = await this.locate([digest]);
    const copies = (await this.#touchAll(located, true)).get(digest);
    const sizeBytes = copies === undefined ? undefined : located.get(digest)?.sizeBytes;
    if (sizeBytes !== undefined && (copies?.kept ?? 0) < this.#enough()) this.#spreadAhead({ digest, sizeBytes });
    return sizeBytes;
  }

  #spreadAhead(blob: SizedBlob): void {
    const { digest } = blob;
    if (this.#ahead.has(digest) || this.#ahead.size >= AHEAD_MAX) return;
    this.#ahead.add(digest);
    this.spread(blob)
      .catch((error: unknown) =>
        this.#parts.log.debug(
          { digest, error },
          'background replication failed; it is retried when a manifest references the blob',
        ),
      )
      .finally(() => this.#ahead.delete(digest));
  }

  /**
   * Leases the blobs and ensures that each has enough replicas. Returns the blobs that no host has.
   *
   * @throws ShoalError not-replicated if a blob exists but could not be copied to enough hosts
   */
  async secure(blobs: readonly SizedBlob[]): Promise<readonly Digest[]> {
    const { found: located, silent } = await this.#locate(blobs.map(({ digest }) => digest));
    const confirmed = await this.#touchAll(located, true);
    const enough = this.#enough();
    const missing = blobs.filter(({ digest }) => !confirmed.has(digest));
    if (missing.some(({ digest }) => silent.has(digest))) {
      throw new ShoalError('not-ready', msg('images.trackers-not-responding'));
    }
    if (missing.length > 0) return missing.map(({ digest }) => digest);
    for (const { digest, sizeBytes } of blobs) {
      const actual = located.get(digest)?.sizeBytes;
      if (actual === undefined || actual === sizeBytes) continue;
      throw new ShoalError(
        'invalid-request',
        msg('images.manifest-size-mismatch', { digest, sizeBytes, actualBytes: actual }),
        {
          fieldErrors: [{ pointer: digest, detail: msg('images.field-actual-size', { sizeBytes: actual }) }],
        },
      );
    }
    const thin = blobs.filter(({ digest }) => (confirmed.get(digest)?.kept ?? 0) < enough);
    return thin.length === 0 ? [] : this.#spreadAll(thin, blobs);
  }

  /** Replicates blobs while renewing the leases on `all`, which no manifest references yet. Returns the blobs that were lost anyway. */
  async #spreadAll(thin: readonly SizedBlob[], all: readonly SizedBlob[]): Promise<readonly Digest[]> {
    const { clock, log } = this.#parts;
    const digests = all.map(({ digest }) => digest);
    const stop = clock.every(PROMISE_AGAIN_MS, () => {
      this.find(digests, true).catch((error: unknown) => log.warn({ error }, 'could not renew blob leases'));
    });
    try {
      await Promise.all(thin.map((blob) => this.spread(blob)));
    } finally {
      stop();
    }
    const found = await this.find(digests, true);
    return digests.filter((digest) => !found.has(digest));
  }

  /**
   * Copies a blob to its assigned holders. Resolves once enough hosts have pinned it. The remaining replicas finish in the background.
   *
   * @throws ShoalError not-replicated, not-stored
   */
  async spread(blob: SizedBlob): Promise<void> {
    const { peers, holdings, log } = this.#parts;
    const { digest } = blob;
    const holders = peers.holdersOf(digest);
    const isHere = holdings.sizeOf(digest) !== undefined;
    const whyNot = isHere ? await this.#keepOwn(blob) : undefined;
    // If this host does not have the blob, it is a candidate like any other.
    const passedOver = isHere ? [...holders, peers.hostId] : [...holders];
    const missing = this.#enough() - (isHere && whyNot === undefined ? 1 : 0);
    const up = holders.filter((hostId) => peers.isAlive(hostId) && !(isHere && hostId === peers.hostId));
    // An assigned holder that has just gone down stays assigned for a while, so add substitutes if too few are up.
    const others = [...up, ...peers.nextFor(digest, passedOver, Math.max(0, missing - up.length))];
    if (whyNot !== undefined && others.length < missing) throw whyNot;
    const needed = Math.min(missing, others.length);
    if (others.length === 0) return;
    passedOver.push(...others);
    const copies = others.map((hostId) => this.#keepNear(hostId, blob, passedOver));
    for (const copy of copies) {
      copy.catch((error: unknown) =>
        log.debug({ digest, error }, 'could not create a replica; it will be retried later'),
      );
    }
    await someOf(copies, needed);
  }

  /**
   * Pins the local copy even if the blob is assigned to other hosts, because an unpinned copy can be evicted at any time. It is
   * released once the assigned holders have theirs. Returns the error if there is not enough space.
   */
  async #keepOwn(blob: SizedBlob): Promise<ShoalError | undefined> {
    const { blobs, holdings } = this.#parts;
    const { digest } = blob;
    if (holdings.isPinned(digest)) return undefined;
    try {
      await this.#checkRoom(blob);
    } catch (error) {
      if (error instanceof ShoalError && error.code === 'not-stored') return error;
      throw error;
    }
    await blobs.pin([digest], true);
    holdings.pinned(digest, true);
    return undefined;
  }

  /**
   * Asks a host to store a replica, and falls back to the next hosts in rank if it cannot.
   *
   * @param passedOver hosts to skip. Each fallback host that is tried is appended.
   */
  async #keepNear(hostId: HostId, blob: SizedBlob, passedOver: HostId[]): Promise<void> {
    const { peers, calls } = this.#parts;
    const { digest, sizeBytes } = blob;
    const timeoutMs = longestCopyMs(sizeBytes);
    let asked = hostId;
    for (let passed = 0; ; passed++) {
      try {
        await calls.call(asked, 'images.keep', { digest, sizeBytes }, { timeoutMs });
        return;
      } catch (error) {
        const [next] = peers.nextFor(digest, passedOver, 1);
        const isItsOwn = error instanceof ShoalError && ownTroubles.includes(error.code);
        if (!isItsOwn || next === undefined || passed === PASSED_MAX) throw error;
        passedOver.push(next);
        asked = next;
      }
    }
  }

  /** Touches the blobs on their holders, and optionally leases them. Returns the confirmed blobs, each with its number of pinned replicas. */
  async #touchAll(
    located: ReadonlyMap<Digest, BlobLocations[number]>,
    shouldLease: boolean,
  ): Promise<ReadonlyMap<Digest, { readonly kept: number }>> {
    const { calls, log } = this.#parts;
    const byHost = new Map<HostId, Digest[]>();
    const keepers = new Set<string>();
    for (const { digest, holders } of located.values()) {
      for (const { hostId, isPinned } of holders) {
        byHost.set(hostId, [...(byHost.get(hostId) ?? []), digest]);
        if (isPinned) keepers.add(`${hostId} ${digest}`);
      }
    }
    const confirmed = new Map<Digest, { readonly kept: number }>();
    await Promise.all(
      [...byHost].flatMap(([hostId, all]) =>
        chunks(all, LOCATED_MAX).map(async (digests) => {
          try {
            const request = { digests, isPromise: shouldLease };
            const { held } = await calls.call(hostId, 'images.touch', request, { timeoutMs: LOCATE_CALL_MS });
            for (const digest of held) {
              const kept = (confirmed.get(digest)?.kept ?? 0) + Number(keepers.has(`${hostId} ${digest}`));
              confirmed.set(digest, { kept });
            }
          } catch (error) {
            if (!(error instanceof ShoalError)) throw error;
            log.debug({ hostId, error }, 'a blob holder did not respond');
          }
        }),
      ),
    );
    return confirmed;
  }

  #addOwn(found: Map<Digest, BlobLocations[number]>, digest: Digest): void {
    const { holdings, peers } = this.#parts;
    const sizeBytes = holdings.sizeOf(digest);
    if (sizeBytes === undefined) return;
    const others = (found.get(digest)?.holders ?? []).filter(({ hostId }) => hostId !== peers.hostId);
    const own = { hostId: peers.hostId, isPinned: holdings.isPinned(digest) };
    found.set(digest, { digest, sizeBytes, holders: [...others, own] });
  }

  #enough(): number {
    return Math.min(WRITE_COPIES, Math.max(1, this.#parts.peers.alive().length));
  }
}

const isFull = (error: unknown): boolean => error instanceof ShoalError && error.code === 'not-stored';

/** Resolves when `needed` tasks have succeeded. Rejects as soon as that is no longer possible. */
function someOf(tasks: readonly Promise<void>[], needed: number): Promise<void> {
  const { promise, resolve, reject } = Promise.withResolvers<void>();
  let done = 0;
  const failures: unknown[] = [];
  if (needed <= 0) resolve();
  for (const task of tasks) {
    task.then(
      () => ++done >= needed && resolve(),
      (cause: unknown) => {
        failures.push(cause);
        if (tasks.length - failures.length >= needed) return;
        const reason = cause instanceof ShoalError ? cause.codedMessage : msg('images.host-not-responding');
        // If all hosts are full, pushing again would not help.
        const error = failures.every(isFull)
          ? new ShoalError('not-stored', msg('images.no-space-for-replica', { reason }), { cause })
          : new ShoalError('not-replicated', msg('images.not-replicated', { reason }), { cause });
        reject(error);
      },
    );
  }
  return promise;
}

function chunks<T>(items: readonly T[], size: number): T[][] {
  const result: T[][] = [];
  for (let at = 0; at < items.length; at += size) result.push(items.slice(at, at + size));
  return result;
}
