import type { VolumeCopy } from '../../../protocol/schemas/storage/volume.ts';
import { timestamp } from '../../foundation/catalog/core/verdict.ts';
import type { Result } from '../../foundation/lib/controllers/controller.ts';
import type { VolumesContext } from './context.ts';
import { POLL } from './context.ts';
import { type CopyRef, isCurrentAndKept } from './core/copies.ts';
import { isSecondHistory, secondHistoriesOf } from './core/old-copies.ts';
import type { LocalCopies } from './local-copies.ts';
import type { VolumeUsage } from './volume-files.ts';

/*
 * A host measures two kinds of copies, and stores their size and the time of their last write:
 *
 * - A current copy is measured again and again. The longer that takes, the longer the pause. For example, a volume that takes
 *   3 seconds to measure is measured every 10 minutes.
 * - A second history is measured once its writers have stopped.
 *
 * Users compare the last writes of all histories of a volume. So when its second histories change, its copies are measured at once.
 */

/** How often a copy with data is checked and measured, at most. */
export const CHECK_MS = 15_000;
/** A volume is measured for at most one part in this many of the time. */
const MEASURE_SHARE = 200;
/** A smaller change of size is not worth a catalog write. */
const SIZE_STEP = 0.02;
/** The same for the time of the last write to a current copy. */
const WRITTEN_STEP_MS = 60_000;

/** Keeps the sizes in the records of this host's copies up to date, and notices when Docker has lost a volume. */
export class CopyMeasurer {
  readonly #context: VolumesContext;
  readonly #copies: LocalCopies;
  /** When each copy is next measured, on the monotonic clock. */
  readonly #dueMs = new Map<string, number>();
  /** For each copy, the second histories that its volume had when it was last measured. */
  readonly #measuredFor = new Map<string, string>();

  constructor(context: VolumesContext, copies: LocalCopies) {
    this.#context = context;
    this.#copies = copies;
  }

  /** Measures a copy if that is due, and returns when to look at it again. */
  async reconcile(copy: VolumeCopy, signal: AbortSignal): Promise<Result> {
    const { clock, records, hostId } = this.#context;
    const isHistory = isSecondHistory(records, copy);
    if (copy.hostId !== hostId || !(isHistory || isCurrentAndKept(records, copy))) return;
    const histories = this.#historiesOf(copy);
    const haveHistoriesChanged = histories !== '' && histories !== this.#measuredFor.get(copy.id);
    if (isHistory) {
      if (!haveHistoriesChanged) return;
      if (await this.#copies.hasRunningWriter(copy, signal)) return POLL;
    }
    const nowMs = clock.monotonicMs();
    const dueMs = this.#dueMs.get(copy.id) ?? 0;
    if (nowMs < dueMs && !haveHistoriesChanged) return { requeueAfterMs: dueMs - nowMs };
    const usage = await this.#measure(copy, nowMs, signal);
    if (usage !== undefined) await this.#recordUsage(copy, usage, haveHistoriesChanged);
    this.#measuredFor.set(copy.id, histories);
    return { requeueAfterMs: CHECK_MS };
  }

  /** Checks whether a copy has a time for its next measurement. */
  isScheduled({ id }: CopyRef): boolean {
    return this.#dueMs.has(id);
  }

  scheduleNow({ id }: CopyRef): void {
    this.#dueMs.set(id, 0);
  }

  forget(copyId: string): void {
    this.#dueMs.delete(copyId);
    this.#measuredFor.delete(copyId);
  }

  /** Returns a text that changes when a second history of the copy's volume appears, goes or is examined. It is empty without any. */
  #historiesOf({ stack, volume }: CopyRef): string {
    return secondHistoriesOf(this.#context.records, stack, volume)
      .map(({ id, hadWriter }) => `${id} ${hadWriter}`)
      .join();
  }

  /** Measures a copy and schedules the next measurement. Returns undefined if its Docker volume is missing, and records that. */
  async #measure(copy: VolumeCopy, startMs: number, signal: AbortSignal): Promise<VolumeUsage | undefined> {
    const { clock, volumeFiles } = this.#context;
    this.#dueMs.set(copy.id, startMs + CHECK_MS);
    const isMissing = !(await this.#copies.exists(copy, signal));
    if (isMissing !== (copy.isMissing ?? false)) await this.#copies.observe(copy, { isMissing });
    if (isMissing) return undefined;
    const usage = await volumeFiles.measure(copy.dockerName, signal);
    const tookMs = clock.monotonicMs() - startMs;
    this.#dueMs.set(copy.id, startMs + Math.max(CHECK_MS, MEASURE_SHARE * tookMs));
    return usage;
  }

  /** Stores a measurement, if it differs enough. A current copy gets its last write only while there is a history to compare it with. */
  async #recordUsage(
    copy: VolumeCopy,
    { sizeBytes, writtenAtMs }: VolumeUsage,
    haveHistoriesChanged: boolean,
  ): Promise<void> {
    const { clock, records } = this.#context;
    // A container can give its files any time.
    const atMs = Math.max(0, Math.min(writtenAtMs ?? 0, clock.nowMs()));
    const lastWrite = writtenAtMs === undefined ? undefined : { writtenAt: timestamp({ nowMs: atMs }) };
    if (isSecondHistory(records, copy))
      return this.#copies.observe(copy, { sizeBytes, hadWriter: false, ...lastWrite });
    const hasOtherSize = Math.abs(sizeBytes - (copy.sizeBytes ?? -1)) > sizeBytes * SIZE_STEP;
    const needsLastWrite = lastWrite !== undefined && secondHistoriesOf(records, copy.stack, copy.volume).length > 0;
    if (needsLastWrite) {
      const hasSameTime = copy.writtenAt !== undefined && Math.abs(atMs - Date.parse(copy.writtenAt)) < WRITTEN_STEP_MS;
      if (hasOtherSize || !hasSameTime || haveHistoriesChanged)
        await this.#copies.observe(copy, { sizeBytes, ...lastWrite });
    } else if (hasOtherSize) {
      await this.#copies.observe(copy, { sizeBytes });
    }
  }
}
