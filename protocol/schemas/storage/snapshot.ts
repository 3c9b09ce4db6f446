import Type from 'typebox';
import { limits } from '../../limits.ts';
import { Bytes, HostIdSchema, Name, Timestamp, VolumeName } from '../foundation/common.ts';
import { command, requestBody } from '../foundation/request.ts';
import { DigestSchema } from '../images/image.ts';
import { FileDigest } from '../workloads/file.ts';
import { Schedule } from '../workloads/schedule.ts';
import { VolumeRecord } from './volume.ts';

const SnapshotId = Type.String({ pattern: '^sn_[0-9A-Z]{26}$' });
export const StackSnapshotId = Type.String({ pattern: '^ss_[0-9A-Z]{26}$' });
const volume = { stack: Name, volume: VolumeName };
export const VolumeParams = Type.Object(volume);
export const SnapshotParams = Type.Object({ stack: Name, snapshot: SnapshotId });

/** Why the later snapshots of a volume may lack the data of an earlier one. */
export const DataLoss = Type.Union([Type.Literal('reset'), Type.Literal('emptied'), Type.Literal('shrank')]);
export type DataLoss = Type.Static<typeof DataLoss>;

/** How the data is made consistent before it is read. */
const preparation = {
  stop: Type.Optional(
    Type.Boolean({
      description: 'Stop the containers that mount the volume for the last pass, instead of pausing them.',
    }),
  ),
  live: Type.Optional(
    Type.Boolean({
      description:
        'Read the files while the app writes, without a pause or a temporary copy. The snapshot may be inconsistent.',
    }),
  ),
  exec: Type.Optional(
    Type.Array(Type.String({ maxLength: 4_096 }), {
      minItems: 1,
      maxItems: limits.commandArgs,
      description:
        'A command to run first in a container that mounts the volume. It needs the permission `shell.open`.',
    }),
  ),
};

/** Present if the snapshot is a directory of a stack. `update` and `overwrite` change only the user's files in the current copy. */
const seed = Type.Optional(
  Type.Object({
    digest: FileDigest,
    mode: Type.Union([Type.Literal('create'), Type.Literal('update'), Type.Literal('overwrite')]),
  }),
);

/** The snapshot that an operation takes or restores. */
export const SnapshotTask = Type.Object({
  id: SnapshotId,
  isScheduled: Type.Optional(Type.Boolean()),
  seed,
  ...preparation,
});

/** A snapshot, as returned by the API. */
export const Snapshot = Type.Object(
  {
    id: SnapshotId,
    ...volume,
    origin: Type.Union([Type.Literal('manual'), Type.Literal('scheduled'), Type.Literal('imported')]),
    createdAt: Timestamp,
    createdBy: Type.String({ maxLength: 128 }),
    /** The size of its tar archive. */
    sizeBytes: Bytes,
    /** The size of each replica, after compression. */
    storedBytes: Bytes,
    /** The stack snapshot for which it was taken. */
    partOf: Type.Optional(Type.Object({ stack: Name, id: StackSnapshotId })),
    /** How long the app was paused or stopped. Absent if the files were read while it ran, or if that is unknown. */
    pausedMs: Type.Optional(Type.Integer({ minimum: 0 })),
    /** Set on the last snapshot before a loss of data. Retention keeps it. It is computed, and never stored. */
    lastBefore: Type.Optional(DataLoss),
  },
  { $id: 'Snapshot' },
);
export type Snapshot = Type.Static<typeof Snapshot>;

export const SnapshotRecord = Type.Object({
  ...Snapshot.properties,
  digest: DigestSchema,
  /** The snapshot's data key, encrypted with the mesh key. */
  encryptedKey: Type.String({ maxLength: 256 }),
  /** Set once a stack has copied the snapshot to its volume. The highest `sequence` is what the user supplied last. */
  seeded: Type.Optional(Type.Object({ digest: FileDigest, sequence: Type.Integer() })),
  isEmpty: Type.Optional(Type.Boolean()),
  /** When the volume last started without data. */
  dataSince: Type.Optional(Timestamp),
  /** What a restore needs to recreate a deleted volume. */
  settings: Type.Optional(Type.Pick(VolumeRecord, ['sharing', 'multiWriter', 'image'])),
});
export type SnapshotRecord = Type.Static<typeof SnapshotRecord>;

const policy = {
  schedule: Schedule,
  keep: Type.Integer({
    minimum: 1,
    maximum: limits.scheduledSnapshots,
    description: 'How many scheduled snapshots to keep of each volume.',
  }),
  ...preparation,
};

/** The schedule of `data` also applies to each `data@N` that has none of its own. */
export const SnapshotSchedule = Type.Object(
  { ...volume, ...policy, updatedAt: Timestamp },
  { $id: 'SnapshotSchedule' },
);
export type SnapshotSchedule = Type.Static<typeof SnapshotSchedule>;

/** The last tick for which a snapshot of a volume was started. */
export const SnapshotTick = Type.Object({ ...volume, tickAt: Timestamp });

const source = {
  snapshot: Type.Optional(
    Type.String({
      ...SnapshotId,
      description: "Any snapshot in the stack. Default: the volume's latest, unless an earlier one has `lastBefore`.",
    }),
  ),
};

export const SnapshotRequest = requestBody('SnapshotRequest', preparation);
export const SnapshotScheduleRequest = requestBody('SnapshotScheduleRequest', policy);
export const RestoreRequest = requestBody('RestoreRequest', {
  ...source,
  to: Type.Optional(
    Type.String({
      minLength: 1,
      maxLength: 128,
      description: "Default: the volume's host if it is alive, otherwise a host that can run its apps.",
    }),
  ),
});

export const snapshotCommands = [
  command('snapshot.create', { ...volume, ...preparation, tickAt: Type.Optional(Timestamp) }),
  command('snapshot.add', { stack: Name, record: SnapshotRecord }),
  command('snapshot.restore', { ...volume, ...source, toHostId: HostIdSchema, seed }),
  command('snapshot.delete', SnapshotParams.properties),
  command('snapshot.schedule', { ...volume, ...policy }),
  command('snapshot.unschedule', volume),
] as const;
