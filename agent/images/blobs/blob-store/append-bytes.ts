import type { BlobStore, Upload } from './blob-store.ts';

/** Appends one buffer to an upload. */
export function appendBytes(store: BlobStore, id: string, bytes: Uint8Array): Promise<Upload> {
  async function* body() {
    yield bytes;
  }
  return store.append(id, body(), undefined);
}
