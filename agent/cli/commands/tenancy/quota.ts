import { type Command, Option } from 'commander';
import type { Quota, QuotaStatus, UsageDetail, UsageRow } from '../../../../protocol/schemas/tenancy/quota.ts';
import type { SharedLimitStatus } from '../../../../protocol/schemas/tenancy/shared-limit.ts';
import { writeCores } from '../../../../protocol/units.ts';
import type { Handle } from '../../command-module.ts';
import { option } from '../../flags/option.ts';
import { type Limit, parseCpu, parseMemoryOrNone, parseQuota, wholeNumber } from '../../parse/values.ts';
import type { Session } from '../../session.ts';
import { formatBytes } from '../../view/format.ts';
import type { Column } from '../../view/table.ts';

const orNone =
  (parse: (text: string) => number) =>
  (text: string): Limit =>
    text === 'none' ? text : parse(text);

/** Adds the flags that `setQuota` reads. */
export function withQuotaFlags(command: Command): Command {
  return command
    .optionsGroup("Quotas (mesh admins only; 'none' removes one):")
    .addOption(option('--memory <size>', 'Sum of the memory limits of all containers, such as 16g', parseQuota))
    .addOption(option('--cpu <cores>', 'Sum of the CPU limits of all containers', orNone(parseCpu)))
    .addOption(
      option(
        '--containers <number>',
        'Number of containers, including sidecars',
        orNone(wholeNumber('number of containers', 0, 1e6)),
      ),
    )
    .addOption(option('--images <size>', "Image storage in all of the team's namespaces", parseQuota))
    .addOption(option('--volumes <number>', 'Number of volumes', orNone(wholeNumber('number of volumes', 0, 1e6))))
    .addOption(option('--volume-storage <size>', 'Data in local volumes at which no volume can be added', parseQuota))
    .addOption(option('--backups <size>', 'Size of backups in the mesh, after compression', parseQuota))
    .addOption(
      option(
        '--builds <number>',
        'Number of builds that run at the same time',
        orNone(wholeNumber('number of builds', 0, 1e6)),
      ),
    )
    .addOption(
      option('--default-memory <size>', 'Memory limit of a container without one (default: 256m)', parseMemoryOrNone),
    )
    .addOption(
      option('--default-cpu <cores>', 'CPU limit of a container without one (default: 0.25)', orNone(parseCpu)),
    );
}

/** Adds `team usage` and `team shared-limits`. */
export function addUsageReports(team: Command, handle: Handle): void {
  const usage = team
    .command('usage')
    .description('Report the memory-hours, CPU-hours, storage, build time and cost of one month')
    .argument('[team]')
    .option('--month <month>', 'Month in UTC, such as 2027-01 (default: the current month)')
    .addOption(
      new Option('--by <detail>', 'One row per team, per app, or per app and day')
        .choices(['team', 'app', 'day'])
        .default('app'),
    )
    .option('--csv', 'Print CSV')
    .addHelpText('after', '\nTo give usage a cost: shoal setting set prices');
  handle(usage, reportUsage);
  handle(
    team.command('shared-limits').description('List the limits that all teams share, and who uses them'),
    listSharedLimits,
  );
}

export type QuotaFlags = {
  readonly [Name in
    | 'memory'
    | 'cpu'
    | 'containers'
    | 'images'
    | 'volumes'
    | 'volumeStorage'
    | 'backups'
    | 'builds'
    | 'defaultMemory'
    | 'defaultCpu']?: Limit;
};

/** Builds a partial update from flag values. Returns undefined if no flag was given. */
function changeOf<T extends object>(fields: T) {
  const given = Object.entries(fields).filter(([, value]) => value !== undefined);
  const change = Object.fromEntries(given.map(([name, value]) => [name, value === 'none' ? null : value]));
  return given.length === 0 ? undefined : (change as { [K in keyof T]?: Exclude<T[K], 'none' | undefined> | null });
}

const totals = [
  ['MEMORY', 'memoryBytes', formatBytes],
  ['CPU', 'cpuMilli', writeCores],
  ['CONTAINERS', 'containers', String],
  ['IMAGES', 'imageBytes', formatBytes],
  ['VOLUMES', 'volumes', String],
  ['VOLUME STORAGE', 'volumeBytes', formatBytes],
  ['BACKUPS', 'backupBytes', formatBytes],
  ['BUILDS', 'builds', String],
] as const;

/** Prints the teams with what they use and their quotas. */
export async function listQuotas(session: Session): Promise<void> {
  const statuses = await (await session.api()).list('listQuotas');
  const columns = totals.map(
    ([title, field, format]): Column<QuotaStatus> => ({
      title,
      cell: ({ used, [field]: limit }) =>
        `${field in used ? format(used[field]) : '-'} / ${limit === undefined ? '-' : format(limit)}`,
    }),
  );
  session.table([{ title: 'TEAM', cell: ({ team }) => team }, ...columns], statuses, ({ team }) => team, 'no teams');
  for (const status of statuses) warnAbout(session, status);
}

async function listSharedLimits(session: Session): Promise<void> {
  const { limits } = await (await session.api()).call('getSharedLimits');
  const amount = ({ unit }: SharedLimitStatus, ...values: number[]) =>
    values.map((value) => (unit === 'bytes' ? formatBytes(value) : value)).join(' / ');
  const largest = (limit: SharedLimitStatus) =>
    limit.holders.slice(0, 3).map(({ type, name, used, share }) => `${type} ${name} ${amount(limit, used, share)}`);
  const columns: Column<SharedLimitStatus>[] = [
    { title: 'LIMIT', cell: ({ name }) => name },
    { title: 'USED / SIZE', cell: (limit) => amount(limit, limit.used, limit.capacity) },
    { title: 'LARGEST USE / SHARE', cell: (limit) => largest(limit).join(', ') || '-' },
  ];
  session.table(columns, limits, ({ name }) => name, 'no shared limits');
}

function warnAbout(session: Session, status: QuotaStatus): void {
  const { team, used, memoryBytes, cpuMilli } = status;
  if (totals.some(([, field]) => used[field] > (status[field] ?? used[field])))
    session.info(`warning: team ${team} is over its quota. Nothing is stopped, but it cannot add more`);
  if (
    (memoryBytes !== undefined && used.withoutMemoryLimit > 0) ||
    (cpuMilli !== undefined && used.withoutCpuLimit > 0)
  )
    session.info(`warning: team ${team} has apps without limits. They cannot scale up until they are deployed again`);
}

/** Applies the flags of `withQuotaFlags`. Returns the new quotas, or undefined if no flag was given. */
export async function setQuota(session: Session, flags: QuotaFlags, team: string): Promise<Quota | undefined> {
  const body = changeOf({
    memoryBytes: flags.memory,
    cpuMilli: flags.cpu,
    containers: flags.containers,
    imageBytes: flags.images,
    volumes: flags.volumes,
    volumeBytes: flags.volumeStorage,
    backupBytes: flags.backups,
    builds: flags.builds,
    defaultMemoryBytes: flags.defaultMemory,
    defaultCpuMilli: flags.defaultCpu,
  });
  if (body === undefined) return undefined;
  const api = await session.api();
  const quota = await api.call('putQuota', { params: { team }, body });
  for (const status of await api.list('listQuotas', { query: { team } })) warnAbout(session, status);
  return quota;
}

async function reportUsage(
  session: Session,
  { month, by, csv }: { readonly month?: string; readonly by: UsageDetail; readonly csv?: boolean },
  [team]: readonly string[],
): Promise<void> {
  const api = await session.api();
  const query = { month, by, team };
  if (csv === true) {
    for await (const line of api.lines('getUsageReport', 'text/csv', { query: { ...query, format: 'csv' } }))
      session.lines([line]);
    return;
  }
  const report = await api.call('getUsageReport', { query });
  if (session.options.json === true) return session.json(report);
  const appOf = ({ stack, app }: UsageRow) => (app === undefined ? '-' : `${stack}/${app}`);
  const columns: Column<UsageRow>[] = [
    { title: 'PERIOD', cell: ({ day = report.month }) => day },
    { title: 'TEAM', cell: (row) => row.team },
    ...(by === 'team' ? [] : [{ title: 'APP', cell: appOf }]),
    { title: 'MEMORY GiB-h', cell: (row) => row.memoryGibHours.toFixed(3), isNumber: true },
    { title: 'CPU h', cell: (row) => row.cpuHours.toFixed(3), isNumber: true },
    { title: 'IMAGES GiB-d', cell: (row) => row.storageGibDays.toFixed(3), isNumber: true },
    { title: 'VOLUMES GiB-d', cell: (row) => row.volumeGibDays?.toFixed(3) ?? '-', isNumber: true },
    { title: 'BACKUPS GiB-d', cell: (row) => row.backupGibDays?.toFixed(3) ?? '-', isNumber: true },
    { title: 'BUILDS h', cell: (row) => row.buildHours?.toFixed(3) ?? '-', isNumber: true },
    {
      title: `COST ${report.prices.currency ?? ''}`.trim(),
      cell: (row) => row.cost?.toFixed(2) ?? '-',
      isNumber: true,
    },
  ];
  session.table(
    columns,
    report.rows,
    (row) => (row.app === undefined ? row.team : appOf(row)),
    `no usage in ${report.month}`,
  );
}
