import { zstdCompressSync } from 'node:zlib';
import { unzstdFrames } from '../../../../../protocol/archives/decompress.ts';
import type { TarEntry, TarHeader } from '../../../../../protocol/archives/tar-entry.ts';
import { unpackTar } from '../../../../../protocol/archives/unpack-tar.ts';
import { messageOfError, ShoalError } from '../../../../../protocol/errors.ts';
import { ByteReader } from '../../../../../protocol/foundation/byte-reader.ts';
import { type Message, msg } from '../../../../../protocol/messages/message.ts';
import { formatBytes } from '../../../../../protocol/units.ts';
import type { Archive } from '../../../../foundation/lib/archive-file.ts';
import { frameOf } from '../../archive.ts';
import { plainPath } from '../file-paths.ts';

/*
 * An index is a sequence of blocks, each a 32-bit length and compressed JSON. The first is its `Head`. Each of the others is an array
 * of the archive's entries, in their order.
 */

/** About two million files. The index is in memory until the archive ends. */
const INDEX_BYTES_MAX = 32 * 1024 ** 2;
const BLOCK_LENGTH = 256 * 1024;
/** The head of the largest archive lists four million frames. */
const HEAD_BYTES = 32 * 1024 ** 2;
const LENGTH_BYTES = 4;

/** Has the size of each frame of the archive, or says why its entries are not listed. */
type Head = { readonly frameSizes: readonly number[] } | { readonly failure: Message };

export interface IndexEntry extends Pick<TarHeader, 'type' | 'mode' | 'uid' | 'gid' | 'size'>, Pick<TarEntry, 'at'> {
  readonly path: string;
  readonly mtimeMs: number;
  readonly linkname?: string;
  readonly isSparse?: boolean;
}

function entryOf({ header, at, isSparse }: TarEntry): IndexEntry | undefined {
  const { type, mode, uid, gid, size } = header;
  const path = plainPath(header.name);
  if (path === undefined) return undefined;
  const linkname = type === 'link' ? plainPath(header.linkname) : header.linkname;
  const mtimeMs = header.mtime.getTime();
  return {
    path,
    type,
    mode,
    uid,
    gid,
    mtimeMs,
    size,
    at,
    ...(linkname && { linkname }),
    ...(isSparse && { isSparse }),
  };
}

const blockOf = (json: string): Buffer => frameOf(zstdCompressSync(json));

/**
 * Indexes an untrusted tar archive while it is stored. An archive that it cannot index is still a valid backup, because one odd file
 * must not leave a volume without backups. Its index then has only the reason.
 */
export class TarIndexer {
  readonly #blocks: Buffer[] = [];
  #sizeBytes = 0;
  #failure: Message | undefined;

  /** Passes the archive on unchanged. @param onSize is told how much memory the index takes, and may throw */
  async *scan(tar: Archive, onSize: (sizeBytes: number) => void = () => {}): Archive {
    const { readable, writable } = new TransformStream<Uint8Array, Uint8Array>();
    const writer = writable.getWriter();
    const indexed = this.#index(readable).catch((error: unknown) => {
      this.#failure = messageOfError(error);
      this.#blocks.length = 0;
    });
    // Writing fails only after the indexing has failed.
    const ignore = () => {};
    try {
      for await (const chunk of tar) {
        if (this.#failure === undefined) await writer.write(chunk).catch(ignore);
        onSize(this.#sizeBytes);
        yield chunk;
      }
    } finally {
      await writer.close().catch(ignore);
      await indexed;
    }
  }

  /** Returns the index. Call it after the whole archive has passed. */
  finish(frameSizes: readonly number[]): Archive {
    const head: Head = this.#failure ? { failure: this.#failure } : { frameSizes };
    return ReadableStream.from([blockOf(JSON.stringify(head)), ...this.#blocks]);
  }

  async #index(tar: Archive): Promise<void> {
    let pending = '';
    for await (const found of unpackTar(tar)) {
      const entry = entryOf(found);
      if (entry !== undefined) pending += `,${JSON.stringify(entry)}`;
      if (pending.length < BLOCK_LENGTH) continue;
      this.#addBlock(pending);
      pending = '';
    }
    this.#addBlock(pending);
  }

  /** @param entries JSON, with a comma before each */
  #addBlock(entries: string): void {
    const block = blockOf(`[${entries.slice(1)}]`);
    this.#blocks.push(block);
    this.#sizeBytes += block.length;
    if (this.#sizeBytes > INDEX_BYTES_MAX)
      throw new ShoalError('too-large', msg('archives.index-too-large', { max: formatBytes(INDEX_BYTES_MAX) }));
  }
}

/** Creates the error for files that can be downloaded only with their whole volume. */
export const onlyWholeVolume = (reason: Message) => new ShoalError('conflict', msg('archives.no-index', { reason }));

async function* framesOf(index: Archive): Archive {
  await using reader = new ByteReader(index);
  for (let length = await reader.read(LENGTH_BYTES); length.length > 0; length = await reader.read(LENGTH_BYTES))
    yield reader.read(length.readUInt32BE());
}

const blocksOf = (index: Archive) => unzstdFrames(framesOf(index), HEAD_BYTES, msg('archives.corrupt'));

async function readHead(blocks: AsyncIterator<Buffer>): Promise<readonly number[]> {
  const head: Head = JSON.parse(String((await blocks.next()).value));
  if ('failure' in head) throw onlyWholeVolume(head.failure);
  return head.frameSizes;
}

/** Returns the size of each frame of the archive. @throws ShoalError conflict if it could not be indexed */
export async function readFrameSizes(index: Archive): Promise<readonly number[]> {
  await using blocks = blocksOf(index);
  return await readHead(blocks);
}

/** Yields the entries of an index that are wanted. @throws ShoalError conflict if the archive could not be indexed */
export async function* readEntries(index: Archive, isWanted: (path: string) => boolean): AsyncGenerator<IndexEntry> {
  await using blocks = blocksOf(index);
  await readHead(blocks);
  for await (const block of blocks)
    yield* (JSON.parse(String(block)) as IndexEntry[]).filter(({ path }) => isWanted(path));
}
