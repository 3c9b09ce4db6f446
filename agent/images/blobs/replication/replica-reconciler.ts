import type { Digest } from '../../../../protocol/digest.ts';
import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { PINNED_SHARE_MAX } from '../../../../protocol/schemas/images/image.ts';
import type { Controller } from '../../../foundation/lib/controllers/controller.ts';
import type { Log } from '../../../foundation/lib/log.ts';
import { type BlobPeers, WRITE_COPIES } from '../blob-peers.ts';
import type { ReplicaRules } from '../blob-references.ts';
import type { Blobs } from '../blobs.ts';
import { fitsCache } from '../core/eviction.ts';
import { isSurplus } from '../core/holders.ts';
import type { LocalBlobIndex } from './local-blob-index.ts';
import { DEBOUNCE_MS, ReplicaBacklog, type ReplicaBacklogDeps } from './replica-backlog.ts';
import { copyTimeoutMs, type Replication, type SizedBlob } from './replication.ts';

/** A host that is down stops being a holder without any notification. A round with nothing to do reads no image and no blob. */
const ROUND_MS = 10_000;
/** How many replicas are downloaded in parallel. It is low so that rebalancing does not slow down pulls. */
const PARALLEL_COPIES = 2;
/** The maximum number of replicas that this host releases in one round. */
const RELEASED_MAX = 256;
/** The maximum number of replicas handed off in one round after the quota was lowered. A long round delays the next one. */
const HANDED_OFF_MAX = 16;

export interface ReplicaReconcilerDeps extends ReplicaBacklogDeps {
  readonly blobs: Blobs;
  readonly peers: BlobPeers;
  readonly localIndex: LocalBlobIndex;
  readonly replication: Pick<Replication, 'storeReplica' | 'handOff' | 'locate' | 'isLeased'>;
  readonly replicaRules?: () => ReplicaRules;
  readonly log: Log;
  /** Called when the host record must be published again. */
  readonly changed: () => void;
}

/**
 * Reconciles this host's replicas. It downloads and pins the pushed blobs that are assigned to this host, and unpins those that
 * are no longer assigned once their new holders have them. Every host does this independently, so no leader is needed.
 */
export class ReplicaReconciler {
  readonly #deps: ReplicaReconcilerDeps;
  readonly #rounds: Controller;
  readonly #backlog: ReplicaBacklog;
  #leftBytes: number | undefined;

  constructor(deps: ReplicaReconcilerDeps) {
    this.#deps = deps;
    this.#backlog = new ReplicaBacklog(deps, () => this.#rounds.wake('', 0));
    this.#rounds = deps.controllers.define({
      name: 'blob-replicas',
      requires: ['synced'],
      debounceMs: DEBOUNCE_MS,
      reconcile: (_, signal) => this.#reconcile(signal),
    });
  }

  /**
   * The size of the pinned blobs that still have to move to other hosts during a drain. Undefined before the first round and
   * when this host is not being drained.
   */
  get leftBytes(): number | undefined {
    return this.#leftBytes;
  }

  /** Schedules a round. Call it when members change, or a blob is removed. */
  wake(): void {
    this.#rounds.wake();
  }

  /** Call it when the blobs of a repository may have changed. */
  repositoryChanged(repository: string): void {
    this.#backlog.changed(repository, DEBOUNCE_MS);
  }

  /** Call it when the bucket has gained or lost blobs, or app versions have begun or ceased to use them. */
  blobsChanged(digests: Iterable<Digest>): void {
    this.#backlog.blobsChanged(digests);
    this.wake();
  }

  async #reconcile(signal: AbortSignal) {
    const { blobReferences, replication, localIndex } = this.#deps;
    const missing: SizedBlob[] = [];
    const unassigned: Digest[] = [];
    const { misplaced, upstreamOnly, isComplete } = await this.#backlog.update();
    for (const [digest, sizeBytes] of misplaced) {
      if (localIndex.isPinned(digest)) unassigned.push(digest);
      else missing.push({ digest, sizeBytes });
    }
    await this.#storeMissing(missing, signal);
    await this.#handOffExcess();
    await this.#release(unassigned);
    // A blob may have been pushed again during this round.
    await this.#unpin(
      [...upstreamOnly].filter((digest) => !replication.isLeased(digest) && !blobReferences().isPushed(digest)),
    );
    if (isComplete) this.#updateDrainProgress(unassigned);
    return { requeueAfterMs: this.#leftBytes ? DEBOUNCE_MS : ROUND_MS };
  }

  #updateDrainProgress(unassigned: readonly Digest[]): void {
    const { peers, localIndex, changed } = this.#deps;
    const before = this.#leftBytes;
    this.#leftBytes = peers.isDraining(peers.hostId)
      ? unassigned
          .filter((digest) => localIndex.isPinned(digest))
          .reduce((sum, digest) => sum + (localIndex.sizeOf(digest) ?? 0), 0)
      : undefined;
    if (this.#leftBytes !== before) changed();
  }

  async #storeMissing(missing: readonly SizedBlob[], signal: AbortSignal): Promise<void> {
    const { log, replication } = this.#deps;
    const queue = [...missing];
    const refused: SizedBlob[] = [];
    const work = async () => {
      for (let blob = queue.shift(); blob !== undefined; blob = queue.shift()) {
        signal.throwIfAborted();
        try {
          await this.#storeWithTimeout(blob, signal);
        } catch (error) {
          if (!(error instanceof ShoalError)) throw error;
          if (error.code === 'not-stored') refused.push(blob);
          log.debug({ digest: blob.digest, error }, 'could not store a replica; retrying in the next round');
        }
      }
    };
    await Promise.all(Array.from({ length: PARALLEL_COPIES }, work));
    if (refused.length > 0) await replication.handOff(refused);
  }

  /** Hands off replicas that exceed a lowered quota. Each is unpinned here once two other hosts have pinned it. */
  async #handOffExcess(): Promise<void> {
    const { blobs, blobReferences, localIndex } = this.#deps;
    if (localIndex.size === 0) return;
    const { pinnedBytes, quotaBytes } = await blobs.usage();
    let excessBytes = pinnedBytes - quotaBytes * PINNED_SHARE_MAX;
    if (excessBytes <= 0) return;
    const kept = localIndex
      .digests()
      .filter((digest) => localIndex.isPinned(digest) && !this.#deps.replicaRules?.().isBackup(digest))
      .map((digest) => ({ digest, sizeBytes: localIndex.sizeOf(digest) ?? 0 }));
    const surplus: SizedBlob[] = [];
    for (const blob of kept.sort((a, b) => b.sizeBytes - a.sizeBytes)) {
      if (excessBytes <= 0 || surplus.length === HANDED_OFF_MAX) break;
      if (!blobReferences().isPushed(blob.digest)) continue;
      surplus.push(blob);
      excessBytes -= blob.sizeBytes;
    }
    if (surplus.length === 0) return;
    await this.#deps.replication.handOff(surplus);
    await this.#unpinHandedOff(surplus, WRITE_COPIES);
  }

  /** Unpins the replicas that at least `copies` other hosts have pinned. */
  async #unpinHandedOff(surplus: readonly SizedBlob[], copies: number): Promise<void> {
    const { replication, peers } = this.#deps;
    const digests = surplus.map(({ digest }) => digest);
    const located = await replication.locate(digests);
    const pinnedHoldersOf = (digest: Digest) =>
      (located.get(digest)?.holders ?? []).filter(
        ({ hostId, isPinned }) => isPinned && hostId !== peers.hostId && !peers.isDraining(hostId),
      );
    await this.#unpin(digests.filter((digest) => pinnedHoldersOf(digest).length >= copies));
  }

  /** Uses a timeout, so that a blob whose holders are unreachable does not block the others forever. */
  async #storeWithTimeout(blob: SizedBlob, signal: AbortSignal): Promise<void> {
    const { replication, clock } = this.#deps;
    const timeout = new AbortController();
    const onTimeout = () => timeout.abort(new ShoalError('timeout', msg('images.replication-timeout')));
    const cancel = clock.after(copyTimeoutMs(blob.sizeBytes), onTimeout);
    try {
      await replication.storeReplica(blob, AbortSignal.any([timeout.signal, signal]));
    } finally {
      cancel();
    }
  }

  /** Unpins surplus replicas. They stay in the cache if this host may keep them, so a wrong decision does not lose data. */
  async #release(all: readonly Digest[]): Promise<void> {
    if (all.length === 0) return;
    const { peers, replication, clock } = this.#deps;
    // Start at a random position, so that replicas that cannot be released yet do not block the rest.
    const first = Math.floor(clock.random() * all.length);
    const digests = [...all.slice(first), ...all.slice(0, first)].slice(0, RELEASED_MAX);
    await this.#releaseToBucket(digests);
    const located = await replication.locate(digests);
    const safe = digests.filter((digest) => {
      const wanted = peers.holdersOf(digest);
      const pinnedHosts = (located.get(digest)?.holders ?? [])
        .filter(({ hostId }) => !peers.barredHostsOf(digest).includes(hostId))
        .filter(({ hostId, isPinned }) => isPinned && (wanted.includes(hostId) || !peers.isDraining(hostId)))
        .map(({ hostId }) => hostId);
      return isSurplus(digest, peers.hostId, wanted, pinnedHosts);
    });
    await this.#removeSpareBackups(safe);
    await this.#unpin(safe);
    const barred = safe.filter((digest) => peers.barredHostsOf(digest).includes(peers.hostId));
    if (barred.length > 0) await this.#deps.blobs.remove(barred);
  }

  /** Removes surplus replicas of backup data if they would push images out of the cache. */
  async #removeSpareBackups(surplus: readonly Digest[]): Promise<void> {
    const { blobs, localIndex, replicaRules } = this.#deps;
    const spare = surplus.filter((digest) => replicaRules?.().isBackup(digest));
    if (spare.length === 0) return;
    const { usedBytes, quotaBytes } = await blobs.usage();
    const spareBytes = spare.reduce((sum, digest) => sum + (localIndex.sizeOf(digest) ?? 0), 0);
    if (!fitsCache(usedBytes, spareBytes, quotaBytes)) await blobs.remove(spare);
  }

  /** Unpins the replicas that the bucket replaces. A record is not enough: the bucket must confirm each one now. */
  async #releaseToBucket(digests: readonly Digest[]): Promise<void> {
    const { blobBucket, replication, clock, peers, localIndex } = this.#deps;
    const mayRelease = (digest: Digest) => blobBucket().mayEvict(digest) && !replication.isLeased(digest);
    // A slow bucket must not delay the repair of replicas.
    const untilMs = clock.monotonicMs() + ROUND_MS;
    const confirmed: Digest[] = [];
    for (const digest of digests.filter(mayRelease)) {
      if (clock.monotonicMs() > untilMs) break;
      if ((await blobBucket().confirm(digest)) !== undefined) confirmed.push(digest);
    }
    await this.#unpin(confirmed.filter(mayRelease));
    if (!peers.isDraining(peers.hostId)) return;
    // A drain must not wait for a bucket that is down. Another host keeps the replica until the bucket confirms it.
    const unconfirmed = digests
      .filter((digest) => mayRelease(digest) && localIndex.isPinned(digest))
      .slice(0, HANDED_OFF_MAX)
      .map((digest) => ({ digest, sizeBytes: localIndex.sizeOf(digest) ?? 0 }));
    if (unconfirmed.length === 0) return;
    await replication.handOff(unconfirmed, { asksAssigned: true });
    await this.#unpinHandedOff(unconfirmed, 1);
  }

  async #unpin(digests: readonly Digest[]): Promise<void> {
    const { blobs, localIndex } = this.#deps;
    if (digests.length === 0) return;
    await blobs.pin(digests, false);
    for (const digest of digests) localIndex.pinned(digest, false);
  }
}
