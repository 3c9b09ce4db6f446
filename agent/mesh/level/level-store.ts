import { Level } from 'level';
import { ShoalError } from '../../../protocol/errors.ts';
import type { Store, StoreOp } from '../store.ts';
import { freeBytes, giveUpSpareRoom, keepSpareRoom, OPENING_BYTES } from './spare-room.ts';

/** LevelDB gathers what is written in memory and keeps blocks that were read. Little is read after the start. Bytes. */
const MEMORY = { writeBufferSize: 1024 ** 2, cacheSize: 1024 ** 2 };

/** The Store port on LevelDB: one directory, one process, every batch synced before it is acknowledged. */
export class LevelStore implements Store {
  readonly #directory: string;
  readonly #level: Level<string, Uint8Array>;
  /** The last write: they go one after the other. */
  #last: Promise<unknown> = Promise.resolve();
  #mustReopen = false;
  #isClosed = false;

  private constructor(directory: string, level: Level<string, Uint8Array>) {
    this.#directory = directory;
    this.#level = level;
  }

  /**
   * Opens the store in a directory, made when missing. A full disk is no obstacle.
   *
   * @throws ShoalError conflict when another process has it open, internal when it can't be read
   */
  static async open(directory: string): Promise<LevelStore> {
    const level = new Level<string, Uint8Array>(directory, {
      ...{ keyEncoding: 'utf8', valueEncoding: 'view' },
      ...MEMORY,
    });
    await translated(() =>
      level.open().catch(async (error: unknown) => {
        if (codeOf(reasonOf(error)) !== 'LEVEL_IO_ERROR') throw error;
        await giveUpSpareRoom(directory);
        await level.open();
      }),
    );
    await keepSpareRoom(directory);
    return new LevelStore(directory, level);
  }

  get(key: string): Promise<Uint8Array | undefined> {
    return translated(() => this.#level.get(key));
  }

  async *entries(prefix: string): AsyncIterable<readonly [key: string, value: Uint8Array]> {
    const iterator = await translated(async () => this.#level.iterator({ gte: prefix }));
    try {
      for (;;) {
        const entry = await translated(() => iterator.next());
        if (!entry?.[0].startsWith(prefix)) return;
        yield entry;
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

  async close(): Promise<void> {
    this.#isClosed = true;
    await this.#last;
    await translated(() => this.#level.close());
  }

  /**
   * A write that failed may have left half a record in the log of the database, which does not know of it: what it wrote
   * behind that would be synced, acknowledged, and lost when the log is read. Opened again, it begins a new log. Without room for
   * that it stays as it is, for what it has can still be read.
   */
  async #write(ops: readonly StoreOp[]): Promise<void> {
    if (this.#mustReopen && !this.#isClosed) {
      if ((await freeBytes(this.#directory)) < OPENING_BYTES) notStored(new Error('No space left on device'));
      await translated(() => this.#level.close());
      await this.#level.open().catch(notStored);
      this.#mustReopen = false;
    }
    await translated(() =>
      this.#level.batch([...ops], { sync: true }).catch((error: unknown) => {
        if (this.#level.status !== 'open') throw error;
        this.#mustReopen = true;
        return notStored(error);
      }),
    );
  }
}

/** A disk that is full or broken. */
function notStored(error: unknown): never {
  const words = wordsOf(reasonOf(error));
  throw new ShoalError('not-stored', `A member could not write to its disk: ${words}.`, { cause: error });
}

/** A failed open has the reason as its cause. */
const reasonOf = (error: unknown): unknown => (error instanceof Error ? (error.cause ?? error) : error);

const codeOf = (reason: unknown): unknown => (reason instanceof Error && 'code' in reason ? reason.code : undefined);

/** The system's reason; it comes last, behind the name of the file. */
const wordsOf = (reason: unknown): string =>
  (reason instanceof Error ? reason.message : String(reason)).split(': ').at(-1) ?? '';

async function translated<T>(action: () => Promise<T>): Promise<T> {
  try {
    return await action();
  } catch (error) {
    throw error instanceof ShoalError ? error : toShoalError(error);
  }
}

/** Without a cause the store was closed. */
function toShoalError(error: unknown): ShoalError {
  const reason = reasonOf(error);
  const cause = { cause: error };
  switch (codeOf(reason)) {
    case 'LEVEL_LOCKED':
      return new ShoalError('conflict', 'Another agent uses this data directory', cause);
    case 'LEVEL_DATABASE_NOT_OPEN':
    case 'LEVEL_ITERATOR_NOT_OPEN':
      return new ShoalError('not-ready', 'The store is closed', cause);
    case 'LEVEL_CORRUPTION':
      return new ShoalError('internal', 'The database in the data directory is damaged', cause);
    default:
      return new ShoalError(
        'internal',
        `The database in the data directory can not be read or written: ${wordsOf(reason)}`,
        cause,
      );
  }
}
