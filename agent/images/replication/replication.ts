import type { Digest } from '../../../protocol/digest.ts';
import { type ErrorCode, ShoalError } from '../../../protocol/errors.ts';
import type { HostId } from '../../../protocol/ids.ts';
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
/** So long a copy may take, over a cable of 1 Mbit/s that has nothing else to do. Milliseconds. */
export const longestCopyMs = (sizeBytes: number): number => 30_000 + Math.ceil(sizeBytes / 125);
/** Hosts that are passed over for one copy. */
const PASSED_MAX = 8;
/** Of a host, which another one need not have. */
const ownTroubles: readonly ErrorCode[] = ['not-stored', 'host-unreachable', 'not-ready'];
/** Less than a promise lasts. */
const PROMISE_AGAIN_MS = 30_000;
/** A sweep that is under way judges by what was used when it began. */
const HELD_MS = 10_000;
/** Blobs copied at once before anybody waits for that. */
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

/** Copies of what was pushed: enough of them before anybody is told that it is safe. */
export class Replication {
  readonly #parts: ReplicationParts;
  readonly #promises: Promises;
  /** Blobs that are copied although nobody waits for it yet. */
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

  /** Brings a blob here and keeps it for the mesh. @throws ShoalError when nobody can give it, or the disk is full */
  async keep(blob: SizedBlob & { readonly holder?: HostId | undefined }, signal: AbortSignal): Promise<void> {
    const { swarm, blobs, holdings } = this.#parts;
    const { digest } = blob;
    this.#promises.copied(digest);
    await this.#checkRoom(blob);
    if (!this.isPromised(digest)) throw new ShoalError('not-found', `${digest} was deleted meanwhile.`);
    if (holdings.sizeOf(digest) === undefined) await swarm.want(blob, signal).done;
    await blobs.pin([digest], true);
    await blobs.touch([digest]);
    if (holdings.sizeOf(digest) === undefined) throw new ShoalError('not-stored', `${digest} was dropped meanwhile.`);
    holdings.pinned(digest, true);
  }

  async #checkRoom({ digest, sizeBytes }: SizedBlob): Promise<void> {
    const { blobs, holdings } = this.#parts;
    if (holdings.isPinned(digest)) return;
    const { pinnedBytes, quotaBytes } = await blobs.usage();
    if (pinnedBytes + sizeBytes <= quotaBytes * PINNED_SHARE_MAX) return;
    this.#promises.forgetCopy(digest);
    throw new ShoalError(
      'not-stored',
      `Raise SHOAL_IMAGES_QUOTA there, or delete images: the host may keep ${humanBytes(quotaBytes * PINNED_SHARE_MAX)} for the mesh, keeps ${humanBytes(pinnedBytes)}, and ${humanBytes(sizeBytes)} more do not fit.`,
    );
  }

  /**
   * Has others keep what this host has no room for, unless enough others do. Begins anywhere, and ends at the first one that nobody has
   * room for.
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
        log.debug({ digest: blob.digest, error }, 'no other host keeps a copy now; the next round tries again');
        if (error.code === 'not-stored') return;
      }
    }
  }

  /** Whether somebody was told a moment ago that it may be referred to: it must not go now, whatever the catalog says. */
  isPromised(digest: Digest): boolean {
    return this.#promises.has(digest);
  }

  /** Somebody deletes these: copies of them protect them no more. */
  deleted(digests: readonly Digest[]): void {
    for (const digest of digests) this.#promises.forgetCopy(digest);
  }

  /** Who holds these whole, as their trackers know. A tracker that does not answer knows nothing. */
  async locate(digests: readonly Digest[]): Promise<ReadonlyMap<Digest, BlobLocations[number]>> {
    return (await this.#locate(digests)).found;
  }

  async #locate(digests: readonly Digest[]) {
    const { log } = this.#parts;
    const found = new Map<Digest, BlobLocations[number]>();
    const unanswered = await this.#ask(digests, 0, found);
    // A tracker that is just dying: its heir was told the same.
    const silent = await this.#ask(unanswered, 1, found);
    if (silent.length > 0) log.debug({ count: silent.length }, 'trackers did not say who holds blobs');
    for (const digest of digests) this.#addOwn(found, digest);
    return { found, silent: new Set(silent) };
  }

  /** Asks the trackers of this rank; answers the blobs of those that did not answer. */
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
   * Sizes of those that somebody says to have at this moment; trackers hear of what was dropped a little later.
   *
   * @param isPromise whoever has them keeps them for now
   */
  async find(digests: readonly Digest[], isPromise = false): Promise<ReadonlyMap<Digest, number>> {
    const located = await this.locate(digests);
    const confirmed = await this.#touchAll(located, isPromise);
    const found = [...located.values()].filter(({ digest }) => confirmed.has(digest));
    return new Map(found.map(({ digest, sizeBytes }) => [digest, sizeBytes]));
  }

  /** This host has it, as somebody is told who may refer to it: no sweep that has begun drops it. */
  hold(digest: Digest): void {
    this.#promises.promise(digest, HELD_MS);
  }

  /**
   * The size of a blob for somebody who is about to refer to it instead of sending it: its holders keep it for now. Missing copies
   * are begun; `secure` waits for them.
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
        this.#parts.log.debug({ digest, error }, 'a blob was not copied ahead; whoever refers to it has it copied'),
      )
      .finally(() => this.#ahead.delete(digest));
  }

  /**
   * Makes sure that enough hosts hold each of these and will not drop them meanwhile. Answers those that nobody has.
   *
   * @throws ShoalError not-replicated when a blob is there, but not on enough hosts
   */
  async secure(blobs: readonly SizedBlob[]): Promise<readonly Digest[]> {
    const { found: located, silent } = await this.#locate(blobs.map(({ digest }) => digest));
    const confirmed = await this.#touchAll(located, true);
    const enough = this.#enough();
    const missing = blobs.filter(({ digest }) => !confirmed.has(digest));
    if (missing.some(({ digest }) => silent.has(digest))) {
      throw new ShoalError(
        'not-ready',
        'The members that know who holds these blobs do not answer; push again in a moment.',
      );
    }
    if (missing.length > 0) return missing.map(({ digest }) => digest);
    for (const { digest, sizeBytes } of blobs) {
      const actual = located.get(digest)?.sizeBytes;
      if (actual === undefined || actual === sizeBytes) continue;
      const detail = `The manifest says that ${digest} has ${sizeBytes} bytes; it has ${actual}.`;
      throw new ShoalError('invalid-request', detail, {
        fieldErrors: [{ pointer: digest, detail: `has ${actual} bytes` }],
      });
    }
    const thin = blobs.filter(({ digest }) => (confirmed.get(digest)?.kept ?? 0) < enough);
    return thin.length === 0 ? [] : this.#spreadAll(thin, blobs);
  }

  /** However long the copies take, nobody drops any of `all` meanwhile: no manifest names them yet. Answers those that are lost all the same. */
  async #spreadAll(thin: readonly SizedBlob[], all: readonly SizedBlob[]): Promise<readonly Digest[]> {
    const { clock, log } = this.#parts;
    const digests = all.map(({ digest }) => digest);
    const stop = clock.every(PROMISE_AGAIN_MS, () => {
      this.find(digests, true).catch((error: unknown) => log.warn({ error }, 'holders were not told to keep blobs'));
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
   * Copies a blob to the hosts that are to keep it. Resolves when enough hosts keep it; the other copies are made meanwhile.
   *
   * @throws ShoalError not-replicated, not-stored
   */
  async spread(blob: SizedBlob): Promise<void> {
    const { peers, holdings, log } = this.#parts;
    const { digest } = blob;
    const holders = peers.holdersOf(digest);
    const isHere = holdings.sizeOf(digest) !== undefined;
    const whyNot = isHere ? await this.#keepOwn(blob) : undefined;
    // This host is asked like any other when it lacks the blob.
    const passedOver = isHere ? [...holders, peers.hostId] : [...holders];
    const missing = this.#enough() - (isHere && whyNot === undefined ? 1 : 0);
    const up = holders.filter((hostId) => peers.isAlive(hostId) && !(isHere && hostId === peers.hostId));
    // Some of those who are to keep it may be away, and count for a while as if they were not.
    const others = [...up, ...peers.nextFor(digest, passedOver, Math.max(0, missing - up.length))];
    if (whyNot !== undefined && others.length < missing) throw whyNot;
    const needed = Math.min(missing, others.length);
    if (others.length === 0) return;
    passedOver.push(...others);
    const copies = others.map((hostId) => this.#keepNear(hostId, blob, passedOver));
    for (const copy of copies) {
      copy.catch((error: unknown) => log.debug({ digest, error }, 'a copy was not made; it is made later'));
    }
    await someOf(copies, needed);
  }

  /**
   * Keeps what is here, also when others are to: a copy that is only cached goes as soon as something needs its room. Who is to keep
   * it takes over later. Answers why not when there is no room.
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
   * Has a host keep a copy, or the next one that can.
   *
   * @param passedOver hosts that are not asked; those that are asked are added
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

  /** Those that holders answered to have, and how many of these keep it for the mesh. None drops it for now if that is to be a promise. */
  async #touchAll(
    located: ReadonlyMap<Digest, BlobLocations[number]>,
    isPromise: boolean,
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
            const request = { digests, isPromise };
            const { held } = await calls.call(hostId, 'images.touch', request, { timeoutMs: LOCATE_CALL_MS });
            for (const digest of held) {
              const kept = (confirmed.get(digest)?.kept ?? 0) + Number(keepers.has(`${hostId} ${digest}`));
              confirmed.set(digest, { kept });
            }
          } catch (error) {
            if (!(error instanceof ShoalError)) throw error;
            log.debug({ hostId, error }, 'a holder of blobs did not answer');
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

/** Resolves when `needed` have; rejects when too few are left to. */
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
        const why = cause instanceof ShoalError ? cause.message : 'It did not answer.';
        // Where all are full, another try would change nothing.
        const error = failures.every(isFull)
          ? new ShoalError('not-stored', `No second host has room for the image. ${why}`, { cause })
          : new ShoalError('not-replicated', `No second host stored it; push it again. The last one said: ${why}`, {
              cause,
            });
        reject(error);
      },
    );
  }
  return promise;
}

function chunks<T>(items: readonly T[], size: number): T[][] {
  const parts: T[][] = [];
  for (let at = 0; at < items.length; at += size) parts.push(items.slice(at, at + size));
  return parts;
}
