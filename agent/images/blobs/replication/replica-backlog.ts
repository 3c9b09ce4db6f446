import type { Digest } from '../../../../protocol/digest.ts';
import { upstreamOf } from '../../../../protocol/images/image-reference.ts';
import type { Clock } from '../../../foundation/lib/clock.ts';
import type { Controller, Controllers } from '../../../foundation/lib/controllers/controller.ts';
import { createPacer } from '../../../foundation/lib/pacer.ts';
import type { BlobPeers } from '../blob-peers.ts';
import type { BlobBucket, BlobReferences } from '../blob-references.ts';
import type { PrivateBlobs } from '../private-blobs.ts';
import type { LocalBlobIndex } from './local-blob-index.ts';

/** Private blobs are tracked like a repository with this name, which no real one can have. */
const PRIVATE = '';
/** The delay after a change, so that a burst of changes causes only one run. */
export const DEBOUNCE_MS = 1_000;

export interface ReplicaBacklogDeps {
  readonly blobReferences: () => BlobReferences;
  readonly blobBucket: () => BlobBucket;
  readonly privateBlobs: Pick<PrivateBlobs, 'kept'>;
  readonly peers: Pick<BlobPeers, 'hostId' | 'holdersOf' | 'placement'>;
  readonly localIndex: Pick<LocalBlobIndex, 'isPinned' | 'pinChanged'>;
  readonly controllers: Controllers;
  readonly clock: Clock;
}

interface Backlog {
  /** The sizes of pushed blobs that are assigned to this host but not pinned, or pinned but not assigned. */
  readonly misplaced: ReadonlyMap<Digest, number>;
  /** Pinned blobs that only upstream images still reference, because the pushed image was deleted. */
  readonly upstreamOnly: ReadonlySet<Digest>;
  /** False if a repository is left out, because it has not been read since it changed. */
  readonly isComplete: boolean;
}

/**
 * Tracks the replicas that this host has to store or release. It reads a repository only after the repository, the pin of one of
 * its blobs or the eligible holders changed, so an idle host does no work, whatever the size of the catalog.
 */
export class ReplicaBacklog {
  readonly #deps: ReplicaBacklogDeps;
  readonly #reviews: Controller;
  /** The repositories to read, each with the number of its changes. */
  readonly #dirty = new Map<string, number>();
  readonly #changedPins = new Set<Digest>();
  /** By repository: its misplaced blobs or, for an upstream repository, its pinned blobs. */
  readonly #watched = new Map<string, ReadonlyMap<Digest, number>>();
  #placement: string | undefined;
  #privateBlobs: ReadonlyMap<Digest, number> | undefined;

  /** @param onComplete called when all changes have been read */
  constructor(deps: ReplicaBacklogDeps, onComplete: () => void) {
    this.#deps = deps;
    this.#reviews = deps.controllers.define({
      name: 'blob-assignments',
      keys: () => this.#dirty.keys(),
      requires: ['synced'],
      concurrency: 1,
      reconcile: async (repository) => {
        await this.#review(repository);
        if (this.#dirty.size === 0) onComplete();
      },
    });
    deps.localIndex.pinChanged.on((digest) => this.#changedPins.add(digest));
  }

  /** Queues the repositories that changes of pins and holders affect, and returns the remaining work of the others. */
  async update(): Promise<Backlog> {
    const { blobReferences, privateBlobs, peers, clock } = this.#deps;
    const pace = createPacer(clock);
    if (this.#privateBlobs !== privateBlobs.kept()) this.changed(PRIVATE);
    this.#privateBlobs = privateBlobs.kept();
    if (this.#placement !== peers.placement()) {
      this.#placement = peers.placement();
      this.#changedPins.clear();
      for (const repository of [PRIVATE, ...blobReferences().repositories()]) this.changed(repository);
    }
    for (const digest of [...this.#changedPins]) {
      await pace();
      for (const repository of [PRIVATE, ...blobReferences().candidatesFor(digest)]) this.changed(repository);
      this.#changedPins.delete(digest);
    }
    return this.#collect(pace);
  }

  /** Makes the next update read the repositories of these blobs again. */
  blobsChanged(digests: Iterable<Digest>): void {
    for (const digest of digests) this.#changedPins.add(digest);
  }

  /** Queues a repository to be read again. */
  changed(repository: string, delayMs = 0): void {
    this.#dirty.set(repository, (this.#dirty.get(repository) ?? 0) + 1);
    this.#watched.delete(repository);
    this.#reviews.wake(repository, delayMs);
  }

  async #review(repository: string): Promise<void> {
    const { blobReferences, blobBucket, privateBlobs, peers, localIndex, clock } = this.#deps;
    const pace = createPacer(clock);
    const changes = this.#dirty.get(repository);
    const blobs = repository === PRIVATE ? privateBlobs.kept() : blobReferences().blobsIn(repository);
    const isPushed = upstreamOf(repository) === undefined;
    const watched = new Map<Digest, number>();
    for (const [digest, sizeBytes] of blobs) {
      await pace();
      const isAssigned = isPushed && peers.holdersOf(digest).includes(peers.hostId) && !blobBucket().mayEvict(digest);
      if (isAssigned !== localIndex.isPinned(digest)) watched.set(digest, sizeBytes);
    }
    if (watched.size > 0) this.#watched.set(repository, watched);
    else this.#watched.delete(repository);
    if (changes === this.#dirty.get(repository)) this.#dirty.delete(repository);
    // The holders may change back before the next update, which must still repeat this review.
    if (this.#placement !== peers.placement()) this.#placement = undefined;
  }

  async #collect(pace: () => Promise<void>): Promise<Backlog> {
    const misplaced = new Map<Digest, number>();
    const upstreamOnly = new Set<Digest>();
    const isComplete = this.#dirty.size === 0;
    for (const [repository, blobs] of [...this.#watched]) {
      for (const [digest, sizeBytes] of blobs) {
        await pace();
        if (upstreamOf(repository) === undefined) misplaced.set(digest, sizeBytes);
        else if (!this.#deps.blobReferences().isPushed(digest)) upstreamOnly.add(digest);
      }
    }
    return { misplaced, upstreamOnly, isComplete };
  }
}
