// What docs/benchmarks.md shows. The benchmarks report the values of each row with `recordFigure`.

/** The runs that the page needs, by their name in `BENCH_PARTS` of `run docs`. Each is a benchmark with its variables. */
export const sources = {
  deploy: ['deploy', {}],
  changes: ['rollouts', { BENCH_PARTS: 'changes' }],
  faults: ['rollouts', { BENCH_PARTS: 'faults' }],
  'git-push': ['builds', { BENCH_PARTS: 'git-push' }],
  agent: ['agent', { BENCH_PARTS: 'idle' }],
  memory: ['network', { BENCH_PARTS: 'memory' }],
  ingress: ['network', { BENCH_PARTS: 'ingress' }],
  routes: ['network', { BENCH_PARTS: 'rollout' }],
  requests: ['builds', { BENCH_PARTS: 'requests' }],
  apps: ['compose', { BENCH_PARTS: 'apps', BENCH_APPS: 'mosquitto,gitea,wordpress' }],
  images: [
    'images',
    { BENCH_HOSTS: '4', BENCH_CONTESTANTS: 'direct,shoal', BENCH_SCENARIOS: 'one layer,many small layers' },
  ],
  moves: ['volumes', { BENCH_PARTS: 'moves' }],
  files: ['backups', { BENCH_PARTS: 'files' }],
  postgres: ['backups', { BENCH_PARTS: 'postgres' }],
} as const satisfies Record<string, readonly [string, Readonly<Record<string, string>>]>;

export type Source = keyof typeof sources;

export interface Row {
  readonly title: string;
  readonly source: Source;
  /** Less is better, except for `requests/s`. Default: `ms`. */
  readonly unit?: 'ms' | 'MiB' | '% of a core' | 'requests' | 'requests/s';
  /** What Shoal is compared with, unless the table says so. */
  readonly reference?: string;
}

const swarm = {
  deploy: { title: 'Deploy 10 replicas on 5 hosts', source: 'deploy' },
  deployPlain: { title: 'Deploy 10 replicas; Swarm without an overlay', source: 'deploy' },
  deployOne: { title: 'Deploy one replica on one host', source: 'deploy' },
  remove: { title: 'Remove 10 replicas', source: 'deploy' },
  killed: { title: 'Restart a killed container', source: 'deploy' },
  update: { title: 'Update 10 replicas, with default settings', source: 'changes' },
  updatePlain: { title: 'Update 10 replicas; Swarm without an overlay', source: 'changes' },
  updateBatch: { title: 'Update 10 replicas, both 3 at a time', source: 'changes' },
  updateOne: { title: 'Update one replica', source: 'changes' },
  updateOneFailed: { title: 'Failed requests in that update', source: 'changes', unit: 'requests' },
  drain: { title: 'Drain a host', source: 'changes' },
  drainPlain: { title: 'Drain a host; Swarm without an overlay', source: 'changes' },
  drainFailed: { title: 'Failed requests in a drain', source: 'changes', unit: 'requests' },
  hostLost: { title: 'Replace the replicas of a lost host', source: 'faults' },
  leaderLost: { title: 'The same, when that host manages the app', source: 'faults' },
} as const satisfies Record<string, Row>;

const tools = {
  deployFloor: { title: 'Deploy 10 replicas on 5 hosts', source: 'deploy', reference: 'the Docker API' },
  deployOneFloor: { title: 'Deploy one replica on one host', source: 'deploy', reference: 'the Docker API' },
  gitPush: { title: 'From git push to the first new response', source: 'git-push', reference: 'a shell script' },
  mosquitto: { title: 'Start Mosquitto', source: 'apps', reference: 'Docker Compose' },
  gitea: { title: 'Start Gitea', source: 'apps', reference: 'Docker Compose' },
  wordpress: { title: 'Start WordPress', source: 'apps', reference: 'Docker Compose' },
  http: { title: 'HTTP requests', source: 'ingress', unit: 'requests/s', reference: 'nginx' },
  https: { title: 'HTTPS requests', source: 'ingress', unit: 'requests/s', reference: 'nginx' },
  largeLayer: { title: 'Pull a layer of 200 MB on 4 hosts', source: 'images', reference: 'a registry' },
  smallLayers: { title: 'Pull 40 layers of 1 MB on 4 hosts', source: 'images', reference: 'a registry' },
  move: { title: 'Move a volume of 1 GB', source: 'moves', reference: 'rsync' },
} as const satisfies Record<string, Row>;

const backups = {
  filesFirst: { title: 'First backup of 200,000 files', source: 'files' },
  filesSecond: { title: 'The next one, after 1 % of them have changed', source: 'files' },
  filesPause: { title: 'The pause of the app in these backups', source: 'files' },
  filesRestore: { title: 'Their restore', source: 'files' },
  filesMemory: { title: 'Peak memory of one agent and restic in these steps', source: 'files', unit: 'MiB' },
  postgresFirst: { title: 'First backup of PostgreSQL, at 50 writes a second', source: 'postgres' },
  postgresSecond: { title: 'The next one', source: 'postgres' },
  postgresLatency: { title: 'The longest transaction in these backups', source: 'postgres' },
  postgresRestore: { title: 'Its restore', source: 'postgres' },
  freshHost: { title: 'Its restore on a fresh host, from a bucket on that host', source: 'postgres' },
} as const satisfies Record<string, Row>;

const footprint = {
  hostMemory: { title: 'Memory of all Shoal processes on an idle host', source: 'memory', unit: 'MiB' },
  idleCpu: { title: 'CPU use of an idle agent', source: 'agent', unit: '% of a core' },
  start: { title: 'From the start of an agent until it is ready', source: 'agent' },
  ps: { title: '`shoal ps`', source: 'agent', reference: 'an empty Node.js program' },
  firstDeploy: { title: 'The first `shoal deploy` in a new mesh', source: 'deploy', reference: 'the next ones' },
  routesFailed: {
    title: 'Failed POST requests to a route in an update and a drain',
    source: 'routes',
    unit: 'requests',
  },
  pushesFailed: { title: 'The same in 20 pushes of an app with a volume', source: 'requests', unit: 'requests' },
  pushesWait: { title: 'The longest wait for a response in these pushes', source: 'requests' },
} as const satisfies Record<string, Row>;

/** The tables of the page. `other` heads the column of the reference. */
export const tables = {
  swarm: { other: 'Swarm', rows: swarm },
  tools: { other: 'The other tool', rows: tools },
  backups: { other: 'Plain restic', rows: backups },
  footprint: { other: 'For comparison', rows: footprint },
} as const;

export const rows = { ...swarm, ...tools, ...backups, ...footprint };
export type RowId = keyof typeof rows;

/** The value of each run, in the unit of its row. */
export interface Figure {
  readonly shoal: readonly number[];
  readonly other?: readonly number[] | undefined;
}

/** The content of `scripts/bench/figures.json`. */
export type Figures = Partial<Record<RowId, Figure & { readonly day: string }>>;
