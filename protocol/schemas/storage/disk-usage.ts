import Type from 'typebox';
import { Bytes, HostIdSchema, Name } from '../foundation/common.ts';

const Text = Type.String({ maxLength: 1_024 });

const DiskPart = Type.Object({
  kind: Type.Enum([
    'images',
    'other-images',
    'shared-layers',
    'build-cache',
    'containers',
    'other-containers',
    'volumes',
    'unused-volumes',
    'standbys',
    'old-copies',
    'temporary-copies',
    'backups',
    'other-volumes',
    'folder',
    'other',
  ]),
  name: Type.Optional(Type.String({ ...Text, description: 'Absent for the rest of its kind.' })),
  sizeBytes: Bytes,
  automaticBytes: Type.Integer({ ...Bytes, description: 'How much of it Shoal will free by itself.' }),
  command: Type.Optional(
    Type.String({ ...Text, description: 'Frees it, or a part of it. Run a `docker` or `du` command on the host.' }),
  ),
});
export type DiskPart = Type.Static<typeof DiskPart>;

const FileSystemUsage = Type.Object({
  path: Type.String({ ...Text, description: 'Its mount point.' }),
  totalBytes: Bytes,
  usedBytes: Bytes,
  freeBytes: Type.Integer({ ...Bytes, description: 'Without the blocks that are reserved for root.' }),
  isEstimate: Type.Boolean({
    description: 'The parts were scaled down, because files are compressed, cloned or sparse.',
  }),
  parts: Type.Array(DiskPart, { maxItems: 256, description: 'Largest first. They add up to `usedBytes`.' }),
});
export type FileSystemUsage = Type.Static<typeof FileSystemUsage>;

export const HostDisks = Type.Object({
  disks: Type.Array(FileSystemUsage, { maxItems: 64 }),
  unmeasured: Type.Array(Text, {
    maxItems: 64,
    description: 'What could not be measured in time, and therefore counts as `other`.',
  }),
});
export type HostDisks = Type.Static<typeof HostDisks>;

const host = { hostId: HostIdSchema, hostName: Name };

export const DiskUsage = Type.Object(
  {
    hosts: Type.Array(Type.Object({ ...host, ...HostDisks.properties })),
    missing: Type.Array(Type.Object({ ...host, code: Type.String() }), {
      description: 'The hosts that did not respond.',
    }),
  },
  { $id: 'DiskUsage' },
);
export type DiskUsage = Type.Static<typeof DiskUsage>;
