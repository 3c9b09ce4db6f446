import type { Extract, Header } from 'tar-stream';
import { ShoalError } from '../errors.ts';
import { ByteReader } from '../foundation/byte-reader.ts';
import { limits } from '../limits.ts';
import { msg } from '../messages/message.ts';
import { formatBytes } from '../units.ts';
import { expandSparse } from './expand-sparse.ts';
import { type Bytes, damagedTar, TAR_BLOCK_BYTES, type TarEntry, type TarHeader } from './tar-entry.ts';
import { takeTurns } from './turns.ts';

/*
 * Every tar archive is read here, and none is trusted:
 * - Nothing is read ahead, so memory does not depend on the archive.
 * - The library gets one block at a time, and a new parser for each entry. A global header therefore applies to one entry at most,
 *   and an entry causes work only for the bytes that it takes in the archive.
 * - The reader yields to the event loop after a fixed amount of work.
 */

const CHUNK_BYTES = 256 * 1024;
/** Callers keep names in memory, so all names together may be only as long as if each allowed entry had this length. */
const AVERAGE_NAME_LENGTH = 128;
const SHOWN_NAME_LENGTH = 100;
const END_BLOCK = Buffer.alloc(TAR_BLOCK_BYTES);

/**
 * Yields the entries of a tar archive. It reads `archive` to its end, so that the checksum of a compressed file is verified.
 *
 * @param entriesMax a caller that keeps something of each entry needs far less than the default
 * @throws ShoalError invalid-request if it is damaged or incomplete, too-large with the limit that it exceeds, or an error of `archive`
 */
export async function* unpackTar(archive: Bytes, entriesMax: number = limits.tarEntries): AsyncGenerator<TarEntry> {
  const { extract } = (await import('tar-stream')).default;
  await using input = new TarInput(archive);
  const usage = new Usage(entriesMax);
  for (;;) {
    const stored = await readHeader(input, extract({ highWaterMark: 1 }));
    if (stored === undefined) return await input.skipRest();
    const { header, isSparse, storedBytes } = describe(stored);
    usage.addEntry(header);
    const { at } = input;
    const endAt = at + storedBytes;
    const body = async function* () {
      if (header.type !== 'file' && header.type !== 'contiguous-file') return;
      usage.addHoles(Math.max(0, header.size - storedBytes));
      const read = (length: number) => (input.at + length > endAt ? Promise.reject(damagedTar()) : input.read(length));
      yield* isSparse ? expandSparse(read, header.size) : input.chunksUntil(endAt);
    };
    yield { header, body: body(), at, isSparse };
    for await (const _skipped of input.chunksUntil(Math.ceil(endAt / TAR_BLOCK_BYTES) * TAR_BLOCK_BYTES));
  }
}

/** Passes blocks to the parser until it has the header of an entry. Returns undefined at the end of the archive. */
async function readHeader(input: TarInput, parser: Extract): Promise<Header | undefined> {
  let header: Header | undefined;
  let parsed = Promise.withResolvers<void>();
  parser.on('drain', () => parsed.resolve());
  parser.on('error', (cause) => parsed.reject(damagedTar(cause)));
  parser.on('entry', (found) => {
    header = found;
    parsed.resolve();
  });
  let block = await input.readFirstBlock();
  if (block === undefined || block.equals(END_BLOCK)) return undefined;
  for (let headerBytes = TAR_BLOCK_BYTES; headerBytes <= limits.tarHeaderBytes; headerBytes += TAR_BLOCK_BYTES) {
    parsed = Promise.withResolvers();
    parser.write(block);
    await parsed.promise;
    // For each extended header, the library copies the records of the earlier ones.
    await input.work(headerBytes);
    if (header !== undefined) return header;
    block = await input.read(TAR_BLOCK_BYTES);
  }
  throw new ShoalError('too-large', msg('unpack.header-too-large', { max: formatBytes(limits.tarHeaderBytes) }));
}

/** Builds a header that has only known fields, each with a usable value. */
function describe(stored: Header): { header: TarHeader; isSparse: boolean; storedBytes: number } {
  const pax: Partial<Record<string, string>> = Object(stored.pax);
  const isSparse = pax['GNU.sparse.major'] === '1';
  const storedBytes = stored.type === 'directory' ? 0 : stored.size;
  const size = isSparse ? Number(pax['GNU.sparse.realsize']) : storedBytes;
  const name = pax['GNU.sparse.name'] ?? stored.name;
  if (!isCount(storedBytes) || !isCount(size) || name.includes('\0')) throw damagedTar();
  const header: TarHeader = {
    name,
    type: 'GNU.sparse.size' in pax ? 'unknown' : (stored.type ?? 'unknown'),
    size,
    linkname: stored.linkname ?? '',
    mode: stored.mode & 0o7777,
    uid: [Number(pax.uid), stored.uid].find(isCount) ?? 0,
    gid: [Number(pax.gid), stored.gid].find(isCount) ?? 0,
    mtime: new Date(stored.mtime.getTime() || 0),
  };
  return { header, isSparse, storedBytes };
}

const isCount = (value: number): boolean => Number.isSafeInteger(value) && (value > 0 || Object.is(value, 0));

/** Counts what an archive has used, and throws at the first limit that it exceeds. */
class Usage {
  readonly #entriesMax: number;
  #entries = 0;
  #namesLength = 0;
  #holeBytes = 0;

  constructor(entriesMax: number) {
    this.#entriesMax = entriesMax;
  }

  addEntry({ name, linkname }: TarHeader): void {
    const max = this.#entriesMax;
    const namesLengthMax = max * AVERAGE_NAME_LENGTH;
    checkPath(name, false);
    checkPath(linkname, true);
    this.#entries += 1;
    this.#namesLength += name.length + linkname.length;
    if (this.#entries > max) throw new ShoalError('too-large', msg('unpack.too-many-entries', { max }));
    if (this.#namesLength > namesLengthMax)
      throw new ShoalError('too-large', msg('unpack.names-too-long', { max: namesLengthMax }));
  }

  addHoles(sizeBytes: number): void {
    this.#holeBytes += sizeBytes;
    if (this.#holeBytes > limits.tarHoleBytes)
      throw new ShoalError('too-large', msg('unpack.too-sparse', { max: formatBytes(limits.tarHoleBytes) }));
  }
}

/** The target of a symbolic link may be any text, so its parts may be longer than a name. */
function checkPath(path: string, isLink: boolean): void {
  if (path.length <= limits.tarNameLength) return;
  const name = path.slice(0, SHOWN_NAME_LENGTH).toWellFormed();
  if (path.length > limits.tarPathLength)
    throw new ShoalError('too-large', msg('unpack.path-too-long', { name, max: limits.tarPathLength }));
  const parts = path.split('/');
  if (parts.length > limits.tarPathDepth)
    throw new ShoalError('too-large', msg('unpack.too-deep', { name, max: limits.tarPathDepth }));
  if (!isLink && parts.some((part) => part.length > limits.tarNameLength))
    throw new ShoalError('too-large', msg('unpack.name-too-long', { name, max: limits.tarNameLength }));
}

/** Reads an archive in order, and counts that as work. Its methods throw if the archive ends too early. */
class TarInput {
  /** The position of the next byte. */
  at = 0;
  readonly work = takeTurns();
  readonly #reader: ByteReader;

  constructor(archive: Bytes) {
    this.#reader = new ByteReader(archive);
  }

  /** Returns undefined if the archive ends here. */
  async readFirstBlock(): Promise<Buffer | undefined> {
    const block = await this.#reader.read(TAR_BLOCK_BYTES);
    return block.length === 0 ? undefined : this.#count(block, TAR_BLOCK_BYTES);
  }

  async read(sizeBytes: number): Promise<Buffer> {
    return this.#count(await this.#reader.read(sizeBytes), sizeBytes);
  }

  async *chunksUntil(endAt: number): AsyncGenerator<Uint8Array> {
    while (this.at < endAt) yield this.#count(await this.#reader.readSome(Math.min(endAt - this.at, CHUNK_BYTES)), 1);
  }

  async skipRest(): Promise<void> {
    for (;;) {
      const { length } = await this.#reader.readSome(CHUNK_BYTES);
      if (length === 0) return;
      await this.work(length);
    }
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#reader[Symbol.asyncDispose]();
  }

  async #count<T extends Uint8Array>(bytes: T, minBytes: number): Promise<T> {
    if (bytes.length < minBytes) throw damagedTar();
    this.at += bytes.length;
    await this.work(bytes.length);
    return bytes;
  }
}
