import type { BlobStore } from '../blob-store/blob-store.ts';
import { RegistryError } from './registry-error.ts';

/** A blob upload in progress. The blob store holds the data, and the session records the repository. */
export interface UploadSession {
  readonly id: string;
  readonly repository: string;
}

/** Tracks the upload sessions of all listeners. The blob store limits their number and expires them. */
export class UploadSessions {
  readonly #store: BlobStore;
  readonly #repositories = new Map<string, string>();
  readonly #busy = new Set<string>();

  constructor(store: BlobStore) {
    this.#store = store;
  }

  /** @throws ShoalError rate-limited, not-stored */
  async begin(repository: string): Promise<UploadSession> {
    for (const id of this.#repositories.keys()) {
      if (this.#store.upload(id) === undefined) this.#repositories.delete(id);
    }
    const { id } = await this.#store.beginUpload();
    this.#repositories.set(id, repository);
    return { id, repository };
  }

  /** Returns a session. A session of another repository is treated as unknown. @throws RegistryError 404 */
  find(id: string, repository: string): UploadSession {
    if (this.#repositories.get(id) === repository && this.#store.upload(id) !== undefined) return { id, repository };
    throw new RegistryError(404, 'BLOB_UPLOAD_UNKNOWN', 'Upload not found in this repository.');
  }

  offsetBytes({ id }: UploadSession): number {
    return this.#store.upload(id)?.offsetBytes ?? 0;
  }

  /** Runs a task with exclusive access to an upload. @throws RegistryError 409 if another request is writing to it */
  async exclusively<T>({ id }: UploadSession, task: () => Promise<T>): Promise<T> {
    if (this.#busy.has(id)) {
      throw new RegistryError(409, 'BLOB_UPLOAD_INVALID', 'Another request is writing to this upload.');
    }
    this.#busy.add(id);
    try {
      return await task();
    } finally {
      this.#busy.delete(id);
    }
  }

  async end({ id }: UploadSession): Promise<void> {
    this.#repositories.delete(id);
    await this.#store.cancelUpload(id);
  }
}
