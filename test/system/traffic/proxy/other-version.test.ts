import { once } from 'node:events';
import type { RequestListener } from 'node:http';
import { text } from 'node:stream/consumers';
import { expect, it } from 'vitest';
import type { ProxyBackend, ProxyRoute } from '../../../../agent/traffic/ingress/core/proxy-state.ts';
import { waitFor } from '../../../framework/wait.ts';
import { BACKEND_PORT, type Backend, NEVER, route, useWorld, type World } from './world.ts';

const REFUSING = { address: '127.0.2.1' };

let world: World;
useWorld((started) => {
  world = started;
});

/** A version of a site, which has only its own stylesheet. */
const site =
  (version: number): RequestListener =>
  (request, response) => {
    const isFound = request.url === '/' || request.url === `/app-${version}.css`;
    response.writeHead(isFound ? 200 : 404, { 'content-type': 'text/css', 'x-version': version, 'x-page': 'own' });
    response.end((isFound ? 'found' : 'missing').repeat(100));
  };

const versions = () => Promise.all([world.backend(site(1)), world.backend(site(2))]);

/** The first replica gets all first attempts. */
const mixed = (first: Pick<Backend, 'address'>, other: Pick<Backend, 'address'>): ProxyBackend => ({
  port: BACKEND_PORT,
  endpoints: [
    { address: first.address, weight: 1e12, version: 1, isCanary: false, container: 'old' },
    { address: other.address, weight: 1, version: 2, isCanary: false, container: 'new' },
  ],
  mixedVersions: { leaving: [] },
});

const MISSING = { status: 404, body: 'missing'.repeat(100), headers: { 'x-page': 'own' } };

it.each<[string, Partial<ProxyRoute>, string]>([
  ['a plain route', {}, ''],
  ['a route that strips its prefix', { pathPrefix: '/shop', stripsPrefix: true }, '/shop'],
  ['a patient route with a body limit', { timeoutMs: 3_600_000, maxBodyBytes: 4_096 }, ''],
])('tries a GET or HEAD once on the other version, on %s', async (_name, options, prefix) => {
  const [old, next] = await versions();
  await world.apply([route('shop', mixed(old, next), options)]);
  const url = `shop.test${prefix}/app-2.css`;
  expect(await world.fetch(url)).toMatchObject({ status: 200, body: 'found'.repeat(100) });
  expect(await world.fetch(url, { method: 'HEAD' })).toMatchObject({ status: 200, body: '' });
  const stream = (await world.connectHttp2('shop.test')).request({ ':path': `${prefix}/app-2.css` });
  expect(await text(stream)).toBe('found'.repeat(100));
  expect(await world.fetch(`shop.test${prefix}/gone`)).toMatchObject(MISSING);
  expect([old.requests, next.requests]).toEqual([4, 4]);
});

it('does not try other methods, upgrades or successes again, nor anything outside a rolling update', async () => {
  const [old, next] = await versions();
  const { mixedVersions: _, ...canary } = mixed(old, next);
  await world.apply([route('shop', mixed(old, next)), route('canary', canary)]);
  for (const method of ['POST', 'PUT', 'DELETE', 'OPTIONS'])
    expect(await world.fetch('shop.test/app-2.css', { method })).toMatchObject(MISSING);
  const headers = { connection: 'upgrade', upgrade: 'websocket' };
  expect(await world.fetch('shop.test/app-2.css', { headers })).toMatchObject(MISSING);
  expect(await world.fetch('shop.test/app-1.css')).toMatchObject({ status: 200 });
  expect(await world.fetch('canary.test/app-2.css')).toMatchObject(MISSING);
  expect([old.requests, next.requests]).toEqual([7, 0]);
});

it('returns the 404 of the first replica if the other refuses, hangs or closes, and then leaves it alone', async () => {
  const [old, hanging, closing] = await Promise.all([
    world.backend(site(1)),
    world.backend(() => {}),
    world.backend((request) => request.socket.destroy()),
  ]);
  await world.apply([
    route('refuses', mixed(old, REFUSING), { breaker: { failures: 1, openMs: 3_600_000 } }),
    route('hangs', mixed(old, hanging), { timeoutMs: 2_000 }),
    route('closes', mixed(old, closing), { policies: [{ path: '/', compress: true }] }),
  ]);
  for (const name of ['refuses', 'hangs', 'closes'])
    expect(await world.fetch(`${name}.test/gone`)).toMatchObject(MISSING);
  expect(await world.fetch('closes.test/gone', { method: 'HEAD' })).toMatchObject({ ...MISSING, body: '' });
  const compressed = await world.fetch('closes.test/gone', { headers: { 'accept-encoding': 'gzip' } });
  expect(compressed).toMatchObject({ status: 404, headers: { 'content-encoding': 'gzip' } });

  old.requests = 0;
  expect(await world.fetch('refuses.test/gone')).toMatchObject(MISSING);
  expect(old.requests).toBe(1);
  const addresses = [old, hanging, closing, REFUSING].map(({ address }) => address);
  await waitFor('no request in flight', async () => (await world.proxy.countRequests(addresses, NEVER)) === 0);
});

it('still replaces a replica that fails, and reports the failures of all', async () => {
  const [next, hanging, early] = await Promise.all([
    world.backend(site(2)),
    world.backend(() => {}),
    world.backend((_request, response) =>
      response.writeEarlyHints({ link: '</a>; rel=preload' }, () => response.end()),
    ),
  ]);
  await world.apply([
    route('one', mixed(REFUSING, next)),
    route('all', mixed(REFUSING, { address: '127.0.2.2' })),
    route('slow', mixed(hanging, hanging), { timeoutMs: 100 }),
    route('early', mixed(early, next)),
  ]);
  expect(await world.fetch('one.test/app-2.css')).toMatchObject({ status: 200 });
  expect(await world.fetch('one.test/gone')).toMatchObject(MISSING);
  expect(await world.fetch('all.test')).toMatchObject({ status: 502 });
  expect(await world.fetch('slow.test')).toMatchObject({ status: 504 });
  // nginx 1.29 and later skip the 103.
  expect([200, 502]).toContain((await world.fetch('early.test')).status);
  expect((await world.proxy.stats(NEVER)).routes).toMatchObject([
    { id: 'one', requests: 2, errors: 0 },
    { id: 'all', requests: 1, failures: { refused: 1 } },
    { id: 'slow', requests: 1, failures: { timeout: 1 } },
    { id: 'early', requests: 1 },
  ]);
});

it('applies policies once, counts and logs one request, and keeps the sticky cookie and the breaker', async () => {
  const [[old, next], auth] = await Promise.all([versions(), world.backend()]);
  const backend = { port: BACKEND_PORT, endpoints: [{ address: auth.address, weight: 1, isCanary: false }] };
  const options: Partial<ProxyRoute> = {
    stickyKey: 'key',
    accessLog: 'on',
    breaker: { failures: 1, openMs: 3_600_000, statuses: ['404'] },
    policies: [{ path: '/', forwardAuth: { backend, path: '/', copyHeaders: [] } }],
  };
  await world.apply([route('once', mixed(old, next), options)]);
  const [cookie] = (await world.fetch('once.test')).headers['set-cookie'] ?? [];
  const headers = { cookie: cookie?.replace(/;.*/, '') ?? '' };
  expect((await world.fetch('once.test/app-2.css')).headers).toMatchObject({
    'set-cookie': [cookie],
    'x-version': '2',
  });
  expect((await world.fetch('once.test/app-2.css', { headers })).headers['set-cookie']).toBeUndefined();
  expect(await world.proxy.stats(NEVER)).toMatchObject({ routes: [{ requests: 3, errors: 0 }], breakers: [] });
  next.kill();
  expect(await world.fetch('once.test/app-2.css', { headers })).toMatchObject(MISSING);
  expect(auth.requests).toBe(4);

  const lines: string[] = [];
  await waitFor('the access log', async () => {
    for (const batch of (await world.proxy.takeAccessLog(NEVER)).batches)
      lines.push(...Buffer.from(batch.lines).toString().split('\n').filter(Boolean));
    return lines.length >= 4;
  });
  const logged = lines.map((line) => line.split('\t')).map((fields) => `${fields[8]} ${fields[11]}`);
  expect(logged.sort()).toEqual(['200 new', '200 new', '200 old', '404 old']);
});

it('streams the response of the other version', async () => {
  const old = await world.backend(site(1));
  const next = await world.backend((_request, response) => void response.write('first'));
  await world.apply([route('shop', mixed(old, next))]);
  const request = await world.open('shop.test/events');
  const [response] = await once(request.end(), 'response');
  expect(String(await once(response, 'data'))).toBe('first');
  request.destroy();
});

it('asks the replica that has left last, but only for a moment', async () => {
  const [old, next] = await versions();
  const endpoints = [{ address: next.address, weight: 1, version: 2, isCanary: false }];
  let count = 0;
  // A busy machine can miss that moment, so each attempt has a replica that has just left.
  await waitFor('a response of the old version', async () => {
    const leaving = [REFUSING, old].map(({ address }) => ({ address, version: 1, container: `left-${count++}` }));
    await world.apply([route('shop', { port: BACKEND_PORT, endpoints, mixedVersions: { leaving } })]);
    return (await world.fetch('shop.test/app-1.css')).status === 200;
  });
  await waitFor(
    'the old version to get no more',
    async () => (await world.fetch('shop.test/app-1.css')).status === 404,
  );
  [old.requests, next.requests] = [0, 0];
  expect(await world.fetch('shop.test/app-1.css')).toMatchObject(MISSING);
  expect([old.requests, next.requests]).toEqual([0, 1]);
});
