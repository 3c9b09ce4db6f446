import { afterEach, beforeEach, expect, test } from 'vitest';
import { parseSpecFile } from '../../../agent/cli/parse/spec-file.ts';
import { isAppName } from '../../../protocol/foundation/names.ts';
import { scratchNameOf } from '../../../protocol/storage/volume-mounts.ts';
import { fakeProblem } from '../../framework/fake-problem.ts';
import { FakeApi } from './api-fake.ts';
import { shoal } from './io-fake.ts';
import { operationOf, stepOf } from './operations.ts';

let api: FakeApi;
beforeEach(async () => {
  api = await FakeApi.start();
});
afterEach(() => api.stop());

const run = (line: string) => shoal(api.url, line.split(' '));
const bodies = (route: string) => api.asked(route).map(({ body }) => body);
const PATH = '/v1/stacks/shop/volumes/data';
const CREATE = 'POST /v1/stacks/shop/volumes';
const DEPLOY = 'POST /v1/stacks/shop/apps/db/deployments';
const accepted = { location: '/v1/operations/op_1' };
const data = {
  stack: 'shop',
  name: 'data',
  sharing: 'shared',
  status: 'ready',
  hostName: 'h1',
  sizeBytes: 2 ** 30,
  users: [{ app: 'db', target: '/data', readOnly: false }],
  oldCopies: [{ hostName: 'h3', dockerName: 'old' }],
};
const move = operationOf('move of volume shop/data', [], { id: 'op_1', kind: 'volume-move' });

test('volume ls and show print the host, size, users and last backup', async () => {
  api.list('GET /v1/volumes', [data]).json(`GET ${PATH}`, data);
  expect((await run('volume ls')).stdout).toMatch(/shop\/data +ready +h1 +1(\.0)?G +db +never/);
  expect((await run('volume show shop/data')).stdout).toMatch(
    /shop\/db at \/data.*last backup +never.*old on h3, kept until you delete it/s,
  );
});

test('volume create and update send an NFS share and its settings', async () => {
  api.json(CREATE, data, 201).json(`PATCH ${PATH}`, data);
  await run('volume create shop/data --nfs [fd00::1]:/srv --nfs-option soft,nfsvers=3 --failover');
  const nfs = { server: 'fd00::1', path: '/srv', options: ['soft', 'nfsvers=3'] };
  expect(bodies(CREATE)).toEqual([{ name: 'data', nfs, failover: true }]);
  await run('volume set shop/data --no-failover');
  expect(bodies(`PATCH ${PATH}`)).toEqual([{ failover: false }]);
});

test('volume set says how backups prepare a volume, and an empty command removes it', async () => {
  api.json(`PATCH ${PATH}`, data);
  await shoal(api.url, ['volume', 'set', 'shop/data', '--backup-command', 'redis-cli save']);
  await run('volume set shop/data --backup-mode stop --backup-command=');
  expect(bodies(`PATCH ${PATH}`)).toEqual([
    { backupCommand: ['redis-cli', 'save'] },
    { backupMode: 'stop', backupCommand: [] },
  ]);
});

test('an old copy becomes a new volume, or is deleted without its volume', async () => {
  api.json(`GET ${PATH}`, { ...data, oldCopies: [{ id: 'C1', hostName: 'h3' }] });
  api.json(`POST ${PATH}/old-copies/C1/convert`, {}).json(`DELETE ${PATH}/old-copies/C1`, {});
  expect((await run('volume create shop/rescued --from-old-copy data:h3')).exitCode).toBe(0);
  expect(bodies(`POST ${PATH}/old-copies/C1/convert`)).toEqual([{ name: 'rescued' }]);
  for (const flag of ['--old-copy', '--old-copy=', '--old-copy C1'])
    expect((await run(`volume rm shop/data ${flag} --yes`)).exitCode).toBe(0);
  expect(api.asked(`DELETE ${PATH}`)).toEqual([]);
});

test('volume create fails if the host cannot adopt the Docker volume', async () => {
  const problem = { code: 'not-found', title: 'Not found', detail: 'h1 has no Docker volume pg' };
  api.json(CREATE, { ...data, operationId: 'op_1' }, 201);
  api.operation('op_1', [{ ...move, kind: 'volume-create', state: 'failed', problem }]);
  const { exitCode, stderr } = await run('volume create shop/data --host h1 --adopt pg');
  expect(exitCode).not.toBe(0);
  expect(stderr).toContain(problem.detail);
});

test.each([
  'volume show data',
  'volume create shop/data --adopt pg',
  'volume create shop/data --nfs server',
  'volume create shop/data --nfs server:/srv --host h1',
  'volume create shop/data --failover',
  'volume set shop/data',
  'volume set shop/data --backup-mode fast',
  'volume create shop/new --from-old-copy data --host h1',
  'volume import shop/data missing.tar.gz --yes',
  'volume move shop/data',
  'volume rm shop/data',
  'volume reset shop/data',
  'deploy shop/db --image db -v data:/data:shared,per-replica',
  'deploy shop/db --image db --scratch /tmp:shared',
])('%s is a usage error that changes nothing', async (line) => {
  api.json(`GET ${PATH}`, data);
  expect((await run(line)).exitCode).toBe(2);
  expect(api.seen.filter(({ method }) => method !== 'GET')).toEqual([]);
});

test('a move shows its progress in bytes, alone and in a drain', async () => {
  const copy = (state: 'running' | 'done', bytes: number) => stepOf('Copy', state, { bytes, totalBytes: 100e6 });
  const states = [copy('running', 30e6), copy('running', 31e6), copy('done', 100e6)].map((step) => ({
    ...move,
    state: step.state === 'done' ? 'succeeded' : 'running',
    steps: [step],
  }));
  const progress = 'Copy: running, 30/100 MB\nCopy: done, 100/100 MB';
  api.json(`POST ${PATH}/move`, move, 202, accepted).operation('op_1', states);
  expect((await run('volume move shop/data --to h2')).stdout).toContain(progress);
  const drains = states.map((one) =>
    operationOf('drain', [stepOf('Move', 'running', { operationIds: [move.id] })], {
      state: one.state,
      children: [one],
    }),
  );
  api.json('POST /v1/hosts/h1/drain', {}, 202, accepted).operation('op_1', drains);
  expect((await run('host drain h1 --move-volumes --wait')).stdout).toContain(progress);
  expect(bodies('POST /v1/hosts/h1/drain')).toEqual([{ moveVolumes: true }]);
  api.json('GET /v1/operations/op_1', drains[0]);
  expect((await run('op show op_1')).stdout).toContain('running  ####............ 30/100 MB');
});

test("flags and spec files declare mounts alike, and a deploy names the image's volumes", async () => {
  const spec = {
    image: 'db',
    volumes: [{ name: 'data', target: '/data', sharing: 'shared', multiWriter: true }],
    scratch: [{ name: 'var-cache', target: '/var/cache' }],
  };
  api.json(DEPLOY, {}).list('GET /v1/volumes', [data, { ...data, name: 'db_log', image: { app: 'db', path: '/log' } }]);
  const { stderr } = await run('deploy shop/db --image db -v data:/data:shared,multi-writer --scratch /var/cache');
  expect(bodies(DEPLOY)).toMatchObject([{ spec }]);
  expect(stderr).toMatch(/VOLUME \/log: .* shop\/db_log\n.*--scratch \/log/);
  const yaml = 'image: db\nvolumes:\n- data:/data:shared,multi-writer\nscratch: [/var/cache]';
  expect(await parseSpecFile(yaml, 'db.yaml', () => expect.unreachable())).toEqual({ spec });
});

test('different scratch paths get different valid names', () => {
  const paths = ['/a/b', '/a-b', '/a_b', '/.a/b', '/数据', '/缓存', `/${'a'.repeat(99)}1`, `/${'a'.repeat(99)}2`];
  expect(new Set(paths.map(scratchNameOf).filter(isAppName)).size).toBe(paths.length);
});

test.each([
  ['ps', 'The data is gone.'],
  ['status', 'The data is gone.'],
  ['app show shop/db', 'The data is gone.'],
  ['app rm shop/db --yes', 'volumes kept: shop/data'],
  ['host drain h1', 'stay on h1: shop/data'],
  ['host rm h1', 'volumes on it: shop/data'],
  ['host rm h1 --reason lost', 'volumes on it: shop/data'],
])('%s says "%s"', async (line, text) => {
  for (const name of ['containers', 'hosts', 'apps', 'operations', 'routes', 'app-addresses'])
    api.list(`GET /v1/${name}`, []);
  api
    .list('GET /v1/volumes', [{ ...data, status: 'missing', detail: 'The data is gone.' }])
    .list('GET /v1/problems', [fakeProblem({ detail: 'The data is gone.' })])
    .list('GET /v1/members', [{ hostId: 'id1', name: 'h1' }])
    .json('GET /v1', {})
    .json('GET /v1/hosts/h1', { id: 'id1', name: 'h1' })
    .json('POST /v1/hosts/h1/drain', { total: 1 }, 202, accepted)
    .json('GET /v1/stacks/shop/apps/db', { deployments: [] })
    .json('DELETE /v1/stacks/shop/apps/db', {});
  const { stdout, stderr } = await run(line);
  expect(stdout + stderr).toContain(text);
});
