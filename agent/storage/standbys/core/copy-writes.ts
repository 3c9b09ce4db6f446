import type { OperationId } from '../../../../protocol/ids.ts';
import type { VolumeCopy } from '../../../../protocol/schemas/storage/volume.ts';
import { type CatalogView, timestamp, type Write } from '../../../foundation/catalog/core/verdict.ts';
import { copiesOf, copyWrite, currentCopy, nextGeneration } from '../../volumes/core/copies.ts';
import { type HostStates, problemOfCopy } from '../../volumes/core/locations.ts';
import {
  type FinishedStandby,
  finishedStandbys,
  isFinishedStandby,
  isStandby,
  type StandbyCopy,
} from '../../volumes/core/standby-copies.ts';
import type { Standby } from './sets.ts';

/** A volume that is often empty, such as a queue, must not fill the disk with old copies. */
const RETIRED_MAX = 3;

/** As a follow-up, the write cannot undo a user's deletion of the volume. */
export const followUp = (copy: VolumeCopy): Write => ({ ...copyWrite(copy), isFollowUp: true });

export const retired = (copy: StandbyCopy): VolumeCopy => ({ ...copy, standby: { ...copy.standby, isRetired: true } });

/**
 * Checks whether a standby that is no longer needed must be kept as an old copy: its volume was emptied, or the copy from which it
 * was taken is lost.
 *
 * @param successor the update that replaces it, if there is one
 */
export function mustKeep(
  view: CatalogView,
  copy: StandbyCopy,
  successor: FinishedStandby['standby']['finished'] | undefined,
  stateOf: HostStates,
): boolean {
  if (!isFinishedStandby(copy) || copy.standby.finished.isEmpty) return false;
  const { sourceId } = copy.standby.finished;
  const copies = copiesOf(view, copy.stack, copy.volume);
  if (successor?.sourceId === sourceId)
    return successor.isEmpty && copies.filter((c) => c.standby?.isRetired && !c.expiresAt).length < RETIRED_MAX;
  const source = copies.find(({ id, generation }) => id === sourceId && generation > 0);
  return source === undefined || problemOfCopy(source, stateOf) !== undefined;
}

/** Returns the finished standby on another live host that has replaced these copies of one volume, if there is one. */
export function successorOf(view: CatalogView, own: readonly StandbyCopy[], stateOf: HostStates) {
  const [first] = own;
  if (first === undefined) return undefined;
  return finishedStandbys(view, first.stack, first.volume).find(
    ({ hostId, standby }) =>
      hostId !== first.hostId && stateOf(hostId) === 'up' && own.every((c) => c.standby.sequence < standby.sequence),
  );
}

/** Returns the writes that make a standby current, mark the copies that it replaces, and delete its spare copies. */
export function promotion(view: CatalogView, standby: Standby, nowMs: number, operationId?: OperationId): Write[] {
  const now = timestamp({ nowMs });
  return standby.copies.flatMap(({ standby: _standby, standbyProblem: _problem, staleStandbyAt: _stale, ...copy }) => {
    const { stack, volume, hostId, id } = copy;
    const replaced = currentCopy(view, stack, volume);
    const spares = copiesOf(view, stack, volume).filter((c) => isStandby(c) && c.hostId === hostId && c.id !== id);
    // One generation is skipped, so that it also wins against a move or restore that the lost host has made unnoticed.
    const generation = nextGeneration(view, stack, volume) + 1;
    return [
      copyWrite({
        ...copy,
        generation,
        ...(replaced?.dataSince && { dataSince: replaced.dataSince }),
        ...(operationId && { operationId }),
      }),
      ...(replaced ? [copyWrite({ ...replaced, failedOverAt: now })] : []),
      ...spares.map((spare) => copyWrite({ ...spare, expiresAt: now })),
    ];
  });
}
