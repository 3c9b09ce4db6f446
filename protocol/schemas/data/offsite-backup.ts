import Type from 'typebox';
import { limits } from '../../limits.ts';
import { Bytes, HostIdSchema, Name, OperationIdSchema, Timestamp, VolumeName } from '../foundation/common.ts';
import { detailOf } from '../foundation/message.ts';
import { command, requestBody } from '../foundation/request.ts';
import {
  BACKUP_DETAIL_MAX,
  BackedUpPath,
  BackedUpStack,
  BackedUpVolume,
  BackupFailure,
  BackupManifest,
  HostPath,
  LeftOut,
} from './backup-manifest.ts';
import { ResticId } from './backup-source.ts';
import { RepositoryAddress } from './backup-target.ts';

export const backupLimits = {
  /** How many backups of a target the catalog lists. The repository may have more. */
  listed: 200,
  /** The entries of each kind in one record. */
  page: 64,
} as const;

const Count = Type.Integer({ minimum: 0 });
const Detail = detailOf(BACKUP_DETAIL_MAX);
const page = <S extends Type.TSchema>(item: S) => Type.Array(item, { maxItems: backupLimits.page });

export const BackupOperationKind = Type.Union([
  Type.Literal('backup-run'),
  Type.Literal('backup-prune'),
  Type.Literal('backup-check'),
]);
export type BackupOperationKind = Type.Static<typeof BackupOperationKind>;

/** The fields of an operation on a backup target. */
export const backupOperationFields = {
  kind: BackupOperationKind,
  target: Name,
  /** `locked` while it waits for another restic. A prune or a check goes from `opening` to `repository`. */
  phase: Type.Union([
    Type.Literal('opening'),
    Type.Literal('locked'),
    Type.Literal('volumes'),
    Type.Literal('catalog'),
    Type.Literal('repository'),
  ]),
  isScheduled: Type.Optional(Type.Boolean()),
  /** The number of volumes and host paths. */
  total: Count,
};

const Outcome = Type.Object({
  at: Timestamp,
  /** The failures in a row. */
  failures: Count,
  problem: Type.Optional(Type.Object({ code: Type.String({ maxLength: 64 }), ...Detail.properties })),
});

/** How the last operation of each kind has ended. */
export const BackupTargetState = Type.Object({
  /** When the last scheduled backup was started. */
  scheduledAt: Type.Optional(Timestamp),
  'backup-run': Type.Optional(Outcome),
  'backup-prune': Type.Optional(Outcome),
  'backup-check': Type.Optional(Outcome),
  /** Says which part of the data is read next. */
  passedChecks: Type.Optional(Count),
});
export type BackupTargetState = Type.Static<typeof BackupTargetState>;

const results = { volumes: page(BackedUpVolume), hostPaths: page(BackedUpPath), failed: page(BackupFailure) };

/** One host's share of a running backup: volumes that are copied within one pause, or a host path. */
export const BackupTask = Type.Object({
  operationId: OperationIdSchema,
  /** The same for the tasks of all `hostIds`, which pause together. */
  setId: Type.String({ pattern: '^[0-9a-f]+$', maxLength: 64 }),
  hostId: HostIdSchema,
  hostIds: Type.Array(HostIdSchema, { maxItems: limits.members }),
  wanted: page(Type.Object({ stack: Name, name: VolumeName })),
  hostPath: Type.Optional(HostPath),
  /** True if volumes that belong with these are copied at another time. */
  isSeparate: Type.Boolean(),
  isDone: Type.Boolean(),
  createdAt: Timestamp,
  attempts: Count,
  /** How much of the current volume restic has read. */
  bytes: Bytes,
  ...results,
});
export type BackupTask = Type.Static<typeof BackupTask>;

const summary = {
  id: OperationIdSchema,
  target: Name,
  meshId: BackupManifest.properties.meshId,
  startedAt: Timestamp,
  finishedAt: Timestamp,
};

/** Lists a backup of a repository in the catalog. Its manifest is the source. */
export const BackupRecord = Type.Object({ ...summary, snapshotId: ResticId, catalogBytes: Bytes, imageBytes: Bytes });
export type BackupRecord = Type.Static<typeof BackupRecord>;

/** Part of the lists of a manifest. */
export const BackupPage = Type.Object({
  ...results,
  stacks: page(BackedUpStack),
  leftOut: page(LeftOut),
  bundleIds: page(ResticId),
});
export type BackupPage = Type.Static<typeof BackupPage>;

export const BackupSummary = Type.Object(
  {
    ...summary,
    state: Type.Union([Type.Literal('complete'), Type.Literal('partial')]),
    isOfOtherMesh: Type.Boolean({ description: 'This mesh never deletes such a backup.' }),
    provenStacks: Type.Array(Name, { description: 'The stacks whose recent drills have passed with it.' }),
    volumeCount: Count,
    sizeBytes: Bytes,
    addedBytes: Type.Integer({ description: 'How much of the volumes and host paths was new, before compression.' }),
  },
  { $id: 'BackupSummary', description: "A team's members see only what concerns their own volumes." },
);
export type BackupSummary = Type.Static<typeof BackupSummary>;

export const Backup = Type.Object(
  {
    ...BackupSummary.properties,
    imageBytes: Type.Optional(Bytes),
    stacks: Type.Array(Name),
    ...Type.Pick(BackupManifest, ['volumes', 'hostPaths', 'leftOut', 'failed']).properties,
  },
  { $id: 'Backup' },
);
export type Backup = Type.Static<typeof Backup>;

const unreachable = Type.Array(Type.Object({ hostName: Name, ...Detail.properties }), {
  description: 'The hosts that cannot use the target, and why. Backups of their volumes would fail.',
});
export const BackupHostCheck = Type.Object({ unreachable }, { $id: 'BackupHostCheck' });
export type BackupHostCheck = Type.Static<typeof BackupHostCheck>;

export const HostKeyRequest = requestBody('HostKeyRequest', { address: RepositoryAddress });
export const ScannedHostKey = Type.Object(
  { hostKey: Type.String(), fingerprint: Type.String() },
  { $id: 'ScannedHostKey' },
);

export const BackupOperationRequest = requestBody('BackupOperationRequest', {
  kind: BackupOperationKind,
  target: Type.Optional(Type.String({ ...Name, description: "Default: the schedule's target, or the only one." })),
});

export const offsiteBackupCommands = [
  command('backup.start', {
    operation: BackupOperationKind,
    target: Type.Optional(Name),
    isScheduled: Type.Optional(Type.Boolean()),
  }),
] as const;
