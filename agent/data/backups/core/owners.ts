import type { BackupOrigin, BackupRecord } from '../../../../protocol/schemas/data/backups/backup.ts';
import { ownerOf } from '../../../foundation/access/core/access.ts';
import { teamRecords } from '../../../foundation/access/records.ts';
import { stackAt } from '../../../foundation/catalog/core/stack-id.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';

/** Returns the team that owns a stack, or undefined if it belongs to the mesh admins. */
export function backupOwnerOf(view: CatalogView, stack: string): BackupOrigin['owner'] {
  const team = ownerOf(view, 'stack', stack);
  return team === undefined ? undefined : { team, createdAt: view.get(teamRecords.key(team))?.createdAt ?? '' };
}

/** Returns what a backup records about its stack. */
export function backupOriginOf(view: CatalogView, stack: string): BackupOrigin {
  const owner = backupOwnerOf(view, stack);
  const stackCreatedAt = stackAt(view, stack)?.createdAt;
  return { stack, ...(owner && { owner }), ...(stackCreatedAt && { stackCreatedAt }) };
}

/** Checks whether two parts of backups are of the very same stack, or else of the same team. */
export const isSameOrigin = (a: BackupOrigin, b: BackupOrigin): boolean =>
  (a.stack === b.stack && a.stackCreatedAt !== undefined && a.stackCreatedAt === b.stackCreatedAt) ||
  (a.owner?.team === b.owner?.team && a.owner?.createdAt === b.owner?.createdAt);

/**
 * Checks that a backup is of the stack that exists now, or of an earlier one of its owner. Anyone but a mesh admin needs this, besides
 * their rights in the stack, to see or restore that backup: the names of stacks and teams can be reused.
 */
export const hasSameOwner = (view: CatalogView, backedUp: BackupOrigin): boolean =>
  isSameOrigin(backupOriginOf(view, backedUp.stack), backedUp);

/** Gives a backup, and each linked database in it, the team that has its stack now. A removed stack keeps its last team. */
export function withCurrentOwners(view: CatalogView, record: BackupRecord): BackupRecord {
  function update<T extends BackupOrigin>(saved: T): T {
    const { owner: _former, ...rest } = saved;
    const exists = saved.stackCreatedAt !== undefined && stackAt(view, saved.stack)?.createdAt === saved.stackCreatedAt;
    return exists ? ({ ...rest, ...backupOriginOf(view, saved.stack) } as T) : saved;
  }
  return { ...update(record), volumes: record.volumes.map(update) };
}
