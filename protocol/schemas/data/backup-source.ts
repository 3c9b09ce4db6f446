import Type from 'typebox';
import { Bytes, Name, OperationIdSchema, Timestamp, VolumeName } from '../foundation/common.ts';

/** The id of a restic snapshot or repository. */
export const ResticId = Type.String({ pattern: '^[0-9a-f]{64}$' });

const fields = {
  target: Name,
  backupId: OperationIdSchema,
  /** The volume that was backed up. */
  stack: Name,
  volume: VolumeName,
  /** The restic snapshot. */
  snapshotId: ResticId,
  takenAt: Timestamp,
  sizeBytes: Bytes,
};

/** The data of one volume in an off-site backup, as returned by the API. */
export const VolumeBackup = Type.Object(
  {
    ...fields,
    lostAfter: Type.Optional(
      Type.String({
        ...OperationIdSchema,
        description: 'An earlier backup, after which the volume was reset or lost most of its data.',
      }),
    ),
  },
  { $id: 'VolumeBackup' },
);
export type VolumeBackup = Type.Static<typeof VolumeBackup>;

/** What a restore reads from an off-site backup. */
export const BackupSource = Type.Object({
  ...fields,
  /** The free disk space that the host must have, if more volumes follow. Default: `sizeBytes`. */
  neededBytes: Type.Optional(Bytes),
});
export type BackupSource = Type.Static<typeof BackupSource>;
