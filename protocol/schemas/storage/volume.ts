import Type from 'typebox';
import { limits } from '../../limits.ts';
import { BackupId, RestoredData } from '../data/backups/stored-data.ts';
import { AppName, Bytes, HostIdSchema, Name, OperationIdSchema, Timestamp, VolumeName } from '../foundation/common.ts';
import { codedDetail } from '../foundation/message.ts';
import { command, PARTIAL_UPDATE, requestBody } from '../foundation/request.ts';
import { VolumeSharing } from '../workloads/version.ts';
import { DriverName, PluginRequest, StoredPlugin } from './volume-plugin.ts';

export const DockerVolumeName = Type.String({ pattern: '^[a-zA-Z0-9][a-zA-Z0-9_.-]+$', maxLength: 255 });
const hostChoice = (description: string) => Type.String({ minLength: 1, maxLength: 128, description });

export const NfsShare = Type.Object(
  {
    server: Type.String({
      pattern: '^[A-Za-z0-9:][A-Za-z0-9.:-]*$',
      maxLength: 253,
      description: 'A name or IP address.',
    }),
    path: Type.String({ pattern: '^/[^\\u0000-\\u001f,]*$', maxLength: 1_024 }),
    options: Type.Optional(
      Type.Array(Type.String({ maxLength: 64 }), {
        maxItems: 32,
        description: 'Mount options such as `nfsvers=3` or `soft`, from an allow-list. Default: `nfsvers=4`.',
      }),
    ),
  },
  { additionalProperties: false },
);
export type NfsShare = Type.Static<typeof NfsShare>;

export const CopyId = Type.String({ pattern: '^[0-9A-Z]{26}$' });
export const standbyIntervalsMs = { min: 10_000, max: 86_400_000 } as const;

export const standbySettings = {
  standbyIntervalMs: Type.Optional(
    Type.Integer({
      minimum: 0,
      maximum: standbyIntervalsMs.max,
      description: 'Keeps a copy on another host, and updates it this often. At least 10 s, or 0 to turn it off.',
    }),
  ),
  autoFailover: Type.Optional(
    Type.Boolean({
      description:
        'Starts the replicas on the standby when the host is lost. Needs three members. A host that thaws from a freeze can still acknowledge writes for some seconds, which are lost.',
    }),
  ),
  failoverDelayMs: Type.Optional(
    Type.Integer({
      description: 'How long an automatic failover waits for the host. From 30 s to 24 h. Default: 120 s.',
    }),
  ),
};

/** How a backup makes the data of a volume consistent. */
export const backupPreparation = {
  backupMode: Type.Optional(
    Type.Enum(['pause', 'stop', 'live'], {
      description:
        '`pause`, the default, pauses the containers for at most 10 s. `stop` stops them instead. `live` reads the files while they write, which is not safe for a database.',
    }),
  ),
  backupCommand: Type.Optional(
    Type.Array(Type.String({ maxLength: 4_096 }), {
      maxItems: limits.commandArgs,
      description: 'Runs first, in a container that mounts the volume. It needs the permission `shell.open`.',
    }),
  ),
};

const settings = {
  ...backupPreparation,
  backup: Type.Optional(
    Type.Boolean({
      description: 'Whether backups include it. Default: yes, unless a mount of it has `noBackup`.',
    }),
  ),
  ...standbySettings,
  multiWriter: Type.Optional(
    Type.Boolean({
      description: 'The data is safe for several writers, so a replica may overlap with its replacement.',
    }),
  ),
  failover: Type.Optional(
    Type.Boolean({
      description:
        'NFS and plugins only: replace a writer whose host is unreachable, although it may still be running there.',
    }),
  ),
};

/** What a user can change about a volume. */
export const VolumeSettings = Type.Object(settings);

/** A volume's settings, as stored in the catalog. Its location is in its copies. */
export const VolumeRecord = Type.Object({
  stack: Name,
  name: VolumeName,
  sharing: VolumeSharing,
  nfs: Type.Optional(NfsShare),
  plugin: Type.Optional(StoredPlugin),
  ...settings,
  /** Present if the volume was created because the image of this app declares the path as a `VOLUME`. */
  image: Type.Optional(Type.Object({ app: AppName, path: Type.String({ maxLength: 1_024 }) })),
  /** True if a deploy created the volume. It is then deleted again if it stays empty and its app never starts. */
  isAutomatic: Type.Optional(Type.Boolean()),
  /** Where the first copy should be created, so that apps that share several volumes end up on one host. */
  plannedHostId: Type.Optional(HostIdSchema),
  createdAt: Timestamp,
});
export type VolumeRecord = Type.Static<typeof VolumeRecord>;

/** One Docker volume that holds, or held, the data of a volume. */
export const VolumeCopy = Type.Object({
  stack: Name,
  volume: VolumeName,
  /** A ULID. The Docker volume carries it as a label, unless it was adopted. */
  id: CopyId,
  hostId: HostIdSchema,
  hostName: Name,
  dockerName: DockerVolumeName,
  /** Grows with every move and restore. 0 means that the copy is still being filled, is a standby, or was deleted. */
  generation: Type.Integer({ minimum: 0 }),
  /** The operation that created the copy. */
  operationId: Type.Optional(OperationIdSchema),
  /**
   * On the target of a move, until the switch: the source has `stopped` its containers, or they may be `starting` here. Only the
   * source writes this. It has no effect once the copy has expired, or the move has ended.
   */
  handover: Type.Optional(Type.Enum(['stopped', 'starting'])),
  /** True while there is nothing to keep: the copy is empty, and is for an image's `VOLUME` or an app that has not started. */
  isDisposable: Type.Optional(Type.Boolean()),
  isAdopted: Type.Optional(Type.Boolean()),
  /** True if it came with an adopted project. A mesh admin has chosen it, so its team needs no grant. */
  isFromHost: Type.Optional(Type.Boolean()),
  /** Present if the Docker volume stands for this directory of its host. Shoal never deletes it, and copies no files to it. */
  directory: Type.Optional(Type.String({ maxLength: 1_024 })),
  /** True if its host no longer finds the Docker volume. */
  isMissing: Type.Optional(Type.Boolean()),
  sizeBytes: Type.Optional(Bytes),
  /** When the copy stopped being disposable. */
  keptSince: Type.Optional(Timestamp),
  /** When the volume was reset. The copy that replaces this one inherits it. Default: when the volume was created. */
  dataSince: Type.Optional(Timestamp),
  /** The first copy of the data that moves, standbys and failovers have passed on to this one. Default: its own id. */
  originId: Type.Optional(CopyId),
  /** When its host deletes the copy. */
  expiresAt: Type.Optional(Timestamp),
  /** True if the copy was current when its volume was deleted. */
  wasCurrent: Type.Optional(Type.Boolean()),
  /** Present if the copy only stands for the data of the mesh that this one was restored from. Without a `source`, no backup has that. */
  awaited: Type.Optional(Type.Object({ source: Type.Optional(Type.Object({ backup: BackupId, data: RestoredData })) })),
  /** Present on both copies of a standby. One is finished, and the other receives the next update. Only their host writes this. */
  standby: Type.Optional(
    Type.Object({
      /** Orders the updates without a clock. Copies that were taken in one pause have the same number. */
      sequence: Type.Integer({ minimum: 0 }),
      finished: Type.Optional(
        Type.Object({
          takenAt: Timestamp,
          /** The copy from which it was taken. */
          sourceId: CopyId,
          isEmpty: Type.Boolean(),
          /** True if the source's host knew that it must stop its writers when it loses the majority. */
          isFenced: Type.Boolean(),
          pausedMs: Type.Optional(Type.Integer({ minimum: 0 })),
        }),
      ),
      /** True if it is kept as an old copy, because its data may exist nowhere else. */
      isRetired: Type.Optional(Type.Boolean()),
    }),
  ),
  /** On a current copy, why its standby is not updated. On a standby, why it is not promoted automatically. */
  standbyProblem: Type.Optional(Type.Object({ detail: Type.String({ maxLength: 1_024 }), codedDetail })),
  /** The `takenAt` of a standby that this copy's host has seen become stale. It outlasts a restart of all agents. */
  staleStandbyAt: Type.Optional(Timestamp),
  /** When a failover replaced the copy. */
  failedOverAt: Type.Optional(Timestamp),
});
export type VolumeCopy = Type.Static<typeof VolumeCopy>;

const place = Type.Pick(VolumeCopy, ['hostId', 'hostName', 'dockerName', 'directory', 'sizeBytes']);

const StandbyStatus = Type.Object({
  state: Type.Union([Type.Literal('pending'), Type.Literal('current'), Type.Literal('stale')], {
    description:
      '`pending`: no update of the current data has finished. `stale`: the copy is over three intervals behind.',
  }),
  intervalMs: Type.Integer(),
  autoFailover: Type.Boolean(),
  failoverDelayMs: Type.Integer(),
  volumes: Type.Array(VolumeName, { description: 'The volumes that are copied and fail over together.' }),
  hostName: Type.Optional(Name),
  takenAt: Type.Optional(Type.String({ ...Timestamp, description: 'A failover loses the writes after this time.' })),
  pausedMs: Type.Optional(
    Type.Integer({ description: 'How long the last update paused the writers. 0 if it needed no pause.' }),
  ),
  detail: Type.Optional(Type.String({ description: 'What is wrong, and what to do.' })),
  codedDetail,
});
export type StandbyStatus = Type.Static<typeof StandbyStatus>;

/** A volume, as returned by the API. The host is absent for NFS and plugins, and until the volume is first used. */
export const Volume = Type.Object(
  {
    ...Type.Omit(VolumeRecord, ['isAutomatic', 'plannedHostId', 'plugin']).properties,
    plugin: Type.Optional(Type.Object({ driver: DriverName, hasOptions: Type.Boolean() })),
    ...Type.Partial(place).properties,
    status: Type.Union(
      [
        Type.Literal('unplaced'),
        Type.Literal('ready'),
        Type.Literal('busy'),
        Type.Literal('unreachable'),
        Type.Literal('missing'),
      ],
      {
        description:
          '`busy`: an operation is running. `unreachable`: its host is down, or its plugin fails. `missing`: its data or its host is gone.',
      },
    ),
    /** True while its stack is in the bin. */
    isInBin: Type.Optional(Type.Boolean()),
    /** Present while only the agent or Docker is down on its host. Its apps may still be writing to it. */
    isHostResponding: Type.Optional(Type.Boolean()),
    /** Why the volume cannot be used, and what to do. */
    detail: Type.Optional(Type.String()),
    codedDetail,
    /** The running operation. */
    operationId: Type.Optional(OperationIdSchema),
    /** The apps that mount the volume. */
    users: Type.Array(Type.Object({ app: AppName, target: Type.String(), readOnly: Type.Boolean() })),
    /** Copies that are no longer current. One without `expiresAt` is kept until a user deletes it. */
    oldCopies: Type.Array(Type.Object({ id: CopyId, ...place.properties, expiresAt: VolumeCopy.properties.expiresAt })),
    /** Present if the volume has a standby, by its own settings or by those of a volume that it belongs with. */
    standby: Type.Optional(StandbyStatus),
    lastBackupAt: Type.Optional(Timestamp),
  },
  { $id: 'Volume' },
);
export type Volume = Type.Static<typeof Volume>;

const creation = {
  nfs: Type.Optional(NfsShare),
  adopt: Type.Optional(Type.String({ ...DockerVolumeName, description: 'An existing Docker volume on `host`.' })),
  ...settings,
};

export const VolumeRequest = requestBody('VolumeRequest', {
  name: VolumeName,
  host: Type.Optional(hostChoice('The name or id of a host. Default: the host of the first replica that mounts it.')),
  ...creation,
  plugin: Type.Optional(PluginRequest),
});
export const VolumeChange = requestBody('VolumeChange', settings, PARTIAL_UPDATE);
export const VolumeMoveRequest = requestBody('VolumeMoveRequest', { to: hostChoice('The name or id of a host.') });
export const VolumeResetRequest = requestBody('VolumeResetRequest', {
  to: Type.Optional(hostChoice("Default: the volume's host if it is alive, otherwise a host that can run its apps.")),
});

const volume = { stack: Name, volume: VolumeName };

export const volumeCommands = [
  command('volume.create', {
    ...volume,
    hostId: Type.Optional(HostIdSchema),
    plannedHostId: Type.Optional(HostIdSchema),
    ...creation,
    plugin: Type.Optional(StoredPlugin),
  }),
  command('volume.update', { ...volume, ...settings }),
  command('volume.delete', volume),
  command('volume.move', { ...volume, toHostId: HostIdSchema, drainId: Type.Optional(OperationIdSchema) }),
  command('volume.reset', { ...volume, toHostId: HostIdSchema }),
] as const;
