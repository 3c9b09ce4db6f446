/*
 * Decides how much backup data a host may add. The quota of its image store plays no part.
 *
 * - All backup data leaves enough free disk space for the disk guard to stay idle, and for images to be pulled.
 * - Default backups and the log archive stop earlier, where Shoal would begin to free caches. They also have a budget, which is a
 *   percentage of the disk, and of which each team has a share.
 */
import { type Message, msg } from '../../../../protocol/messages/message.ts';
import { defaultBackups } from '../../../../protocol/schemas/data/backups/default-backups.ts';
import { formatBytes } from '../../../../protocol/units.ts';
import { teamCountOf } from '../../../foundation/access/core/tenants.ts';
import { readSetting } from '../../../foundation/catalog/core/resource-records.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import { shareWithMinimum } from '../../../foundation/lib/core/share.ts';
import { keptFreeBytesOf } from '../../../images/blobs/core/eviction.ts';
import { lowMarkOf, shortageBytesOf } from '../../../workloads/runtime/core/disk-pressure.ts';
import { storedBytesOf } from './archives-of.ts';
import type { KeptArchive } from './kept-archives.ts';

export interface BudgetHost {
  readonly name: string;
  readonly diskBytes: number;
  readonly diskFreeBytes: number;
  /** The quota of its image store, and how much of it is used. */
  readonly quotaBytes: number;
  readonly usedBytes: number;
  /** The archives that it keeps, or is about to. */
  readonly held: readonly KeptArchive[];
}

export type Payer = Pick<KeptArchive, 'team' | 'isBudgeted'>;

/** How much can be added, and the error for more. */
export interface Room {
  /** The name of the host that limits it. */
  readonly host: string;
  readonly leftBytes: number;
  readonly reason: Message;
}

function diskLeftBytes({ diskBytes, diskFreeBytes, quotaBytes, usedBytes }: BudgetHost, isBudgeted: boolean): number {
  const lowBytes = lowMarkOf({ unit: 'bytes', total: diskBytes, free: diskFreeBytes });
  const forImagesBytes = keptFreeBytesOf(diskBytes) + Math.min(Math.max(0, quotaBytes - usedBytes), lowBytes / 2);
  const forGuardBytes = isBudgeted ? shortageBytesOf(diskBytes, 0) : lowBytes;
  return Math.max(0, diskFreeBytes - Math.max(forImagesBytes, forGuardBytes));
}

const capacityOf = (view: CatalogView, { diskBytes }: BudgetHost): number =>
  Math.floor((diskBytes * readSetting(view, defaultBackups).budgetPercent) / 100);

const budgetedOf = ({ held }: BudgetHost) => held.filter(({ isBudgeted }) => isBudgeted);

/** Returns how much default backups and logs may use on a host in all. It is less than the setting if the disk lacks the space. */
export const budgetBytesOf = (view: CatalogView, host: BudgetHost): number =>
  Math.min(capacityOf(view, host), storedBytesOf(budgetedOf(host)) + diskLeftBytes(host, true));

/** Returns how much backup data may be added to a host. */
export function roomOn(view: CatalogView, host: BudgetHost, { team, isBudgeted }: Payer): Room {
  const roomOf = (code: 'archives.disk-low' | 'archives.over-budget', leftBytes: number) => ({
    host: host.name,
    leftBytes,
    reason: msg(code, { host: host.name, left: formatBytes(leftBytes) }),
  });
  const onDisk = roomOf('archives.disk-low', diskLeftBytes(host, isBudgeted));
  if (!isBudgeted) return onDisk;
  const held = budgetedOf(host);
  const ownBytes = storedBytesOf(held.filter((each) => each.team === team));
  const usedByOthers = storedBytesOf(held) - ownBytes;
  const holder = team === undefined ? 'admin' : 'team';
  // The teams divide what the disk can really give.
  const capacity = budgetBytesOf(view, host);
  const share = shareWithMinimum({ capacity, usedByOthers, holder, teamCount: teamCountOf(view) });
  const leftBytes = Math.max(0, Math.min(share, capacity - usedByOthers) - ownBytes);
  return leftBytes < onDisk.leftBytes ? roomOf('archives.over-budget', leftBytes) : onDisk;
}

/**
 * Estimates how large a backup the mesh can take. Each blob has `copies` holders, so with more hosts than that, each gets only a part.
 * Half of the holders may be full, because their replicas go to the others. A writer may not: every blob passes through it.
 */
export function roomAmong(holders: readonly Room[], writers: readonly Room[], copies: number): Room | undefined {
  const mostFirst = (a: Room, b: Room) => b.leftBytes - a.leftBytes;
  const median = holders.toSorted(mostFirst)[Math.floor(holders.length / 2)];
  const least = [...(median ? [median] : []), ...writers].sort(mostFirst).at(-1);
  return least && { ...least, leftBytes: Math.floor(least.leftBytes * Math.max(1, holders.length / copies)) };
}
