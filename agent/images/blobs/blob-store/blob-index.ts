import type { Digest } from '../../../../protocol/digest.ts';
import type { DiskBlob } from './disk-blob.ts';

/** Indexes the store's blobs by digest and keeps their total size. */
export class BlobIndex {
  readonly #blobs = new Map<Digest, DiskBlob>();
  #totalBytes = 0;
  #pinnedBytes = 0;

  get size(): number {
    return this.#blobs.size;
  }

  /** A partial blob counts at its full size. */
  get totalBytes(): number {
    return this.#totalBytes;
  }

  get pinnedBytes(): number {
    return this.#pinnedBytes;
  }

  /** Pins or unpins a blob that is in the index. */
  pin(blob: DiskBlob, isPinned: boolean): void {
    if (blob.isPinned !== isPinned) this.#pinnedBytes += isPinned ? blob.sizeBytes : -blob.sizeBytes;
    blob.isPinned = isPinned;
  }

  get(digest: Digest): DiskBlob | undefined {
    return this.#blobs.get(digest);
  }

  add(blob: DiskBlob): void {
    this.delete(blob.digest);
    this.#blobs.set(blob.digest, blob);
    this.#totalBytes += blob.sizeBytes;
    if (blob.isPinned) this.#pinnedBytes += blob.sizeBytes;
  }

  delete(digest: Digest): DiskBlob | undefined {
    const blob = this.#blobs.get(digest);
    if (blob === undefined) return undefined;
    this.#blobs.delete(digest);
    this.#totalBytes -= blob.sizeBytes;
    if (blob.isPinned) this.#pinnedBytes -= blob.sizeBytes;
    return blob;
  }

  [Symbol.iterator](): Iterator<DiskBlob> {
    return this.#blobs.values();
  }
}
