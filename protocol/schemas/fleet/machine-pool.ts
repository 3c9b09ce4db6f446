import Type from 'typebox';
import { limits } from '../../limits.ts';
import { Bytes, CpuMilli, HostIdSchema, Labels, Name, OperationIdSchema, Timestamp } from '../foundation/common.ts';
import { detailOf } from '../foundation/message.ts';
import { command, requestBody } from '../foundation/request.ts';

export const POOL_DETAIL_LENGTH = 1_024;
const Detail = detailOf(POOL_DETAIL_LENGTH);
const Size = Type.Integer({ minimum: 0, maximum: limits.machinesPerPool });
const textsBy = (pattern: string, description: string) =>
  Type.Record(Type.String({ pattern }), Type.String({ maxLength: 4_096 }), {
    maxProperties: 16,
    additionalProperties: false,
    description,
  });

/** Short enough for the names of its machines to fit in the tags of every provider. */
export const PoolName = Type.String({ ...Name, maxLength: 32 });

const settings = {
  driver: Type.String({ ...Name, description: '`aws`, `hcloud`, `openstack`, or a file in /etc/shoal/pool-drivers.' }),
  settings: textsBy('^[a-z][a-z0-9-]{0,63}$', "The driver's settings, such as the image."),
  min: Size,
  max: Size,
  memoryCapacityBytes: Type.Integer({ ...Bytes, minimum: 512 * 1024 ** 2, description: 'The memory of one machine.' }),
  cpuMilli: Type.Integer({ ...CpuMilli, minimum: 1, description: 'The CPU of one machine, in thousandths of a core.' }),
  arch: Type.Optional(Type.Enum(['amd64', 'arm64'], { description: 'Default: amd64.' })),
  labels: Type.Optional(Labels),
  zone: Type.Optional(Type.String({ minLength: 1, maxLength: 128 })),
  cluster: Type.Optional(Name),
  pricePerHour: Type.Optional(Type.Number({ minimum: 0, maximum: 1e6, description: 'The price of one machine.' })),
  idleMs: Type.Optional(
    Type.Integer({
      minimum: 30_000,
      maximum: 86_400_000,
      description: 'How long a machine must be unneeded before it is drained. Default: 10 minutes.',
    }),
  ),
  joinTimeoutMs: Type.Optional(
    Type.Integer({
      minimum: 60_000,
      maximum: 3_600_000,
      description: 'How long a new machine may take to join. Default: 10 minutes.',
    }),
  ),
};

export const MachinePoolRequest = requestBody('MachinePoolRequest', {
  ...settings,
  credentials: Type.Optional(
    textsBy('^[A-Z][A-Z0-9_]{0,63}$', "The driver's environment. It is never returned. Default: the current one."),
  ),
});
export type MachinePoolRequest = Type.Static<typeof MachinePoolRequest>;

const stored = { name: PoolName, ...settings, encryptedCredentials: Type.String({ maxLength: 128 * 1024 }) };
const isDeleting = Type.Optional(Type.Boolean({ description: 'The pool is deleted after its last machine.' }));
export const PoolRecord = Type.Object({ ...stored, isDeleting });
export type PoolRecord = Type.Static<typeof PoolRecord>;

const machine = {
  name: Name,
  phase: Type.Enum(['booting', 'joined', 'draining', 'deleting']),
  since: Timestamp,
  providerId: Type.Optional(Type.String({ maxLength: 256 })),
  hostId: Type.Optional(HostIdSchema),
};

/** A machine of a pool. It is stored before the provider is asked to create it. */
export const MachineRecord = Type.Object({
  pool: PoolName,
  ...machine,
  tokenId: Type.String({ maxLength: 64 }),
  drainId: Type.Optional(OperationIdSchema),
});
export type MachineRecord = Type.Static<typeof MachineRecord>;

/** What the steward has found out about a pool. */
export const PoolState = Type.Object({
  problems: Type.Array(Detail, { maxItems: 16 }),
  /** The last machine that could not be created or did not join, and how many did so in a row. */
  failure: Type.Optional(Type.Object({ ...Detail.properties, count: Type.Integer({ minimum: 1 }), at: Timestamp })),
});
export type PoolState = Type.Static<typeof PoolState>;

export const MachinePool = Type.Object(
  {
    name: PoolName,
    ...settings,
    isDeleting,
    machines: Type.Array(Type.Object({ ...machine, keptFor: Type.Optional(Detail) })),
    problems: Type.Array(Detail),
  },
  { $id: 'MachinePool' },
);
export type MachinePool = Type.Static<typeof MachinePool>;

export const machinePoolCommands = [
  command('machine-pool.put', stored),
  command('machine-pool.delete', { name: PoolName }),
] as const;
