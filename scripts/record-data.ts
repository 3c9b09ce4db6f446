// Sets up a small mesh on a real host, and records its store, backups, export and JSON output in test/released-data/BUILD.
// Every later version must read them. Run it only for a release. Requires root.
//
//   node scripts/record-data.ts [--commit COMMIT]

import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { gzipSync } from 'node:zlib';
import manifest from '../package.json' with { type: 'json' };
import { BACKUPS_FILE, type RecordedBackups, SAMPLE, SampleHost } from '../test/cluster/fleet/releases/sample-host.ts';
import { builtCommit } from '../test/framework/built-commit.ts';
import { RELEASED_DATA } from '../test/framework/released-data.ts';
import { waitFor } from '../test/framework/wait.ts';

const COMPOSE = `services:
  web:
    image: shoal-test:1
    environment: { GREETING: "\${GREETING}" }
    secrets: [token]
    volumes: ["data:/data"]
    stop_grace_period: 1s
    x-shoal: { routes: ["shop.example.com:80"] }
  report:
    image: ${SAMPLE.repository}:1
    entrypoint: ["true"]
    x-shoal: { schedule: "0 3 1 1 *" }
volumes: { data: {} }
secrets: { token: { file: ./token } }
`;

/** The commands whose output with `--json` is recorded. */
const COMMANDS =
  `app ls, app show shop/web, app version ls shop/web, backup ls shop, backup target ls, cert ls, host ls, host show h1,
  image ls, network ls, ps, route ls, secret ls, stack history shop, stack ls, stack show shop, status, team ls, token ls, user ls,
  volume ls`.split(/,\s+/);

/** The folders of the data directory that hold no data of the mesh. */
const LEFT_OUT = ['code-cache', 'restic', 'metrics', 'helpers', 'syslog', '*.sock'];
const WAIT_MS = 180_000;

const { commit } = parseArgs({ options: { commit: { type: 'string' } } }).values;
if (commit !== undefined) process.env.SHOAL_BIN = join(await builtCommit(commit), 'bin/shoal');
const build = commit ?? manifest.version;
const folder = join(RELEASED_DATA, build);
await using host = await SampleHost.start();
const h1 = host.cluster.host(1);
const run = (script: string) => host.run(script, build);

async function setUpMesh(): Promise<void> {
  await host.startAgent();
  await host.pushImage();
  mkdirSync(join(host.servers.folder, 'shop'));
  const files = { 'compose.yaml': COMPOSE, '.env': `GREETING=${SAMPLE.variable}\n`, token: SAMPLE.secret };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(host.servers.folder, 'shop', name), text);
  await run(`(cd shop; shoal up shop --yes); shoal exec shop/web -- sh -c 'echo ${SAMPLE.order} >/data/orders'
    printf %s '${SAMPLE.password}' | shoal route policy shop.example.com --path /admin --basic-auth ann --password-stdin
    shoal team set red`);
  const [, secret] = /#\/invite\/(\S+)/.exec(await run('shoal user invite --team red')) ?? [];
  await h1.api('POST', '/v1/sessions/invitation', { body: { secret, user: SAMPLE.user, password: SAMPLE.password } });
}

async function createDatabase(): Promise<void> {
  await run(`id=$(docker create postgres:15)
    docker cp ${join(import.meta.dirname, 'record.d/shrink-database.sql')} $id:/docker-entrypoint-initdb.d
    docker commit $id postgres:15; docker rm --volumes $id
    shoal db create shop/db --engine postgres --version 15`);
  await host.sql(`CREATE TABLE orders (note text); INSERT INTO orders VALUES ('${SAMPLE.row}');`);
  await waitForLogArchive();
}

async function waitForLogArchive(): Promise<void> {
  const isArchived = "jq --exit-status '.recovery.ranges | any(.toAt == null)'";
  await waitFor('the log archive', () => run(`shoal db show shop/db --json | ${isArchived}`), WAIT_MS);
}

/** Commits the last row, and waits until the log has it in both places. Returns a time just after the commit. */
async function archiveLastRow(): Promise<string> {
  const time = await host.sql(`INSERT INTO orders VALUES ('${SAMPLE.lastRow}');
    SELECT to_char((clock_timestamp() + '1 ms') AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS.MS"Z"');`);
  const uploads = () => readdirSync(join(host.servers.folder, 'offsite/snapshots')).length;
  // The first upload may have started before the commit.
  for (const table of ['first_upload', 'second_upload']) {
    const before = uploads();
    await host.sql(`CREATE TABLE ${table} ();`);
    await waitFor('an upload of the log', () => uploads() > before, WAIT_MS);
  }
  // The newest log is only in memory until the server stops.
  await run('shoal restart shop/db');
  await waitForLogArchive();
  return time;
}

async function recordBackups(): Promise<void> {
  const { address } = await host.servers.sftp('offsite');
  const keys = `--ssh-key-file key --host-key $(ssh-keygen -lf host.pub | cut -d' ' -f2) --passphrase-file pass`;
  const backUp = async (flags: string) => ({
    stack: await run(`shoal backup create shop --quiet ${flags}`),
    mesh: await run(`shoal backup create --quiet ${flags}`),
  });
  const inMesh = await backUp('');
  for (const [name, id] of Object.entries(inMesh))
    await run(`shoal backup download ${id} -o "$1/${name}.age" --passphrase-file pass`);
  // The log goes to the targets of the schedule.
  await run(`shoal backup target set nas --address ${address} ${keys} --yes
    shoal backup schedule --cron @yearly --to nas --yes`);
  const offSite = await backUp('--to nas');
  const backups: RecordedBackups = { inMesh, offSite, lastRowAt: await archiveLastRow() };
  writeFileSync(join(folder, BACKUPS_FILE), `${JSON.stringify(backups, undefined, 2)}\n`);
}

async function recordOutputs(): Promise<void> {
  const lines: string[] = [];
  for (const command of COMMANDS)
    lines.push(`  "${command}": ${JSON.stringify(JSON.parse(await run(`shoal ${command} --json`)))}`);
  writeFileSync(join(folder, 'outputs.json'), `{\n${lines.join(',\n')}\n}\n`);
  const api = JSON.parse(readFileSync(join(import.meta.dirname, '../protocol/openapi.json'), 'utf8'));
  writeFileSync(join(folder, 'openapi.json.gz'), gzipSync(JSON.stringify(api)));
}

mkdirSync(folder, { recursive: true });
// A download overwrites no file.
for (const file of ['stack.age', 'mesh.age']) rmSync(join(folder, file), { force: true });
await setUpMesh();
await createDatabase();
await run('shoal export --output export; tar -czf "$1/export.tar.gz" export');
await recordBackups();
// The output and the API are compared with those of releases only.
if (commit === undefined) await recordOutputs();
await h1.stop('agent');
const excludes = LEFT_OUT.map((name) => `--exclude='./${name}'`).join(' ');
await run(`tar -czf "$1/store.tar.gz" ${excludes} -C "$SHOAL_DATA_DIR" .
  tar -czf "$1/offsite.tar.gz" --exclude='offsite/locks/*' offsite
  chmod -R a+rX "$1"`);
