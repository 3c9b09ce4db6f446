import type { Digest } from '../../../protocol/digest.ts';
import { ShoalError } from '../../../protocol/errors.ts';
import type { LocalBlobIndex } from '../blobs/replication/local-blob-index.ts';
import type { Swarm } from '../blobs/swarm/swarm.ts';
import { blobsOf, reachedFrom } from './core/sizes.ts';
import type { ImageMetadata } from './image-metadata.ts';

/** Computes the download progress of an image on this host from the progress of its blobs. */
export class LayerProgress {
  readonly #images: Pick<ImageMetadata, 'manifest'>;
  readonly #localIndex: Pick<LocalBlobIndex, 'sizeOf'>;
  readonly #swarm: Pick<Swarm, 'progressOf'>;

  constructor(
    images: Pick<ImageMetadata, 'manifest'>,
    localIndex: Pick<LocalBlobIndex, 'sizeOf'>,
    swarm: Pick<Swarm, 'progressOf'>,
  ) {
    this.#images = images;
    this.#localIndex = localIndex;
    this.#swarm = swarm;
  }

  /** Returns undefined if none of the image's blobs is downloading. For an index, images of other platforms are not counted. */
  of(repository: string, digest: Digest): { bytes: number; totalBytes: number; peers: number } | undefined {
    const find = (wanted: Digest) => this.#manifest(repository, wanted);
    const root = find(digest);
    if (root === undefined) return undefined;
    const peers = new Set<string>();
    let bytes = 0;
    let totalBytes = 0;
    let isDownloading = false;
    for (const manifest of reachedFrom(root, find)) {
      const blobs = blobsOf(manifest);
      const isTouched = blobs.some((blob) => this.#isStoredOrDownloading(blob.digest));
      if (!isTouched) continue;
      for (const blob of blobs) {
        const progress = this.#swarm.progressOf(blob.digest);
        totalBytes += blob.sizeBytes;
        bytes += progress?.doneBytes ?? (this.#localIndex.sizeOf(blob.digest) === undefined ? 0 : blob.sizeBytes);
        isDownloading ||= progress !== undefined;
        for (const { hostId } of progress?.peers ?? []) peers.add(hostId);
      }
    }
    return isDownloading ? { bytes, totalBytes, peers: peers.size } : undefined;
  }

  /** A failed disk read must not keep the host record, which includes the progress, from being published. */
  #manifest(repository: string, digest: Digest) {
    try {
      return this.#images.manifest(repository, digest);
    } catch (error) {
      if (!(error instanceof ShoalError)) throw error;
      return undefined;
    }
  }

  #isStoredOrDownloading(digest: Digest): boolean {
    return this.#localIndex.sizeOf(digest) !== undefined || this.#swarm.progressOf(digest) !== undefined;
  }
}
