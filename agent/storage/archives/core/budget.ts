import { type Message, msg } from '../../../../protocol/messages/message.ts';
import { defaultBackups } from '../../../../protocol/schemas/data/backups/default-backups.ts';
import type { BlobUsage } from '../../../../protocol/schemas/images/image.ts';
import { formatBytes } from '../../../../protocol/units.ts';
import { teamCountOf } from '../../../foundation/access/core/tenants.ts';
import { readSetting } from '../../../foundation/catalog/core/resource-records.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import { shareWithMinimum } from '../../../foundation/lib/core/share.ts';
import { shortageBytesOf } from '../../../workloads/runtime/core/disk-pressure.ts';
import { storedBytesOf } from './archives-of.ts';
import type { KeptArchive } from './kept-archives.ts';

/** Hosts do not report the size of their disk. By default, the blob store gets a quarter of it. */
const DISK_PER_QUOTA = 4;

export interface BudgetHost extends Pick<BlobUsage, 'quotaBytes' | 'diskFreeBytes'> {
  readonly name: string;
  /** The archives of default backups that it keeps, or is about to. */
  readonly held: readonly KeptArchive[];
}

/** Says why the archive of a default backup must not be added to a host. */
export function whyOverBudget(
  view: CatalogView,
  host: BudgetHost,
  { team, storedBytes }: KeptArchive,
): Message | undefined {
  const { name, quotaBytes, diskFreeBytes, held } = host;
  if (shortageBytesOf(DISK_PER_QUOTA * quotaBytes, diskFreeBytes - storedBytes) > 0)
    return msg('archives.disk-low', { host: name });
  const capacity = Math.floor((quotaBytes * readSetting(view, defaultBackups).budgetPercent) / 100);
  const ownBytes = storedBytesOf(held.filter((each) => each.team === team));
  const usedByOthers = storedBytesOf(held) - ownBytes;
  const holder = team === undefined ? 'admin' : 'team';
  const share = shareWithMinimum({ capacity, usedByOthers, holder, teamCount: teamCountOf(view) });
  const leftBytes = Math.max(0, Math.min(share, capacity - usedByOthers) - ownBytes);
  return storedBytes > leftBytes
    ? msg('archives.over-budget', { host: name, left: formatBytes(leftBytes) })
    : undefined;
}
