import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { formatBytesRoundedDown } from '../../../../protocol/units.ts';
import type { Clock } from '../../../foundation/lib/clock.ts';
import { diskSpaceOf } from '../../../foundation/lib/local-files.ts';
import { chooseEvictions, keptFreeBytesOf, quotaShortage, type Shortage, willBeFree } from '../core/eviction.ts';
import type { BlobManager } from './blob-manager.ts';
import { writing } from './disk-errors.ts';

const MIN_FREE_BYTES = 512 * 1024 ** 2;

export interface DiskSpaceDeps {
  readonly directory: string;
  readonly quotaBytes: number;
  readonly minFreeBytes: number;
  readonly manager: BlobManager;
  readonly clock: Clock;
  /** Returns the uploads in progress. */
  readonly uploads: () => { readonly usedBytes: number; abortStalled(): Promise<boolean> };
}

/** Reserves space for writes, within both the quota and the free space of a shared disk. Evicts blobs if necessary. */
export class DiskSpace {
  readonly #deps: DiskSpaceDeps;
  /** Space that is reserved but not yet counted in the index or in an upload. */
  #reservedBytes = 0;

  constructor(deps: DiskSpaceDeps) {
    this.#deps = deps;
  }

  /** Returns the default space to leave free: 5 % of the disk, at least 512 MiB and at most 8 GiB. */
  static async defaultMinFreeBytes(directory: string): Promise<number> {
    return Math.max(MIN_FREE_BYTES, keptFreeBytesOf((await diskSpaceOf(directory)).diskBytes));
  }

  get quotaBytes(): number {
    return this.#deps.quotaBytes;
  }

  get usedBytes(): number {
    return this.#deps.manager.index.bytesOf(({ isBackup }) => !isBackup) + this.#deps.uploads().usedBytes;
  }

  disk(): ReturnType<typeof diskSpaceOf> {
    return diskSpaceOf(this.#deps.directory);
  }

  /**
   * Reserves `neededBytes` while `action` runs, so that concurrent writes cannot count on the same space. Before it returns,
   * the action must add the bytes to the index or to an upload. Backup data needs only free disk space, and evicts nothing.
   *
   * @throws ShoalError not-stored, or not-ready if there will be enough space after current reads finish
   */
  async withReservation<T>(neededBytes: number, isBackup: boolean, action: () => Promise<T>): Promise<T> {
    if (isBackup) {
      if ((await this.#lackingBytes(neededBytes)) > 0) throw await this.#diskLow();
      return action();
    }
    this.#reservedBytes += neededBytes;
    try {
      await this.#ensureSpace(neededBytes).catch(async (error: unknown) => {
        if (!(await this.#deps.uploads().abortStalled())) throw error;
        await this.#ensureSpace(neededBytes);
      });
      return await action();
    } finally {
      this.#reservedBytes -= neededBytes;
    }
  }

  /** Evicts blobs if usage is over the quota, which can happen after the quota is lowered or blobs are unpinned. */
  async trim(): Promise<void> {
    await this.#free(quotaShortage(this.usedBytes + this.#reservedBytes, 0, this.#deps.quotaBytes));
  }

  /** Frees space for a reservation that is already counted in `#reservedBytes`. */
  async #ensureSpace(neededBytes: number): Promise<void> {
    const { quotaBytes } = this.#deps;
    const usedBytes = this.usedBytes + this.#reservedBytes - neededBytes;
    if (!(await this.#free(quotaShortage(usedBytes, neededBytes, quotaBytes)))) {
      const { manager, clock } = this.#deps;
      // Ignore other reservations: those blobs also become evictable after they are written and read.
      const shortage = quotaShortage(this.usedBytes, neededBytes, quotaBytes);
      if (willBeFree(manager.evictables(), shortage, clock.nowMs())) {
        const detail = msg('registry.store-busy');
        throw new ShoalError('not-ready', detail);
      }
      throw new ShoalError(
        'not-stored',
        msg('registry.store-full', {
          used: formatBytesRoundedDown(usedBytes),
          quota: formatBytesRoundedDown(quotaBytes),
        }),
      );
    }
    await this.#freeDisk(neededBytes);
  }

  async #freeDisk(neededBytes: number): Promise<void> {
    const lackingBytes = await this.#lackingBytes(neededBytes);
    if (lackingBytes <= 0) return;
    const isFreed = await this.#free({ mustFreeBytes: lackingBytes, shouldFreeBytes: lackingBytes });
    if (!isFreed || (await this.#lackingBytes(neededBytes)) > 0) throw await this.#diskLow();
  }

  async #lackingBytes(neededBytes: number): Promise<number> {
    const wantedBytes = neededBytes + this.#deps.minFreeBytes + this.#unwrittenBytes();
    return wantedBytes - (await writing(() => this.disk())).diskFreeBytes;
  }

  async #diskLow(): Promise<ShoalError> {
    const free = formatBytesRoundedDown((await this.disk()).diskFreeBytes);
    const minFree = formatBytesRoundedDown(this.#deps.minFreeBytes);
    return new ShoalError('not-stored', msg('registry.disk-low', { free, minFree }));
  }

  /** Evicts blobs. Returns whether it freed the required amount. */
  async #free(shortage: Shortage): Promise<boolean> {
    const { manager, clock } = this.#deps;
    if (shortage.shouldFreeBytes <= 0) return true;
    const chosen = chooseEvictions(manager.evictables(), shortage, clock.nowMs());
    if (chosen === undefined) return false;
    await Promise.all(chosen.map((digest) => manager.evict(digest)));
    return true;
  }

  /** Returns how many bytes partial blobs have yet to write. */
  #unwrittenBytes(): number {
    let bytes = 0;
    for (const { sizeBytes, isComplete, progress } of this.#deps.manager.index) {
      if (!isComplete) bytes += sizeBytes - progress.heldBytes;
    }
    return bytes;
  }
}
