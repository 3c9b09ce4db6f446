import type { BackupRecord, MeshBackupRecord } from '../../../../protocol/schemas/data/backups/backup.ts';
import type { StoredArchive, StoredData } from '../../../../protocol/schemas/data/backups/stored-data.ts';

/** Returns the copies of data that are in the mesh. */
export const archivesIn = (data: readonly (StoredData | undefined)[]): StoredArchive[] =>
  data.flatMap((each) => each?.refs ?? []).filter((ref) => 'digest' in ref);

/** Returns the archives that belong to a backup. The stacks of a mesh backup share its definition. */
export function archivesOf(record: BackupRecord | MeshBackupRecord): StoredArchive[] {
  const own = [record.definition, record.manifest];
  return archivesIn('stack' in record ? [...record.volumes, ...(record.isOfMeshBackup ? [] : own)] : own);
}

export const storedBytesOf = (archives: readonly Pick<StoredArchive, 'storedBytes'>[]): number =>
  archives.reduce((sum, { storedBytes }) => sum + storedBytes, 0);
