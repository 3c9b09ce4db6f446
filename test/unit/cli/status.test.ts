import { expect, onTestFinished, test } from 'vitest';
import { restoreStatus } from '../../../agent/data/backups/mesh-restore/core/match-containers.ts';
import { overlay } from '../../../agent/foundation/catalog/core/overlay.ts';
import { restoreRecord } from '../../../agent/workloads/apps/records.ts';
import { FakeApi } from './api-fake.ts';
import { shoal } from './io-fake.ts';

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

test('restore show says how a worker rejoins', async () => {
  const api = await FakeApi.start();
  onTestFinished(() => api.stop());
  const hosts = [
    { hostId: 'a', name: 'h2' },
    { hostId: 'b', name: 'office', worker: {} },
  ];
  const writes = [{ key: restoreRecord.key(), value: { hosts, isWaiting: true } }];
  const restore = restoreStatus(overlay({ get: () => undefined, list: () => [], listReadable: () => [] }, writes), []);
  api.json('GET /v1', {}).json('GET /v1/restore', restore);
  const { stderr } = await shoal(api.url, ['agent', 'restore', 'show']);
  expect(stderr.match(/host add --worker --name \w+/g)).toEqual(['host add --worker --name office']);
});
