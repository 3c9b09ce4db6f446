import type { BackupRecord, DataLoss } from '../../../../protocol/schemas/data/backups/backup.ts';
import { compareText } from '../../../foundation/lib/core/order.ts';
import { keyOfVolume } from '../../../stacks/deploys/core/stack-data.ts';

/** What retention knows about one backup of a volume. */
export interface DataPoint {
  readonly createdAt: string;
  readonly sizeBytes: number;
  readonly isEmpty?: boolean | undefined;
  /** When the volume last started without data. See `FrozenVolume.dataSince`. */
  readonly dataSince?: string | undefined;
}

/** How many backups of one volume are kept in addition to what its schedule asks for. */
const KEPT_MAX = 3;
/** A volume has shrunk if it has lost more than half of its size, and at least this much. */
const SHRINK_MIN_BYTES = 1024 ** 2;

/** Says why `later` may lack the data of `earlier`, if it may. A reset counts whatever the sizes, because a database fills a new volume. */
function lossBetween(earlier: DataPoint, later: DataPoint): DataLoss | undefined {
  if (earlier.isEmpty === true) return undefined;
  if ((later.dataSince ?? '') > (earlier.dataSince ?? earlier.createdAt)) return 'reset';
  if (later.isEmpty === true) return 'emptied';
  return earlier.sizeBytes - later.sizeBytes > Math.max(later.sizeBytes, SHRINK_MIN_BYTES) ? 'shrank' : undefined;
}

/**
 * Selects the points of one volume that retention must not delete: the last one before each loss that has not been undone.
 * If there are too many, it selects the largest and the latest, so that repeated resets do not push out the real data.
 *
 * @param points oldest first, including the one that is being added
 */
export function lastWithData<T extends DataPoint>(points: readonly T[]): ReadonlyMap<T, DataLoss> {
  const losses = points.flatMap((point, index) => {
    const next = points[index + 1];
    const newest = points.at(-1);
    const loss = next && newest && lossBetween(point, newest) && lossBetween(point, next);
    return loss ? [[point, loss] as const] : [];
  });
  const [largest] = losses.toSorted(([a], [b]) => b.sizeBytes - a.sizeBytes);
  const latest = losses.filter((each) => each !== largest).slice(1 - KEPT_MAX);
  return new Map(losses.filter((each) => each === largest || latest.includes(each)));
}

/** Returns the ids of the backups that are the last to have the data of one of their volumes. They may be in any order. */
export function lossesOf(records: readonly BackupRecord[]): Map<string, DataLoss> {
  const points = records
    .toSorted((a, b) => compareText(a.id, b.id))
    .flatMap(({ id, takenAt, volumes }) => volumes.map((volume) => ({ ...volume, id, createdAt: takenAt })));
  const byVolume = [...Map.groupBy(points, keyOfVolume).values()];
  return new Map(byVolume.flatMap((each) => [...lastWithData(each)].map(([{ id }, loss]) => [id, loss] as const)));
}
