/*
 * The commands that users of Docker Compose, Heroku, Fly, Kamal and Dokku type, and what to run instead. The first row that matches wins.
 *
 * In `typed`, `a|b` is either word, and `config set` also matches `config:set`. A slot with `?` may be missing.
 *
 * | Slot | In `typed` | In `run` |
 * |---|---|---|
 * | `{stack}` | A stack. `-a NAME` gives it too | That, or the stack of the app, of this directory, or the only one |
 * | `{app}` | An app | That, or the stack's only app, or the one with a route |
 * | `{apps}` | Apps, each with an optional `=COUNT` | The command is repeated for each |
 * | `{target}` | | `STACK/APP` if an app was typed, and otherwise the stack |
 * | `{db}` | | The typed app, or the stack's database |
 * | `{port}` | | The port that the app's routes lead to |
 * | `{number}`, `{name}`, `{args}` | `3` or `v3`; one word; one or more words | The same |
 * | `{keys}` | | `{args}` without the values of `KEY=VALUE`, which the command then asks for |
 * | `{command}` | All remaining words, including flags | The same |
 */

/**
 * What to write for each typed flag: another flag, a slot that gets its value, or nothing if Shoal does not need it.
 * A key that ends with `=` takes a value, and one that ends with `#` a number.
 */
export type FlagMap = Readonly<Record<string, string>>;

export interface Guess {
  readonly typed: string;
  readonly run: string;
  /** Replaces `run` if `{db}` is an ordinary service, which Shoal does not manage as a database. */
  readonly runInService?: string;
  readonly flags?: FlagMap;
  /** The row applies only if `-a` names the stack, as with Heroku and Fly. */
  readonly needsAppFlag?: boolean;
  readonly note?: string;
}

export const COMMON_FLAGS: FlagMap = {
  '-a=': '{stack}',
  '--app=': '{stack}',
  '-p=': '{stack}',
  '--project-name=': '{stack}',
};

const PROCESS: FlagMap = {
  '--dyno=': '{app}',
  '--process-type=': '{app}',
  '--process-group=': '{app}',
  '-r=': '{app}',
  '--roles=': '{app}',
};
const LOGS: FlagMap = {
  ...PROCESS,
  '-p=': '{app}',
  '--ps=': '{app}',
  '-d=': '{app}',
  '-f': '-f',
  '--follow': '-f',
  '--tail#': '--tail',
  '--tail': '-f',
  '-t': '-t',
  '--timestamps': '-t',
  '-n#': '--tail',
  '--num#': '--tail',
  '--lines#': '--tail',
  '-n': '',
  '--no-tail': '',
  '-s=': '--since',
  '--since=': '--since',
  '--until=': '--until',
  '-g=': '--grep',
  '--grep=': '--grep',
};
const UP: FlagMap = {
  '-d': '-d',
  '--detach': '-d',
  '-f=': '-f',
  '--file=': '-f',
  '--env-file=': '--env-file',
  '--profile=': '--profile',
  '--remove-orphans': '--prune',
  '--build': '',
  '--wait': '',
  '--remote-only': '',
};
const EXEC: FlagMap = {
  '-i': '',
  '-t': '',
  '-it': '',
  '-ti': '',
  '--interactive': '',
  '--reuse': '',
  '--pty': '',
  '-u=': '-u',
  '--user=': '-u',
};
const RUN: FlagMap = { '--rm': '', '-T': '', '--no-deps': '', '-d': '-d', '-e=': '-e', '--env=': '-e' };
const ENV: FlagMap = { '--no-restart': '--no-deploy', '--stage': '--no-deploy' };
const ALL: FlagMap = { '-a': '', '--all': '' };
const POWER: FlagMap = { ...PROCESS, '-d': '-d' };
const REMOVE: FlagMap = {
  '-v': '--volumes',
  '--volumes': '--volumes',
  '--remove-orphans': '',
  '--confirm=': '',
  '--force': '',
  '-y': '',
};

const RUN_JOB = 'run {stack}/{app}-run --from {app} -- {command}';
const JOB_NOTE = 'for an interactive command, use shoal exec -it';
const ROUTE_ADD = 'route add {stack}/{app} {name}:{port}';
const POSTGRES = 'pg|postgres';
const inPostgres = (flags: string, program: string) =>
  `exec ${flags}{stack}/{db} -- sh -c '${program} -U "\${POSTGRES_USER:-postgres}"'`;

export const GUESSES: readonly Guess[] = [
  // Deploy
  { typed: 'up', run: 'up', flags: UP },
  { typed: 'launch|init|setup|deploy', run: 'stack deploy {stack}', flags: UP, needsAppFlag: true },
  { typed: 'launch|init', run: 'up', flags: UP, note: 'it deploys the Compose file of this directory' },
  { typed: 'setup', run: 'up', note: 'to add a server first: shoal host add USER@HOST' },
  { typed: 'deploy', run: 'up', note: 'for one image: shoal deploy STACK/APP --image IMAGE' },
  { typed: 'deploy {stack?}', run: 'stack deploy {stack}', flags: { '--remote-only': '' } },
  { typed: 'redeploy|rebuild {stack?}', run: 'stack deploy {stack}', flags: UP },
  { typed: 'ps rebuild {stack?}', run: 'stack deploy {stack}' },
  { typed: 'pull {apps?}', run: 'stack deploy {stack} --pull', note: 'it also deploys the new images' },
  { typed: 'git sync {stack} {name}', run: 'stack deploy {stack} --git {name}', flags: { '--build': '' } },
  { typed: 'apps create {name}', run: 'stack set {name}' },
  { typed: 'create {name}', run: 'stack set {name}' },
  { typed: 'apps rename {stack?} {name}', run: 'stack rename {stack} {name}' },
  { typed: 'apps clone {stack} {name}', run: 'stack fork {stack} {name}' },
  { typed: 'releases|history {stack?}', run: 'stack history {stack}' },
  { typed: 'releases list', run: 'stack history {stack}' },
  { typed: 'rollback {stack?} {number}', run: 'rollback {stack} --to {number}' },
  { typed: 'releases rollback {number}', run: 'rollback {stack} --to {number}' },
  { typed: 'releases rollback', run: 'rollback {stack}' },
  { typed: 'rollback {stack?} {app?}', run: 'rollback {target}' },

  // Remove
  {
    typed: 'down {stack?}',
    run: 'stack rm {stack} --source-only',
    flags: REMOVE,
    note: 'to only stop it: shoal stop {stack}',
  },
  { typed: 'destroy|remove|rm {stack?}', run: 'stack rm {stack}', flags: REMOVE },
  { typed: 'apps destroy|delete {stack?}', run: 'stack rm {stack}', flags: REMOVE },

  // Look
  { typed: 'apps|list', run: 'stack ls', flags: ALL },
  { typed: 'apps list|ls', run: 'stack ls' },
  { typed: 'apps info|report|open {stack?}', run: 'stack show {stack}' },
  { typed: 'info|open|details {stack?}', run: 'stack show {stack}' },
  { typed: 'status', run: 'stack show {stack}', needsAppFlag: true },
  { typed: 'ps', run: 'ps {target}', needsAppFlag: true },
  { typed: 'ps', run: 'ps', flags: ALL },
  { typed: 'ps report|inspect {stack?}', run: 'ps {stack}' },
  { typed: 'app|accessory details|containers {app?}', run: 'ps {target}' },
  { typed: 'machine|machines list|ls', run: 'ps {stack}' },
  { typed: 'logs {stack?}', run: 'logs {target}', flags: { ...LOGS, '-t': '-f' }, needsAppFlag: true },
  { typed: 'logs {stack?} {app?}', run: 'logs {target}', flags: LOGS },
  { typed: 'logs {apps}', run: 'stack logs {stack} {args}', flags: LOGS },
  { typed: 'app|accessory logs {app?}', run: 'logs {target}', flags: LOGS },
  { typed: 'stats', run: 'top' },
  { typed: 'images', run: 'image ls' },
  { typed: 'events', run: 'event ls -f' },
  { typed: 'audit', run: 'audit ls' },
  { typed: 'volumes list|ls', run: 'volume ls' },
  { typed: 'whoami', run: 'context whoami' },
  { typed: 'auth whoami', run: 'context whoami' },
  { typed: 'auth login', run: 'login URL' },

  // Start, stop and scale
  ...['start', 'stop', 'restart'].flatMap((verb): Guess[] => [
    { typed: `${verb} {stack?} {apps?}`, run: `${verb} {target}`, flags: POWER },
    { typed: `ps|apps|dyno ${verb} {stack?} {apps?}`, run: `${verb} {target}`, flags: POWER },
    { typed: `app|accessory ${verb} {apps?}`, run: `${verb} {target}`, flags: POWER },
  ]),
  { typed: 'accessory reboot {apps}', run: 'restart {target}' },
  { typed: 'app|accessory boot {apps?}', run: 'start {target}' },
  { typed: 'scale count {number}', run: 'scale {stack}/{app} {number}', flags: PROCESS },
  { typed: 'scale count {apps}', run: 'scale {target}' },
  { typed: 'scale memory {number}', run: 'upgrade {stack}/{app} --memory {number}m', flags: PROCESS },
  { typed: 'scale show', run: 'ls {stack}' },
  { typed: 'scale {app} {number}', run: 'scale {target} {number}' },
  { typed: 'scale {apps}', run: 'scale {target}' },
  { typed: 'ps scale {stack?}', run: 'ls {stack}' },
  { typed: 'ps scale {stack?} {apps}', run: 'scale {target}' },

  // Run commands
  { typed: 'exec {app} {command?}', run: 'exec -it {target} -- {command}', flags: EXEC },
  { typed: 'exec {app} {command}', run: 'exec -i {target} -- {command}', flags: { ...EXEC, '-T': '' } },
  { typed: 'app exec {command}', run: 'exec -it {stack}/{app} -- {command}', flags: { ...EXEC, ...PROCESS } },
  { typed: 'accessory exec {app} {command}', run: 'exec -it {target} -- {command}', flags: EXEC },
  { typed: 'enter {stack} {app?} {command?}', run: 'exec -it {stack}/{app} -- {command}' },
  {
    typed: 'ssh|ps console|exec',
    run: 'exec -it {stack}/{app} -- {command}',
    flags: { ...EXEC, '-C=': '{command}', '--command=': '{command}' },
  },
  { typed: 'ssh|shell|console {app?}', run: 'exec -it {stack}/{app}' },
  { typed: 'run bash|sh', run: 'exec -it {stack}/{app}', needsAppFlag: true },
  { typed: 'run {command}', run: RUN_JOB, flags: RUN, needsAppFlag: true, note: JOB_NOTE },
  { typed: 'run {stack} {command}', run: RUN_JOB, flags: RUN, note: JOB_NOTE },
  { typed: 'run {app} {command}', run: RUN_JOB, flags: RUN, note: JOB_NOTE },
  { typed: 'cp {name} {args}', run: 'container cp {name} {args}', note: 'name a container as STACK/APP:PATH' },

  // Variables
  {
    typed: 'config|env {stack?}',
    run: 'stack env ls {stack} --with-values',
    note: 'to check a Compose file: shoal stack config',
  },
  { typed: 'config|env show|list|export {stack?}', run: 'stack env ls {stack} --with-values' },
  { typed: 'config|env get {stack?} {name}', run: 'stack env ls {stack} --with-values' },
  { typed: 'config|env set|add {stack?} {args}', run: 'stack env set {stack} {args}', flags: ENV },
  { typed: 'config|env|secrets unset|remove {stack?} {args}', run: 'stack env rm {stack} {args}', flags: ENV },
  { typed: 'secrets set {args}', run: 'stack env set {stack} {keys}', flags: ENV, note: 'it asks for each value' },
  { typed: 'secrets import', run: 'stack env set {stack} --env-file -', flags: ENV },
  { typed: 'secrets list|ls', run: 'stack env ls {stack}' },

  // Domains
  { typed: 'domains {stack?}', run: 'route ls {stack}' },
  { typed: 'domains list|report {stack?}', run: 'route ls {stack}' },
  { typed: 'domains|certs add|set|create {stack?} {name}', run: ROUTE_ADD },
  { typed: 'domains|certs remove|delete {stack?} {name}', run: 'route rm {stack}/{app} {name}:{port}' },
  { typed: 'maintenance on|enable {stack?}', run: 'route policy {stack}/{app} --maintenance' },
  { typed: 'maintenance off|disable {stack?}', run: 'route policy {stack}/{app} --no-maintenance' },
  { typed: 'certs', run: 'cert ls' },
  { typed: 'certs list|report {stack?}', run: 'cert ls' },
  { typed: 'letsencrypt enable {stack?}', run: 'setting set acme --email EMAIL', note: 'it applies to all stacks' },
  { typed: 'letsencrypt set {stack?} email {name}', run: 'setting set acme --email {name}', flags: { '--global': '' } },

  // Databases
  { typed: `${POSTGRES} create {name}`, run: 'db create {stack}/{name} --engine postgres' },
  { typed: `${POSTGRES} create`, run: 'db create {stack}/postgres --engine postgres' },
  { typed: 'addons create heroku-postgresql', run: 'db create {stack}/postgres --engine postgres' },
  { typed: 'redis create {name}', run: 'db create {stack}/{name} --engine redis' },
  { typed: 'mariadb|mysql create {name}', run: 'db create {stack}/{name} --engine mariadb' },
  { typed: `${POSTGRES}|addons`, run: 'db ls' },
  { typed: `${POSTGRES} list|info {app?}`, run: 'db ls' },
  { typed: `${POSTGRES} psql|connect {app?}`, run: 'db shell {stack}/{db}', runInService: inPostgres('-it ', 'psql') },
  { typed: `${POSTGRES} export {app?}`, run: 'db dump {stack}/{db}', runInService: inPostgres('', 'pg_dumpall') },
  { typed: `${POSTGRES} link {app} {name}`, run: 'db link {stack}/{db} {name}' },
  { typed: 'pg backups capture', run: 'backup create {stack}' },
  { typed: 'pg backups', run: 'backup ls {stack}' },
];
