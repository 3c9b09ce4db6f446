import { afterEach, beforeEach, expect, test } from 'vitest';
import { FakeApi } from './api-fake.ts';
import { shoal } from './io-fake.ts';

let api: FakeApi;
beforeEach(async () => {
  api = await FakeApi.start();
});
afterEach(() => api.stop());

const path = '/v1/clusters/big';
const big = { name: 'big', selector: [{ label: 'cores', op: '>=', values: ['8'] }], createdAt: '' };

test('updating a cluster keeps its selector and sends If-Match', async () => {
  api.json(`GET ${path}`, big, 200, { etag: '"7"' }).json(`PUT ${path}`, big);
  expect((await shoal(api.url, ['host', 'cluster', 'set', 'big', '--description', 'x'])).exitCode).toBe(0);
  await shoal(api.url, ['host', 'cluster', 'set', 'big', '-s', 'zone==a']);
  const asked = api.asked(`PUT ${path}`);
  expect(asked.map(({ body }) => body)).toEqual([
    { selector: big.selector, description: 'x' },
    { selector: [{ label: 'zone', op: '==', values: ['a'] }] },
  ]);
  expect(asked.map(({ headers }) => headers['if-match'])).toEqual(['"7"', '"7"']);
});

test('--all-hosts removes the selector', async () => {
  api.json(`GET ${path}`, big).json(`PUT ${path}`, big);
  await shoal(api.url, ['host', 'cluster', 'set', 'big', '--all-hosts']);
  expect(api.asked(`PUT ${path}`)[0]?.body).toEqual({ selector: [] });
  expect((await shoal(api.url, ['host', 'cluster', 'set', 'big', '--all-hosts', '-s', 'zone==a'])).exitCode).toBe(2);
});

test('a new cluster without a selector includes all hosts', async () => {
  api.json(`PUT ${path}`, big, 201);
  expect((await shoal(api.url, ['host', 'cluster', 'set', 'big'])).stderr).toContain('cluster big created');
  expect(api.asked(`PUT ${path}`)[0]?.body).toEqual({ selector: [] });
});

test('cluster show lists the hosts that placement would use', async () => {
  const host = (name: string, labels: object) => ({ name, labels });
  const hosts = [host('h1', { cores: '16' }), host('h2', { cores: '4' }), host('h3', {}), host('h4', { cores: '8' })];
  api.json(`GET ${path}`, big).list('GET /v1/hosts', hosts);
  expect((await shoal(api.url, ['host', 'cluster', 'show', 'big'])).stdout).toMatch(/hosts +2 hosts: h1 h4/);
});
