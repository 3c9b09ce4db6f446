import type { BackupRecord, MeshBackupRecord } from '../../../../protocol/schemas/data/backups/backup.ts';
import {
  type FileListRef,
  IN_MESH,
  type StoredArchive,
  type StoredData,
} from '../../../../protocol/schemas/data/backups/stored-data.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import { blobsOfFiles, filesOf, pagesOf } from './file-lists.ts';

export type StoredBlob = Pick<StoredArchive, 'digest' | 'storedBytes'>;
type Data = readonly (Pick<StoredData, 'refs'> | undefined)[];

/** Returns the archives that the mesh has of data. */
export const archivesIn = (data: Data): StoredArchive[] =>
  data.flatMap((each) => each?.refs ?? []).filter((ref) => 'digest' in ref);

/** Returns the file lists of the snapshots that the mesh has of data. */
export const fileListsIn = (data: Data): FileListRef[] =>
  data
    .flatMap((each) => each?.refs ?? [])
    .flatMap((ref) => (ref.place === IN_MESH && 'snapshotId' in ref && ref.fileList) || []);

/** Returns the blobs that the mesh needs for data. One may be listed several times. */
export const blobsIn = (view: CatalogView, data: Data): StoredBlob[] => [
  ...archivesIn(data),
  ...fileListsIn(data).flatMap((list) => blobsOfFiles(filesOf({ pages: pagesOf(view, list) }))),
];

/** Returns the blobs of a backup, which it may share with others. The stacks of a mesh backup share its definition. */
export function blobsOfBackup(view: CatalogView, record: BackupRecord | MeshBackupRecord): StoredBlob[] {
  const own = [record.definition, record.manifest];
  return blobsIn(view, 'stack' in record ? [...record.volumes, ...(record.isOfMeshBackup ? [] : own)] : own);
}

export const storedBytesOf = (blobs: readonly Pick<StoredBlob, 'storedBytes'>[]): number =>
  blobs.reduce((sum, { storedBytes }) => sum + storedBytes, 0);

/** Returns the size of blobs, and counts each once. */
export const distinctBytesOf = (blobs: readonly StoredBlob[]): number =>
  storedBytesOf([...new Map(blobs.map((blob) => [blob.digest, blob])).values()]);
