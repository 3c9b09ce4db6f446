import Type from 'typebox';
import { limits } from '../../../limits.ts';
import { AppName, Bytes, ContainerIdSchema, HostIdSchema, Name, Timestamp } from '../../foundation/common.ts';
import { detailOf } from '../../foundation/message.ts';
import { command, requestBody } from '../../foundation/request.ts';
import { WorkerRole } from '../../foundation/worker.ts';
import { DnsRecord } from '../../traffic/dns-zone.ts';
import { BackupId } from './stored-data.ts';

/** Exists in a mesh that was restored from a backup. */
export const RestoreRecord = Type.Object({
  backedUpAt: Timestamp,
  restoredAt: Timestamp,
  /** The members and workers at the time of the backup. */
  hosts: Type.Array(Type.Object({ hostId: HostIdSchema, name: Name, worker: Type.Optional(WorkerRole) }), {
    maxItems: 2 * limits.members,
  }),
  /** While true, no container is scheduled or removed, and no image is garbage-collected. */
  isWaiting: Type.Boolean(),
});
export type RestoreRecord = Type.Static<typeof RestoreRecord>;

/** Exists in a mesh that was restored from an off-site backup. Until it is resumed, the mesh changes no outside system. */
export const OutsidePause = Type.Object({
  /** The host on which the mesh was restored. */
  hostId: HostIdSchema,
  hostName: Name,
  pausedAt: Timestamp,
  resumedAt: Type.Optional(Timestamp),
});
export type OutsidePause = Type.Static<typeof OutsidePause>;

const Mismatch = Type.Union([
  Type.Literal('unknown-app'),
  Type.Literal('other-version'),
  Type.Literal('extra-replica'),
  Type.Literal('unknown-run'),
]);
export type Mismatch = Type.Static<typeof Mismatch>;

/** The result of comparing the containers that a host brought into a restored mesh with the catalog. */
export const RejoinRecord = Type.Object({
  hostId: HostIdSchema,
  matched: Type.Integer({ minimum: 0 }),
  /** `appState` identifies what users had last requested for the container's app. */
  unmatched: Type.Record(Type.String(), Type.Object({ reason: Mismatch, appState: Type.String({ maxLength: 64 }) })),
});
export type RejoinRecord = Type.Static<typeof RejoinRecord>;

export const RestoreStatus = Type.Object({
  state: Type.Union([Type.Literal('none'), Type.Literal('waiting'), Type.Literal('finished')]),
  backedUpAt: Type.Optional(Timestamp),
  hasReport: Type.Optional(
    Type.Boolean({ description: 'True after a restore from an off-site backup. Ask for it with `report`.' }),
  ),
  missingHosts: Type.Array(Name, { description: 'Hosts of the backup that have not rejoined.' }),
  missingWorkers: Type.Optional(Type.Array(Name, { description: 'Those of them that need a token for a worker.' })),
  matched: Type.Integer({ description: 'How many containers were matched.' }),
  unmatched: Type.Array(
    Type.Object({
      id: ContainerIdSchema,
      name: Type.String(),
      hostName: Type.String(),
      stack: Name,
      app: AppName,
      reason: Mismatch,
      isAppPaused: Type.Boolean(),
    }),
    { description: 'Containers that do not match the backup. They keep running until a user removes them.' },
  ),
});
export type RestoreStatus = Type.Static<typeof RestoreStatus>;

export const RestoreResumption = requestBody('RestoreResumption', {
  work: Type.Enum(['scheduling', 'outside'], {
    description:
      '`scheduling` stops waiting for old hosts: their replicas start on other hosts, unless they need a volume there. ' +
      '`outside` lets a mesh that was restored from an off-site backup run backups and cron jobs, and change outside systems. Stop the old mesh first.',
  }),
});

export const meshRestoreCommands = [command('restore.finish', {}), command('restore.resume', {})] as const;

export const offsiteRestoreLimits = { notes: 64, detailLength: 1_024 } as const;
const Detail = detailOf(offsiteRestoreLimits.detailLength);

const restored = {
  backupId: BackupId,
  backedUpAt: Timestamp,
  /** How many volumes were to be restored. */
  volumeCount: Type.Integer({ minimum: 0 }),
  notes: Type.Array(Detail, {
    maxItems: offsiteRestoreLimits.notes,
    description: 'What the restore has changed, and what the backup lacked.',
  }),
};

/** Exists in a mesh that was restored from an off-site backup. */
export const OffsiteRestoreRecord = Type.Object(restored);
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
