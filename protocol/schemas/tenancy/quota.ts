import Type from 'typebox';
import { field, propertiesOf } from '../../resources/fields.ts';
import { resource, type TypeOf } from '../../resources/resource.ts';
import { AppName, Bytes, memoryLimit, Name } from '../foundation/common.ts';
import { command, NULLABLE_UPDATE, orNull, requestBody } from '../foundation/request.ts';

const total = (description: string) => Type.Integer({ minimum: 0, maximum: Number.MAX_SAFE_INTEGER, description });
const optional = <P extends Type.TProperties>(properties: P) => Type.Partial(Type.Object(properties)).properties;
const removable = <S extends Type.TSchema>(schema: S) => Type.Optional(orNull(schema));

const totals = {
  memoryBytes: total('The sum of the memory limits of all containers.'),
  cpuMilli: total('The sum of the CPU limits of all containers, in thousandths of a core.'),
  containers: total('The number of containers, including sidecars.'),
  imageBytes: total("The size of the images in all of the team's namespaces."),
  volumes: total('The number of volumes, including those that deployed apps will create.'),
  volumeBytes: total('The measured size of all local volumes. At this quota, no volume can be added.'),
  backupBytes: total(
    'The size of all backups and uploaded directories in the mesh, after compression. Default backups do not count.',
  ),
  builds: total('The number of builds that run at the same time. Further builds wait.'),
};
const defaults = {
  defaultMemoryBytes: memoryLimit('Under a memory quota, the limit of a container that has none. Default: 256 MiB.'),
  defaultCpuMilli: Type.Integer({
    minimum: 10,
    maximum: 4_096_000,
    description: 'Under a CPU quota, the limit of a container that has none. Default: 250.',
  }),
};

/** The quotas of one team. An absent total is unlimited. */
export const Quota = Type.Object({ team: Name, ...optional({ ...totals, ...defaults }) }, { $id: 'Quota' });
export type Quota = Type.Static<typeof Quota>;

/** A team's quotas, and what counts towards them now. */
export const QuotaStatus = Type.Object(
  {
    ...Quota.properties,
    used: Type.Object({
      ...totals,
      withoutMemoryLimit: total('Containers without a memory limit. Their reservation counts instead.'),
      withoutCpuLimit: total('Containers without a CPU limit.'),
    }),
  },
  { $id: 'QuotaStatus' },
);
export type QuotaStatus = Type.Static<typeof QuotaStatus>;

export const QuotaChange = requestBody(
  'QuotaChange',
  {
    memoryBytes: removable(totals.memoryBytes),
    cpuMilli: removable(totals.cpuMilli),
    containers: removable(totals.containers),
    imageBytes: removable(totals.imageBytes),
    volumes: removable(totals.volumes),
    volumeBytes: removable(totals.volumeBytes),
    backupBytes: removable(totals.backupBytes),
    builds: removable(totals.builds),
    defaultMemoryBytes: removable(defaults.defaultMemoryBytes),
    defaultCpuMilli: removable(defaults.defaultCpuMilli),
  },
  NULLABLE_UPDATE,
);

const Price = Type.Number({ minimum: 0, maximum: 1e9 });

export const usagePrices = resource('prices', {
  noun: 'price list',
  purpose: 'Gives the usage reports of teams a cost. Prices also apply to past months.',
  deletion: 'Usage reports then show a cost only for hosts that have a price of their own.',
  isPublic: true,
  examples: ['shoal setting set prices --currency EUR --memory 0.005 --cpu 0.02 --storage 0.003'],
  fields: {
    currency: field(Type.String({ pattern: '^[A-Za-z]{3}$' }), {
      label: 'Currency',
      help: 'An ISO 4217 code, such as EUR.',
      example: 'EUR',
    }),
    memoryGibHour: field(Price, { label: 'Memory, per GiB-hour', flag: 'memory', example: 0.005 }),
    cpuHour: field(Price, { label: 'CPU, per core-hour', flag: 'cpu', example: 0.02 }),
    storageGibDay: field(Price, { label: 'Images, per GiB-day', flag: 'storage', example: 0.003 }),
  },
  columns: ['currency', 'memoryGibHour', 'cpuHour', 'storageGibDay'],
});

export type Prices = TypeOf<typeof usagePrices, 'values'>;

const Day = Type.String({ pattern: '^[0-9]{4}-[0-9]{2}-[0-9]{2}$', description: 'A day in UTC.' });
const Amount = Type.Number({ minimum: 0 });

/** What some of the teams used on one day. */
export const UsageDay = Type.Object({
  day: Day,
  shard: Type.Integer({ minimum: 0 }),
  /** The time up to which usage is included, since the Unix epoch. */
  untilMs: Type.Integer({ minimum: 0 }),
  /** By `team/stack/app` or `team`: MiB-seconds of memory, millicore-seconds, and MiB-seconds of image storage. For the last shard, see `STORAGE_AND_BUILDS_SHARD`. */
  rows: Type.Record(Type.String({ maxLength: 191 }), Type.Tuple([Bytes, Bytes, Bytes])),
});
export type UsageDay = Type.Static<typeof UsageDay>;

export const UsageRow = Type.Object(
  {
    day: Type.Optional(Day),
    team: Name,
    stack: Type.Optional(Name),
    app: Type.Optional(AppName),
    memoryGibHours: Amount,
    cpuHours: Amount,
    storageGibDays: Amount,
    /** These are only in a team's row without an app, and have no price. */
    ...optional({ volumeGibDays: Amount, backupGibDays: Amount, buildHours: Amount }),
    cost: Type.Optional(
      Type.Number({
        description: 'At the current prices, and at the price that a host had then. Absent if no price is set.',
      }),
    ),
  },
  { $id: 'UsageRow' },
);
export type UsageRow = Type.Static<typeof UsageRow>;

export const Month = Type.String({
  pattern: '^[0-9]{4}-(0[1-9]|1[0-2])$',
  description: 'A month in UTC, such as 2027-01. Default: the current month.',
});

export const UsageDetail = Type.Union([Type.Literal('team'), Type.Literal('app'), Type.Literal('day')], {
  description: 'One row per `team`, per `app`, or per app and `day`. Default: day.',
});
export type UsageDetail = Type.Static<typeof UsageDetail>;

export const UsageReport = Type.Object(
  {
    month: Month,
    prices: Type.Unsafe<Prices>(Type.Object(propertiesOf(usagePrices.fields))),
    rows: Type.Array(UsageRow),
  },
  { $id: 'UsageReport' },
);
export type UsageReport = Type.Static<typeof UsageReport>;

export const quotaCommands = [command('quota.set', { team: Name, ...QuotaChange.properties })] as const;
