import type { HostId } from '../../../../protocol/ids.ts';
import { limits } from '../../../../protocol/limits.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { checkSchedule, previousTick } from '../../../../protocol/schedule.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import type { SnapshotSchedule } from '../../../../protocol/schemas/storage/snapshot.ts';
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
import { readStack } from '../../../workloads/apps/core/stacks.ts';
import { currentCopy, readVolume, runningOperationOf } from '../../volumes/core/copies.ts';
import { refuseRemote, refuseUnknown } from '../../volumes/core/start-operation.ts';
import { volumeRecords } from '../../volumes/records.ts';
import { scheduleRecords, tickRecords } from '../records.ts';

const mountNameOf = (volume: string): string => volume.replace(/@.*/, '');

/** Returns the schedule that applies to a volume: its own, or that of its per-replica mount. */
export const scheduleOf = (view: CatalogView, stack: string, volume: string): SnapshotSchedule | undefined =>
  view.get(scheduleRecords.key(stack, volume)) ?? view.get(scheduleRecords.key(stack, mountNameOf(volume)));

const volumesNamed = (view: CatalogView, stack: string, volume: string): readonly VolumeRecord[] =>
  view
    .list(volumeRecords.prefix(stack))
    .map(({ value }) => value)
    .filter(({ name }) => name === volume || mountNameOf(name) === volume);

const isBeingSaved = (view: CatalogView, volume: VolumeRecord): boolean =>
  ['volume-snapshot', 'snapshot-part'].includes(runningOperationOf(view, volume)?.kind ?? '');

export const refuseBothModes = ({ stop, live }: Pick<SnapshotSchedule, 'stop' | 'live'>): Refused | undefined =>
  stop && live ? refuse('invalid-request', msg('snapshots.stop-and-live')) : undefined;

export function setSchedule(
  { kind: _kind, ...fields }: CommandOf<'snapshot.schedule'>,
  view: CatalogView,
  context: DecideContext,
): Verdict {
  const { stack, volume } = fields;
  const problem = checkSchedule(fields.schedule, context.nowMs);
  if (problem !== undefined) return refuse('invalid-request', problem.message);
  const [first] = volumesNamed(view, stack, volume);
  if (first === undefined) return refuseUnknown(stack, volume);
  const refused = refuseRemote(first) ?? refuseBothModes(fields);
  if (refused !== undefined) return refused;
  const key = scheduleRecords.key(stack, volume);
  if (view.get(key) === undefined && view.list(scheduleRecords.prefix(stack)).length >= limits.volumesPerStack)
    return refuse('conflict', msg('snapshots.too-many-schedules', { max: limits.volumesPerStack }));
  const value: SnapshotSchedule = { ...fields, updatedAt: timestamp(context) };
  return { ok: true, writes: [{ key, value }], body: value, primaryKey: key };
}

export function deleteSchedule({ stack, volume }: CommandOf<'snapshot.unschedule'>, view: CatalogView): Verdict {
  const key = scheduleRecords.key(stack, volume);
  if (view.get(key) === undefined)
    return refuse('not-found', msg('snapshots.no-schedule', { volume: `${stack}/${volume}` }));
  return { ok: true, writes: [{ key, value: undefined }], body: {}, primaryKey: key };
}

export const hasStarted = (view: CatalogView, stack: string, volume: string, tickAt: string): boolean =>
  (view.get(tickRecords.key(stack, volume))?.tickAt ?? '') >= tickAt;

/**
 * Returns the next snapshot that a schedule must start. Its volumes take turns, so that `stop` never stops all replicas at once.
 * A volume that is busy or unreachable gets one late snapshot, however many ticks it missed.
 */
export function dueSnapshot(
  view: CatalogView,
  { stack, volume, schedule, updatedAt, stop, live, exec }: SnapshotSchedule,
  alive: readonly HostId[],
  nowMs: number,
): CommandOf<'snapshot.create'> | undefined {
  const tickAt = timestamp({ nowMs: previousTick(schedule, nowMs) ?? 0 });
  if (tickAt <= updatedAt) return undefined;
  const volumes = volumesNamed(view, stack, volume).filter(({ name }) => {
    const copy = currentCopy(view, stack, name);
    return copy && !copy.isMissing && alive.includes(copy.hostId) && scheduleOf(view, stack, name)?.volume === volume;
  });
  if (volumes.some((each) => isBeingSaved(view, each))) return undefined;
  const lastTickMs = ({ name }: VolumeRecord) =>
    Date.parse(view.get(tickRecords.key(stack, name))?.tickAt ?? updatedAt);
  const [due] = volumes
    .filter(
      (each) =>
        each.createdAt < tickAt && !runningOperationOf(view, each) && !hasStarted(view, stack, each.name, tickAt),
    )
    .sort((a, b) => lastTickMs(a) - lastTickMs(b));
  return (
    due && {
      kind: 'snapshot.create',
      stack,
      volume: due.name,
      tickAt,
      ...(stop && { stop }),
      ...(live && { live }),
      ...(exec && { exec }),
    }
  );
}

/**
 * Returns the volumes whose snapshot was due by `dueByMs` and has not started, because it was refused or the volume is busy, missing
 * or unreachable. A volume that has no data yet, or that waits for its turn, is not overdue.
 */
export function overdueVolumes(view: CatalogView, dueByMs: number): readonly VolumeRecord[] {
  return view.list(scheduleRecords.prefix()).flatMap(({ value: { stack, volume, schedule, updatedAt } }) => {
    const tickAt = timestamp({ nowMs: previousTick(schedule, dueByMs) ?? 0 });
    if (tickAt <= updatedAt) return [];
    const volumes = volumesNamed(view, stack, volume).filter(
      ({ name }) => scheduleOf(view, stack, name)?.volume === volume,
    );
    if (volumes.some((each) => isBeingSaved(view, each))) return [];
    return volumes.filter(
      ({ name, createdAt }) =>
        createdAt < tickAt && currentCopy(view, stack, name) !== undefined && !hasStarted(view, stack, name, tickAt),
    );
  });
}

/** Returns the writes that delete the ticks of deleted volumes, and the schedules of a deleted stack. */
export const dropOrphans = (view: CatalogView, stack: string): readonly Write[] =>
  [
    ...view.list(tickRecords.prefix(stack)).filter(({ value }) => readVolume(view, stack, value.volume) === undefined),
    ...(readStack(view, stack) === undefined ? view.list(scheduleRecords.prefix(stack)) : []),
  ].map(({ key }) => ({ key, value: undefined }));
