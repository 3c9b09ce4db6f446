import type { Digest } from '../../../../protocol/digest.ts';
import type { DiskBlob } from './disk-blob.ts';

/** Indexes the store's blobs by digest. */
export class BlobIndex {
  readonly #blobs = new Map<Digest, DiskBlob>();

  get size(): number {
    return this.#blobs.size;
  }

  /** Returns the total size of some blobs. A partial blob counts at its full size. */
  bytesOf(isCounted: (blob: DiskBlob) => boolean): number {
    let bytes = 0;
    for (const blob of this.#blobs.values()) if (isCounted(blob)) bytes += blob.sizeBytes;
    return bytes;
  }

  get(digest: Digest): DiskBlob | undefined {
    return this.#blobs.get(digest);
  }

  add(blob: DiskBlob): void {
    this.#blobs.set(blob.digest, blob);
  }

  delete(digest: Digest): void {
    this.#blobs.delete(digest);
  }

  [Symbol.iterator](): Iterator<DiskBlob> {
    return this.#blobs.values();
  }
}
