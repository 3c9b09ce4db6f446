import { expect, onTestFinished, test } from 'vitest';
import { FakeApi } from './api-fake.ts';
import { shoal } from './io-fake.ts';

test('status warns while two replicas on live hosts claim one role', async () => {
  const api = await FakeApi.start();
  onTestFinished(() => api.stop());
  const claim = (name: string, hostStatus: string, isOutranked: boolean) => ({
    group: 'shop',
    app: 'db',
    name,
    hostStatus,
    phase: 'running',
    roles: [{ name: 'primary', sinceMs: 1, isOutranked }],
  });
  for (const name of ['hosts', 'apps', 'operations', 'routes', 'volumes', 'services']) api.list(`GET /v1/${name}`, []);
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
  const service = (app: string, endpoints: object[], holders: object[]) => ({
    group: 'shop',
    app,
    endpoints,
    roles: [{ name: 'primary', endpoints: holders }],
  });
  for (const name of ['hosts', 'apps', 'operations', 'routes', 'volumes', 'containers'])
    api.list(`GET /v1/${name}`, []);
  api
    .json('GET /v1', {})
    .list('GET /v1/services', [service('db', [{}], []), service('held', [{}], [{}]), service('stopped', [], [])]);
  const { stdout } = await shoal(api.url, ['status']);
  expect(stdout.match(/degraded +No replica of \S+/g)).toEqual([expect.stringContaining('shop/db')]);
});
