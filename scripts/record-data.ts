// Sets up a small mesh on a real host, and records its store, backups, export and JSON output in test/released-data/VERSION.
// Every later version must read them. Run it only for a release. Requires root.

import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import manifest from '../package.json' with { type: 'json' };
import { RELEASED_DATA, SAMPLE, SampleHost } from '../test/cluster/fleet/releases/sample-host.ts';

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

const folder = join(RELEASED_DATA, manifest.version);
await using host = await SampleHost.start();
const h1 = host.cluster.host(1);
const run = (script: string) => host.run(script, manifest.version);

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

async function recordBackups(): Promise<void> {
  const { address } = await host.servers.sftp('offsite');
  const keys = `--ssh-key-file key --host-key $(ssh-keygen -lf host.pub | cut -d' ' -f2) --passphrase-file pass`;
  await run(`shoal backup download $(shoal backup create shop --quiet) -o "$1/stack.age" --passphrase-file pass
    shoal backup download $(shoal backup create --quiet) -o "$1/mesh.age" --passphrase-file pass
    shoal backup target set nas --address ${address} ${keys} --yes
    shoal backup create --to nas
    tar -czf "$1/offsite.tar.gz" offsite`);
}

async function recordOutputs(): Promise<void> {
  const lines: string[] = [];
  for (const command of COMMANDS)
    lines.push(`  "${command}": ${JSON.stringify(JSON.parse(await run(`shoal ${command} --json`)))}`);
  writeFileSync(join(folder, 'outputs.json'), `{\n${lines.join(',\n')}\n}\n`);
  const api = JSON.parse(readFileSync(join(import.meta.dirname, '../protocol/openapi.json'), 'utf8'));
  writeFileSync(join(folder, 'openapi.json.gz'), gzipSync(JSON.stringify(api)));
}

rmSync(folder, { recursive: true, force: true });
mkdirSync(folder, { recursive: true });
await setUpMesh();
await run('shoal export --output export; tar -czf "$1/export.tar.gz" export');
await recordBackups();
await recordOutputs();
await h1.stop('agent');
const excludes = LEFT_OUT.map((name) => `--exclude='./${name}'`).join(' ');
await run(`tar -czf "$1/store.tar.gz" ${excludes} -C "$SHOAL_DATA_DIR" .; chmod -R a+rX "$1"`);
