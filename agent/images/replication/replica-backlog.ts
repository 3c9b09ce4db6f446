import type { Digest } from '../../../protocol/digest.ts';
import { upstreamOf } from '../../../protocol/image-reference.ts';
import type { Clock } from '../../lib/clock.ts';
import type { ImageCatalog } from '../image-catalog.ts';
import type { ImagePeers } from '../image-peers.ts';
import type { LocalBlobIndex } from './local-blob-index.ts';
import { createPacer } from '../../lib/pacer.ts';

/** Private blobs are tracked like a repository with this name, which no real one can have. */
const PRIVATE = '';

interface ReplicaBacklogDeps {
  readonly images: ImageCatalog;
  readonly peers: Pick<ImagePeers, 'hostId' | 'holdersOf' | 'placement'>;
  readonly localIndex: Pick<LocalBlobIndex, 'isPinned' | 'pinChanged'>;
  readonly clock: Clock;
}

interface Backlog {
  /** The sizes of pushed blobs that are assigned to this host but not pinned, or pinned but not assigned. */
  readonly misplaced: ReadonlyMap<Digest, number>;
  /** Pinned blobs that only upstream images still reference, because the pushed image was deleted. */
  readonly upstreamOnly: ReadonlySet<Digest>;
}

/**
 * Tracks the replicas that this host has to store or release. It reads a repository only after the repository, the pin of one of
 * its blobs or the eligible holders changed, so an idle host does no work, whatever the size of the catalog.
 */
export class ReplicaBacklog {
  readonly #deps: ReplicaBacklogDeps;
  readonly #dirty = new Set<string>();
  readonly #changedPins = new Set<Digest>();
  /** By repository: its misplaced blobs or, for an upstream repository, its pinned blobs. */
  readonly #watched = new Map<string, ReadonlyMap<Digest, number>>();
  #placement: string | undefined;
  #privateBlobs: ReadonlyMap<Digest, number> | undefined;
  #backlog: Backlog | undefined;

  constructor(deps: ReplicaBacklogDeps) {
    this.#deps = deps;
    deps.images.onChange((repository) => this.#dirty.add(repository));
    deps.localIndex.pinChanged.on((digest) => this.#changedPins.add(digest));
  }

  /** Processes the changes since the last call, and returns the remaining work. */
  async update(): Promise<Backlog> {
    const { images, peers, clock } = this.#deps;
    const pace = createPacer(clock);
    if (this.#privateBlobs !== images.privateBlobs()) this.#dirty.add(PRIVATE);
    this.#privateBlobs = images.privateBlobs();
    if (this.#placement !== peers.placement()) {
      this.#placement = peers.placement();
      this.#changedPins.clear();
      for (const repository of [PRIVATE, ...images.repositories()]) this.#dirty.add(repository);
    }
    for (const digest of [...this.#changedPins]) {
      await pace();
      for (const repository of [PRIVATE, ...images.candidatesFor(digest)]) this.#dirty.add(repository);
      this.#changedPins.delete(digest);
    }
    for (const repository of [...this.#dirty]) {
      this.#backlog = undefined;
      await this.#review(repository, pace);
      // The holders may change back before the next round, which must still repeat this review.
      if (this.#placement !== peers.placement()) this.#placement = undefined;
    }
    this.#backlog ??= await this.#collect(pace);
    return this.#backlog;
  }

  async #review(repository: string, pace: () => Promise<void>): Promise<void> {
    const { images, peers, localIndex } = this.#deps;
    const blobs = repository === PRIVATE ? images.privateBlobs() : images.blobsIn(repository);
    this.#dirty.delete(repository);
    const isPushed = upstreamOf(repository) === undefined;
    const watched = new Map<Digest, number>();
    for (const [digest, sizeBytes] of blobs) {
      await pace();
      const isAssigned = isPushed && peers.holdersOf(digest).includes(peers.hostId);
      if (isAssigned !== localIndex.isPinned(digest)) watched.set(digest, sizeBytes);
    }
    if (watched.size > 0) this.#watched.set(repository, watched);
    else this.#watched.delete(repository);
  }

  async #collect(pace: () => Promise<void>): Promise<Backlog> {
    const misplaced = new Map<Digest, number>();
    const upstreamOnly = new Set<Digest>();
    for (const [repository, blobs] of this.#watched) {
      for (const [digest, sizeBytes] of blobs) {
        await pace();
        if (upstreamOf(repository) === undefined) misplaced.set(digest, sizeBytes);
        else if (!this.#deps.images.isPushed(digest)) upstreamOnly.add(digest);
      }
    }
    return { misplaced, upstreamOnly };
  }
}
