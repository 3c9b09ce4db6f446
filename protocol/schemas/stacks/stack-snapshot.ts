import Type from 'typebox';
import { limits } from '../../limits.ts';
import { BackupSource } from '../data/backup-source.ts';
import { DatabaseRecord } from '../data/database.ts';
import { AppName, Bytes, HostIdSchema, Name, OperationIdSchema, Timestamp, VolumeName } from '../foundation/common.ts';
import { detailOf } from '../foundation/message.ts';
import { command, requestBody } from '../foundation/request.ts';
import { DataLoss, SnapshotRecord, StackSnapshotId } from '../storage/snapshot.ts';

const volume = { stack: Name, volume: VolumeName };
const perVolume = <Item extends Type.TSchema>(item: Item) =>
  Type.Array(item, { minItems: 1, maxItems: limits.stackSnapshotVolumes });

/** What a snapshot leaves out, or what a restore does not change. */
export const DataNotices = Type.Array(detailOf(1_024), { maxItems: 64 });

/** One volume of a stack snapshot. Its data is an ordinary snapshot in the volume's stack. */
export const StackSnapshotMember = Type.Object({
  ...volume,
  snapshot: SnapshotRecord.properties.id,
  /** The host that had the data. */
  hostId: HostIdSchema,
  /** Present if the volume belonged to a linked database. */
  database: Type.Optional(Type.Pick(DatabaseRecord, ['name', 'engine', 'version', 'createdAt'])),
});
export type StackSnapshotMember = Type.Static<typeof StackSnapshotMember>;

/** Ties together the snapshots that were taken within one pause. It is written after all of them. */
export const StackSnapshotRecord = Type.Object({
  id: StackSnapshotId,
  /** Also the name of the stack. */
  stack: Name,
  createdAt: Timestamp,
  createdBy: Type.String({ maxLength: 128 }),
  /** Present if it was taken before the release command of this app. */
  releaseCommandOf: Type.Optional(AppName),
  /** The stack's latest successful deploy at that time. */
  revision: Type.Optional(Type.Object({ number: Type.Integer({ minimum: 1 }), operationId: OperationIdSchema })),
  members: perVolume(StackSnapshotMember),
  notices: DataNotices,
});
export type StackSnapshotRecord = Type.Static<typeof StackSnapshotRecord>;

export const StackSnapshot = Type.Object(
  {
    ...StackSnapshotRecord.properties,
    sizeBytes: Bytes,
    storedBytes: Bytes,
    /** Set on the last snapshot before one of its volumes lost its data. */
    lastBefore: Type.Optional(DataLoss),
    missing: Type.Array(Type.String(), {
      description: 'The volumes whose snapshots are gone or belong to another team. A restore cannot include them.',
    }),
  },
  { $id: 'StackSnapshot', description: 'The volumes of a stack and of its linked databases, at one instant.' },
);
export type StackSnapshot = Type.Static<typeof StackSnapshot>;

/** Where the data of a restored volume comes from. Each type has a `RestoreFiller` on every host. */
export const RestoreSource = Type.Union([
  Type.Object({ type: Type.Literal('snapshot'), stack: Name, id: SnapshotRecord.properties.id }),
  Type.Object({ type: Type.Literal('backup'), backup: BackupSource }),
]);
export type RestoreSource = Type.Static<typeof RestoreSource>;

/** One volume that a restore fills. `settings` apply if it does not exist. */
export const RestoreTarget = Type.Object({
  ...volume,
  hostId: HostIdSchema,
  source: RestoreSource,
  sizeBytes: Bytes,
  settings: SnapshotRecord.properties.settings,
});
export type RestoreTarget = Type.Static<typeof RestoreTarget>;
export const RestoreTargets = perVolume(RestoreTarget);

const stop = Type.Optional(
  Type.Boolean({ description: 'Stop the containers for the last pass, instead of pausing them.' }),
);
const keep = Type.Integer({ minimum: 1, maximum: limits.releaseCommandSnapshots });

/** How a stack snapshot is taken. `keep` is the number of snapshots to keep of the same release command. */
export const snapshotOptions = { stop, keep: Type.Optional(keep) };

const databases = (description: string) =>
  Type.Optional(
    Type.Array(Type.String({ maxLength: 128, description: '`STACK/NAME`' }), {
      maxItems: limits.linksPerStack,
      description,
    }),
  );

export const StackSnapshotParams = Type.Object({ stack: Name, snapshot: StackSnapshotId });
export const StackSnapshotRequest = requestBody('StackSnapshotRequest', { stop });
export const StackRestoreRequest = requestBody('StackRestoreRequest', {
  includeDatabases: databases('Restore these databases although other stacks or apps use them.'),
  skipDatabases: databases('Leave these databases as they are.'),
});
export type StackRestoreRequest = Type.Static<typeof StackRestoreRequest>;

export const StackRestorePlan = Type.Object(
  {
    volumes: Type.Array(Type.Object(volume), { description: 'The volumes whose data is replaced.' }),
    notices: DataNotices,
    errors: Type.Array(detailOf(1_024), { description: 'Why the restore would be refused.' }),
  },
  { $id: 'StackRestorePlan' },
);
export type StackRestorePlan = Type.Static<typeof StackRestorePlan>;

export const stackSnapshotCommands = [
  command('stack-snapshot.create', {
    stack: Name,
    stop,
    releaseCommand: Type.Optional(Type.Object({ app: AppName, keep })),
  }),
  command('stack-snapshot.restore', {
    stack: Name,
    snapshot: Type.Optional(StackSnapshotId),
    targets: RestoreTargets,
    notices: Type.Optional(DataNotices),
  }),
  command('stack-snapshot.delete', StackSnapshotParams.properties),
] as const;
