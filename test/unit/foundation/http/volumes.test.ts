import { expect, test } from 'vitest';
import type { Volume } from '../../../../protocol/schemas/storage/volume.ts';
import { openApi } from '../../../framework/api-fixture.ts';
import { hostA } from '../../../framework/model-world.ts';
import { GUEST_TOKEN } from '../../../framework/platform-fake.ts';

const PATH = '/v1/stacks/shop/volumes';
const unused: Volume = {
  stack: 'blog',
  name: 'files',
  sharing: 'shared',
  status: 'unplaced',
  createdAt: '2030-01-01T00:00:00.000Z',
  users: [],
  oldCopies: [],
};
const users = [{ app: 'db', target: '/data', readOnly: false }];
const used: Volume = { ...unused, stack: 'shop', name: 'data@1', hostId: hostA, hostName: 'h1', users };

test('volumes are found by name, stack, app and host', async () => {
  const { ask, platform } = await openApi();
  platform.allVolumes.push(used, unused);
  expect((await ask({ url: '/v1/volumes' })).json().items).toEqual([unused, used]);
  for (const query of ['stack=shop', 'app=db', 'host=h1', `host=${hostA}`])
    expect((await ask({ url: `/v1/volumes?${query}` })).json().items).toEqual([used]);
  expect((await ask({ url: `${PATH}/data%401` })).json()).toEqual(used);
  expect((await ask({ url: `${PATH}/files` })).statusCode).toBe(404);
});

test.each([
  { name: '../data' },
  { name: 'data', host: 'h1', adopt: '../etc' },
  { name: 'data', nfs: { server: 'nas,suid', path: '/srv' } },
  { name: 'data', nfs: { server: 'nas', path: '/srv,suid' } },
])('the volume %j is refused', async (payload) => {
  const { ask, platform } = await openApi();
  expect((await ask({ method: 'POST', url: PATH, payload })).json().errors).toHaveLength(1);
  expect(platform.commands).toEqual([]);
});

test.each([
  ['POST', '', { name: 'data' }],
  ['PATCH', '/data', { multiWriter: true }],
  ['POST', '/data/move', { to: 'h2' }],
  ['POST', '/data/reset', {}],
  ['DELETE', '/data', {}],
] as const)('a guest may not %s volumes%s', async (method, path, payload) => {
  const { ask } = await openApi();
  const headers = { authorization: `Bearer ${GUEST_TOKEN}` };
  expect((await ask({ method, url: PATH + path, payload, headers })).statusCode).toBe(403);
});
