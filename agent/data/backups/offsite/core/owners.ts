import type { BackupOwner } from '../../../../../protocol/schemas/data/backup-manifest.ts';
import { ownerOf } from '../../../../foundation/access/core/access.ts';
import { teamRecords } from '../../../../foundation/access/records.ts';
import type { CatalogView } from '../../../../foundation/catalog/core/verdict.ts';

/** Returns the team that owns a stack, or undefined if it belongs to the mesh admins. */
export function backupOwnerOf(view: CatalogView, stack: string): BackupOwner | undefined {
  const team = ownerOf(view, 'stack', stack);
  return team === undefined ? undefined : { team, createdAt: view.get(teamRecords.key(team))?.createdAt ?? '' };
}

/**
 * Checks that a stack has the owner that it had when it was backed up. Anyone but a mesh admin needs this, besides their rights in
 * the stack, to see or restore that backup: the names of stacks and teams can be reused.
 */
export function hasSameOwner(
  view: CatalogView,
  { stack, owner }: { readonly stack: string; readonly owner?: BackupOwner | undefined },
): boolean {
  const current = backupOwnerOf(view, stack);
  return current?.team === owner?.team && current?.createdAt === owner?.createdAt;
}
