/** English templates for the pools that the users of one host share. */
export const hostPools = {
  'host-pools.user-share':
    '{user} already uses {used} of the {capacity} {pool} on this host, which is the share of one user. Others use {others}. Close some, or try again later.',
  'host-pools.team-share':
    'The share of {team} is used up: {used} of the {capacity} {pool} on this host, mostly by {users}. Others use {others}. Close some, or try again later.',
  'host-pools.team-work':
    'The share of {team} is used up: {used} of the {capacity} {pool} on this host. Others use {others}. Try again later.',
  'host-pools.full':
    'No more {pool} are available on this host: {used} are in use, mostly by {users}. Try again later.',
  'host-pools.placement':
    'team {team} uses {used} of the {capacity} {pool} on this host, and its share is {share}. Others use {others}',
  'host-pools.team': 'team {team}',
  'host-pools.no-team': 'users without a team',
  'host-pools.others': 'other users',
  'host-pools.name-api-requests': 'API connections',
  'host-pools.name-api-streams': 'API streams',
  'host-pools.name-log-searches': 'log searches',
  'host-pools.name-log-streams': 'log streams',
  'host-pools.name-access-log-streams': 'access log streams',
  'host-pools.name-shells': 'shells',
  'host-pools.name-shell-tickets': 'shell tickets',
  'host-pools.name-shell-connections': 'shell connections',
  'host-pools.name-ssh-connections': 'SSH connections',
  'host-pools.name-port-forwards': 'forwarded connections',
  'host-pools.name-database-dumps': 'database dumps and imports',
  'host-pools.name-file-transfers': 'file transfers',
  'host-pools.name-commits': 'container commits',
  'host-pools.name-registry-requests': 'registry connections',
  'host-pools.name-registry-uploads': 'registry uploads',
  'host-pools.name-blob-downloads': 'layer downloads',
  'host-pools.name-worker-downloads': 'downloads of workers',
  'host-pools.name-audit-searches': 'audit log searches',
  'host-pools.name-standby-copies': 'standby copies',
  'host-pools.name-standby-updates': 'updates of standbys',
  'host-pools.name-volume-operations': 'volume operations',
  'host-pools.name-build-uploads': 'build uploads',
  'host-pools.name-predictions': 'predictions of the loss of hosts',
  'host-pools.name-backup-lookups': 'lookups of backups',
  'host-pools.name-snapshot-imports': 'snapshot imports',
  'host-pools.name-dns-forwards': 'DNS forwards',
  'host-pools.name-dns-connections': 'DNS connections',
  'host-pools.name-trigger-tasks': 'build trigger tasks',
  'host-pools.name-containers': 'container slots',
  'host-pools.name-ports': 'published ports',
  'host-pools.name-record-bytes': 'host record bytes',
  'host-pools.name-calls': 'calls from another host',
  'host-pools.name-reservations': 'reservations',
  'host-pools.name-builds': 'build slots',
} as const;

type NameIn<Code> = Code extends `host-pools.name-${infer Name}` ? Name : never;
export type HostPoolName = NameIn<keyof typeof hostPools>;
