import type { RestoreTarget } from '../../../../protocol/schemas/data/backups/restore-operation.ts';
import { isRestore } from '../../../../protocol/schemas/data/backups/restore-operation.ts';
import type { ActiveCopy, CopyFacts, VolumeCopy, VolumeRecord } from '../../../../protocol/schemas/storage/volume.ts';
import type { CatalogView, Write } from '../../../foundation/catalog/core/verdict.ts';
import { compareText } from '../../../foundation/lib/core/order.ts';
import { lockHolderOf } from '../../../foundation/operations/core/locks.ts';
import { hasStoppedApps } from '../../../workloads/apps/core/restore-holds.ts';
import { copyRecords, volumeRecords } from '../records.ts';
import type { VolumeMove, VolumeWork } from './operations.ts';
import { isVolumeWork, volumeLockOf, volumeMove, volumesOf } from './operations.ts';

export const readVolume = (view: CatalogView, stack: string, name: string): VolumeRecord | undefined =>
  view.get(volumeRecords.key(stack, name));

export const copiesOf = (view: CatalogView, stack: string, name: string): readonly VolumeCopy[] =>
  view.list(copyRecords.prefix(stack, name)).map(({ value }) => value);

export const isActive = (copy: VolumeCopy): copy is ActiveCopy => copy.state === 'active';

/** Returns the generation of a copy that is or was current, and 0 for any other. */
export const generationOf = (copy: VolumeCopy): number => ('generation' in copy && copy.generation) || 0;

/**
 * Returns the copy that containers must mount: the latest generation, but never a disposable copy in place of one with data. If
 * both sides of a partition created the same generation, the older copy wins. A stored flag would merge to two copies, or to none.
 */
export const currentCopy = (view: CatalogView, stack: string, name: string): ActiveCopy | undefined =>
  copiesOf(view, stack, name)
    .filter(isActive)
    .sort(
      (a, b) =>
        Number(a.isDisposable ?? false) - Number(b.isDisposable ?? false) ||
        b.generation - a.generation ||
        compareText(a.id, b.id),
    )[0];

/** Identifies the record of a copy. */
export type CopyRef = Pick<CopyFacts, 'stack' | 'volume' | 'id'>;

export const copyKey = ({ stack, volume, id }: CopyRef) => copyRecords.key(stack, volume, id);

/** Returns the ID in the label of a copy's Docker volume. */
export const labelOf = ({ labelId, id }: Pick<CopyFacts, 'labelId' | 'id'>): string => labelId ?? id;

export const volumeWrite = (volume: VolumeRecord): Write => ({
  key: volumeRecords.key(volume.stack, volume.name),
  value: volume,
});

/** Creates a volume if it does not exist. Unlike `volumeWrite`, it never undoes a setting that a user has changed on another host. */
export const ensureVolumeWrite = (volume: VolumeRecord): Write => ({ ...volumeWrite(volume), isFollowUp: true });

/** Returns the operation that holds the lock of a volume. */
export function runningOperationOf(
  view: CatalogView,
  volume: Pick<VolumeRecord, 'stack' | 'name'> | undefined,
): VolumeWork | undefined {
  const holder = volume && lockHolderOf(view, { stack: volume.stack, name: volumeLockOf(volume.name) });
  return isVolumeWork(holder) ? holder : undefined;
}

export function runningMoveOf(view: CatalogView, stack: string, name: string): VolumeMove | undefined {
  const operation = runningOperationOf(view, { stack, name });
  return volumeMove.is(operation) ? operation : undefined;
}

/** Returns what a running restore puts into a volume. */
export function restoreTargetOf(
  view: CatalogView,
  { stack, name }: Pick<VolumeRecord, 'stack' | 'name'>,
): RestoreTarget | undefined {
  const operation = runningOperationOf(view, { stack, name });
  const targets = isRestore(operation) ? operation.input.volumes : [];
  return targets.find((target) => target.stack === stack && target.volume === name);
}

/** Checks whether a restore has stopped the containers of a volume, and its new copy is not current here yet. */
export function isAwaitingSwitch(view: CatalogView, stack: string, name: string): boolean {
  const operation = runningOperationOf(view, { stack, name });
  return (
    isRestore(operation) && hasStoppedApps(operation) && currentCopy(view, stack, name)?.operationId !== operation.id
  );
}

/** Returns how far the source of a running move has got, or undefined while its containers may run. Records arrive in any order. */
export function handoverOf(view: CatalogView, move: VolumeMove): 'stopped' | 'starting' | 'switched' | undefined {
  if (hasTakenEffect(view, move)) return 'switched';
  const stages = copiesMadeBy(view, move).map((copy) => copy.state === 'filling' && copy.handover);
  return (['starting', 'stopped'] as const).find((stage) => stages.includes(stage));
}

/** Checks whether a move may switch away from a copy at any moment. On a worker this stops all starts, because a member decides that. */
export function isHandingOver(view: CatalogView, copy: CopyFacts): boolean {
  const move = runningMoveOf(view, copy.stack, copy.volume);
  return move?.hostId === copy.hostId && handoverOf(view, move) !== undefined;
}

/** Checks whether the replicas of a running move belong on its target. */
export const isArriving = (view: CatalogView, move: VolumeMove): boolean =>
  (handoverOf(view, move) ?? 'stopped') !== 'stopped';

export const isCurrent = (view: CatalogView, { stack, volume, id }: CopyRef): boolean =>
  currentCopy(view, stack, volume)?.id === id;

/** Checks whether containers may use a copy. Among copies without data, any will do. */
export const isUsable = (view: CatalogView, copy: VolumeCopy): boolean =>
  isCurrent(view, copy) ||
  (isActive(copy) &&
    readVolume(view, copy.stack, copy.volume)?.image !== undefined &&
    currentCopy(view, copy.stack, copy.volume)?.isDisposable === true);

export const isDisposable = (copy: VolumeCopy): boolean => isActive(copy) && copy.isDisposable === true;

/** Checks whether a copy is current and no longer disposable. It then stays as it is until a record of its volume changes. */
export const isCurrentAndKept = (view: CatalogView, copy: VolumeCopy): boolean =>
  !isDisposable(copy) && isCurrent(view, copy);

/** Checks whether the host of a copy has agreed to a switch that is still under way. No container starts on it then. */
export const isSwitching = (view: CatalogView, copy: VolumeCopy): boolean =>
  isActive(copy) &&
  copy.confirmedFor !== undefined &&
  copy.confirmedFor === runningOperationOf(view, { stack: copy.stack, name: copy.volume })?.id;

/** Lists the copies that an operation has created. */
export const copiesMadeBy = (view: CatalogView, work: VolumeWork): VolumeCopy[] =>
  volumesOf(work)
    .flatMap((name) => copiesOf(view, work.stack, name))
    .filter(({ operationId }) => operationId === work.id);

/** Checks whether an operation has made its copies current. */
export const hasTakenEffect = (view: CatalogView, operation: VolumeWork): boolean =>
  copiesMadeBy(view, operation).some((copy) => generationOf(copy) > 0);

export const originOf = ({ originId, id }: CopyFacts): string => originId ?? id;

/** Returns when a volume last started without data: at its creation, or at a reset that no restore has undone. */
export const dataSinceOf = (view: CatalogView, stack: string, name: string): string | undefined =>
  currentCopy(view, stack, name)?.dataSince ?? readVolume(view, stack, name)?.createdAt;
