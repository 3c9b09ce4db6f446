import { timeOfUlid } from '../../../../protocol/ids.ts';
import type { VolumeCopy } from '../../../../protocol/schemas/storage/volume.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import { readOperation } from '../../../foundation/operations/core/lifecycle.ts';
import { findStep } from '../../../foundation/operations/core/steps.ts';
import { currentCopy, KEEP_REPLACED_MS } from './copies.ts';
import { type HostStates, problemOfCopy } from './locations.ts';
import { volumeMove } from './operations.ts';

export interface ExpiryContext {
  /** Returns the time since a timestamp, or NaN if it is invalid. */
  readonly elapsedMs: (start: string | number) => number;
  readonly stateOf: HostStates;
  readonly isDiskShort: boolean;
}

/** Checks whether an operation has filled a copy without making it current. No container has started on such a copy. */
export const isUnfinished = ({ generation, operationId, standby, wasCurrent }: VolumeCopy): boolean =>
  generation === 0 && operationId !== undefined && standby === undefined && wasCurrent === undefined;

/** Decides whether a copy's host deletes it now. A short disk hastens this only for the unfinished copy of a failed operation. */
export function isExpiredCopy(view: CatalogView, copy: VolumeCopy, context: ExpiryContext): boolean {
  const { elapsedMs, stateOf } = context;
  if (copy.generation === 0)
    return copy.expiresAt !== undefined || (isUnfinished(copy) && isAbandoned(view, copy, context));
  // A replaced copy is kept beyond its time while the current one is unavailable, because it may be all that is left.
  const current = currentCopy(view, copy.stack, copy.volume);
  const isReplaced = current !== undefined && current.id !== copy.id && problemOfCopy(current, stateOf) === undefined;
  return isReplaced && elapsedMs(Date.parse(copy.expiresAt ?? '') - KEEP_REPLACED_MS) >= KEEP_REPLACED_MS;
}

/** The operation's host was lost, or it would have marked the copy as expired. It may still return with a switch that it had stored. */
function isAbandoned(view: CatalogView, copy: VolumeCopy, { elapsedMs, isDiskShort }: ExpiryContext): boolean {
  const operation = readOperation(view, copy.operationId ?? '');
  // Only the records of ended operations expire.
  if (operation === undefined) return elapsedMs(timeOfUlid(copy.id)) >= KEEP_REPLACED_MS;
  if (operation.state === 'running') return false;
  // A move stops its app and copies once more before it switches.
  const isIncomplete =
    volumeMove.is(operation) &&
    operation.state !== 'succeeded' &&
    copy.handover === undefined &&
    findStep(operation.steps, `stop-and-hand-over ${operation.input.toHostName}`) === undefined;
  return (isDiskShort && isIncomplete) || elapsedMs(operation.finishedAt ?? '') >= KEEP_REPLACED_MS;
}
