import Type from 'typebox';
import { OFFSITE_BACKUPS, POINT_IN_TIME, requiresFeature } from '../features.ts';
import { limits } from '../limits.ts';
import { BackupSource } from './backup-source.ts';
import { AppName, Bytes, HostIdSchema, Name, OperationIdSchema, Timestamp, VolumeName } from './common.ts';
import { codedDetail } from './message.ts';
import { command, PARTIAL_UPDATE, requestBody } from './request.ts';
import { VolumeSharing } from './version.ts';
import { DriverName, PluginRequest, StoredPlugin } from './volume-plugin.ts';

const DockerVolumeName = Type.String({ pattern: '^[a-zA-Z0-9][a-zA-Z0-9_.-]+$', maxLength: 255 });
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

const settings = {
  backup: Type.Optional(
    Type.Boolean({
      ...requiresFeature(OFFSITE_BACKUPS),
      description: 'Whether off-site backups include it. Default: yes, unless a mount of it has `noBackup`.',
    }),
  ),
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

/** A volume's settings, as stored in the catalog. Its location is in its copies. */
export const VolumeRecord = Type.Object({
  group: Name,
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
  /** The latest operation on the volume. Only one runs at a time. */
  operationId: Type.Optional(OperationIdSchema),
  createdAt: Timestamp,
});
export type VolumeRecord = Type.Static<typeof VolumeRecord>;

/** One Docker volume that holds, or held, the data of a volume. */
export const VolumeCopy = Type.Object({
  group: Name,
  volume: VolumeName,
  /** A ULID. The Docker volume carries it as a label, unless it was adopted. */
  id: Type.String({ pattern: '^[0-9A-Z]{26}$' }),
  hostId: HostIdSchema,
  hostName: Name,
  dockerName: DockerVolumeName,
  /** Grows with every move and restore. 0 means that the copy is still being filled, or that its volume was deleted. */
  generation: Type.Integer({ minimum: 0 }),
  /** The operation that created the copy. */
  operationId: Type.Optional(OperationIdSchema),
  /** True while there is nothing to keep: the copy is empty, and is for an image's `VOLUME` or an app that has not started. */
  isDisposable: Type.Optional(Type.Boolean()),
  isAdopted: Type.Optional(Type.Boolean()),
  /** True if its host no longer finds the Docker volume. */
  isMissing: Type.Optional(Type.Boolean()),
  sizeBytes: Type.Optional(Bytes),
  /** When the copy stopped being disposable. */
  keptSince: Type.Optional(Timestamp),
  /** When the volume was reset. The copy that replaces this one inherits it. Default: when the volume was created. */
  dataSince: Type.Optional(Type.String({ ...Timestamp, ...requiresFeature(POINT_IN_TIME) })),
  /** When its host deletes the copy. */
  expiresAt: Type.Optional(Timestamp),
  /** True if the copy was current when its volume was deleted. */
  wasCurrent: Type.Optional(Type.Boolean()),
  /** Present if the copy only stands for the data of the mesh that this one was restored from. Without a `source`, no backup has that. */
  awaited: Type.Optional(Type.Object({ source: Type.Optional(BackupSource) }, requiresFeature(OFFSITE_BACKUPS))),
});
export type VolumeCopy = Type.Static<typeof VolumeCopy>;

/** A deleted volume and its current copy, as they were before the deletion. */
export const VolumeDeletion = Type.Object({
  volume: VolumeRecord,
  copy: Type.Optional(VolumeCopy),
  /** The uids of the apps that began to use the name after they saw the deletion, and therefore expect a new volume. */
  seenBy: Type.Array(Type.String({ maxLength: 64 }), { maxItems: limits.appsPerGroup }),
});
export type VolumeDeletion = Type.Static<typeof VolumeDeletion>;

const place = Type.Pick(VolumeCopy, ['hostId', 'hostName', 'dockerName', 'sizeBytes']);

/** A volume, as returned by the API. The host is absent for NFS and plugins, and until the volume is first used. */
export const Volume = Type.Object(
  {
    ...Type.Omit(VolumeRecord, ['isAutomatic', 'plannedHostId', 'operationId', 'plugin']).properties,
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
    /** Why the volume cannot be used, and what to do. */
    detail: Type.Optional(Type.String()),
    codedDetail,
    /** The running operation. */
    operationId: Type.Optional(OperationIdSchema),
    /** The apps that mount the volume. */
    users: Type.Array(Type.Object({ app: AppName, target: Type.String(), readOnly: Type.Boolean() })),
    /** Copies that are no longer current. One without `expiresAt` is kept until the volume is deleted. */
    oldCopies: Type.Array(Type.Object({ ...place.properties, expiresAt: VolumeCopy.properties.expiresAt })),
    lastSnapshotAt: Type.Optional(Timestamp),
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

const volume = { group: Name, volume: VolumeName };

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
  command('volume-operation.cancel', { group: Name, operationId: OperationIdSchema }),
] as const;
