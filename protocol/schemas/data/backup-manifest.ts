import Type from 'typebox';
import { limits } from '../../limits.ts';
import { Bytes, Name, OperationIdSchema, Timestamp, VolumeName } from '../foundation/common.ts';
import { detailOf } from '../foundation/message.ts';
import { DigestSchema } from '../images/image.ts';
import { VolumeRecord } from '../storage/volume.ts';
import { ResticId } from './backup-source.ts';

export const BACKUP_DETAIL_MAX = 1_024;

/** The team that owned a stack. A later team with the same name has another `createdAt`. */
export const BackupOwner = Type.Object({ team: Name, createdAt: Timestamp });
export type BackupOwner = Type.Static<typeof BackupOwner>;

/** A directory or file of a host, without `.` or `..`. */
export const HostPath = Type.String({ pattern: '^(/(?!\\.\\.?(/|$))[^/\\u0000-\\u001f]+)+$', maxLength: 1_024 });

const stored = {
  snapshotId: ResticId,
  sizeBytes: Bytes,
  /** How much of it was new to the repository, before compression. */
  addedBytes: Bytes,
  /** Every write that ended before this time is in the backup. */
  takenAt: Timestamp,
  hostName: Name,
};

export const BackedUpVolume = Type.Object({
  stack: Name,
  name: VolumeName,
  ...stored,
  isEmpty: Type.Boolean(),
  /** When the volume was created or last reset. */
  dataSince: Type.Optional(Timestamp),
  /** True if it was not copied within the same pause as the rest of its stack. */
  isSeparate: Type.Optional(Type.Boolean()),
  /** The copy from which it was taken. It changes when the volume is reset, restored or moved. */
  copyId: Type.String({ maxLength: 26 }),
  settings: Type.Pick(VolumeRecord, ['sharing', 'multiWriter', 'image', 'createdAt']),
  /** Absent if the stack belonged to the mesh admins. */
  owner: Type.Optional(BackupOwner),
});
export type BackedUpVolume = Type.Static<typeof BackedUpVolume>;

export const BackedUpPath = Type.Object({ path: HostPath, ...stored });
export type BackedUpPath = Type.Static<typeof BackedUpPath>;

/** One restic snapshot with one file: these blobs, one after another. Later backups refer to it instead of uploading them again. */
export const BlobBundle = Type.Object({
  snapshotId: ResticId,
  blobs: Type.Array(
    Type.Object({ digest: DigestSchema, sizeBytes: Type.Integer({ minimum: 0, maximum: limits.blobBytes }) }),
  ),
});
export type BlobBundle = Type.Static<typeof BlobBundle>;

/** Data that is not backed up, on purpose. `name` is a volume or a host path. */
export const LeftOut = Type.Object({
  reason: Type.Union([
    Type.Literal('opted-out'),
    Type.Literal('nfs'),
    Type.Literal('plugin'),
    Type.Literal('host-path'),
  ]),
  stack: Name,
  name: Type.String({ maxLength: 2_048 }),
});
export type LeftOut = Type.Static<typeof LeftOut>;

/** Data that should have been backed up, and why it was not. */
export const BackupFailure = Type.Object({
  kind: Type.Union([Type.Literal('volume'), Type.Literal('host-path'), Type.Literal('images')]),
  stack: Type.Optional(Name),
  owner: Type.Optional(BackupOwner),
  name: Type.String({ maxLength: 2_048 }),
  ...detailOf(BACKUP_DETAIL_MAX).properties,
});
export type BackupFailure = Type.Static<typeof BackupFailure>;

/** A stack whose definition is in the catalog of a backup. */
export const BackedUpStack = Type.Object({ stack: Name, owner: Type.Optional(BackupOwner) });
export type BackedUpStack = Type.Static<typeof BackedUpStack>;

/** Describes one backup. It is written last, so a backup without one does not exist. It is partial if anything `failed`. */
export const BackupManifest = Type.Object({
  version: Type.Integer({ minimum: 1 }),
  /** The id of the operation that made the backup. */
  id: OperationIdSchema,
  meshId: Type.String({ pattern: '^[A-Za-z0-9]+$', maxLength: 64 }),
  startedAt: Timestamp,
  finishedAt: Timestamp,
  /** The archive of `shoal backup FILE`, without blobs and without its own encryption. */
  catalog: Type.Object({ snapshotId: ResticId, sizeBytes: Bytes, addedBytes: Bytes }),
  /** The manifests, configs and layers of the mesh's own images that were deployed. */
  images: Type.Array(BlobBundle),
  stacks: Type.Optional(Type.Array(BackedUpStack)),
  volumes: Type.Array(BackedUpVolume),
  hostPaths: Type.Array(BackedUpPath),
  leftOut: Type.Array(LeftOut),
  failed: Type.Array(BackupFailure),
});
export type BackupManifest = Type.Static<typeof BackupManifest>;
