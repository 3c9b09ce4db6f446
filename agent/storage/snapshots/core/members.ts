import { idPrefix, type OperationId } from '../../../../protocol/ids.ts';
import type { RestoreTarget } from '../../../../protocol/schemas/stacks/stack-snapshot.ts';
import type { SnapshotRecord } from '../../../../protocol/schemas/storage/snapshot.ts';
import type { VolumeRecord } from '../../../../protocol/schemas/storage/volume.ts';
import { ownerOf } from '../../../foundation/access/core/access.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import { readOperation } from '../../../foundation/operations/core/lifecycle.ts';
import { parentIdOf } from '../../volumes/core/copies.ts';
import { stackSnapshotRecords } from '../records.ts';

/** A stack snapshot has the ULID of the operation that takes it, so its members lead to both. */
export const stackSnapshotIdOf = (operationId: OperationId): string =>
  idPrefix.stackSnapshot + operationId.slice(idPrefix.operation.length);

export const operationIdOf = (stackSnapshotId: string) =>
  (idPrefix.operation + stackSnapshotId.slice(idPrefix.stackSnapshot.length)) as OperationId;

/** Returns the stack snapshot that needs a snapshot, even while it is being taken. Another team's cannot hold on to it. */
export function stackSnapshotOf(view: CatalogView, { stack, partOf }: SnapshotRecord): SnapshotRecord['partOf'] {
  if (partOf === undefined || ownerOf(view, 'stack', stack) !== ownerOf(view, 'stack', partOf.stack)) return undefined;
  const exists = view.get(stackSnapshotRecords.key(partOf.stack, partOf.id)) !== undefined;
  return exists || readOperation(view, operationIdOf(partOf.id))?.state === 'running' ? partOf : undefined;
}

/** Returns what the running restore of a stack puts into a volume. */
export function restoreTargetOf(view: CatalogView, volume: VolumeRecord): RestoreTarget | undefined {
  const parentId = parentIdOf(view, volume);
  const parent = parentId && readOperation(view, parentId);
  const targets = parent?.kind === 'restore-stack' ? parent.targets : undefined;
  return targets?.find((target) => target.stack === volume.stack && target.volume === volume.name);
}
