import { ShoalError } from '../../../../../protocol/errors.ts';
import { msg } from '../../../../../protocol/messages/message.ts';
import type { Archive } from '../../../../foundation/lib/archive-file.ts';
import { ByteReader } from '../../../../foundation/lib/byte-reader.ts';
import { CHUNK_BYTES, corrupt } from '../../../../storage/archives/encryption.ts';
import { type IndexEntry, TAR_BLOCK_BYTES } from './tar-index.ts';

/** Reading this much costs about as much as a new request. */
const SKIP_BYTES = 4 * CHUNK_BYTES;
const SPARSE_MAP_LENGTH_MAX = 8 * 1024 ** 2;

export type OpenAt = (from: { frame: number; start: number }) => Archive;

function* zeros(sizeBytes: number): Generator<Uint8Array> {
  for (let left = sizeBytes; left > 0; left -= CHUNK_BYTES) yield Buffer.alloc(Math.min(left, CHUNK_BYTES));
}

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
    const map = isSparse ? await this.#readSparseMap() : [0, size];
    let done = 0;
    for (let index = 0; index < map.length; index += 2) {
      const [start = 0, length = 0] = map.slice(index, index + 2);
      if (start < done || start + length > size) throw corrupt();
      yield* zeros(start - done);
      for (let left = length; left > 0; left -= CHUNK_BYTES) yield await this.#read(Math.min(left, CHUNK_BYTES));
      done = start + length;
    }
    yield* zeros(size - done);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#reader?.[Symbol.asyncDispose]();
  }

  /** The map has one number on each line: the count of the segments with data, and then the start and length of each. */
  async #readSparseMap(): Promise<number[]> {
    let [text, lines, wanted] = ['', 0, 1];
    while (lines < wanted && text.length < SPARSE_MAP_LENGTH_MAX) {
      const block = (await this.#read(TAR_BLOCK_BYTES)).toString('latin1');
      if (text === '') wanted += 2 * Number.parseInt(block, 10);
      lines += block.split('\n').length - 1;
      text += block;
    }
    if (lines !== wanted || !/^[\d\n]+\0*$/.test(text)) throw new ShoalError('conflict', msg('archives.no-index'));
    return text.split('\n').slice(1, wanted).map(Number);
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
