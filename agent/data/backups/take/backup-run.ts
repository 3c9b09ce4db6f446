import { messageOfError, ShoalError } from '../../../../protocol/errors.ts';
import type { BackupFailure } from '../../../../protocol/schemas/data/backups/backup.ts';
import type { StoredData } from '../../../../protocol/schemas/data/backups/stored-data.ts';
import { ownerOf } from '../../../foundation/access/core/access.ts';
import type { StepScope } from '../../../foundation/operations/step-scope.ts';
import { backupFailure, joinData } from '../core/places.ts';
import type { BackupOrder } from '../core/plan-backup.ts';
import type { BackupsDeps } from '../deps.ts';
import { withTargetName } from '../places/restic/restic-errors.ts';

/** One steward's work on a backup. */
export interface BackupRun extends BackupOrder {
  readonly deps: BackupsDeps;
  readonly step: StepScope;
  readonly id: string;
  /** What has failed in earlier steps, such as a place that is no longer among `places`. */
  readonly failed: readonly BackupFailure[];
  /** See `PutOptions`. */
  readonly freedBytes?: number;
}

/** Returns the fields that the records of a stack and of the mesh share. */
export const recordFieldsOf = ({ deps, step, id, cause, places }: BackupRun) => ({
  id,
  cause,
  places,
  meshId: deps.meshId,
  takenAt: step.record.createdAt,
  createdBy: step.record.actor,
  failed: [],
});

/** Hides a target's address if a team can read the operation. */
export function withoutAddresses(
  { records }: BackupsDeps,
  stack: string | undefined,
  place: string,
  error: unknown,
): unknown {
  const isOfTeam = stack !== undefined && ownerOf(records, 'stack', stack) !== undefined;
  return isOfTeam && error instanceof ShoalError ? withTargetName(place, error) : error;
}

/** Stores something in each place, and goes on after a failure. @throws the first error if no place has stored it */
export async function inEachPlace(
  deps: BackupsDeps,
  {
    places,
    stack,
    signal,
  }: { readonly places: readonly string[]; readonly stack?: string | undefined; readonly signal: AbortSignal },
  put: (place: string) => Promise<StoredData>,
): Promise<{ data: StoredData; failed: BackupFailure[] }> {
  const stored: StoredData[] = [];
  const errors = new Map<string, unknown>();
  for (const place of places) {
    try {
      stored.push(await put(place));
    } catch (error) {
      signal.throwIfAborted();
      deps.log.warn({ error, place }, 'cannot store the data of a backup');
      errors.set(place, withoutAddresses(deps, stack, place, error));
    }
  }
  if (stored.length === 0) throw [...errors.values()][0];
  return {
    data: joinData(stored),
    failed: [...errors].map(([name, error]) => backupFailure('place', { name }, messageOfError(error))),
  };
}
