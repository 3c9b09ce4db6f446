import type { DatabaseRecord } from '../../../../../protocol/schemas/data/database.ts';
import type { RoleSpec, VersionSpec } from '../../../../../protocol/schemas/workloads/version.ts';
import { etcdVolumeOf, haSecretOf } from '../../../../storage/volumes/core/database-owners.ts';
import { SUPERVISOR_PY } from './programs/generated.ts';

/** Where a replica has `programs/supervisor.py`, its main process. */
export const SUPERVISOR_PATH = '/etc/shoal-ha.py';
export const SUPERVISOR_COMMAND = ['/usr/bin/python3', SUPERVISOR_PATH] as const;
const ETCD_PATH = '/var/lib/shoal-ha';
const RUN_PATH = '/run/shoal-ha';
const KEY_VARIABLE = 'HA_KEY';
/** Rollouts and drains wait for health, so a standby passes only while it streams and a failover is possible. */
const IF_READY = ['sh', '-c', `test -e ${RUN_PATH}/ready && exec "$@"`, 'health'];
/** A new standby is not healthy until it has cloned the data. */
const START_PERIOD_MS = { single: 300_000, replicated: 3_600_000 };

const roles: RoleSpec[] = [
  // Patroni responds with 200 as soon as it has the lock, but reports this location only after the promotion.
  { name: 'primary', default: true, http: { port: 8008, path: '/primary', bodyIncludes: '"location"' } },
  { name: 'replica', shared: true, http: { port: 8008, path: '/replica' }, intervalMs: 2_000 },
  { name: 'sync', shared: true, http: { port: 8008, path: '/sync' }, intervalMs: 2_000 },
];

/** Returns the spec of the replicas of a database that has `ha`. It keeps what users have set on the single server. */
export function asReplicated(given: VersionSpec, record: DatabaseRecord): VersionSpec {
  const spec = asSingleServer(given, record);
  const volumes = [...(spec.volumes ?? []), { name: etcdVolumeOf(record), target: ETCD_PATH, noBackup: true }];
  return {
    ...spec,
    image: record.ha?.image ?? spec.image,
    entrypoint: [...SUPERVISOR_COMMAND, 'run'],
    volumes: volumes.map((mount) => ({ ...mount, sharing: 'per-replica' })),
    files: [...(spec.files ?? []), { path: SUPERVISOR_PATH, content: SUPERVISOR_PY }],
    secrets: [...(spec.secrets ?? []), { name: haSecretOf(record.name), env: KEY_VARIABLE }],
    tmpfs: [...(spec.tmpfs ?? []), RUN_PATH],
    health: {
      ...spec.health,
      command: [...IF_READY, ...(spec.health?.command ?? [])],
      startPeriodMs: START_PERIOD_MS.replicated,
    },
    // A restart would take a vote from etcd, and interrupt a clone.
    restartRules: { whenUnhealthy: false },
    roles,
    maxPerHost: 1,
    init: true,
  };
}

/** Undoes `asReplicated`. The spec of a single server is returned as it is. */
export function asSingleServer(spec: VersionSpec, record: DatabaseRecord): VersionSpec {
  if (!spec.entrypoint?.includes(SUPERVISOR_PATH)) return spec;
  const { entrypoint, roles: _, maxPerHost, restartRules, files: allFiles = [], tmpfs: allTmpfs = [], ...own } = spec;
  const files = allFiles.filter(({ path }) => path !== SUPERVISOR_PATH);
  const tmpfs = allTmpfs.filter((path) => path !== RUN_PATH);
  return {
    ...own,
    image: record.image,
    init: false,
    volumes: (spec.volumes ?? []).flatMap(({ sharing, ...mount }) => (mount.target === ETCD_PATH ? [] : mount)),
    secrets: (spec.secrets ?? []).filter(({ env }) => env !== KEY_VARIABLE),
    ...(files.length > 0 && { files }),
    ...(tmpfs.length > 0 && { tmpfs }),
    health: {
      ...spec.health,
      command: spec.health?.command?.slice(IF_READY.length) ?? [],
      startPeriodMs: START_PERIOD_MS.single,
    },
  };
}

/** Lists the fields of a single server's spec that replicas cannot have. */
export function unsupportedFieldsOf(spec: VersionSpec): string[] {
  const [program = 'postgres', ...args] = spec.command ?? [];
  const isSetting = (word: string) => word === '-c' || /^(-c ?|--)?\w[\w.-]*=/.test(word);
  const taken = ['entrypoint', 'user', 'networkMode', 'pid', 'endpointMode', 'roles', 'restartRules', 'ports'] as const;
  return [
    ...taken.filter((field) => Object.keys(spec[field] ?? {}).length > 0),
    ...(program === 'postgres' && args.every(isSetting) ? [] : ['command']),
    ...(spec.health?.command ? [] : ['health']),
    ...(spec.volumes?.length === 1 ? [] : ['volumes']),
  ];
}

/** Returns the parts of a replica's spec that users must leave as they are. */
export const managedPartsOf = (spec: VersionSpec) => ({
  image: spec.image,
  init: spec.init,
  health: spec.health?.command,
  entrypoint: spec.entrypoint,
  roles: spec.roles?.map(({ name, http, default: isDefault }) => [name, http?.path, isDefault]),
  maxPerHost: spec.maxPerHost,
  restartRules: spec.restartRules,
  volumes: spec.volumes?.map(({ name, target, sharing }) => [name, target, sharing]).sort(),
  files: spec.files?.some(({ path }) => path === SUPERVISOR_PATH),
  secrets: spec.secrets?.find(({ env }) => env === KEY_VARIABLE)?.name,
  tmpfs: spec.tmpfs?.includes(RUN_PATH),
});

/** PostgreSQL's defaults of the limits that a standby takes over from its primary. */
const POSTGRES_DEFAULTS = {
  max_connections: 100,
  max_locks_per_transaction: 64,
  max_prepared_transactions: 0,
  max_wal_senders: 10,
  max_worker_processes: 8,
};

/** Lists those of these limits that a new command lowers. */
export const loweredLimitsOf = (before: VersionSpec, after: VersionSpec): string[] =>
  Object.entries(POSTGRES_DEFAULTS).flatMap(([name, usual]) => {
    const limitIn = ({ command = [] }: VersionSpec) =>
      Number(command.findLast((word) => word.replaceAll('-', '_').includes(`${name}=`))?.split('=')[1] ?? usual);
    return limitIn(after) < limitIn(before) ? name : [];
  });
