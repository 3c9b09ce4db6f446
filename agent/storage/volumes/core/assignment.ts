import type { CopyFacts, VolumeRecord } from '../../../../protocol/schemas/storage/volume.ts';
import { isRemote } from '../../../../protocol/storage/volume-mounts.ts';
import type { CatalogView, Write } from '../../../foundation/catalog/core/verdict.ts';
import { copiesOf, currentCopy, ensureVolumeWrite, generationOf, readVolume, runningOperationOf } from './copies.ts';
import { changeCopies } from './copy-writes.ts';
import { mustRestore } from './deletions.ts';
import type { HostStates } from './locations.ts';

/** A host's offer of an empty Docker volume as the first copy of a volume. */
export interface VolumeAssignment {
  /** The record to write if the volume does not exist yet. */
  readonly volume: VolumeRecord;
  readonly copy: CopyFacts;
  /** The containers of finished runs keep their volumes mounted, so a job cannot wait until an empty copy is deleted. */
  readonly isJob: boolean;
}

/**
 * Assigns a volume to a host if it has no data anywhere, and otherwise returns no writes. An empty copy for an image's `VOLUME` is
 * given up only if its host is lost: a live host deletes it after its container has stopped, unless that left data in it.
 */
export function decideAssignment(
  view: CatalogView,
  { volume, copy, isJob }: VolumeAssignment,
  stateOf: HostStates,
): Write[] {
  const { stack, name } = volume;
  const record = readVolume(view, stack, name) ?? volume;
  if (isRemote(record) || runningOperationOf(view, record) !== undefined) return [];
  if (mustRestore(view, stack, name)) return [];
  const current = currentCopy(view, stack, name);
  if (current !== undefined) {
    const isEmpty = current.isDisposable === true && record.image !== undefined;
    const isAbandoned = isJob || ['down', 'gone'].includes(stateOf(current.hostId));
    if (!isEmpty || !isAbandoned || current.hostId === copy.hostId) return [];
  } else if (copiesOf(view, stack, name).some((each) => generationOf(each) > 0)) {
    // Records arrive in any order, so the copy that has replaced a retired one may still be on its way.
    return [];
  }
  return [ensureVolumeWrite(record), ...changeCopies(view, { do: 'activate', copy, with: { isDisposable: true } })];
}
