import { zstdCompressSync } from 'node:zlib';
import { unzstdFrames } from '../../../../../protocol/archives/decompress.ts';
import type { TarEntry, TarHeader } from '../../../../../protocol/archives/tar-entry.ts';
import { unpackTar } from '../../../../../protocol/archives/unpack-tar.ts';
import { messageOfError, ShoalError } from '../../../../../protocol/errors.ts';
import { type Message, msg } from '../../../../../protocol/messages/message.ts';
import { formatBytes } from '../../../../../protocol/units.ts';
import type { Archive } from '../../../../foundation/lib/archive-file.ts';
import type { Clock } from '../../../../foundation/lib/clock.ts';
import { plainPath } from '../file-paths.ts';

/** About half a million files. Each request that reads a tar archive holds its index in memory. */
const INDEX_BYTES_MAX = 8 * 1024 ** 2;
const BLOCK_LENGTH = 256 * 1024;
/** One entry can be far longer than that. */
const BLOCK_BYTES_MAX = 32 * 1024 ** 2;
const KEPT_MS = 5 * 60_000;

/** The entries of a tar archive in their order, as compressed JSON arrays. */
export type TarIndex = readonly Buffer[];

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

/** Creates the error for files that can be downloaded only with their whole volume. */
export const onlyWholeVolume = (reason: Message) => new ShoalError('conflict', msg('archives.no-index', { reason }));

/** Reads a whole untrusted tar archive, and lists its entries. @throws ShoalError conflict if it cannot be indexed, or the error of `tar` */
export async function indexTar(tar: Archive): Promise<TarIndex> {
  const blocks: Buffer[] = [];
  let sizeBytes = 0;
  let pending = '';
  let readError: unknown;
  async function* watched(): Archive {
    try {
      yield* tar;
    } catch (error) {
      readError = error;
      throw error;
    }
  }
  function addBlock(): void {
    const block = zstdCompressSync(`[${pending.slice(1)}]`);
    blocks.push(block);
    pending = '';
    sizeBytes += block.length;
    if (sizeBytes > INDEX_BYTES_MAX)
      throw new ShoalError('too-large', msg('archives.index-too-large', { max: formatBytes(INDEX_BYTES_MAX) }));
  }
  try {
    for await (const found of unpackTar(watched())) {
      const entry = entryOf(found);
      if (entry !== undefined) pending += `,${JSON.stringify(entry)}`;
      if (pending.length >= BLOCK_LENGTH) addBlock();
    }
    addBlock();
    return blocks;
  } catch (error) {
    throw readError ?? onlyWholeVolume(messageOfError(error));
  }
}

/** Yields the entries of an index that are wanted. */
export async function* readEntries(index: TarIndex, isWanted: (path: string) => boolean): AsyncGenerator<IndexEntry> {
  for await (const block of unzstdFrames(ReadableStream.from(index), BLOCK_BYTES_MAX, msg('archives.corrupt')))
    yield* (JSON.parse(String(block)) as IndexEntry[]).filter(({ path }) => isWanted(path));
}

/** Keeps the index that was built last for a few minutes, so that a user who browses a backup waits only once. */
export class TarIndexes {
  readonly #clock: Clock;
  #last: { readonly id: string; readonly index: TarIndex; readonly cancelExpiry: () => void } | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** @param id names content that never changes */
  async of(id: string, open: () => Archive): Promise<TarIndex> {
    if (this.#last?.id === id) return this.#last.index;
    const index = await indexTar(open());
    this.#last?.cancelExpiry();
    const cancelExpiry = this.#clock.after(KEPT_MS, () => {
      this.#last = undefined;
    });
    this.#last = { id, index, cancelExpiry };
    return index;
  }
}
