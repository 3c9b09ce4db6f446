import type { Digest } from '../../../../protocol/digest.ts';
import { ShoalError } from '../../../../protocol/errors.ts';
import type { HostId } from '../../../../protocol/ids.ts';
import { type Message, msg } from '../../../../protocol/messages/message.ts';
import { PINNED_SHARE_MAX } from '../../../../protocol/schemas/images/image.ts';
import { formatBytesRoundedDown } from '../../../../protocol/units.ts';
import type { Clock } from '../../../foundation/lib/clock.ts';
import type { Log } from '../../../foundation/lib/log.ts';
import type { Calls } from '../../../foundation/mesh/calls.ts';
import { type BlobLocations, keepCall, LOCATED_MAX, locateCall, touchCall } from '../blob-calls.ts';
import { type BlobPeers, WRITE_COPIES } from '../blob-peers.ts';
import type { ReplicaRules } from '../blob-references.ts';
import type { BlobKind, StoreUsage } from '../blob-store/blob-store.ts';
import type { Blobs } from '../blobs.ts';
import type { Swarm } from '../swarm/swarm.ts';
import { BlobLeases } from './blob-leases.ts';
import type { LocalBlobIndex } from './local-blob-index.ts';

/** Returns the timeout for copying a blob: 30 s plus the transfer time on an idle 1 Mbit/s link. */
export const copyTimeoutMs = (sizeBytes: number): number => keepCall.timeoutMs + Math.ceil(sizeBytes / 125);
/** How many hosts may be skipped when placing one replica. */
const SKIPPED_MAX = 8;
/** Shorter than the duration of a lease. */
const LEASE_RENEWAL_MS = 30_000;
/** Long enough to outlast a running sweep, which uses the last-use times from when it started. */
const BRIEF_LEASE_MS = 10_000;
/** The maximum number of blobs that are replicated in the background, before a manifest needs them. */
const BACKGROUND_MAX = 16;

export interface SizedBlob {
  readonly digest: Digest;
  readonly sizeBytes: number;
}

export interface ReplicationDeps {
  readonly blobs: Blobs;
  readonly peers: BlobPeers;
  readonly calls: Calls;
  readonly localIndex: LocalBlobIndex;
  readonly swarm: Pick<Swarm, 'download'>;
  readonly replicaRules?: () => ReplicaRules;
  readonly clock: Clock;
  readonly log: Log;
}

/** Replicates pushed blobs to enough hosts before the push is acknowledged. */
export class Replication {
  readonly #deps: ReplicationDeps;
  readonly #leases: BlobLeases;
  /** Blobs that are being replicated in the background. */
  readonly #inBackground = new Set<Digest>();

  constructor(deps: ReplicationDeps) {
    this.#deps = deps;
    this.#leases = new BlobLeases(deps.clock);
    const { calls, blobs, localIndex } = deps;
    calls.serve(keepCall, async (blob, { from, signal }) => {
      await this.storeReplica({ ...blob, holder: from }, signal);
      return {};
    });
    calls.serve(touchCall, async ({ digests, isPromise }) => {
      const held = digests.filter((digest) => localIndex.sizeOf(digest) !== undefined);
      if (isPromise) for (const digest of held) this.#leases.lease(digest);
      await blobs.touch(held);
      return { held };
    });
  }

  /** Downloads a blob and pins it as a replica. @throws ShoalError if no host can provide it or the disk is full */
  async storeReplica(
    blob: SizedBlob & BlobKind & { readonly holder?: HostId | undefined },
    signal: AbortSignal,
  ): Promise<void> {
    const { swarm, blobs, localIndex } = this.#deps;
    const { digest } = blob;
    this.#leases.copied(digest);
    const isBackup = blob.isBackup || this.#isBackup(digest);
    await this.#checkCapacity(blob, isBackup);
    if (!this.isLeased(digest)) throw new ShoalError('not-found', msg('images.blob-deleted', { digest }));
    if (isBackup) await blobs.open(digest, blob.sizeBytes, { isBackup });
    if (localIndex.sizeOf(digest) === undefined) await swarm.download(blob, signal).done;
    await blobs.pin([digest], true);
    await blobs.touch([digest]);
    if (localIndex.sizeOf(digest) === undefined)
      throw new ShoalError('not-stored', msg('images.blob-evicted', { digest }));
    localIndex.pinned(digest, true);
  }

  #isBackup(digest: Digest): boolean {
    return this.#deps.replicaRules?.().isBackup(digest) ?? false;
  }

  async #checkCapacity(blob: SizedBlob, isBackup: boolean): Promise<void> {
    const { blobs, localIndex, replicaRules } = this.#deps;
    if (localIndex.isPinned(blob.digest)) return;
    const usage = await blobs.usage();
    const reason = isBackup ? replicaRules?.().whyNoRoom(blob, usage) : whyOverQuota(blob, usage);
    if (reason === undefined) return;
    this.#leases.forgetCopy(blob.digest);
    throw new ShoalError('not-stored', reason);
  }

  /**
   * Asks other hosts to store replicas that do not fit on this host, unless the blob has enough replicas already. It starts at a
   * random blob and stops at the first one that no host has space for.
   */
  async handOff(blobs: readonly SizedBlob[], { asksAssigned = false } = {}): Promise<void> {
    const { peers, clock, log } = this.#deps;
    const located = await this.locate(blobs.map(({ digest }) => digest));
    const first = Math.floor(clock.random() * blobs.length);
    const leaving = peers.alive().filter((hostId) => hostId === peers.hostId || peers.isDraining(hostId));
    for (const blob of [...blobs.slice(first), ...blobs.slice(0, first)]) {
      const excluded = [...leaving, ...peers.barredHostsOf(blob.digest)];
      const holders = located.get(blob.digest)?.holders ?? [];
      const wanted = peers.holdersOf(blob.digest);
      const pinnedHosts = holders.filter(({ hostId, isPinned }) => isPinned && !excluded.includes(hostId));
      if (holders.length === 0 || pinnedHosts.length >= wanted.length) continue;
      // Assigned holders fetch their replicas by themselves, except those that the bucket replaces.
      const passedOver = [...(asksAssigned ? [] : wanted), ...excluded, ...pinnedHosts.map(({ hostId }) => hostId)];
      const [next] = peers.nextFor(blob.digest, passedOver, 1);
      if (next === undefined) continue;
      try {
        await this.#requestReplica(next, blob, [...passedOver, next]);
      } catch (error) {
        if (!(error instanceof ShoalError)) throw error;
        log.debug({ digest: blob.digest, error }, 'could not hand off a replica; retrying in the next round');
        if (error.code === 'not-stored') return;
      }
    }
  }

  /** Whether a blob is leased. A leased blob must not be removed, even if the catalog has no reference to it. */
  isLeased(digest: Digest): boolean {
    return this.#leases.has(digest);
  }

  /** Asks the trackers which hosts hold these blobs. Blobs whose trackers do not respond are left out, unless this host has them. */
  async locate(digests: readonly Digest[]): Promise<ReadonlyMap<Digest, BlobLocations[number]>> {
    return (await this.#locate(digests)).found;
  }

  async #locate(digests: readonly Digest[]) {
    const { log } = this.#deps;
    const found = new Map<Digest, BlobLocations[number]>();
    const retried = await this.#queryTrackers(digests, 0, found);
    // If a tracker has just failed, its successor has received the same announcements.
    const unresponsive = await this.#queryTrackers(retried, 1, found);
    if (unresponsive.length > 0)
      log.debug({ count: unresponsive.length }, 'could not locate blobs because their trackers did not respond');
    for (const digest of digests) this.#addOwn(found, digest);
    return { found, unresponsive: new Set(unresponsive) };
  }

  /** Queries the trackers (rank 0) or their successors (rank 1). Returns the blobs for which there was no response. */
  async #queryTrackers(
    digests: readonly Digest[],
    rank: 0 | 1,
    found: Map<Digest, BlobLocations[number]>,
  ): Promise<Digest[]> {
    const { peers, calls } = this.#deps;
    const byTracker = Map.groupBy(digests, (digest) => peers.trackersOf(digest)[rank]);
    const queries = [...byTracker].flatMap(([tracker, all]) =>
      chunks(all, LOCATED_MAX).map(async (batch) => {
        if (tracker === undefined) return batch;
        try {
          const request = { digests: batch };
          const { blobs } = await calls.call(tracker, locateCall, request);
          for (const blob of blobs) found.set(blob.digest, blob);
          return [];
        } catch (error) {
          if (!(error instanceof ShoalError)) throw error;
          return batch;
        }
      }),
    );
    return (await Promise.all(queries)).flat();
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

  /** Asks every member, and returns the blobs that none has. Returns undefined if one does not respond. */
  async absentFromAll(digests: readonly Digest[], signal: AbortSignal): Promise<ReadonlySet<Digest> | undefined> {
    const { calls, peers } = this.#deps;
    const absent = new Set(digests);
    for (const hostId of peers.members()) {
      for (const batch of chunks([...absent], LOCATED_MAX)) {
        const response = await calls.tryCall(hostId, touchCall, { digests: batch, isPromise: false }, { signal });
        if (response === undefined) return undefined;
        for (const digest of response.held) absent.delete(digest);
      }
    }
    return absent;
  }

  /** Protects a local blob from a sweep that is already running, because a client was just informed that the blob exists. */
  leaseBriefly(digest: Digest): void {
    this.#leases.lease(digest, BRIEF_LEASE_MS);
  }

  /**
   * Leases a blob on its holders and returns its size, for a client that will reference the blob instead of uploading it. Missing
   * replicas are started in the background, and `ensureReplicated` waits for them later.
   */
  async lease(digest: Digest): Promise<number | undefined> {
    const located = await this.locate([digest]);
    const copies = (await this.#touchAll(located, true)).get(digest);
    const sizeBytes = copies === undefined ? undefined : located.get(digest)?.sizeBytes;
    if (sizeBytes !== undefined && (copies?.kept ?? 0) < this.#requiredCopies())
      this.#replicateInBackground({ digest, sizeBytes });
    return sizeBytes;
  }

  #replicateInBackground(blob: SizedBlob): void {
    const { digest } = blob;
    if (this.#inBackground.has(digest) || this.#inBackground.size >= BACKGROUND_MAX) return;
    this.#inBackground.add(digest);
    this.replicate(blob)
      .catch((error: unknown) =>
        this.#deps.log.debug(
          { digest, error },
          'background replication failed; it is retried when a manifest references the blob',
        ),
      )
      .finally(() => this.#inBackground.delete(digest));
  }

  /**
   * Leases the blobs and ensures that each has enough replicas. Returns the blobs that no host has.
   *
   * @throws ShoalError not-replicated if a blob exists but could not be copied to enough hosts
   */
  async ensureReplicated(blobs: readonly SizedBlob[]): Promise<readonly Digest[]> {
    const { found: located, unresponsive } = await this.#locate(blobs.map(({ digest }) => digest));
    const confirmed = await this.#touchAll(located, true);
    const required = this.#requiredCopies();
    const missing = blobs.filter(({ digest }) => !confirmed.has(digest));
    if (missing.some(({ digest }) => unresponsive.has(digest))) {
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
    const underReplicated = blobs.filter(({ digest }) => (confirmed.get(digest)?.kept ?? 0) < required);
    return underReplicated.length === 0 ? [] : this.#replicateAll(underReplicated, blobs);
  }

  /** Replicates blobs while renewing the leases on `all`, which no manifest references yet. Returns the blobs that were lost anyway. */
  async #replicateAll(underReplicated: readonly SizedBlob[], all: readonly SizedBlob[]): Promise<readonly Digest[]> {
    const { clock, log } = this.#deps;
    const digests = all.map(({ digest }) => digest);
    const stop = clock.every(LEASE_RENEWAL_MS, () => {
      this.find(digests, true).catch((error: unknown) => log.warn({ error }, 'could not renew blob leases'));
    });
    try {
      await Promise.all(underReplicated.map((blob) => this.replicate(blob)));
    } finally {
      stop();
    }
    const found = await this.find(digests, true);
    return digests.filter((digest) => !found.has(digest));
  }

  /**
   * Copies a blob to its assigned holders. Resolves once enough hosts have pinned it. The remaining replicas finish in the background.
   *
   * @param full hosts that are known to have no space for it
   * @throws ShoalError not-replicated, not-stored
   */
  async replicate(blob: SizedBlob, full: readonly HostId[] = []): Promise<void> {
    const { peers, localIndex, log } = this.#deps;
    const { digest } = blob;
    const barred = peers.barredHostsOf(digest);
    const excluded = [...barred, ...full];
    const holders = peers.holdersOf(digest).filter((hostId) => !full.includes(hostId));
    const isHere = localIndex.sizeOf(digest) !== undefined && !excluded.includes(peers.hostId);
    const localError = isHere ? await this.#pinLocalCopy(blob) : undefined;
    // If this host does not have the blob, it is a candidate like any other.
    const passedOver = [...holders, ...excluded, ...(isHere ? [peers.hostId] : [])];
    const missing = this.#requiredCopies(barred) - (isHere && localError === undefined ? 1 : 0);
    const up = holders.filter((hostId) => peers.isAlive(hostId) && !(isHere && hostId === peers.hostId));
    // An assigned holder that has just gone down stays assigned for a while, so add substitutes if too few are up.
    const others = [...up, ...peers.nextFor(digest, passedOver, Math.max(0, missing - up.length))];
    if (localError !== undefined && others.length < missing) throw localError;
    const needed = Math.min(missing, others.length);
    if (others.length === 0) return;
    passedOver.push(...others);
    const copies = others.map((hostId) => this.#requestReplica(hostId, blob, passedOver));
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
  async #pinLocalCopy(blob: SizedBlob): Promise<ShoalError | undefined> {
    const { blobs, localIndex } = this.#deps;
    const { digest } = blob;
    if (localIndex.isPinned(digest)) return undefined;
    const isBackup = this.#isBackup(digest);
    try {
      await this.#checkCapacity(blob, isBackup);
      // A spare copy has become part of the cache.
      if (isBackup) await blobs.open(digest, blob.sizeBytes, { isBackup });
    } catch (error) {
      if (error instanceof ShoalError && error.code === 'not-stored') return error;
      throw error;
    }
    await blobs.pin([digest], true);
    localIndex.pinned(digest, true);
    return undefined;
  }

  /**
   * Asks a host to store a replica, and falls back to the next hosts in rank if it cannot.
   *
   * @param passedOver hosts to skip. Each fallback host that is tried is appended.
   */
  async #requestReplica(hostId: HostId, blob: SizedBlob, passedOver: HostId[]): Promise<void> {
    const { peers, calls } = this.#deps;
    const { digest, sizeBytes } = blob;
    const timeoutMs = copyTimeoutMs(sizeBytes);
    const request = { digest, sizeBytes, ...(this.#isBackup(digest) && { isBackup: true }) };
    let asked = hostId;
    for (let passed = 0; ; passed++) {
      try {
        await calls.call(asked, keepCall, request, { timeoutMs });
        return;
      } catch (error) {
        const [next] = peers.nextFor(digest, passedOver, 1);
        const isHostSpecific = error instanceof ShoalError && (error.outage === 'host' || error.outage === 'disk');
        if (!isHostSpecific || next === undefined || passed === SKIPPED_MAX) throw error;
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
    const { calls, log } = this.#deps;
    const byHost = new Map<HostId, Digest[]>();
    const pinnedHosts = new Set<string>();
    for (const { digest, holders } of located.values()) {
      for (const { hostId, isPinned } of holders) {
        byHost.set(hostId, [...(byHost.get(hostId) ?? []), digest]);
        if (isPinned) pinnedHosts.add(`${hostId} ${digest}`);
      }
    }
    const confirmed = new Map<Digest, { readonly kept: number }>();
    await Promise.all(
      [...byHost].flatMap(([hostId, all]) =>
        chunks(all, LOCATED_MAX).map(async (digests) => {
          try {
            const request = { digests, isPromise: shouldLease };
            const { held } = await calls.call(hostId, touchCall, request);
            for (const digest of held) {
              const kept = (confirmed.get(digest)?.kept ?? 0) + Number(pinnedHosts.has(`${hostId} ${digest}`));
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
    const { localIndex, peers } = this.#deps;
    const sizeBytes = localIndex.sizeOf(digest);
    if (sizeBytes === undefined) return;
    const others = (found.get(digest)?.holders ?? []).filter(({ hostId }) => hostId !== peers.hostId);
    const own = { hostId: peers.hostId, isPinned: localIndex.isPinned(digest) };
    found.set(digest, { digest, sizeBytes, holders: [...others, own] });
  }

  #requiredCopies(barred: readonly HostId[] = []): number {
    const allowed = this.#deps.peers.alive().filter((hostId) => !barred.includes(hostId));
    return Math.min(WRITE_COPIES, Math.max(1, allowed.length));
  }
}

function whyOverQuota({ sizeBytes }: SizedBlob, { pinnedBytes, quotaBytes }: StoreUsage): Message | undefined {
  if (pinnedBytes + sizeBytes <= quotaBytes * PINNED_SHARE_MAX) return undefined;
  return msg('images.replica-quota-exceeded', {
    limit: formatBytesRoundedDown(quotaBytes * PINNED_SHARE_MAX),
    used: formatBytesRoundedDown(pinnedBytes),
    size: formatBytesRoundedDown(sizeBytes),
  });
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

/** Splits a list into parts of at most this size. */
export function chunks<T>(items: readonly T[], size: number): T[][] {
  const result: T[][] = [];
  for (let at = 0; at < items.length; at += size) result.push(items.slice(at, at + size));
  return result;
}
