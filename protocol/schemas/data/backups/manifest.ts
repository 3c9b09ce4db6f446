import Type from 'typebox';
import { limits } from '../../../limits.ts';
import { DigestSchema } from '../../images/image.ts';
import { BackupRecord, MeshBackupRecord } from './backup.ts';
import { ResticId } from './stored-data.ts';

/** One restic snapshot with one file: these blobs, one after another. Later backups refer to it instead of uploading them again. */
export const BlobBundle = Type.Object({
  snapshotId: ResticId,
  blobs: Type.Array(
    Type.Object({ digest: DigestSchema, sizeBytes: Type.Integer({ minimum: 0, maximum: limits.blobBytes }) }),
  ),
});
export type BlobBundle = Type.Static<typeof BlobBundle>;

/** Describes one backup in a repository. It is written last, so a backup without one does not exist. It has the IDs of stacks. */
export const BackupManifest = Type.Object({
  version: Type.Integer({ minimum: 1 }),
  /** The same for a mesh and for those that were restored from it, which have its keys. */
  lineage: Type.String({ maxLength: 64 }),
  /** Absent for the backup of one stack. */
  mesh: Type.Optional(MeshBackupRecord),
  stacks: Type.Array(BackupRecord),
  /** The manifests, configs and layers of the stacks' images. */
  images: Type.Array(BlobBundle),
});
export type BackupManifest = Type.Static<typeof BackupManifest>;
