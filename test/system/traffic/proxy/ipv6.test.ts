import { execFileSync } from 'node:child_process';
import https from 'node:https';
import { beforeAll, describe, expect, it } from 'vitest';
import type { ProxyRoute } from '../../../../agent/traffic/ingress/core/proxy-state.ts';
import {
  BACKEND_PORT,
  type Backend,
  backendOf,
  certificate,
  echo,
  type RequestOptions,
  route,
  useWorld,
  type World,
} from './world.ts';

const [HOST, VISITOR, OTHER] = ['2001:db8::1', '2001:db8:1::7', '2001:db8:2::7'];
const visitor: RequestOptions = { address: HOST, from: VISITOR };

let world: World;
let app: Backend;
let passthrough = { id: 'own', host: 'own.test', address: '', port: BACKEND_PORT, sendsProxyProtocol: false };
useWorld((started) => {
  world = started;
});
beforeAll(async () => {
  app = await world.backend();
  const { certPem, keyPem } = certificate('own');
  const { address } = await world.backend(undefined, https.createServer({ cert: certPem, key: keyPem }, echo));
  passthrough = { ...passthrough, address };
  // The addresses appear after the proxy has bound its ports, as they do with SLAAC.
  await world.apply([route('app', backendOf(app))]);
  for (const each of [HOST, VISITOR, OTHER])
    execFileSync('nsenter', world.namespace.enter('ip', 'address', 'add', each, 'dev', 'lo', 'nodad'));
});

describe.each([false, true])('a visitor over IPv6 (a TLS route exists: %s)', (hasTlsRoute) => {
  const serve = (overrides: Partial<ProxyRoute> = {}) =>
    world.apply([route('app', backendOf(app), overrides)], {
      certificates: [certificate('ingress', 'app.test')],
      passthroughs: hasTlsRoute ? [passthrough] : [],
    });

  it.each([80, 443])('reaches the app on port %i, which sees the address', async (port) => {
    await serve();
    const seen = await world.seen('app.test', { ...visitor, port });
    expect(seen).toMatchObject({ 'x-forwarded-for': VISITOR, 'x-real-ip': VISITOR });
  });

  it.each([80, 443])('is judged by the address lists on port %i', async (port) => {
    await serve({ policies: [{ allow: ['2001:db8:1::/48', '0.0.0.0/0'] }] });
    expect((await world.fetch('app.test', { ...visitor, port })).status).toBe(200);
    expect((await world.fetch('app.test', { ...visitor, port, from: OTHER })).status).toBe(403);
  });

  it('reaches the default route and an assigned port by address', async () => {
    await serve({ isDefault: true, listen: { port: 30_001 } });
    for (const [host, port] of [[`[${HOST}]`, 80] as const, [`[${HOST}]:30001`, 30_001] as const])
      expect(await world.seen(host, { ...visitor, port })).toMatchObject({ host });
  });

  it('is redirected to HTTPS', async () => {
    await serve({ redirectsToHttps: true });
    expect((await world.fetch('app.test/a?b', visitor)).headers.location).toBe('https://app.test/a?b');
  });
});

it('passes TLS over IPv6 through to an app that has its own certificate', async () => {
  await world.apply([], { passthroughs: [passthrough] });
  expect(await world.subjectFor('own.test', { socket: await world.namespace.connect(HOST, 443) })).toBe('own');
});
