import { zstdCompressSync, zstdDecompressSync } from 'node:zlib';
import type { Header } from 'tar-stream';
import type { Archive } from '../../../../foundation/lib/archive-file.ts';
import { ByteReader } from '../../../../foundation/lib/byte-reader.ts';
import { frameOf } from '../../archive.ts';
import { plainPath } from '../file-paths.ts';

/*
 * An index is a sequence of blocks, each a 32-bit length and a compressed JSON array. The first has the size of each frame of the
 * archive. The others have its entries, in their order.
 */

/** About two million files. The index is in memory until the archive ends. */
const INDEX_BYTES_MAX = 32 * 1024 ** 2;
const BLOCK_LENGTH = 256 * 1024;
const LENGTH_BYTES = 4;
export const TAR_BLOCK_BYTES = 512;

export interface IndexEntry extends Pick<Header, 'mode' | 'uid' | 'gid' | 'size'> {
  readonly path: string;
  /** Null if the content is in an unknown format. */
  readonly type: Header['type'] | null;
  readonly mtimeMs: number;
  /** The position of the content in the tar archive. */
  readonly at: number;
  readonly linkname?: string;
  /** The content is a map of holes, and then the data. See "PAX Format, Version 1.0" in the GNU tar manual. */
  readonly isSparse?: boolean;
}

function entryOf(header: Header, at: number): IndexEntry | undefined {
  const pax: Partial<Record<string, string>> = Object(header.pax);
  const path = plainPath(pax['GNU.sparse.name'] ?? header.name);
  const isSparse = pax['GNU.sparse.major'] === '1';
  const size = isSparse ? Number(pax['GNU.sparse.realsize']) : header.size;
  if (path === undefined || !Number.isSafeInteger(size) || size < 0) return undefined;
  const linkname = header.type === 'link' ? plainPath(header.linkname ?? '') : header.linkname;
  return {
    path,
    type: 'GNU.sparse.size' in pax ? null : header.type,
    mode: header.mode,
    uid: Number(pax.uid) || header.uid,
    gid: Number(pax.gid) || header.gid,
    mtimeMs: header.mtime.getTime() || 0,
    size,
    at,
    ...(linkname && { linkname }),
    ...(isSparse && { isSparse }),
  };
}

const blockOf = (items: string): Buffer => frameOf(zstdCompressSync(`[${items}]`));

/** Indexes an untrusted tar archive while it is stored. An archive that it cannot index is still a valid backup. */
export class TarIndexer {
  readonly #blocks: Buffer[] = [];
  #sizeBytes = 0;
  #pending = '';
  #isComplete = false;

  /** Passes the archive on unchanged. */
  async *scan(tar: Archive): Archive {
    const parser = (await import('tar-stream')).default.extract();
    let wake = () => {};
    let isClosed = false;
    parser.on('entry', (header, body, next) => {
      this.#add(entryOf(header, body.offset + TAR_BLOCK_BYTES));
      body.resume();
      next(this.#sizeBytes > INDEX_BYTES_MAX ? new Error('too many files') : null);
    });
    parser.on('drain', () => wake());
    parser.on('error', () => this.#blocks.splice(0));
    parser.on('finish', () => {
      this.#isComplete = true;
    });
    parser.on('close', () => {
      isClosed = true;
      wake();
    });
    const woken = () =>
      new Promise<void>((resolve) => {
        wake = resolve;
      });
    for await (const chunk of tar) {
      if (!isClosed && !parser.write(chunk)) await woken();
      yield chunk;
    }
    parser.end(undefined);
    while (!isClosed) await woken();
  }

  /** Returns the index, if the whole archive was understood. */
  finish(frameSizes: readonly number[]): Archive | undefined {
    if (!this.#isComplete) return undefined;
    return ReadableStream.from([blockOf(frameSizes.join()), ...this.#blocks, blockOf(this.#pending.slice(1))]);
  }

  #add(entry: IndexEntry | undefined): void {
    if (entry !== undefined) this.#pending += `,${JSON.stringify(entry)}`;
    if (this.#pending.length < BLOCK_LENGTH) return;
    const block = blockOf(this.#pending.slice(1));
    this.#blocks.push(block);
    this.#sizeBytes += block.length;
    this.#pending = '';
  }
}

async function readBlock<T>(reader: ByteReader): Promise<T[] | undefined> {
  const length = await reader.read(LENGTH_BYTES);
  if (length.length === 0) return undefined;
  return JSON.parse(zstdDecompressSync(await reader.read(length.readUInt32BE())).toString());
}

export async function readFrameSizes(index: Archive): Promise<number[]> {
  await using reader = new ByteReader(index);
  return (await readBlock<number>(reader)) ?? [];
}

/** Yields the entries of an index that are wanted. */
export async function* readEntries(index: Archive, isWanted: (path: string) => boolean): AsyncGenerator<IndexEntry> {
  await using reader = new ByteReader(index);
  await readBlock(reader);
  for (let block = await readBlock<IndexEntry>(reader); block; block = await readBlock<IndexEntry>(reader))
    yield* block.filter(({ path }) => isWanted(path));
}
