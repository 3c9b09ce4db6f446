import { beforeAll, describe, expect, it } from 'vitest';
import { type Backend, backendOf, certificate, route, useWorld, type World } from './world.ts';

let world: World;
let a: Backend;
let b: Backend;
let c: Backend;
useWorld((started) => {
  world = started;
});
beforeAll(async () => {
  [a, b, c] = await Promise.all([world.backend(), world.backend(), world.backend()]);
});

describe('names and paths', () => {
  beforeAll(() =>
    world.apply([
      route('shop', backendOf(a)),
      route('api', backendOf(b), { host: 'shop.test', pathPrefix: '/api' }),
      route('v2', backendOf(c), { host: 'shop.test', pathPrefix: '/api/v2', stripsPrefix: true }),
      route('any', backendOf(b), { host: '*.apps.test' }),
      route('one', backendOf(c), { host: 'one.apps.test', pathPrefix: '/only' }),
    ]),
  );

  it.each([
    ['shop.test/', 'a', '/'],
    ['SHOP.test.:80/x?y=%20', 'a', '/x?y=%20'],
    ['shop.test/api', 'b', '/api'],
    ['shop.test/api/a%2Fb', 'b', '/api/a%2Fb'],
    ['shop.test/apiary', 'a', '/apiary'],
    ['shop.test/%61pi//a..b/...?up=/../', 'b', '/%61pi//a..b/...?up=/../'],
    ['shop.test/api/../x', 'a', '/api/../x'],
    ['shop.test/api/v2/team%2Fshop/https://a.test', 'c', '/team%2Fshop/https://a.test'],
    ['shop.test/api/%762?q', 'c', '/?q'],
    ['shop.test/api/v2', 'c', '/'],
    ['shop.test/api/v2/a%20b%3F%0D%0A?q=1', 'c', '/a%20b%3F%0D%0A?q=1'],
    ['two.apps.test/', 'b', '/'],
    ['one.apps.test/only', 'c', '/only'],
  ] as const)('sends %s to %s as %s', async (url, name, seen) => {
    const { headers } = await world.fetch(url);
    expect(headers).toMatchObject({ 'x-backend': { a, b, c }[name].address, 'x-url': seen });
  });

  it.each([
    '/admin/../only',
    '/admin/x%2f%2E%2e%2F..%2fonly',
    '/only/..;/admin',
    '/only/..\\admin',
    '/only#/../admin',
    '//only/admin',
    '/only/%252e%252e/admin',
    '/only/.%09./admin',
  ])('refuses %s, which an app could read as a path outside its prefix', async (path) => {
    expect((await world.fetch(`one.apps.test${path}`)).status).toBe(400);
  });

  it.each(['/x/../api/v2/y', '/api/v2%2Fy'])('refuses %s, from which the prefix cannot be stripped', async (path) => {
    expect((await world.fetch(`shop.test${path}`)).status).toBe(400);
  });

  it('tells an app which prefix was stripped', async () => {
    const headers = { 'x-forwarded-prefix': '//forged.test' };
    expect(await world.seen('shop.test/api/v2/y', { headers })).toMatchObject({ 'x-forwarded-prefix': '/api/v2' });
    expect(await world.seen('shop.test/api/y', { headers })).not.toHaveProperty('x-forwarded-prefix');
  });

  it.each(['other.test', 'apps.test', 'a.b.apps.test', 'one.apps.test/other'])('has no route for %s', async (url) => {
    expect(await world.fetch(url)).toMatchObject({ status: 404, body: expect.stringContaining('no route') });
  });
});

it('gives the default route only the names that no route has', async () => {
  await world.apply([
    route('rest', backendOf(a), { isDefault: true, redirectsToHttps: true }),
    route('shop', backendOf(b), { pathPrefix: '/api' }),
  ]);
  expect(await world.tally(1, '10.1.2.3')).toEqual({ [a.address]: 1 });
  expect(await world.tally(1, 'shop.test')).toEqual({ 404: 1 });
});

it('keeps the name of a missing preview from the default route', async () => {
  const routes = [route('rest', backendOf(a), { isDefault: true }), route('shop-pr-1.apps', backendOf(b))];
  await world.apply(routes, { domain: 'apps.test' });
  expect(await world.tally(1, 'shop-pr-1.apps.test')).toEqual({ [b.address]: 1 });
  for (const label of ['shop-pr-2', 'api-shop-pr-2-0a1b2'])
    expect(await world.tally(1, `${label}.apps.test`)).toEqual({ 404: 1 });
  for (const name of ['shop.apps.test', 'shop-pr-2.other.test'])
    expect(await world.tally(1, name)).toEqual({ [a.address]: 1 });
});

it('replaces the forwarding headers that a client sends', async () => {
  await world.apply([route('shop', backendOf(a))]);
  const names = ['for', 'proto', 'host', 'port', 'prefix'].map((name) => `X-Forwarded-${name}`);
  const spellings = [...names, 'X-Real-IP', 'X-Request-Id', 'X-Shoal-User', 'Forwarded', 'Proxy'].flatMap((name) =>
    ['-', '_', '.', '~'].flatMap((mark) => [name.replaceAll('-', mark), name.replace('-', mark)]),
  );
  const forged = Object.fromEntries(
    [...spellings, 'Content_Length', 'Transfer_Encoding'].map((name) => [name, 'forged']),
  );
  expect(await world.seen('shop.test:8000', { headers: { ...forged, upgrade: 'h2c-14' } })).toEqual({
    'x-request-id': expect.stringMatching(/^[0-9a-f]{32}$/),
    host: 'shop.test:8000',
    'x-forwarded-for': '127.0.0.1',
    'x-forwarded-proto': 'http',
    'x-forwarded-host': 'shop.test:8000',
    'x-real-ip': '127.0.0.1',
  });
  expect(JSON.parse((await world.fetch('shop.test', { port: 443 })).body)['x-forwarded-proto']).toBe('https');
});

it('does not let a backend redirect a request inside nginx', async () => {
  const sly = await world.backend((_request, response) =>
    response.writeHead(200, { 'x-accel-redirect': '@grpc' }).end('own'),
  );
  await world.apply([route('sly', backendOf(sly))]);
  expect((await world.fetch('sly.test')).body).toBe('own');
});

it.each([
  ['GET http://shop.test/ HTTP/1.1', 'other.test'],
  ['GET / HTTP/1.1', 'shop.test:1@other.test'],
])('gives the app the name that chose its route, for "%s" with the host %s', async (line, host) => {
  await world.apply([route('shop', backendOf(a))]);
  const response = await world.exchange(`${line}\r\nHost: ${host}\r\nConnection: close\r\n\r\n`);
  // nginx 1.30 refuses the malformed port itself.
  expect(response).toMatch(host.includes('@') ? /"host":"shop.test"|^HTTP\/1.1 400/ : /"host":"shop.test"/);
  expect(response).not.toContain('other.test');
});

describe('the redirect to HTTPS', () => {
  const challenge = '/.well-known/acme-challenge/to-k_en';
  const statusOf = async (url: string, headers = {}) => (await world.fetch(url, { headers })).status;

  it('applies to everything but ACME challenges', async () => {
    await world.apply([route('shop', backendOf(a), { redirectsToHttps: true })]);
    expect(await world.fetch('shop.test/a?b=c')).toMatchObject({
      status: 308,
      headers: { location: 'https://shop.test/a?b=c' },
    });
    expect((await world.fetch('shop.test', { port: 443 })).status).toBe(200);
    expect(await statusOf(`shop.test${challenge}`)).toBe(200);
    expect(await statusOf(`shop.test${challenge}%3Cscript%3E`)).toBe(308);
    expect(await statusOf('shop.test', { 'x-forwarded-proto': 'https' })).toBe(308);
  });

  it('is automatic once the name has a trusted certificate, except behind a proxy that has ended TLS', async () => {
    const routes = [route('shop', backendOf(a), { autoRedirectsToHttps: true }), route('old', backendOf(a))];
    const own = certificate('shop', '*.test');
    await world.apply(routes, { certificates: [own] });
    expect(await statusOf('shop.test')).toBe(200);
    await world.apply(routes, { certificates: [{ ...own, isTrusted: true }] });
    expect(await statusOf('shop.test')).toBe(308);
    expect(await statusOf('shop.test', { 'x-forwarded-proto': 'https' })).toBe(200);
    expect(await statusOf(`shop.test${challenge}`)).toBe(200);
    expect(await statusOf('old.test')).toBe(200);
  });
});

it("answers an ACME challenge with the app's own response if it has one, and else for the mesh", async () => {
  const app = await world.backend(({ url }, response) =>
    response.end(url?.endsWith('/own') ? 'own.app-key' : '<html>'),
  );
  const locked = route('locked', backendOf(app), { policies: [{ allow: ['192.0.2.1'] }] });
  await world.apply([route('shop', backendOf(app)), route('down', backendOf()), locked], { acmeThumbprint: 'print' });
  const answer = async (name: string, token: string) =>
    (await world.fetch(`${name}/.well-known/acme-challenge/${token}`)).body;
  expect(await answer('shop.test', 'own')).toBe('own.app-key');
  expect(await answer('shop.test', 'mesh')).toBe('mesh.print');
  for (const name of ['down.test', 'locked.test', 'unknown.test']) expect(await answer(name, 'own')).toBe('own.print');
  expect(app.requests).toBe(2);
});

it("asks the app of a path or of the default route for a challenge, but not for the mesh's tokens or names", async () => {
  const path = '/.well-known/acme-challenge';
  const answering = (prefix: string) =>
    world.backend(({ url = '', headers }, response) =>
      response.end(`${url.replace(`${prefix}/`, '')}.${headers.host?.split('.')[0]}`),
    );
  const [app, stripped] = [backendOf(await answering(path)), backendOf(await answering(''))];
  const routes = [
    route('mail', app, { pathPrefix: path, redirectsToHttps: true }),
    route('locked', app, { host: 'mail.test', policies: [{ allow: ['192.0.2.1'] }] }),
    route('strip', stripped, { pathPrefix: path, stripsPrefix: true }),
    route('part', app, { pathPrefix: '/api' }),
    route('default', app, { isDefault: true }),
  ];
  const certificates = [certificate('console', 'console.test')];
  await world.apply(routes, { acmeThumbprint: 'print', acmeTokens: ['mesh'], domain: 'apps.test', certificates });
  const answer = async (name: string, token: string) => (await world.fetch(`${name}.test${path}/${token}`)).body;
  for (const name of ['mail', 'strip', 'other']) {
    expect(await answer(name, 'own')).toBe(`own.${name}`);
    expect(await answer(name, 'mesh')).toBe('mesh.print');
  }
  for (const name of ['part', 'console', 'web.apps']) expect(await answer(name, 'own')).toBe('own.print');
});

it.each([
  { limit: 1_500, size: 1_500, isChunked: false, status: 200 },
  { limit: 1_500, size: 1_501, isChunked: false, status: 413 },
  { limit: 10_240, size: 10_240, isChunked: true, status: 200 },
  { limit: 10_240, size: 10_241, isChunked: true, status: 413 },
  { limit: 1_500, size: 2_049, isChunked: true, status: 413 },
  { limit: 2 ** 20, size: 2 ** 20, isChunked: true, status: 200 },
  { limit: 0, size: 3_000_000, isChunked: false, status: 200 },
  { limit: 0, size: 3_000_000, isChunked: true, status: 200 },
])('returns $status for $size bytes with a limit of $limit (chunked: $isChunked)', async (row) => {
  await world.apply([route('up', backendOf(a), { maxBodyBytes: row.limit, pathPrefix: '/up', stripsPrefix: true })]);
  const headers: Record<string, string> = row.isChunked ? { 'transfer-encoding': 'chunked' } : {};
  const response = await world.fetch('up.test/up/up', { method: 'POST', headers, body: 'x'.repeat(row.size) });
  expect(response.status).toBe(row.status);
  if (row.status === 200) expect(response.headers).toMatchObject({ 'x-size': String(row.size), 'x-url': '/up' });
});

describe('choosing an endpoint', () => {
  const split = (stable: number, canary: number) => ({
    ...backendOf(),
    endpoints: [
      { address: a.address, weight: stable, isCanary: false },
      { address: b.address, weight: canary, isCanary: true },
    ],
  });

  it('follows the weights', async () => {
    await world.apply([route('shop', split(80, 20))]);
    const canary = (await world.tally(300, 'shop.test'))[b.address];
    // The mean is 60, and both limits are more than 5 standard deviations away.
    expect(canary).toBeGreaterThan(20);
    expect(canary).toBeLessThan(100);
  });

  it.each([
    [{}, 'a'],
    [{ 'X-Try-It': 'yes' }, 'b'],
    [{ 'X-Try-It': 'no' }, 'a'],
    [{ cookie: 'other=1; beta=anything' }, 'b'],
    [{ cookie: 'notbeta=1' }, 'a'],
  ] as const)('with a canary rule, sends %o to %s', async (headers, name) => {
    const canaryMatch = { header: { name: 'X-Try-It', value: 'yes' }, cookie: { name: 'beta' } };
    await world.apply([route('shop', { ...split(1, 0), canaryMatch })]);
    expect(await world.tally(8, 'shop.test', { headers })).toEqual({ [{ a, b }[name].address]: 8 });
  });

  it('keeps a client on one endpoint for as long as that has a weight', async () => {
    await world.apply([route('shop', split(1, 0), { stickyKey: 'key' })]);
    const [setCookie = ''] = (await world.fetch('shop.test')).headers['set-cookie'] ?? [];
    expect(setCookie).toMatch(/^shoal_\w+=[0-9a-f]{16}; Path=\/; HttpOnly; SameSite=Lax$/);
    const headers = { cookie: setCookie.replace(/;.*/, '') };

    await world.apply([route('shop', split(1, 99), { stickyKey: 'key' })]);
    expect(await world.tally(10, 'shop.test', { headers })).toEqual({ [a.address]: 10 });
    expect((await world.fetch('shop.test', { headers })).headers['set-cookie']).toBeUndefined();

    await world.apply([route('shop', split(0, 1), { stickyKey: 'key' })]);
    expect((await world.fetch('shop.test', { headers })).headers).toMatchObject({
      'x-backend': b.address,
      'set-cookie': [expect.not.stringContaining(headers.cookie)],
    });
  });
});
