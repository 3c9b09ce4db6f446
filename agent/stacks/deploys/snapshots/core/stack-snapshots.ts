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
export const stackSnapshotsOf = (view: CatalogView, stack?: string): StackSnapshotRecord[] =>
  view
    .list(stack === undefined ? stackSnapshotRecords.prefix() : stackSnapshotRecords.prefix(stack))
    .map(({ value }) => value);

export const isSameTeam = (view: CatalogView, stack: string, other: string): boolean =>
  ownerOf(view, 'stack', stack) === ownerOf(view, 'stack', other);

/** Returns the snapshot of a member, unless it is gone or its stack has been transferred to another team. */
export const snapshotOfMember = (
  view: CatalogView,
  { stack }: Pick<StackSnapshotRecord, 'stack'>,
  { stack: owner, snapshot }: StackSnapshotMember,
): SnapshotRecord | undefined =>
  isSameTeam(view, stack, owner) ? view.get(snapshotRecords.key(owner, snapshot)) : undefined;

export const snapshotsIn = (view: CatalogView, set: StackSnapshotRecord): SnapshotRecord[] =>
  set.members.flatMap((member) => snapshotOfMember(view, set, member) ?? []);

/** Selects the stack snapshots, given oldest first, that are the last to have the data of one of their volumes. */
function lastSetsWithData(view: CatalogView, sets: readonly StackSnapshotRecord[]): Map<StackSnapshotRecord, DataLoss> {
  const points = sets.flatMap((set) => snapshotsIn(view, set).map((snapshot) => ({ ...snapshot, set })));
  const byVolume = Map.groupBy(points, (point) => `${point.set.stack} ${fullNameOf(point)}`);
  return new Map(
    [...byVolume.values()].flatMap((each) => [...lastWithData(each)].map(([{ set }, loss]) => [set, loss] as const)),
  );
}

/** Lists stack snapshots as the API returns them. */
export function listStackSnapshots(view: CatalogView, stack?: string): StackSnapshot[] {
  const sets = stackSnapshotsOf(view, stack);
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
  { key: stackSnapshotRecords.key(set.stack, set.id), value: undefined },
  ...snapshotsIn(view, set).flatMap(dropSnapshot),
];

export function deleteStackSnapshot(
  { stack, snapshot: id }: CommandOf<'stack-snapshot.delete'>,
  view: CatalogView,
): Verdict {
  const key = stackSnapshotRecords.key(stack, id);
  const set = view.get(key);
  if (set === undefined) return refuse('not-found', msg('stack-snapshots.not-found', { stack, id }));
  if (isInUse(view, set)) return refuse('in-progress', msg('snapshots.being-restored', { id }));
  return { ok: true, writes: dropStackSnapshot(view, set), body: {}, primaryKey: key };
}

/**
 * Returns the snapshots of the same release command that a new one replaces. The first one of the current revision stays, because
 * each retry of a failed migration adds a snapshot of half-migrated data. So does the last one before a volume lost its data.
 */
export function expiredByReleaseCommand(
  view: CatalogView,
  added: StackSnapshotRecord,
  keep: number = limits.releaseCommandSnapshots,
): StackSnapshotRecord[] {
  if (added.releaseCommandOf === undefined) return [];
  const earlier = stackSnapshotsOf(view, added.stack).filter(
    ({ id, releaseCommandOf }) => releaseCommandOf === added.releaseCommandOf && id !== added.id,
  );
  const first = earlier.find(({ revision }) => revision?.operationId === added.revision?.operationId);
  const withData = lastSetsWithData(view, [...earlier, added]);
  return earlier
    .toReversed()
    .slice(keep - 1)
    .filter((set) => set !== first && !withData.has(set) && !isInUse(view, set));
}
