import { expect, onTestFinished, test } from 'vitest';
import { restoreStatus } from '../../../agent/data/backups/core/adoption.ts';
import { overlay } from '../../../agent/foundation/catalog/core/overlay.ts';
import { restoreRecord } from '../../../agent/workloads/apps/records.ts';
import { FakeApi } from './api-fake.ts';
import { shoal } from './io-fake.ts';

test('status warns while two replicas on live hosts claim one role', async () => {
  const api = await FakeApi.start();
  onTestFinished(() => api.stop());
  const claim = (name: string, hostStatus: string, isOutranked: boolean) => ({
    stack: 'shop',
    app: 'db',
    name,
    hostStatus,
    phase: 'running',
    roles: [{ name: 'primary', sinceMs: 1, isOutranked }],
  });
  for (const name of ['hosts', 'apps', 'operations', 'routes', 'volumes', 'app-addresses'])
    api.list(`GET /v1/${name}`, []);
  api
    .json('GET /v1', {})
    .list('GET /v1/containers', [
      claim('db-0', 'alive', false),
      claim('db-1', 'alive', true),
      claim('db-2', 'dead', true),
    ]);
  const { stdout } = await shoal(api.url, ['status']);
  expect(stdout.match(/\S+ claims the role primary/g)).toEqual(['db-1 claims the role primary']);
  expect(JSON.parse((await shoal(api.url, ['status', '--json'])).stdout).roleConflicts).toHaveLength(1);
});

test('status shows a running app as degraded while no replica has one of its roles', async () => {
  const api = await FakeApi.start();
  onTestFinished(() => api.stop());
  const app = (app: string, endpoints: object[], holders: object[]) => ({
    stack: 'shop',
    app,
    endpoints,
    roles: [{ name: 'primary', endpoints: holders }],
  });
  for (const name of ['hosts', 'apps', 'operations', 'routes', 'volumes', 'containers'])
    api.list(`GET /v1/${name}`, []);
  api
    .json('GET /v1', {})
    .list('GET /v1/app-addresses', [app('db', [{}], []), app('held', [{}], [{}]), app('stopped', [], [])]);
  const { stdout } = await shoal(api.url, ['status']);
  expect(stdout.match(/degraded +No replica of \S+/g)).toEqual([expect.stringContaining('shop/db')]);
});

test('status adds the alerts that it does not show in another way, and notify alerts lists all', async () => {
  const api = await FakeApi.start();
  onTestFinished(() => api.stop());
  for (const name of ['hosts', 'apps', 'operations', 'routes', 'volumes', 'containers', 'app-addresses'])
    api.list(`GET /v1/${name}`, []);
  const kinds = ['disk.full', 'host.memory', 'standby.stale'];
  api.json('GET /v1', {}).list(
    'GET /v1/alerts',
    kinds.map((kind) => ({ id: kind, kind, message: `<${kind}>` })),
  );
  const shown = async (...args: string[]) => (await shoal(api.url, args)).stdout.match(/(?<=<)[\w.]+(?=>)/g);
  expect(await shown('status')).toEqual(['disk.full', 'host.memory']);
  expect(await shown('notify', 'alerts')).toEqual(kinds);
});

test('app set --alert keeps the other thresholds, and refuses a wrong one', async () => {
  const api = await FakeApi.start();
  onTestFinished(() => api.stop());
  const path = '/v1/stacks/shop/apps/web';
  api.json(`GET ${path}`, { alerts: { down: 'off', crashes: 5 } }).json(`PUT ${path}`, {});
  const set = (...values: string[]) =>
    shoal(api.url, ['app', 'set', 'shop/web', ...values.flatMap((value) => ['--alert', value])]);
  expect((await set('crashes=0')).stderr).toContain('crashes must be one of: 1-20, off, default');
  await set('down=default', 'errorPercent=10%');
  expect(api.asked(`PUT ${path}`).map(({ body }) => body)).toEqual([{ alerts: { crashes: 5, errorPercent: 10 } }]);
});

test('status says that a restored mesh waits for old hosts, and restore show says how a worker rejoins', async () => {
  const api = await FakeApi.start();
  onTestFinished(() => api.stop());
  for (const name of ['hosts', 'apps', 'operations', 'routes', 'volumes', 'containers', 'app-addresses'])
    api.list(`GET /v1/${name}`, []);
  const hosts = [
    { hostId: 'a', name: 'h2' },
    { hostId: 'b', name: 'office', worker: {} },
  ];
  const writes = [{ key: restoreRecord.key(), value: { hosts, isWaiting: true } }];
  const restore = restoreStatus(overlay({ get: () => undefined, list: () => [] }, writes), []);
  api.json('GET /v1', {}).json('GET /v1/restore', restore);
  expect((await shoal(api.url, ['status'])).stdout).toContain('nothing is scheduled until h2, office rejoin');
  const { stderr } = await shoal(api.url, ['backup', 'restore', 'show']);
  expect(stderr.match(/host add --worker --name \w+/g)).toEqual(['host add --worker --name office']);
});
