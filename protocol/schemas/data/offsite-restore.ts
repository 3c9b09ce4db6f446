import Type from 'typebox';
import { Bytes, HostIdSchema, Name, OperationIdSchema, Timestamp, VolumeName } from '../foundation/common.ts';
import { detailOf } from '../foundation/message.ts';
import { command, requestBody } from '../foundation/request.ts';
import { DnsRecord } from '../traffic/dns-zone.ts';
import { RestoreStatus } from './backup.ts';
import { BackedUpVolume } from './backup-manifest.ts';
import { BackupSource } from './backup-source.ts';

export const offsiteRestoreLimits = { notes: 64, detailLength: 1_024, meshIds: 32 } as const;
const Detail = detailOf(offsiteRestoreLimits.detailLength);

const restored = {
  backupId: OperationIdSchema,
  backedUpAt: Timestamp,
  /** How many volumes were to be restored. */
  volumeCount: Type.Integer({ minimum: 0 }),
  notes: Type.Array(Detail, {
    maxItems: offsiteRestoreLimits.notes,
    description: 'What the restore has changed, and what the backup lacked.',
  }),
};

/** Exists in a mesh that was restored from an off-site backup. */
export const OffsiteRestoreRecord = Type.Object({
  ...restored,
  /** The meshes that this one descends from, newest first. */
  meshIds: Type.Array(Type.String({ maxLength: 64 }), { maxItems: offsiteRestoreLimits.meshIds }),
});
export type OffsiteRestoreRecord = Type.Static<typeof OffsiteRestoreRecord>;

const UnfinishedItem = Type.Object({
  kind: Type.Union([Type.Literal('volume'), Type.Literal('app'), Type.Literal('ingress')]),
  name: Type.String(),
  state: Type.Union([Type.Literal('working'), Type.Literal('blocked')], {
    description: '`blocked`: it needs another host, or a user.',
  }),
  bytes: Type.Optional(Bytes),
  totalBytes: Type.Optional(Bytes),
  ...Detail.properties,
});
export type UnfinishedItem = Type.Static<typeof UnfinishedItem>;

export const RestoreReport = Type.Object(
  {
    ...restored,
    isPaused: Type.Boolean(),
    /** How many of them have no data yet. */
    volumesLeft: Type.Integer({ minimum: 0 }),
    unfinished: Type.Array(UnfinishedItem),
    dns: Type.Array(Type.Object({ name: Type.String(), addresses: Type.Array(Type.String()) }), {
      description:
        'The DNS names that the mesh serves outside its own DNS zones, and the addresses that they must point to.',
    }),
    delegation: Type.Array(DnsRecord, {
      description:
        "The records that must replace those of the old name servers, in the parents of the mesh's DNS zones.",
    }),
  },
  { $id: 'RestoreReport' },
);
export type RestoreReport = Type.Static<typeof RestoreReport>;

export const RestoreProgress = Type.Object(
  { ...RestoreStatus.properties, report: Type.Optional(Type.Object(RestoreReport.properties)) },
  { $id: 'RestoreProgress' },
);

export const BackupRestoreRequest = requestBody('BackupRestoreRequest', {
  backup: Type.Optional(
    Type.String({
      minLength: 1,
      maxLength: 64,
      description: 'The id of a backup. Default: the latest with the volume.',
    }),
  ),
  target: Type.Optional(Type.String({ ...Name, description: 'Default: all backup targets.' })),
  fromStack: Type.Optional(Type.String({ ...Name, description: 'Needs the permission `snapshot.export` there.' })),
  fromVolume: Type.Optional(Type.String({ ...VolumeName, description: 'The volume that was backed up.' })),
  to: Type.Optional(
    Type.String({
      minLength: 1,
      maxLength: 128,
      description: "Default: the volume's host if it is alive, otherwise a host that can run its apps.",
    }),
  ),
});

export const offsiteRestoreCommands = [
  command('volume.restore-backup', {
    stack: Name,
    volume: VolumeName,
    toHostId: HostIdSchema,
    source: BackupSource,
    /** The id that the current copy must have. A user may have reset the volume in the meantime. */
    replaces: Type.Optional(Type.String({ maxLength: 26 })),
    /** Used if the volume does not exist. */
    settings: Type.Optional(Type.Omit(BackedUpVolume.properties.settings, ['createdAt'])),
  }),
] as const;
