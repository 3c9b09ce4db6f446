import { existsSync } from 'node:fs';
import { rm, stat, statfs, truncate, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { crc32 } from 'node:zlib';
import { Level } from 'level';
import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { Store, StoreOp } from '../store.ts';

/** The sizes of LevelDB's write buffer and block cache, in bytes. The agent reads little after startup. */
const MEMORY = { writeBufferSize: 1024 ** 2, cacheSize: 1024 ** 2 };
/** LevelDB maps its open tables into memory. Larger blocks compress better, and 74 is the lowest limit on open files. */
const TABLES = { blockSize: 32 * 1024, maxOpenFiles: 74 };
/** Each batch is a round trip to another thread. */
const READ_BATCH = { entries: 100, bytes: 64 * 1024 };

const CHECKSUM_BYTES = 4;

/** Appends a CRC-32 of the key and the value. LevelDB has checksums of its own, but its Node.js binding never verifies them. */
function withChecksum(key: string, value: Uint8Array): Uint8Array {
  const stored = Buffer.concat([value], value.length + CHECKSUM_BYTES);
  stored.writeUInt32BE(crc32(key, crc32(value)), value.length);
  return stored;
}

/** Returns a stored value without its checksum. @throws ShoalError internal if the key or the value is corrupt */
function verified(key: string, stored: Uint8Array): Uint8Array {
  const value = stored.subarray(0, -CHECKSUM_BYTES);
  const isIntact =
    stored.length >= CHECKSUM_BYTES &&
    new DataView(stored.buffer).getUint32(stored.byteOffset + value.length) === crc32(key, crc32(value));
  if (!isIntact) throw new ShoalError('internal', msg('mesh.store-corrupt'));
  return value;
}

/** The disk space that LevelDB may need to open: it converts its log to a table and creates new files. */
const OPENING_BYTES = 8 * 1024 ** 2;

const reserveFileIn = (directory: string): string => join(directory, 'spare');

/** Returns the free disk space available to root, which the agent runs as. */
async function freeBytes(directory: string): Promise<number> {
  const { bfree, bsize } = await statfs(directory);
  return bfree * bsize;
}

/**
 * Reserves disk space in a file that can be deleted later, so that the database can still open on a full disk. The file
 * takes at most half of the available space, because the agent needs to write too.
 */
async function reserveSpace(directory: string): Promise<void> {
  const path = reserveFileIn(directory);
  const sizeBytes = await stat(path).then(
    ({ size }) => size,
    () => 0,
  );
  const wantedBytes = Math.min(OPENING_BYTES, Math.floor((sizeBytes + (await freeBytes(directory))) / 2));
  if (wantedBytes > sizeBytes) await writeFile(path, new Uint8Array(wantedBytes)).catch(() => undefined);
}

const releaseReservedSpace = (directory: string): Promise<void> => rm(reserveFileIn(directory), { force: true });

/** LevelDB's `LOG` file describes each compaction, and would grow until the agent restarts. */
const INFO_LOG = { maxBytes: 1024 ** 2, checkEveryWrites: 256 };

/** Empties `LOG` if it is large. LevelDB goes on at its old offset, so the file becomes sparse. */
async function trimInfoLog(directory: string): Promise<void> {
  const path = join(directory, 'LOG');
  if ((await stat(path)).blocks * 512 > INFO_LOG.maxBytes) await truncate(path);
}

/** Implements `Store` on LevelDB. One process owns the directory, and every batch is synced before it resolves. */
export class LevelStore implements Store {
  readonly #directory: string;
  readonly #level: Level<string, Uint8Array>;
  /** The most recent write. Writes run one at a time. */
  #last: Promise<unknown> = Promise.resolve();
  #writes = 0;
  #mustReopen = false;
  #isClosed = false;

  private constructor(directory: string, level: Level<string, Uint8Array>) {
    this.#directory = directory;
    this.#level = level;
  }

  /** Returns whether the directory has a database. If it has none, `open` creates one and deletes the remains of an earlier one. */
  static exists(directory: string): boolean {
    return existsSync(join(directory, 'CURRENT'));
  }

  /**
   * Opens the store and creates its directory if necessary. This also works on a full disk.
   *
   * @throws ShoalError conflict if another process has the store open, internal if it cannot be read
   */
  static async open(directory: string): Promise<LevelStore> {
    const level = new Level<string, Uint8Array>(directory, {
      keyEncoding: 'utf8',
      valueEncoding: 'view',
      ...MEMORY,
      ...TABLES,
    });
    await withShoalError(() =>
      level.open().catch(async (error: unknown) => {
        if (codeOf(reasonOf(error)) !== 'LEVEL_IO_ERROR') throw error;
        await releaseReservedSpace(directory);
        await level.open();
      }),
    );
    await reserveSpace(directory);
    return new LevelStore(directory, level);
  }

  async get(key: string): Promise<Uint8Array | undefined> {
    const stored = await withShoalError(() => this.#level.get(key));
    return stored && verified(key, stored);
  }

  getSync(key: string): Uint8Array | undefined {
    try {
      const stored = this.#level.getSync(key);
      return stored && verified(key, stored);
    } catch (error) {
      throw toShoalError(error);
    }
  }

  async *entries(prefix: string, afterKey?: string): AsyncIterable<readonly [key: string, value: Uint8Array]> {
    const from = afterKey === undefined ? { gte: prefix } : { gt: afterKey };
    const options = { ...from, highWaterMarkBytes: READ_BATCH.bytes };
    const iterator = await withShoalError(async () => this.#level.iterator(options));
    try {
      for (;;) {
        const batch = await withShoalError(() => iterator.nextv(READ_BATCH.entries));
        if (batch.length === 0) return;
        for (const [key, stored] of batch) {
          // Verified first, or a corrupt key would look like the end of the range.
          const value = verified(key, stored);
          if (!key.startsWith(prefix)) return;
          yield [key, value];
        }
      }
    } finally {
      await iterator.close();
    }
  }

  write(ops: readonly StoreOp[]): Promise<void> {
    const written = this.#last.then(() => this.#write(ops));
    this.#last = written.catch(() => undefined);
    return written;
  }

  /** LevelDB never rewrites its lowest level by itself. The second round writes a file that overlaps it, and merges the two. */
  async compact(prefix: string): Promise<void> {
    const level = this.#level;
    const end = `${prefix}\uffff`;
    if (!('compactRange' in level) || typeof level.compactRange !== 'function') return;
    const compactRange = level.compactRange.bind(level);
    for (let round = 0; round < 2; round++) {
      await this.write([prefix, end].map((key) => ({ type: 'del', key })));
      await withShoalError(() => compactRange(prefix, end));
    }
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await this.#last;
    await withShoalError(() => this.#level.close());
  }

  /**
   * Reopens the database after a failed write, which may have left a partial record in LevelDB's log. Later writes to
   * the same log would be acknowledged but lost on recovery, and reopening starts a new log. If there is not enough
   * disk space to reopen, the database stays open for reads.
   */
  async #write(ops: readonly StoreOp[]): Promise<void> {
    if (this.#mustReopen && !this.#isClosed) {
      if ((await freeBytes(this.#directory)) < OPENING_BYTES) notStored(new Error('No space left on device'));
      await withShoalError(() => this.#level.close());
      await this.#level.open().catch(notStored);
      this.#mustReopen = false;
    }
    const batch = ops.map((op) => (op.type === 'put' ? { ...op, value: withChecksum(op.key, op.value) } : op));
    await withShoalError(() =>
      this.#level.batch(batch, { sync: true }).catch((error: unknown) => {
        if (this.#level.status !== 'open') throw error;
        this.#mustReopen = true;
        return notStored(error);
      }),
    );
    this.#writes += 1;
    // The write has succeeded, and the next check tries again.
    if (this.#writes % INFO_LOG.checkEveryWrites === 0) await trimInfoLog(this.#directory).catch(() => undefined);
  }
}

/** Throws the error for a full or broken disk. */
function notStored(error: unknown): never {
  const reason = systemTextOf(reasonOf(error));
  throw new ShoalError('not-stored', msg('mesh.disk-write-failed', { reason }), { cause: error });
}

/** Unwraps an error. When opening fails, LevelDB puts the real reason in `cause`. */
const reasonOf = (error: unknown): unknown => (error instanceof Error ? (error.cause ?? error) : error);

const codeOf = (reason: unknown): unknown => (reason instanceof Error && 'code' in reason ? reason.code : undefined);

/** Extracts the operating system's error text, which LevelDB puts after the file name. */
const systemTextOf = (reason: unknown): string =>
  (reason instanceof Error ? reason.message : String(reason)).split(': ').at(-1) ?? '';

async function withShoalError<T>(action: () => Promise<T>): Promise<T> {
  try {
    return await action();
  } catch (error) {
    throw toShoalError(error);
  }
}

/** Converts a LevelDB error to a ShoalError. */
function toShoalError(error: unknown): ShoalError {
  if (error instanceof ShoalError) return error;
  const reason = reasonOf(error);
  const cause = { cause: error };
  switch (codeOf(reason)) {
    case 'LEVEL_LOCKED':
      return new ShoalError('conflict', msg('mesh.store-locked'), cause);
    case 'LEVEL_DATABASE_NOT_OPEN':
    case 'LEVEL_ITERATOR_NOT_OPEN':
      return new ShoalError('not-ready', msg('mesh.store-closed'), cause);
    case 'LEVEL_CORRUPTION':
      return new ShoalError('internal', msg('mesh.store-corrupt'), cause);
    default:
      return new ShoalError('internal', msg('mesh.store-failed', { reason: systemTextOf(reason) }), cause);
  }
}
