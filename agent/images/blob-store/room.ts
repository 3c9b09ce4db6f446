import { statfs } from 'node:fs/promises';
import { ShoalError } from '../../../protocol/errors.ts';
import type { Clock } from '../../lib/clock.ts';
import { humanBytes } from '../../lib/core/format.ts';
import { chooseEvictions, quotaShortage, type Shortage, willBeFree } from '../core/eviction.ts';
import { writing } from './disk-errors.ts';
import type { Shelf } from './shelf.ts';
import type { Uploads } from './uploads.ts';

const GiB = 1024 ** 3;

export interface RoomOptions {
  readonly directory: string;
  readonly quotaBytes: number;
  readonly reserveBytes: number;
  readonly shelf: Shelf;
  readonly clock: Clock;
  /** Returns the uploads in progress. */
  readonly uploads: () => Pick<Uploads, 'usedBytes' | 'makeRoom'>;
}

/** Reserves space for writes, within both the quota and the free space of a shared disk. Evicts blobs if necessary. */
export class Room {
  readonly #options: RoomOptions;
  /** Space that is reserved but not yet counted in the index or in an upload. */
  #promisedBytes = 0;

  constructor(options: RoomOptions) {
    this.#options = options;
  }

  /** Returns the default space to leave free: 5 % of the disk, at least 512 MiB and at most 8 GiB. */
  static async reserveOf(directory: string): Promise<number> {
    const { blocks, bsize } = await statfs(directory);
    return Math.min(8 * GiB, Math.max(GiB / 2, blocks * bsize * 0.05));
  }

  get quotaBytes(): number {
    return this.#options.quotaBytes;
  }

  get usedBytes(): number {
    return this.#options.shelf.index.totalBytes + this.#options.uploads().usedBytes;
  }

  async diskFreeBytes(): Promise<number> {
    const { bavail, bsize } = await statfs(this.#options.directory);
    return bavail * bsize;
  }

  /**
   * Reserves `neededBytes` while `action` runs, so that concurrent writes cannot claim the same space. Before it returns,
   * the action must add the bytes to the index or to an upload.
   *
   * @throws ShoalError not-stored, or not-ready if there will be enough space after current reads finish
   */
  async with<T>(neededBytes: number, action: () => Promise<T>): Promise<T> {
    this.#promisedBytes += neededBytes;
    try {
      await this.#make(neededBytes).catch(async (error: unknown) => {
        if (!(await this.#options.uploads().makeRoom())) throw error;
        await this.#make(neededBytes);
      });
      return await action();
    } finally {
      this.#promisedBytes -= neededBytes;
    }
  }

  /** Evicts blobs if usage is over the quota, which can happen after the quota is lowered or blobs are unpinned. */
  async trim(): Promise<void> {
    await this.#free(quotaShortage(this.usedBytes + this.#promisedBytes, 0, this.#options.quotaBytes));
  }

  /** Frees space for a reservation that is already counted in `#reservedBytes`. */
  async #make(neededBytes: number): Promise<void> {
    const { quotaBytes } = this.#options;
    const usedBytes = this.usedBytes + this.#promisedBytes - neededBytes;
    if (!(await this.#free(quotaShortage(usedBytes, neededBytes, quotaBytes)))) {
      const { shelf, clock } = this.#options;
      // Ignore other reservations: those blobs also become evictable after they are written and read.
      const shortage = quotaShortage(this.usedBytes, neededBytes, quotaBytes);
      if (willBeFree(shelf.evictables(), shortage, clock.nowMs())) {
        const detail = 'The image store of this host has no room until other layers have been read.';
        throw new ShoalError('not-ready', detail);
      }
      throw new ShoalError(
        'not-stored',
        `The image store of this host has no room: ${humanBytes(usedBytes)} of its quota of ${humanBytes(quotaBytes)} are in use, and what is kept for the mesh or being read stays. Raise SHOAL_IMAGES_QUOTA there, or delete images.`,
      );
    }
    await this.#freeDisk(neededBytes);
  }

  async #freeDisk(neededBytes: number): Promise<void> {
    const { reserveBytes } = this.#options;
    const lacking = async () =>
      neededBytes + reserveBytes + this.#unwrittenBytes() - (await writing(() => this.diskFreeBytes()));
    const lackingBytes = await lacking();
    if (lackingBytes <= 0) return;
    const isFreed = await this.#free({ mustFreeBytes: lackingBytes, shouldFreeBytes: lackingBytes });
    if (isFreed && (await lacking()) <= 0) return;
    throw new ShoalError(
      'not-stored',
      `The disk of this host has no room for images: ${humanBytes(await this.diskFreeBytes())} are free, and ${humanBytes(reserveBytes)} are to stay free. Free some space on it.`,
    );
  }

  /** Evicts blobs. Returns whether it freed the required amount. */
  async #free(shortage: Shortage): Promise<boolean> {
    const { shelf, clock } = this.#options;
    if (shortage.shouldFreeBytes <= 0) return true;
    const chosen = chooseEvictions(shelf.evictables(), shortage, clock.nowMs());
    if (chosen === undefined) return false;
    await Promise.all(chosen.map((digest) => shelf.evict(digest)));
    return true;
  }

  /** Returns how many bytes partial blobs have yet to write. */
  #unwrittenBytes(): number {
    let bytes = 0;
    for (const { sizeBytes, isComplete, progress } of this.#options.shelf.index) {
      if (!isComplete) bytes += sizeBytes - progress.heldBytes;
    }
    return bytes;
  }
}
