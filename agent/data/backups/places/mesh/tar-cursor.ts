import { expandSparse } from '../../../../../protocol/archives/expand-sparse.ts';
import { ByteReader } from '../../../../../protocol/foundation/byte-reader.ts';
import type { Archive } from '../../../../foundation/lib/archive-file.ts';
import { CHUNK_BYTES, corrupt } from '../../../../storage/archives/encryption.ts';
import type { IndexEntry } from './tar-index.ts';

/** Reading this much costs about as much as a new request. */
const SKIP_BYTES = 4 * CHUNK_BYTES;

export type OpenAt = (from: { frame: number; start: number }) => Archive;

/** Reads files of a stored tar archive, one at a time. Files that follow each other share a request. */
export class TarCursor {
  readonly #openAt: OpenAt;
  readonly #frameSizes: readonly number[];
  #reader: ByteReader | undefined;
  #at = 0;

  constructor(openAt: OpenAt, frameSizes: readonly number[]) {
    this.#openAt = openAt;
    this.#frameSizes = frameSizes;
  }

  async *contentOf({ at, size, isSparse }: IndexEntry): Archive {
    await this.#seek(at);
    if (isSparse) return yield* expandSparse((length) => this.#read(length), size);
    for (let left = size; left > 0; left -= CHUNK_BYTES) yield await this.#read(Math.min(left, CHUNK_BYTES));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#reader?.[Symbol.asyncDispose]();
  }

  async #seek(at: number): Promise<void> {
    if (this.#reader === undefined || at < this.#at || at > this.#at + SKIP_BYTES) {
      await this[Symbol.asyncDispose]();
      const frame = Math.floor(at / CHUNK_BYTES);
      const start = this.#frameSizes.slice(0, frame).reduce((sum, size) => sum + size, 0);
      this.#reader = new ByteReader(this.#openAt({ frame, start }));
      this.#at = frame * CHUNK_BYTES;
    }
    await this.#read(at - this.#at);
  }

  async #read(sizeBytes: number): Promise<Buffer> {
    const bytes = await this.#reader?.read(sizeBytes);
    if (bytes?.length !== sizeBytes) throw corrupt();
    this.#at += sizeBytes;
    return bytes;
  }
}
