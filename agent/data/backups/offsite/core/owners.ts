import type { BackupOwner } from '../../../../../protocol/schemas/data/backup-manifest.ts';
import { ownerOf } from '../../../../foundation/access/core/access.ts';
import { teamRecords } from '../../../../foundation/access/records.ts';
import type { CatalogView } from '../../../../foundation/catalog/core/verdict.ts';

/** Returns the team that owns a group, or undefined if it belongs to the mesh admins. */
export function backupOwnerOf(view: CatalogView, group: string): BackupOwner | undefined {
  const team = ownerOf(view, 'group', group);
  return team === undefined ? undefined : { team, createdAt: view.get(teamRecords.key(team))?.createdAt ?? '' };
}

/**
 * Checks that a group has the owner that it had when it was backed up. Anyone but a mesh admin needs this, besides their rights in
 * the group, to see or restore that backup: the names of groups and teams can be reused.
 */
export function hasSameOwner(
  view: CatalogView,
  { group, owner }: { readonly group: string; readonly owner?: BackupOwner | undefined },
): boolean {
  const current = backupOwnerOf(view, group);
  return current?.team === owner?.team && current?.createdAt === owner?.createdAt;
}
