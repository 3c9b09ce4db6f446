import { timeOfUlid } from '../../../../protocol/ids.ts';
import type { FillingCopy, VolumeCopy } from '../../../../protocol/schemas/storage/volume.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import { readOperation } from '../../../foundation/operations/core/lifecycle.ts';
import { findStep } from '../../../foundation/operations/core/steps.ts';
import { currentCopy, isCurrent } from './copies.ts';
import { mayBeRestored } from './deletions.ts';
import { type HostStates, problemOfCopy } from './locations.ts';
import { KEEP_REPLACED_MS, othersNaming } from './old-copies.ts';
import { volumeMove } from './operations.ts';

export interface ExpiryContext {
  /** Returns the time since a timestamp, or NaN if it is invalid. */
  readonly elapsedMs: (start: string | number) => number;
  readonly stateOf: HostStates;
  readonly isDiskShort: boolean;
}

/**
 * What a host does with one of its copies now:
 *
 * - `kept`: nothing
 * - `undecided`: nothing yet, because its deletion may be undone
 * - `expired`: it removes the Docker volume and the record
 * - `taken-over`: it removes only the record, because the Docker volume belongs to another copy
 */
export const copyFates = ['kept', 'undecided', 'expired', 'taken-over'] as const;
export type CopyFate = (typeof copyFates)[number];

/** Decides the fate of a copy. Before a retired copy counts as expired, the caller must have seen the writes of all members. */
export function fateOfCopy(view: CatalogView, copy: VolumeCopy, context: ExpiryContext): CopyFate {
  if (isCurrent(view, copy)) return 'kept';
  if (mayBeRestored(view, copy)) return 'undecided';
  const others = othersNaming(view, copy);
  if (isDue(view, copy, context)) return others.length > 0 ? 'taken-over' : 'expired';
  // For example, both sides of a partition have switched to the same old copy.
  return others.some((other) => isCurrent(view, other)) ? 'taken-over' : 'kept';
}

/** A short disk hastens a deletion only for the unfinished copy of a failed operation. */
function isDue(view: CatalogView, copy: VolumeCopy, context: ExpiryContext): boolean {
  if (copy.state === 'deleted') return true;
  if (copy.state === 'filling') return isAbandoned(view, copy, context);
  if (copy.state !== 'retired') return false;
  // It is kept beyond its time while the current copy is unavailable, because it may be all that is left.
  const current = currentCopy(view, copy.stack, copy.volume);
  if (current === undefined || problemOfCopy(current, context.stateOf) !== undefined) return false;
  return context.elapsedMs(Date.parse(copy.expiresAt ?? '') - KEEP_REPLACED_MS) >= KEEP_REPLACED_MS;
}

/** The operation's host was lost, or it would have discarded the copy. It may still return with a switch that it had stored. */
function isAbandoned(view: CatalogView, copy: FillingCopy, { elapsedMs, isDiskShort }: ExpiryContext): boolean {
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
