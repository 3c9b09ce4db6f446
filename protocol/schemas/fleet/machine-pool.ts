import Type from 'typebox';
import { limits } from '../../limits.ts';
import { field, secret } from '../../resources/fields.ts';
import { resource, type TypeOf } from '../../resources/resource.ts';
import { Bytes, CpuMilli, HostIdSchema, Labels, Name, OperationIdSchema, Timestamp } from '../foundation/common.ts';
import { detailOf } from '../foundation/message.ts';

export const POOL_DETAIL_LENGTH = 1_024;
const Detail = detailOf(POOL_DETAIL_LENGTH);
const Size = Type.Integer({ minimum: 0, maximum: limits.machinesPerPool });
const textsBy = (pattern: string) =>
  Type.Record(Type.String({ pattern }), Type.String({ maxLength: 4_096 }), {
    maxProperties: 16,
    additionalProperties: false,
  });

/** Short enough for the names of its machines to fit in the tags of every provider. */
const PoolName = Type.String({ ...Name, maxLength: 32 });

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

export const machinePools = resource('machine-pool', {
  noun: 'machine pool',
  purpose:
    'Creates cloud machines when replicas fit on no host, and deletes them when they are no longer needed. They join as workers. New settings and credentials are first tried with the provider.',
  deletion:
    'Its machines are drained and deleted first. A machine with a volume, a job or replicas that fit nowhere else stays.',
  collection: {
    command: 'host pool',
    max: { mesh: limits.machinePools },
    name: { schema: PoolName, label: 'Name', example: 'burst' },
  },
  examples: [
    'shoal host pool set burst --driver hcloud --credentials-file hetzner.env --setting image=debian-12 --setting type=cx32 --memory 7.5g --cpu 4 --max 5',
    'shoal host pool set burst --min 2 --max 2',
  ],
  fields: {
    driver: field(Name, {
      label: 'Driver',
      help: 'aws, hcloud, openstack, or a file in /etc/shoal/pool-drivers.',
      isRequired: true,
      example: 'hcloud',
    }),
    settings: field(textsBy('^[a-z][a-z0-9-]{0,63}$'), {
      label: 'Settings',
      flag: 'setting',
      help: "The driver's settings, such as image or location.",
      example: { image: 'debian-12' },
    }),
    credentials: secret(
      field(textsBy('^[A-Z][A-Z0-9_]{0,63}$'), {
        label: 'Credentials',
        help: "The driver's environment variables, such as HCLOUD_TOKEN.",
        example: { HCLOUD_TOKEN: 'YOUR_TOKEN' },
      }),
      { sentTo: ['driver'] },
    ),
    min: field(Size, { label: 'Minimum machines', default: 0 }),
    max: field(Size, { label: 'Maximum machines', isRequired: true, example: 3 }),
    memoryCapacityBytes: field(Type.Integer({ ...Bytes, minimum: 512 * 1024 ** 2 }), {
      label: 'Memory',
      flag: 'memory',
      help: 'Of one machine, as its kernel reports it.',
      isRequired: true,
      example: 4 * 1024 ** 3,
    }),
    cpuMilli: field(Type.Integer({ ...CpuMilli, minimum: 1 }), {
      label: 'Cores',
      help: 'Of one machine.',
      isRequired: true,
      example: 2_000,
    }),
    arch: field(Type.Enum(['amd64', 'arm64']), {
      label: 'Architecture',
      isRare: true,
      default: 'amd64',
      labels: { amd64: 'x86-64 (amd64)', arm64: 'ARM (arm64)' },
    }),
    labels: field(Labels, { label: 'Labels of new machines', isRare: true, flag: 'label', example: { disk: 'ssd' } }),
    zone: field(Type.String({ minLength: 1, maxLength: 128 }), {
      label: 'Zone of new machines',
      isRare: true,
      example: 'eu-1',
    }),
    cluster: field(Name, { label: 'Cluster of new machines', isRare: true, example: 'batch' }),
    pricePerHour: field(Type.Number({ minimum: 0, maximum: 1e6 }), {
      label: 'Price per hour',
      isRare: true,
      flag: 'price',
      help: 'Of one machine. The usage report divides it between the replicas.',
      example: 0.011,
    }),
    idleMs: field(Type.Integer({ minimum: 30_000, maximum: 86_400_000 }), {
      label: 'Delete an unneeded machine after',
      isRare: true,
      default: 600_000,
    }),
    joinTimeoutMs: field(Type.Integer({ minimum: 60_000, maximum: 3_600_000 }), {
      label: 'Time for a new machine to join',
      isRare: true,
      default: 600_000,
    }),
  },
  derived: { isDeleting: Type.Optional(Type.Boolean({ description: 'The pool is deleted after its last machine.' })) },
  status: {
    problems: Type.Array(Detail),
    machines: Type.Array(Type.Object({ ...machine, keptFor: Type.Optional(Detail) })),
  },
  computed: {
    state: {
      label: 'State',
      value: ({ problems, isDeleting }) => {
        if (problems.length > 0) return 'unhealthy';
        return isDeleting ? 'deleting' : 'ready';
      },
      states: { ready: ['ok', 'ready'], unhealthy: ['bad', 'unhealthy'], deleting: ['busy', 'deleting'] },
    },
    machineCount: { label: 'Machines', value: ({ machines }) => machines.length },
  },
  columns: ['state', 'driver', 'machineCount', 'min', 'max', 'memoryCapacityBytes', 'cpuMilli', 'pricePerHour'],
  tables: {
    problems: { label: 'Problems', columns: [{ label: 'Problem', value: (problem) => problem }] },
    machines: {
      label: 'Machines',
      columns: [
        { label: 'Machine', value: ({ name }) => name },
        {
          label: 'Phase',
          value: ({ phase }) => phase,
          states: {
            booting: ['busy', 'booting'],
            joined: ['ok', 'joined'],
            draining: ['busy', 'draining'],
            deleting: ['busy', 'deleting'],
          },
        },
        { label: 'Since', value: ({ since }) => since },
        { label: "Provider's ID", value: ({ providerId }) => providerId },
        { label: 'Kept for', value: ({ keptFor }) => keptFor },
      ],
    },
  },
});
export type PoolRecord = TypeOf<typeof machinePools, 'record'>;
export type MachinePool = TypeOf<typeof machinePools, 'item'>;
