import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, onTestFinished, test } from 'vitest';
import { fakeProblem } from '../../framework/fake-problem.ts';
import { FakeApi } from './api-fake.ts';
import { shoal } from './io-fake.ts';

let api: FakeApi;
beforeEach(async () => {
  api = await FakeApi.start();
});
afterEach(() => api.stop());

const run = (line: string) => shoal(api.url, line.split(' '));
const CREATE_LAN = 'network create lan -d macvlan --parent eth0 --subnet 192.168.1.0/24 --ip-range 192.168.1.192/27';
const macvlan = { parent: 'eth0', subnet: '192.168.1.0/24', range: '192.168.1.192/27' };
const shopDefault = { name: 'default', stack: 'shop', apps: ['shop/db', 'shop/web'], createdAt: '' };

test("network create takes Docker's flags", async () => {
  api.json('POST /v1/networks', {}, 201);
  await run('network create backend --internal');
  await run(CREATE_LAN);
  expect(api.asked('POST /v1/networks').map(({ body }) => body)).toEqual([
    { name: 'backend', internal: true },
    { name: 'lan', macvlan },
  ]);
});

test.each([
  'network create lan --subnet 192.168.1.0/24',
  'network create lan -d macvlan --parent eth0',
  'network rm shop/default --yes',
  'agent join --network-range 10.0.0.0/8',
  'agent init --network-range 10.0.0.0/30',
])('%s is a usage error', async (line) => {
  expect((await run(line)).exitCode).toBe(2);
});

test('an error in a macvlan field names its flag', async () => {
  const errors = [{ pointer: '/macvlan/range', detail: 'outside' }];
  api.problem('POST /v1/networks', 400, 'invalid-request', '/macvlan/range: outside', errors);
  expect((await run(CREATE_LAN)).stderr).toContain('--ip-range: outside');
});

test("a stack's default network is listed and shown as STACK/default", async () => {
  api.list('GET /v1/networks', [{ name: 'lan', macvlan, apps: [] }, shopDefault]);
  expect((await run('network ls')).stdout).toMatch(/lan +macvlan +192\.168\.1\.192\/27 +0\nshop\/default +bridge +2/);
  expect((await run('network show shop/default')).stdout).toMatch(/apps +shop\/db shop\/web/);
  expect((await run('network show default')).stderr).toContain('STACK/default');
});

test('app show tells how other containers reach the app', async () => {
  api
    .json('GET /v1/stacks/shop/apps/db', { stack: 'shop', name: 'db', deployments: [] })
    .list('GET /v1/containers', []);
  api.list('GET /v1/routes', []).list('GET /v1/app-addresses', [
    {
      stack: 'shop',
      app: 'db',
      address: '10.216.0.7',
      networks: [{ name: 'default', aliases: ['postgres'] }],
      endpoints: [{ address: '10.208.0.2' }, { address: '10.208.2.2', isCanary: true }],
    },
  ]);
  const { stdout } = await run('app show shop/db');
  expect(stdout).toMatch(/app address +10\.216\.0\.7\ndns names +db db\.shop db\.shop\.internal\n/);
  expect(stdout).toMatch(/networks +default \(as postgres\)\nendpoints +10\.208\.0\.2, 10\.208\.2\.2 \(canary\)/);
});

test('doctor fails if a controller or a network check fails', async () => {
  api.json('GET /readyz', {}).json('GET /v1', {}).list('GET /v1/hosts', []);
  api.json('GET /v1/ingress', { hosts: [] });
  api.list('GET /v1/volumes', []);
  api.json('GET /v1/checks', {
    controllers: [{ hostName: 'h2', detail: 'apps keeps failing' }],
    network: [{ ok: false, detail: 'Allow UDP port 7423 to h2' }],
  });
  expect(await run('doctor')).toMatchObject({
    exitCode: 1,
    stdout: expect.stringMatching(/FAIL apps keeps failing.*FAIL Allow UDP port 7423/s),
  });
});

test("doctor reports Docker's nftables backend on a host, but not on a client", async () => {
  const directory = mkdtempSync(join(tmpdir(), 'shoal-engine-'));
  const engine = createServer((_, response) => response.end('{"FirewallBackend":{"Driver":"nftables"}}'));
  onTestFinished(() => {
    engine.close();
    rmSync(directory, { recursive: true });
  });
  const DOCKER_HOST = join(directory, 'engine.sock');
  await once(engine.listen(DOCKER_HOST), 'listening');
  const doctor = async (env = {}) => (await shoal(api.url, ['doctor'], { env: { DOCKER_HOST, ...env } })).stdout;
  expect(await doctor({ SHOAL_NAME: 'h1' })).toContain('next: remove firewall-backend');
  expect(await doctor()).toContain('ok   local Docker');
});

test('doctor skips the checks that a team member may not run', async () => {
  api.json('GET /readyz', {}).json('GET /v1', {}).list('GET /v1/hosts', []).list('GET /v1/volumes', []);
  api.json('GET /v1/ingress', { hosts: [{ hostName: 'h1', selected: true, state: 'serving' }] });
  for (const path of ['image-storage', 'checks'])
    api.problem(`GET /v1/${path}`, 403, 'forbidden', 'Only a mesh admin may do this');
  expect((await run('doctor')).stdout).toContain('ok   ingress on h1');
});

test.each([
  [{}, true],
  [{ severity: 'info' }, false],
  [{ silencedUntil: '2030-01-01T00:00:00Z' }, false],
] as const)('doctor shows a problem with %j once, and fails for it: %s', async (fields, isFailure) => {
  api.json('GET /readyz', {}).json('GET /v1', {}).list('GET /v1/hosts', []).json('GET /v1/ingress', { hosts: [] });
  api.json('GET /v1/checks', { controllers: [{ detail: 'apps keeps failing' }], network: [] });
  api.list('GET /v1/routes', []).list('GET /v1/problems', [fakeProblem({ detail: 'apps keeps failing', ...fields })]);
  const { stdout, stderr } = await run('doctor');
  expect([stderr.includes('found 1 problem'), stdout.match(/keeps failing/g)?.length]).toEqual([isFailure, 1]);
});
