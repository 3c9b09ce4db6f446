import type { HostId } from '../../../../protocol/ids.ts';
import { IN_MESH } from '../../../../protocol/schemas/data/backups/stored-data.ts';
import { ownerOf } from '../../../foundation/access/core/access.ts';
import { timestamp } from '../../../foundation/catalog/core/verdict.ts';
import { fileListRecords } from '../../../storage/archives/records.ts';
import { sumOf } from '../core/places.ts';
import { planStackBackup } from '../core/plan-backup.ts';
import { predictSize, sizedVolumeOf } from '../places/core/predict-size.ts';
import { stateOf } from './core/due.ts';
import { planRoom, type RoomNeed } from './core/plan-room.ts';
import { scheduleOf } from './core/schedules.ts';
import type { SchedulesDeps } from './deps.ts';
import { keptFewerMessage } from './notices.ts';
import { scheduleStewardKeyOf, stateKeyOf } from './records.ts';

/** Predicts the size of a stack's next automatic backup in the mesh, and measures the room for it. Returns undefined if it has no volume. */
export async function roomNeedOf(
  { records, archiveStore, clock }: SchedulesDeps,
  stack: string,
  isBudgeted: boolean,
): Promise<RoomNeed | undefined> {
  const { only } = scheduleOf(records, stack);
  const { volumes } = planStackBackup(records, stack, {
    cause: 'schedule',
    places: [IN_MESH],
    ...(only?.length && { only }),
  });
  if (volumes.length === 0) return undefined;
  const estimate = await archiveStore.estimateRoom();
  const nowMs = clock.nowMs();
  const { neededBytes, copyBytes } = predictSize(
    records,
    stack,
    { volumes: volumes.map(sizedVolumeOf), isManual: false },
    nowMs,
  );
  const byHost = [...Map.groupBy(volumes, ({ copy }) => copy.hostId)];
  const payer = { team: ownerOf(records, 'stack', stack), isBudgeted };
  return {
    stack,
    isBudgeted,
    neededBytes,
    nowMs,
    roomWith(view, hasCopy) {
      const copyBytesOf = (own: typeof volumes) =>
        Math.min(
          sumOf(own, ({ copy }) => copy.sizeBytes ?? 0),
          hasCopy ? Infinity : copyBytes,
        );
      const writers = new Map<HostId, number>(byHost.map(([hostId, own]) => [hostId, copyBytesOf(own)]));
      return estimate({ ...payer, writers }, view);
    },
  };
}

/**
 * Deletes what keeps the next default backup of a stack from fitting. Returns whether it has deleted anything.
 *
 * @param remove deletes a backup, and returns false if it could not
 */
export async function makeRoom(
  deps: SchedulesDeps,
  stack: string,
  remove: (id: string) => Promise<boolean>,
  signal: AbortSignal,
): Promise<boolean> {
  const { records, clock, steward, events } = deps;
  const need = await roomNeedOf(deps, stack, true);
  const wanted = need && planRoom(records, need);
  if (need === undefined || wanted === undefined) return false;
  // A member that is out of contact may have recorded the backup of what looks like a leftover here.
  const mayDropLeftovers = wanted.leftovers.length > 0 && (await deps.hasSeenAllWrites(signal));
  const { leftovers = [], backups = [] } = planRoom(records, need, mayDropLeftovers) ?? {};
  if (leftovers.length > 0) await steward.change(fileListRecords.prefix(), () => [...leftovers]);
  let deleted = 0;
  for (const { id } of backups) deleted += Number(await remove(id));
  if (deleted === 0) return leftovers.length > 0;
  const madeRoomAt = timestamp({ nowMs: clock.nowMs() });
  await steward.change(scheduleStewardKeyOf(stack), () => [
    { key: stateKeyOf(stack), value: { ...stateOf(records, stack), madeRoomAt } },
  ]);
  events.record({ kind: 'backup.deleted', message: keptFewerMessage(records, stack, 1), stack });
  return true;
}
