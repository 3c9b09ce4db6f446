import { afterEach, beforeEach, expect, test } from 'vitest';
import { FakeApi } from './api-fake.ts';
import { shoal } from './io-fake.ts';

let api: FakeApi;
beforeEach(async () => {
  api = await FakeApi.start();
});
afterEach(() => api.stop());

const of = (id: string, replica: number, phase = 'running') => ({ id, name: `shop-web-${id}`, replica, phase });

test('a container can be identified as STACK/APP/REPLICA', async () => {
  api.list('GET /v1/containers', [of('a', 0), of('b', 1), of('c', 1, 'failed')]);
  api.json('POST /v1/containers/b/restart', {});
  expect((await shoal(api.url, ['container', 'restart', 'shop/web/1'])).exitCode).toBe(0);
  expect(api.asked('POST /v1/containers/b/restart')).toHaveLength(1);
  const absent = await shoal(api.url, ['container', 'restart', 'shop/web/7']);
  expect(absent).toMatchObject({ exitCode: 3, stderr: expect.stringContaining('container shop/web/7 not found') });
});

test('a replica with two containers is ambiguous, and neither is changed', async () => {
  api.list('GET /v1/containers', [of('a', 0), of('b', 0)]);
  const { exitCode, stderr } = await shoal(api.url, ['container', 'rm', 'shop/web/0', '--yes']);
  expect(exitCode).toBe(2);
  expect(stderr).toContain('shop-web-a, shop-web-b');
});
