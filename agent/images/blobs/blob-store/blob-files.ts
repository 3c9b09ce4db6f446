import { mkdir, rename, rm, writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import type { Digest } from '../../../../protocol/digest.ts';
import { writePrivateFile } from '../../../foundation/lib/local-files.ts';
import { syncFolder } from './file-bytes.ts';
import type { Layout } from './layout.ts';
import { encodeMetadata, type Metadata } from './metadata.ts';

/** Writes and deletes the files of complete blobs. A write that has resolved survives a power failure. */
export class BlobFiles {
  readonly #layout: Layout;
  readonly #folders = new Set<string>();

  constructor(layout: Layout) {
    this.#layout = layout;
  }

  /**
   * Moves a synced file into place as a blob's data. On failure the file stays where it was. The metadata is written first:
   * at startup, data without metadata must be re-hashed, while metadata without data (even if truncated) is simply deleted.
   */
  async commit(digest: Digest, metadata: Metadata, from: string): Promise<void> {
    const folder = this.#layout.blobFolder(digest);
    await this.#makeFolder(folder);
    const path = this.#layout.blob(digest);
    try {
      await writeFile(this.#layout.metadata(digest), encodeMetadata(metadata), { mode: 0o600, flush: true });
      await rename(from, path);
      await syncFolder(folder);
    } catch (error) {
      await rename(path, from).catch(() => undefined);
      await rm(this.#layout.metadata(digest), { force: true }).catch(() => undefined);
      throw error;
    }
  }

  async writeMetadata(digest: Digest, metadata: Metadata): Promise<void> {
    const path = this.#layout.metadata(digest);
    try {
      await writePrivateFile(path, encodeMetadata(metadata));
    } catch (error) {
      await rm(`${path}.new`, { force: true }).catch(() => undefined);
      throw error;
    }
  }

  /** Deletes the data first. At startup, leftover metadata is cleaned up, but leftover data would restore the blob. */
  async remove(digest: Digest): Promise<void> {
    await rm(this.#layout.blob(digest), { force: true });
    await rm(this.#layout.metadata(digest), { force: true });
  }

  async #makeFolder(folder: string): Promise<void> {
    if (this.#folders.has(folder)) return;
    await mkdir(folder, { recursive: true, mode: 0o700 });
    await syncFolder(dirname(folder));
    this.#folders.add(folder);
  }
}
