import { limits } from '../../../../../protocol/limits.ts';
import { msg } from '../../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../../protocol/schemas/commands.ts';
import type {
  StackSnapshot,
  StackSnapshotMember,
  StackSnapshotRecord,
} from '../../../../../protocol/schemas/stacks/stack-snapshot.ts';
import type { DataLoss, SnapshotRecord } from '../../../../../protocol/schemas/storage/snapshot.ts';
import { ownerOf } from '../../../../foundation/access/core/access.ts';
import { type CatalogView, refuse, type Verdict, type Write } from '../../../../foundation/catalog/core/verdict.ts';
import { lastWithData } from '../../../../storage/snapshots/core/last-with-data.ts';
import { dropSnapshot, isBeingRestored } from '../../../../storage/snapshots/core/snapshots.ts';
import { snapshotRecords, stackSnapshotRecords } from '../../../../storage/snapshots/records.ts';
import { fullNameOf } from './stack-data.ts';

/** Lists stack snapshots by stack, oldest first. */
export const stackSnapshotsOf = (view: CatalogView, group?: string): StackSnapshotRecord[] =>
  view
    .list(group === undefined ? stackSnapshotRecords.prefix() : stackSnapshotRecords.prefix(group))
    .map(({ value }) => value);

export const isSameTeam = (view: CatalogView, group: string, other: string): boolean =>
  ownerOf(view, 'group', group) === ownerOf(view, 'group', other);

/** Returns the snapshot of a member, unless it is gone or its group has been transferred to another team. */
export const snapshotOfMember = (
  view: CatalogView,
  { group: stack }: Pick<StackSnapshotRecord, 'group'>,
  { group, snapshot }: StackSnapshotMember,
): SnapshotRecord | undefined =>
  isSameTeam(view, stack, group) ? view.get(snapshotRecords.key(group, snapshot)) : undefined;

export const snapshotsIn = (view: CatalogView, set: StackSnapshotRecord): SnapshotRecord[] =>
  set.members.flatMap((member) => snapshotOfMember(view, set, member) ?? []);

/** Selects the stack snapshots, given oldest first, that are the last to have the data of one of their volumes. */
function lastSetsWithData(view: CatalogView, sets: readonly StackSnapshotRecord[]): Map<StackSnapshotRecord, DataLoss> {
  const points = sets.flatMap((set) => snapshotsIn(view, set).map((snapshot) => ({ ...snapshot, set })));
  const byVolume = Map.groupBy(points, (point) => `${point.set.group} ${fullNameOf(point)}`);
  return new Map(
    [...byVolume.values()].flatMap((each) => [...lastWithData(each)].map(([{ set }, loss]) => [set, loss] as const)),
  );
}

/** Lists stack snapshots as the API returns them. */
export function listStackSnapshots(view: CatalogView, group?: string): StackSnapshot[] {
  const sets = stackSnapshotsOf(view, group);
  const losses = lastSetsWithData(view, sets);
  return sets.map((set) => describe(view, set, losses.get(set)));
}

function describe(view: CatalogView, set: StackSnapshotRecord, lastBefore: DataLoss | undefined): StackSnapshot {
  const sum = (field: 'sizeBytes' | 'storedBytes') =>
    snapshotsIn(view, set).reduce((total, each) => total + each[field], 0);
  const missing = set.members.filter((member) => snapshotOfMember(view, set, member) === undefined).map(fullNameOf);
  return {
    ...set,
    sizeBytes: sum('sizeBytes'),
    storedBytes: sum('storedBytes'),
    missing,
    ...(lastBefore && { lastBefore }),
  };
}

const isInUse = (view: CatalogView, set: StackSnapshotRecord): boolean =>
  snapshotsIn(view, set).some((snapshot) => isBeingRestored(view, snapshot));

export const dropStackSnapshot = (view: CatalogView, set: StackSnapshotRecord): Write[] => [
  { key: stackSnapshotRecords.key(set.group, set.id), value: undefined },
  ...snapshotsIn(view, set).flatMap(dropSnapshot),
];

export function deleteStackSnapshot(
  { group, snapshot: id }: CommandOf<'stack-snapshot.delete'>,
  view: CatalogView,
): Verdict {
  const key = stackSnapshotRecords.key(group, id);
  const set = view.get(key);
  if (set === undefined) return refuse('not-found', msg('stack-snapshots.not-found', { stack: group, id }));
  if (isInUse(view, set)) return refuse('in-progress', msg('snapshots.being-restored', { id }));
  return { ok: true, writes: dropStackSnapshot(view, set), body: {}, primaryKey: key };
}

/**
 * Returns the snapshots of the same release command that a new one replaces. The first one of the current revision stays, because
 * each retry of a failed migration adds a snapshot of half-migrated data. So does the last one before a volume lost its data.
 */
export function expiredByRelease(
  view: CatalogView,
  added: StackSnapshotRecord,
  keep: number = limits.releaseSnapshots,
): StackSnapshotRecord[] {
  if (added.releaseOf === undefined) return [];
  const earlier = stackSnapshotsOf(view, added.group).filter(
    ({ id, releaseOf }) => releaseOf === added.releaseOf && id !== added.id,
  );
  const first = earlier.find(({ revision }) => revision?.operationId === added.revision?.operationId);
  const withData = lastSetsWithData(view, [...earlier, added]);
  return earlier
    .toReversed()
    .slice(keep - 1)
    .filter((set) => set !== first && !withData.has(set) && !isInUse(view, set));
}
