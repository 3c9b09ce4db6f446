import { afterEach, beforeEach, expect, it } from 'vitest';
import { newApiToken } from '../../../../agent/foundation/access/api-token.ts';
import { ownerRecords } from '../../../../agent/foundation/access/records.ts';
import type { Actor } from '../../../../agent/foundation/catalog/core/permission.ts';
import { namespaceRecords } from '../../../../agent/images/registry/records.ts';
import { RegistryGate } from '../../../../agent/images/registry/registry-gate.ts';
import { ShoalError } from '../../../../protocol/errors.ts';
import { verbatim } from '../../../../protocol/messages/message.ts';
import { jsonOf, newImage, OCI_MANIFEST, RegistryClient, randomBlob } from './client.ts';
import { type MemoryWorld, memoryWorld } from './world.ts';

const records = new Map<string, unknown>([
  [ownerRecords.key('namespace', 'red'), { team: 'red' }],
  [ownerRecords.key('namespace', 'open'), { team: 'red' }],
  [ownerRecords.key('namespace', 'blue'), { team: 'blue' }],
  [namespaceRecords.key('open'), { isPublic: true }],
]);

let world: MemoryWorld;
/** By token. */
let actors: Map<string, Actor>;
let signIns: number;

const as = (token?: string) => new RegistryClient(world.baseUrl, token ? { Authorization: `Bearer ${token}` } : {});
const logIn = (password: string) =>
  as().ask('GET', '/v2/_token', { headers: { Authorization: `Basic ${btoa(`ann:${password}`)}` } });

async function signIn(_user: string, password: string): Promise<string> {
  signIns++;
  if (signIns > 2) throw new ShoalError('rate-limited', verbatim('Wait.'));
  if (password !== 'right:one') throw new ShoalError('unauthenticated', verbatim('Wrong.'));
  return 'red-guest';
}

beforeEach(async () => {
  world = await memoryWorld();
  for (const name of ['red/app', 'open/app']) await as().pushManifest(name, '1', await newImage(as(), name));
  signIns = 0;
  actors = new Map((['admin', 'guest'] as const).map((role) => [`mesh-${role}`, { id: role, role }]));
  for (const team of ['red', 'blue'])
    for (const role of ['admin', 'developer', 'guest'] as const)
      actors.set(`${team}-${role}`, { id: role, role: 'member', teams: [{ team, role }] });
  world.backend.gate = new RegistryGate({
    records: { get: <T>(key: string) => records.get(key) as T | undefined, list: () => [], listReadable: () => [] },
    accounts: { actorOf: (token) => actors.get(token), signIn, isPasswordEnough: () => true, acquire: async () => {} },
  });
});
afterEach(() => world.dispose());

it.each([
  [undefined, 'red', [401, 401, 401]],
  [undefined, 'open', [200, 401, 401]],
  ['forged', 'open', [401, 401, 401]],
  ['blue-admin', 'red', [404, 403, 403]],
  ['blue-admin', 'open', [200, 403, 403]],
  ['engine', 'red', [200, 403, 403]],
  ['mesh-guest', 'red', [200, 403, 403]],
  ['red-guest', 'red', [200, 403, 403]],
  ['red-developer', 'red', [200, 202, 403]],
  ['red-admin', 'red', [200, 202, 202]],
])('%s pulls, pushes and deletes in namespace %s with %j', async (token, namespace, statuses) => {
  const client = as(token === 'engine' ? world.backend.gate?.engineToken : token);
  const statusOf = async (method: string, path: string) =>
    (await client.ask(method, `/v2/${namespace}/app/${path}`)).status;
  expect([
    await statusOf('GET', 'manifests/1'),
    await statusOf('POST', 'blobs/uploads/'),
    await statusOf('DELETE', 'manifests/1'),
  ]).toEqual(statuses);
});

it('a mount needs permission to pull from its source', async () => {
  for (const [from, status] of [
    ['red/app', 202],
    ['open/app', 201],
  ] as const) {
    const digest = await as('red-admin').pushBlob(from, randomBlob());
    const reply = await as('blue-admin').ask('POST', `/v2/blue/app/blobs/uploads/?mount=${digest}&from=${from}`);
    expect(reply.status).toBe(status);
  }
});

it("an upstream name leads to the client's own cache", async () => {
  for (const cache of ['', 'red.team.shoal/', 'anonymous.shoal/'])
    world.backend.addUpstream(`${cache}docker.io/a/b`, '1', OCI_MANIFEST, Buffer.from(JSON.stringify({ cache })));
  const read = async (client: RegistryClient, name: string, query = '') => {
    const reply = await client.ask('GET', `/v2/${name}/manifests/1${query}`);
    return Object(jsonOf(reply)).cache ?? reply.status;
  };
  expect(await read(as('mesh-admin'), 'docker.io/a/b')).toBe('');
  expect(await read(as('red-guest'), 'docker.io/a/b')).toBe('red.team.shoal/');
  expect(await read(as('mesh-guest'), 'docker.io/a/b')).toBe('anonymous.shoal/');
  for (const token of ['blue-admin', 'mesh-guest'])
    expect(await read(as(token), 'red.team.shoal/docker.io/a/b')).toBe(404);
  expect(await read(as(), 'docker.io/a/b')).toBe(401);
  expect(await read(as(), 'a/b', '?ns=docker.io')).toBe('anonymous.shoal/');
  expect(await read(as(), 'docker.io/a/b', '?ns=red.team.shoal')).toBe(401);
  const port = await world.listen({ role: 'hub-mirror' });
  const mirror = new RegistryClient(`http://127.0.0.1:${port}`, { Authorization: 'Bearer mesh-admin' });
  expect(await read(mirror, 'a/b')).toBe('anonymous.shoal/');
});

it('a password starts one session, which stops working when it is revoked', async () => {
  expect((await as().ask('GET', '/v2/')).headers['www-authenticate']).toContain(`"${world.baseUrl}/v2/_token"`);
  const [reply] = await Promise.all([logIn('right:one'), logIn('right:one'), logIn(newApiToken().token)]);
  expect(signIns).toBe(1);
  const { token } = Object(jsonOf(reply));
  expect((await as(token).ask('GET', '/v2/')).status).toBe(200);
  actors.delete(token);
  expect((await as(token).ask('GET', '/v2/')).status).toBe(401);
});

it('a reused session does not let guesses bypass the rate limit', async () => {
  const statuses = [];
  for (const password of ['right:one', 'guess', 'right:one']) statuses.push((await logIn(password)).status);
  expect(statuses).toEqual([200, 401, 429]);
});

it.each([{ Host: 'evil.test:5000' }, { Host: '127.0.0.1.evil.test' }, { Origin: 'http://evil.test' }])(
  'a request with %j is refused',
  async (headers) => {
    expect((await as('mesh-admin').ask('GET', '/v2/', { headers })).status).toBe(403);
  },
);
