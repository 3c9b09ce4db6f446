import { newId } from '../../../../protocol/ids.ts';
import { limits } from '../../../../protocol/limits.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import type { DataLoss, Snapshot, SnapshotRecord } from '../../../../protocol/schemas/storage/snapshot.ts';
import type { VolumeRecord } from '../../../../protocol/schemas/storage/volume.ts';
import {
  type CatalogView,
  type DecideContext,
  type Refused,
  refuse,
  timestamp,
  type Verdict,
  type Write,
} from '../../../foundation/catalog/core/verdict.ts';
import { hideBlob } from '../../../images/blobs/records.ts';
import { putStack, readStack } from '../../../workloads/apps/core/stacks.ts';
import { currentCopy, dataSinceOf, readVolume, runningOperationOf } from '../../volumes/core/copies.ts';
import { volumeRestore, volumeSnapshot } from '../../volumes/core/operations.ts';
import { refuseRemote, refuseUnknown, startOperation } from '../../volumes/core/start-operation.ts';
import { volumeRecords } from '../../volumes/records.ts';
import { snapshotRecords, tickRecords } from '../records.ts';
import { type DataPoint, lastWithData } from './last-with-data.ts';
import { restoreTargetOf, stackSnapshotOf } from './members.ts';
import { hasStarted, refuseBothModes, scheduleOf } from './schedules.ts';

/** Lists snapshots by stack, oldest first. */
export const snapshotsOf = (view: CatalogView, stack?: string, volume?: string): readonly SnapshotRecord[] =>
  view
    .list(stack === undefined ? snapshotRecords.prefix() : snapshotRecords.prefix(stack))
    .map(({ value }) => value)
    .filter((snapshot) => volume === undefined || snapshot.volume === volume);

/** Lists the versions of a directory that a stack has copied to a volume, the current one first. */
export const seedsOf = (view: CatalogView, stack: string, volume: string) =>
  snapshotsOf(view, stack, volume)
    .flatMap(({ id, seeded }) => (seeded ? { id, ...seeded } : []))
    .sort((a, b) => b.sequence - a.sequence);

/** Returns a snapshot without its key and digest. */
export function describeSnapshot(record: SnapshotRecord, lastBefore?: DataLoss): Snapshot {
  const { id, stack, volume, origin, createdAt, createdBy, sizeBytes, storedBytes, pausedMs, partOf } = record;
  return {
    id,
    stack,
    volume,
    origin,
    createdAt,
    createdBy,
    sizeBytes,
    storedBytes,
    ...(partOf && { partOf }),
    ...(pausedMs !== undefined && { pausedMs }),
    ...(lastBefore && { lastBefore }),
  };
}

/** An import or a stack's directory does not show what the volume held at that time. */
const isOfVolume = ({ origin, seeded }: SnapshotRecord): boolean => origin !== 'imported' && seeded === undefined;

/** Lists snapshots as the API returns them. */
export function listSnapshots(view: CatalogView, stack?: string, volume?: string): readonly Snapshot[] {
  const all = snapshotsOf(view, stack, volume);
  const byVolume = Map.groupBy(all.filter(isOfVolume), (each) => `${each.stack}/${each.volume}`);
  const losses = new Map([...byVolume.values()].flatMap((points) => [...lastWithData(points)]));
  return all.map((record) => describeSnapshot(record, losses.get(record)));
}

const notFound = (stack: string, id: string): Refused => refuse('not-found', msg('snapshots.not-found', { stack, id }));

const refuseFull = (view: CatalogView, stack: string): Refused | undefined =>
  snapshotsOf(view, stack).length < limits.volumeSnapshotsPerStack
    ? undefined
    : refuse('conflict', msg('snapshots.too-many', { max: limits.volumeSnapshotsPerStack }));

/** Starts the operation that takes a snapshot. */
export function createSnapshot(
  { kind: _kind, stack, volume: name, tickAt, ...preparation }: CommandOf<'snapshot.create'>,
  view: CatalogView,
  context: DecideContext,
): Verdict {
  const volume = readVolume(view, stack, name);
  if (volume === undefined) return refuseUnknown(stack, name);
  const names = { volume: `${stack}/${name}` };
  const refused = refuseRemote(volume) ?? refuseBothModes(preparation);
  if (refused !== undefined) return refused;
  const copy = currentCopy(view, stack, name);
  if (copy === undefined || copy.isMissing) return refuse('conflict', msg('snapshots.no-data', names));
  const isScheduled = tickAt !== undefined;
  const snapshot = { id: newId('snapshot', context.nowMs, context.rng), isScheduled, ...preparation };
  const fields = { hostId: copy.hostId, title: msg('operation-kinds.volume-snapshot', names), input: { snapshot } };
  const started = startOperation(volumeSnapshot, { volumes: [volume], ...fields }, view, context);
  if (!started.ok) return started;
  if (!isScheduled) return refuseFull(view, stack) ?? started;
  if (hasStarted(view, stack, name, tickAt)) return { ok: true, writes: [], body: {}, primaryKey: started.primaryKey };
  const tick = { key: tickRecords.key(stack, name), value: { stack, volume: name, tickAt } };
  return { ...started, writes: [...started.writes, tick] };
}

/** Records a snapshot whose blob is replicated, and applies retention. Creates its stack if needed. */
export function addSnapshot(
  { stack, record }: CommandOf<'snapshot.add'>,
  view: CatalogView,
  context: DecideContext,
): Verdict {
  const expired = expiredBy(record, view);
  const full = expired.length > 0 ? undefined : refuseFull(view, stack);
  if (full !== undefined) return full;
  const newStack =
    readStack(view, stack) === undefined ? putStack({ kind: 'stack.put', stack }, view, context) : undefined;
  if (newStack?.ok === false) return newStack;
  const volume = readVolume(view, stack, record.volume);
  const key = snapshotRecords.key(stack, record.id);
  const value: SnapshotRecord = { ...record, ...(volume && { settings: settingsOf(volume) }) };
  const writes = [...(newStack?.writes ?? []), { key, value }, ...expired.flatMap(dropSnapshot)];
  return { ok: true, writes, body: {}, primaryKey: key };
}

const settingsOf = ({ sharing, multiWriter, image }: VolumeRecord) => ({
  sharing,
  ...(multiWriter && { multiWriter }),
  ...(image && { image }),
});

/** Only a new scheduled snapshot expires older ones, so a schedule that keeps failing deletes nothing. The last with data stays. */
export function expiredBy(
  added: Pick<Snapshot, 'id' | 'stack' | 'volume' | 'origin'> & DataPoint,
  view: CatalogView,
): readonly SnapshotRecord[] {
  const { id, stack, volume, origin } = added;
  const schedule = scheduleOf(view, stack, volume);
  if (origin !== 'scheduled' || schedule === undefined) return [];
  const others = snapshotsOf(view, stack, volume).filter((earlier) => earlier.id !== id);
  const scheduled = others.filter((earlier) => earlier.origin === 'scheduled');
  // The list marks by all snapshots, but another kind may expire or be deleted first.
  const kept = [others.filter(isOfVolume), scheduled].flatMap((points) => [...lastWithData([...points, added]).keys()]);
  return scheduled
    .reverse()
    .slice(schedule.keep - 1)
    .filter((earlier) => !kept.includes(earlier) && !isBeingRestored(view, earlier));
}

/** Checks whether a restore reads a snapshot. A member of a stack snapshot may be restored into any stack. */
export const isBeingRestored = (view: CatalogView, { stack, id, partOf }: SnapshotRecord): boolean =>
  view.list(partOf ? volumeRecords.prefix() : volumeRecords.prefix(stack)).some(({ value }) => {
    const operation = runningOperationOf(view, value);
    if (volumeRestore.is(operation)) return operation.input.snapshot?.id === id;
    const source = restoreTargetOf(view, value)?.source;
    return source?.type === 'snapshot' && source.id === id;
  });

export const dropSnapshot = ({ stack, id, digest }: SnapshotRecord): readonly Write[] => [
  { key: snapshotRecords.key(stack, id), value: undefined },
  hideBlob(digest, true),
];

export function deleteSnapshot({ stack, snapshot: id }: CommandOf<'snapshot.delete'>, view: CatalogView): Verdict {
  const key = snapshotRecords.key(stack, id);
  const snapshot = view.get(key);
  if (snapshot === undefined) return notFound(stack, id);
  const set = stackSnapshotOf(view, snapshot);
  if (set) return refuse('conflict', msg('stack-snapshots.is-member', { id, set: set.id, stack: set.stack }));
  if (isBeingRestored(view, snapshot)) return refuse('in-progress', msg('snapshots.being-restored', { id }));
  return { ok: true, writes: dropSnapshot(snapshot), body: {}, primaryKey: key };
}

/** Starts the operation that restores a snapshot. Creates the volume if needed. */
export function restoreSnapshot(
  command: CommandOf<'snapshot.restore'>,
  view: CatalogView,
  context: DecideContext,
): Verdict {
  const { stack, volume: name, toHostId: hostId, seed } = command;
  // A stack's directory has none of the app's data, so it is restored only by its ID.
  const id = command.snapshot ?? snapshotsOf(view, stack, name).findLast(({ seeded }) => !seeded)?.id;
  if (id === undefined) return refuse('not-found', msg('snapshots.none', { volume: `${stack}/${name}` }));
  const snapshot = view.get(snapshotRecords.key(stack, id));
  if (snapshot === undefined) return notFound(stack, id);
  const isGuessed = command.snapshot === undefined && snapshot.origin !== 'imported';
  const earlier = isGuessed && listSnapshots(view, stack, name).findLast(({ lastBefore }) => lastBefore);
  if (earlier)
    return refuse(
      'conflict',
      msg('snapshots.latest-lacks-data', { volume: `${stack}/${name}`, earlier: earlier.id, latest: id }),
    );
  const existing = readVolume(view, stack, name);
  if (existing === undefined && view.list(volumeRecords.prefix(stack)).length >= limits.volumesPerStack)
    return refuse('conflict', msg('snapshots.too-many-volumes', { max: limits.volumesPerStack }));
  const volume: VolumeRecord = existing ?? {
    sharing: name.includes('@') ? 'per-replica' : 'shared',
    ...(snapshot.volume === name && snapshot.settings),
    stack,
    name,
    createdAt: timestamp(context),
  };
  const title = msg('operation-kinds.volume-restore', { volume: `${stack}/${name}` });
  const input = { snapshot: { id, ...(seed && { seed }) } };
  return startOperation(volumeRestore, { volumes: [volume], hostId, title, input }, view, context);
}

/** Returns the volume's new `dataSince` if this snapshot is from before a reset, so that the reset no longer counts as a loss. */
export function dataSinceAfterRestore(
  view: CatalogView,
  { stack, volume, id }: Pick<Snapshot, 'stack' | 'volume' | 'id'>,
): string | undefined {
  const snapshot = view.get(snapshotRecords.key(stack, id));
  if (snapshot?.volume !== volume || !isOfVolume(snapshot)) return undefined;
  const since = snapshot.dataSince ?? snapshot.createdAt;
  return since < (dataSinceOf(view, stack, volume) ?? '') ? since : undefined;
}
