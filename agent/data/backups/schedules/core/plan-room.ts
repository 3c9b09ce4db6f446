/*
 * Decides what goes when the next default backup of a stack does not fit.
 *
 * - Backups share blobs, so a deletion frees only what no other backup has. Each plan is tried on the records before it is used.
 * - Nothing is deleted unless the backup then fits, and a backup stays if the rest frees enough.
 * - What interrupted backups have left behind goes before any backup.
 * - Old backups also yield to the space for the temporary copy of a backup, or for the new copy of a restore, if that frees enough.
 */
import { overlay } from '../../../../foundation/catalog/core/overlay.ts';
import { ifReadable } from '../../../../foundation/catalog/core/reading.ts';
import type { CatalogView, Write } from '../../../../foundation/catalog/core/verdict.ts';
import { blobsOfBackup, distinctBytesOf } from '../../../../storage/archives/core/archives-of.ts';
import type { Room } from '../../../../storage/archives/core/budget.ts';
import { dropListWrites } from '../../../../storage/archives/core/drop-writes.ts';
import { leftoverLists } from '../../../../storage/archives/core/kept-archives.ts';
import { deletionWrites, finishedBackups } from '../../core/backups.ts';
import { dispensableBackups, type ListedBackup } from './retention.ts';

/** The warning begins when the data cannot grow by the first part, and ends when it can grow by the second. */
const GROWTH = { warned: 0.25, cleared: 0.5 };

export interface RoomNeed {
  readonly stack: string;
  /** Only a default backup may replace others. */
  readonly isBudgeted: boolean;
  readonly neededBytes: number;
  readonly nowMs: number;
  /** Returns the room with other records, or with the current ones. `hasCopy` also sets aside space for a copy of the volumes. */
  roomWith(view: CatalogView | undefined, hasCopy: boolean): Room | undefined;
}

export interface RoomPlan {
  /** The writes that delete leftovers. */
  readonly leftovers: readonly Write[];
  readonly backups: readonly ListedBackup[];
}

/** The next backup continues from the leftovers of its own stack. */
const leftoverWrites = (view: CatalogView, { stack, nowMs }: RoomNeed): Write[] =>
  ifReadable(() => leftoverLists(view, nowMs), [])
    .filter(({ claim }) => claim.stack !== stack)
    .flatMap(({ id, pages }) => dropListWrites({ id, pages: 1 + Math.max(...pages.map(({ page }) => page)) }));

const viewAfter = (view: CatalogView, { leftovers, backups }: RoomPlan): CatalogView =>
  overlay(view, [...leftovers, ...backups.flatMap((backup) => deletionWrites(view, backup))]);

const largestPlan = (view: CatalogView, need: RoomNeed): RoomPlan => ({
  leftovers: leftoverWrites(view, need),
  backups: need.isBudgeted ? dispensableBackups(view, need.stack) : [],
});

/** Returns what to delete for the next backup. Returns undefined if it fits already, or cannot be made to fit. */
export function planRoom(view: CatalogView, need: RoomNeed, mayDropLeftovers = true): RoomPlan | undefined {
  for (const hasCopy of [true, false]) {
    const fits = (plan?: RoomPlan) =>
      (need.roomWith(plan && viewAfter(view, plan), hasCopy)?.leftBytes ?? Infinity) >= need.neededBytes;
    if (fits()) return undefined;
    let plan = { ...largestPlan(view, need), ...(!mayDropLeftovers && { leftovers: [] }) };
    if (!fits(plan)) continue;
    for (const spared of plan.backups.toReversed()) {
      const smaller = { ...plan, backups: plan.backups.filter((each) => each !== spared) };
      if (fits(smaller)) plan = smaller;
    }
    return plan;
  }
  return undefined;
}

/** Returns the most room that the next backup can get, if it would no longer fit there once the data has grown a little. */
export function findLowRoom(view: CatalogView, need: RoomNeed, isWarned: boolean): Room | undefined {
  const last = finishedBackups(view, need.stack).find(({ cause }) => cause === 'schedule');
  if (last === undefined) return undefined;
  const wantedBytes =
    need.neededBytes + GROWTH[isWarned ? 'cleared' : 'warned'] * distinctBytesOf(blobsOfBackup(view, last));
  const ifLow = (room: Room | undefined) => (room && room.leftBytes < wantedBytes ? room : undefined);
  return (
    ifLow(need.roomWith(undefined, false)) && ifLow(need.roomWith(viewAfter(view, largestPlan(view, need)), false))
  );
}
