import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import Value from 'typebox/value';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { StackDocument } from '../../../protocol/schemas/stacks/stack-document.ts';
import { readTar } from '../../framework/read-tar.ts';
import { FakeApi } from './api-fake.ts';
import { shoal } from './io-fake.ts';

const PATH = '/v1/stacks/shop';
const [PLAN, DEPLOY] = [`POST ${PATH}/plan`, `PUT ${PATH}`];
const DIGEST = `sha256:${'a'.repeat(64)}`;
const accepted = { location: '/v1/operations/op_1' };
const web = { name: 'web', mode: 'replicated', image: 'nginx', replicas: 2, urls: ['http://10.0.0.1/'] };
const plan = { apps: [{ ...web, change: 'create' }], seeds: [], notices: [] };
const stack = {
  name: 'shop',
  health: 'healthy',
  status: 'deployed',
  deploy: { number: 3 },
  apps: [{ ...web, ready: 1 }],
};
const operation = (state: string, step: object) => ({
  id: 'op_1',
  kind: 'stack-deploy',
  stack: 'shop',
  state,
  done: 0,
  total: 1,
  title: { detail: 'deploy of stack shop' },
  subject: { type: 'stack' },
  steps: [{ name: 'deploy web', title: { detail: 'Deploy web' }, depth: 0, ...step }],
});

let api: FakeApi;
let directory: string;
beforeEach(async () => {
  directory = mkdtempSync(join(tmpdir(), 'shoal-stack-'));
  api = await FakeApi.start();
  api.json(PLAN, plan).json(DEPLOY, {}, 202, accepted).json(`GET ${PATH}`, stack);
  api.json(`GET ${PATH}/id`, { id: 'shop' });
  api.operation('op_1', [
    operation('running', { state: 'running' }),
    operation('succeeded', { state: 'done', detail: 'created' }),
  ]);
  write('compose.yaml', 'name: shop\nservices: { web: { image: nginx } }');
});
afterEach(async () => {
  rmSync(directory, { recursive: true });
  await api.stop();
});

function write(name: string, text: string): void {
  mkdirSync(dirname(join(directory, name)), { recursive: true });
  writeFileSync(join(directory, name), text, { mode: 0o755 });
}
const run = (line: string, isTty = false) =>
  shoal(api.url, line.split(' '), { isTty, env: { NO_COLOR: '1', PATH: `${directory}:${process.env.PATH}` } });
const compose = (line: string, isTty = false) => run(`${line} -f ${directory}/compose.yaml`, isTty);
const bodies = (route: string) => api.asked(route).map(({ body }) => body);

test.each([false, true])('up prints the plan, the progress and the URLs (terminal: %s)', async (isTty) => {
  const { exitCode, stdout } = await compose('up --prune --no-rollback --auto-ports --ttl 8h', isTty);
  expect(exitCode).toBe(0);
  expect(stdout).toMatch(
    /web +create +2 +nginx.*Deploy web\W+running.*Deploy web\W+done\W+created.*web +http:\/\/10.0.0.1\//s,
  );
  expect(bodies(DEPLOY)).toMatchObject([{ prune: true, rollback: false, autoPorts: true, ttlMs: 28_800_000 }]);
});

test('--json prints the plan first and the stack last, and --detach prints only the operation ID', async () => {
  const lines = (await compose('up --json')).stdout.trim().split('\n');
  expect(lines.map((line) => JSON.parse(line))).toMatchObject([{ seeds: [] }, { id: 'op_1' }, { id: 'op_1' }, stack]);
  expect((await compose('up --detach')).stdout).toBe('op_1\n');
});

test('nothing is deployed after a dry run, an error in the plan or an error in the file', async () => {
  expect((await compose('up --dry-run')).exitCode).toBe(0);
  const at = { file: 'compose.yaml', line: 2, key: 'services.web' };
  api.json(PLAN, { ...plan, notices: [{ level: 'error', at, detail: 'does not fit' }] });
  expect(await compose('up -q')).toMatchObject({
    exitCode: 1,
    stderr: 'error: compose.yaml:2: services.web: does not fit\n',
  });
  write('compose.yaml', 'services:\n  web:\n    image: nginx\n    prots: []\nname: shop');
  for (const command of ['up', 'stack config'])
    expect(await compose(command)).toMatchObject({
      exitCode: 2,
      stderr: expect.stringContaining('compose.yaml:4: services.web.prots'),
    });
  expect(bodies(DEPLOY)).toEqual([]);
});

test('stack config needs no mesh, and a document with masked secrets is invalid', async () => {
  write(
    'compose.yaml',
    'name: my_shop\nservices: { web: { image: nginx, secrets: [key] } }\nsecrets: { key: { environment: KEY } }',
  );
  write('.env', 'KEY=hunter2');
  const { stdout } = await compose('stack config --json');
  expect(stdout + (await compose('stack config')).stdout).not.toMatch(new RegExp(`hunter2|${btoa('hunter2')}`));
  expect(JSON.parse(stdout)).toMatchObject({ name: 'my-shop', model: { services: { web: {} } }, document: {} });
  expect(Value.Check(StackDocument, JSON.parse(stdout).document)).toBe(false);
  const { document } = JSON.parse((await compose('stack config --json --show-secrets')).stdout);
  expect(Value.Check(StackDocument, document)).toBe(true);
  expect(api.seen).toEqual([]);
});

test('a directory is imported only if the plan asks for it, and its seed is deleted if the deploy is refused', async () => {
  write('compose.yaml', 'name: shop\nservices: { web: { image: nginx, volumes: ["./data:/data"] } }');
  write('data/a.txt', 'first');
  const [{ name }] = JSON.parse((await compose('stack config --json')).stdout).document.volumes;
  const IMPORT = `POST /v1/stacks/shop/volumes/${name}/seeds`;
  api.json(IMPORT, { id: 'sd_1' }, 201);
  await compose('up');
  expect(bodies(IMPORT)).toEqual([]);

  api.json(PLAN, { ...plan, seeds: [name] }).problem(DEPLOY, 409, 'in-progress', 'busy');
  expect((await compose('up')).stderr).toContain('busy');
  expect(await readTar([gunzipSync(bodies(IMPORT)[0] as Buffer)])).toEqual({ './a.txt*': 'first' });
  expect(bodies(DEPLOY)[1]).toMatchObject({ compose: { directories: [{ seedId: 'sd_1' }] } });
  expect(api.asked('DELETE /v1/stacks/shop/seeds/sd_1')).toHaveLength(1);
});

const [UPLOAD, BUILD] = ['POST /v1/stacks/shop/build-contexts', 'POST /v1/stacks/shop/builds'];
const uploaded = () => readTar([gunzipSync(bodies(UPLOAD).at(-1) as Buffer)]);

function buildsEnd(state: string): void {
  const build = {
    id: 'bd_1',
    stack: 'shop',
    number: 1,
    repository: 'shop/web',
    source: { type: 'upload', contextHash: 'same' },
    attempts: [{ arch: 'amd64' }],
  };
  api.json(UPLOAD, { ticket: 'ticket' }, 201).json(BUILD, build, 201);
  api.json('GET /v1/stacks/shop/builds/bd_1/log', { text: 'compiling\n', isComplete: true });
  api.json('GET /v1/stacks/shop/builds/bd_1', {
    ...build,
    state,
    finishedAt: '',
    result: { tag: 'v1', digest: DIGEST },
  });
}

test('a service is built on the mesh and deployed by digest, unless its build fails', async () => {
  write('compose.yaml', 'services: { web: { build: { context: web, dockerfile: ../Outside, args: [A=1] } } }');
  write('Outside', 'FROM scratch');
  write('Outside.dockerignore', '.env');
  write('web/.env', 'secret');
  buildsEnd('failed');
  expect(await compose('up shop')).toMatchObject({ exitCode: 1, stderr: expect.stringContaining('compiling') });
  buildsEnd('succeeded');
  await compose('up shop --build-memory 2g');
  expect(await uploaded()).toEqual({ '.uploaded.Dockerfile': 'FROM scratch' });
  expect(bodies(BUILD)[1]).toMatchObject({
    recipe: { dockerfile: '.uploaded.Dockerfile', args: { A: '1' } },
    limits: { memoryBytes: 2 ** 31 },
  });
  expect(bodies(DEPLOY)).toMatchObject([{ compose: { images: [{ image: `shop/web@${DIGEST}` }] } }]);
});

test.each([
  ['same', 'amd64', 'sha256:old'],
  ['same', 'arm64', DIGEST],
  ['other', 'amd64', DIGEST],
])('after a build of the %s files on %s, %s is deployed', async (contextHash, arch, digest) => {
  write('compose.yaml', 'services: { web: { build: . } }');
  write('Dockerfile', 'FROM scratch');
  buildsEnd('succeeded');
  api.json(`GET ${PATH}`, { ...stack, apps: [{ ...web, image: 'shop/web@sha256:old' }] });
  api.list('GET /v1/builds', [
    { source: { type: 'upload', contextHash }, attempts: [{ arch }], result: { digest: 'sha256:old' } },
  ]);
  await compose('up shop');
  expect(bodies(DEPLOY)).toMatchObject([{ compose: { images: [{ image: `shop/web@${digest}` }] } }]);
});

test('a renamed stack builds into the namespace of its first name', async () => {
  write('compose.yaml', 'services: { web: { build: . } }');
  write('Dockerfile', 'FROM scratch');
  buildsEnd('succeeded');
  api.json(`GET ${PATH}/id`, { id: 'first' });
  await compose('up shop');
  expect(bodies(BUILD)).toMatchObject([{ repository: 'first/web' }]);
});

test('services with the same build share one image', async () => {
  write('compose.yaml', 'services: { a: { build: . }, b: { build: . }, c: { build: { args: [A=1] } } }');
  write('Dockerfile', 'FROM scratch');
  buildsEnd('succeeded');
  await compose('up shop');
  const images = ['a', 'a', 'c'].map((name) => ({ image: `shop/${name}@${DIGEST}` }));
  expect(bodies(DEPLOY)).toMatchObject([{ compose: { images } }]);
});

test('a service with a setting that the mesh lacks is built locally', async () => {
  write('compose.yaml', 'services: { web: { build: { context: ., network: host } } }');
  write('index.html', '');
  write('docker', `#!/bin/sh\necho "digest: ${DIGEST}"`);
  expect(await compose('up shop')).toMatchObject({
    exitCode: 0,
    stderr: expect.stringContaining('web has build.network'),
  });
});

test('a service without a Dockerfile is uploaded without local files, unless .dockerignore asks for them', async () => {
  write('compose.yaml', 'services: { web: { build: web } }');
  for (const name of ['index.html', '.env', '.env.local', '.git/config', 'node_modules/a']) write(`web/${name}`, '');
  write('web/.dockerignore', '!.env.local\n.dockerignore');
  buildsEnd('succeeded');
  await compose('up shop');
  expect(await uploaded()).toEqual({ 'index.html*': '', '.env.local*': '' });
  expect(bodies(BUILD)[0]).not.toHaveProperty('recipe.dockerfile');
  expect((await run(`build detect ${directory}/web`)).stdout).toContain('\nFROM nginx');
});

test('build DIR uploads neither ignored files nor the targets of links', async () => {
  buildsEnd('succeeded');
  write('web/.dockerignore', '.*');
  write('web/.env', 'secret');
  symlinkSync('../compose.yaml', join(directory, 'web/out'));
  const build = (flags = '') => run(`build -t shop/web:v1 ${directory}/web${flags}`);
  expect(await build()).toMatchObject({ exitCode: 2, stderr: expect.stringContaining('has no Dockerfile') });
  expect((await build(' --dockerfile out')).stderr).toContain('symbolic link');
  expect((await run('build lsit')).stderr).toContain('neither a directory nor a build command');
  write('web/Dockerfile', 'FROM scratch');
  expect(await build()).toMatchObject({ exitCode: 0, stdout: 'shop/web:v1\n' });
  expect(await uploaded()).toEqual({ 'Dockerfile*': 'FROM scratch', out: '-> ../compose.yaml' });
  expect(bodies(BUILD)).toMatchObject([{ ticket: 'ticket', repository: 'shop/web', tag: 'v1' }]);
});

test('a locally built image is deployed by digest, and build arguments stay off the command line', async () => {
  write('compose.yaml', 'services: { web: { build: { context: ., args: { TOKEN: hunter2 } } } }');
  write('Dockerfile', 'FROM scratch');
  write('docker', `#!/bin/sh\necho "$@" >>"$0.log"; echo "got $TOKEN, digest: ${DIGEST}"`);
  expect((await compose('stack deploy shop --registry h1:5443')).stderr).toContain('got hunter2');
  expect(bodies(DEPLOY)).toMatchObject([{ compose: { images: [{ image: `shop/web@${DIGEST}` }] } }]);
  const calls = readFileSync(join(directory, 'docker.log'), 'utf8');
  expect(calls).toContain('push -- h1:5443/shop/web:');
  expect(calls).not.toMatch(/hunter2|login/);

  write('docker', '#!/bin/sh\necho "$@" >>"$0.log"; [ "$1" != push ] || { echo connection refused; exit 1; }');
  expect((await compose('stack deploy shop --local-build')).stderr).toMatch(
    /cannot push.*connection refused.*docker login/s,
  );
  expect(readFileSync(join(directory, 'docker.log'), 'utf8')).toContain('--password-stdin -- 127.0.0.1:5000');
  expect(bodies(DEPLOY)).toHaveLength(1);
});

test('stack ls, show, logs and rollback work on a deployed stack', async () => {
  api.list('GET /v1/stacks', [stack]).json(`POST ${PATH}/rollback`, {}, 202, accepted);
  api.json('GET /v1/stacks/shop/apps/web/logs', { type: 'line', container: 'shop-web-0', text: 'hello' });
  expect((await run('stack ls')).stdout).toMatch(/shop +healthy +succeeded +1 +3/);
  expect((await run('stack show shop')).stdout).toMatch(/web +replicated +1\/2 +nginx +http/);
  expect((await run('stack logs shop')).stdout).toBe('shop-web-0 hello\n');
  expect((await run('stack logs shop db')).stderr).toContain('has no app db');
  api.json(`POST ${PATH}/rollback/plan`, { ...plan, deploy: 2 });
  await run('stack rollback shop --to 2');
  expect(bodies(`POST ${PATH}/rollback`)).toEqual([{ to: 2 }]);
});

test.each([
  ['up', DEPLOY],
  ['stack reset shop web replicas', DEPLOY],
  ['stack rollback shop', `POST ${PATH}/rollback`],
])('%s prints its differences, and needs --yes for a removal', async (command, route) => {
  const risks = [{ id: 'a', needsConfirmation: true, detail: 'The route a.test:80 of web is removed.' }];
  const risky = { ...plan, risks, diff: [{ app: 'web', field: 'replicas', from: '3', to: '2' }] };
  api.json(PLAN, risky).json(`POST ${PATH}/rollback/plan`, risky).json(route, {}, 202, accepted);
  const start = command === 'up' ? compose : run;
  expect(await start(command)).toMatchObject({ exitCode: 2, stderr: expect.stringMatching(/a.test:80.*--yes/s) });
  const { stdout, stderr } = await start(`${command} --yes`);
  expect(stdout + stderr).toContain('web:\n  ~ replicas: 3 -> 2');
  expect(bodies(route)).toMatchObject([{ acceptedRisks: ['a'] }]);
});

test('stack diff shows what a deploy has changed, and needs either that or another stack', async () => {
  const changes = [{ app: 'web', field: 'replicas', from: '3', to: '2' }];
  api.json(`GET ${PATH}/diff`, { changes, files: [{ path: 'compose.yaml', change: 'changed' }] });
  expect(await run('stack diff shop --deploy 2 --exit-code')).toMatchObject({
    exitCode: 1,
    stdout: 'web:\n  ~ replicas: 3 -> 2\nfile changed: compose.yaml\n',
  });
  for (const command of ['stack diff shop', 'stack diff shop other --deploy 2'])
    expect(await run(command)).toMatchObject({ exitCode: 2, stderr: expect.stringContaining('give --deploy') });
});

test('stack rm deletes volumes only after a confirmation', async () => {
  api.json('GET /v1/containers', { items: [{ app: 'web' }] });
  api.json(`DELETE ${PATH}`, {}, 202, accepted);
  expect((await run('stack rm shop --volumes')).exitCode).toBe(2);
  await run('stack rm shop');
  await run('stack rm shop --volumes --confirm shop');
  expect(api.asked(`DELETE ${PATH}`).map(({ query }) => query.get('volumes'))).toEqual([null, 'true']);
});

test('deploy -f points to stack deploy for a Compose file', async () => {
  expect((await compose('deploy shop/web')).stderr).toContain('next: shoal stack deploy NAME -f');
});
