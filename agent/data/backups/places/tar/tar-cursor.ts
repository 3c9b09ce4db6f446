import { expandSparse } from '../../../../../protocol/archives/expand-sparse.ts';
import { ByteReader } from '../../../../../protocol/foundation/byte-reader.ts';
import type { Archive } from '../../../../foundation/lib/archive-file.ts';
import { CHUNK_BYTES, corrupt } from '../../../../storage/archives/encryption.ts';
import type { IndexEntry } from './tar-index.ts';

/** Reads files of a stored tar archive, one at a time. restic cannot seek in it, so going back starts it again. */
export class TarCursor {
  readonly #open: () => Archive;
  #reader: ByteReader | undefined;
  #at = 0;

  constructor(open: () => Archive) {
    this.#open = open;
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
    if (this.#reader === undefined || at < this.#at) {
      await this[Symbol.asyncDispose]();
      this.#reader = new ByteReader(this.#open());
      this.#at = 0;
    }
    while (this.#at < at) {
      const { length } = await this.#reader.readSome(at - this.#at);
      if (length === 0) throw corrupt();
      this.#at += length;
    }
  }

  async #read(sizeBytes: number): Promise<Buffer> {
    const bytes = await this.#reader?.read(sizeBytes);
    if (bytes?.length !== sizeBytes) throw corrupt();
    this.#at += sizeBytes;
    return bytes;
  }
}
