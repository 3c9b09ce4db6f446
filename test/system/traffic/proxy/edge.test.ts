import { execFile } from 'node:child_process';
import { mkdtempDisposable, writeFile } from 'node:fs/promises';
import https from 'node:https';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { promisify } from 'node:util';
import { beforeAll, describe, expect, it } from 'vitest';
import type { ProxyPassthrough, ProxyState } from '../../../../agent/traffic/ingress/core/proxy-state.ts';
import {
  BACKEND_PORT,
  type Backend,
  backendOf,
  certificate,
  echo,
  LAUNCHER,
  route,
  useWorld,
  type World,
} from './world.ts';

// What is in front of the HTTP routes: load balancers, and TLS pass-through.

let world: World;
let app: Backend;
useWorld((started) => {
  world = started;
});
beforeAll(async () => {
  app = await world.backend();
});

const BALANCER = '127.0.8.1';
const behindBalancer = { trustedProxies: ['127.0.8.0/24'], proxyProtocolPorts: { http: 8_081, https: 8_443 } };
const PROXY_LINE = 'PROXY TCP4 198.51.100.7 127.0.0.1 4711 443\r\n';
const get = (host: string) => `GET / HTTP/1.0\r\nHost: ${host}\r\n\r\n`;

/** Sends a request over TLS to the port for the PROXY protocol, and returns the response. */
async function overProxiedTls(name: string, from: string): Promise<string> {
  const socket = await world.namespace.connect('127.0.0.1', behindBalancer.proxyProtocolPorts.https, from);
  await new Promise((resolve) => socket.write(PROXY_LINE, resolve));
  const secure = await world.connectTls(name, { socket });
  secure.write(get(name));
  return text(secure);
}

describe('behind a load balancer', () => {
  beforeAll(() =>
    world.apply(
      [route('app', backendOf(app), { redirectsToHttps: true }), route('plain', backendOf(app))],
      behindBalancer,
    ),
  );
  const headers = {
    'x-forwarded-for': '198.51.100.7',
    'x-forwarded-proto': 'https',
    'x-request-id': 'edge-1',
    'x-forwarded-host': 'forged',
  };

  it("keeps the client's address, scheme and request id, and does not redirect in a loop", async () => {
    expect(await world.seen('app.test', { from: BALANCER, headers })).toMatchObject({
      ...headers,
      'x-real-ip': '198.51.100.7',
      'x-forwarded-host': 'app.test',
    });
    expect((await world.fetch('app.test', { from: BALANCER, headers: { 'x-forwarded-proto': 'http' } })).status).toBe(
      308,
    );
  });

  it('believes no other peer', async () => {
    const seen = await world.seen('plain.test', { headers });
    expect(seen).toMatchObject({ 'x-forwarded-for': '127.0.0.1', 'x-forwarded-proto': 'http' });
    expect(seen['x-request-id']).not.toBe('edge-1');
  });

  it('accepts the PROXY protocol from it, on its own ports only', async () => {
    const { http: port } = behindBalancer.proxyProtocolPorts;
    expect(await world.exchange(PROXY_LINE + get('plain.test'), { port, from: BALANCER })).toContain(
      '"x-forwarded-for":"198.51.100.7"',
    );
    expect(await overProxiedTls('app.test', BALANCER)).toMatch(
      /"x-forwarded-for":"198.51.100.7","x-forwarded-proto":"https"/,
    );
    expect(await world.exchange(PROXY_LINE + get('plain.test'), { port })).toBe('');
    expect(await world.exchange(PROXY_LINE + get('plain.test'), { from: BALANCER })).toMatch(/^HTTP\/1.1 400/);
  });
});

describe('TLS pass-through', () => {
  let passthrough: ProxyPassthrough;
  const own = certificate('own');
  const apply = (passthroughs: ProxyPassthrough[], rest: Partial<ProxyState> = {}) =>
    world.apply(
      ['app', 'own', 'exact.any'].map((name) => route(name, backendOf(app))),
      {
        passthroughs,
        certificates: [certificate('ingress', '*.test', '*.any.test')],
        ...rest,
      },
    );
  beforeAll(async () => {
    const { address } = await world.backend(
      undefined,
      https.createServer({ cert: own.certPem, key: own.keyPem }, echo),
    );
    passthrough = { id: 'own', host: 'own.test', address, port: BACKEND_PORT, sendsProxyProtocol: false };
  });

  it("sends a name to the app's own certificate, while other routes keep the client's address", async () => {
    await apply([passthrough, { ...passthrough, host: '*.any.test' }, { ...passthrough, host: 'default' }]);
    for (const name of ['own.test', 'OWN.test', 'x.any.test', 'default'])
      expect(await world.subjectFor(name)).toBe('own');
    for (const name of ['app.test', 'exact.any.test']) expect(await world.subjectFor(name)).toBe('ingress');
    for (const name of ['a.b.any.test', '']) expect(await world.subjectFor(name)).toMatch(/placeholder/);
    expect(await world.seen('own.test', { port: 443 })).not.toHaveProperty('x-forwarded-for');
    expect(await world.seen('app.test', { port: 443, from: '127.0.9.1' })).toMatchObject({
      'x-forwarded-for': '127.0.9.1',
      'x-forwarded-proto': 'https',
    });
  });

  it('leaves port 80 and its ACME challenges to the app, and refuses the name on a connection for another', async () => {
    await apply([passthrough], { acmeThumbprint: 'print' });
    expect((await world.fetch('own.test/.well-known/acme-challenge/token')).headers['x-backend']).toBe(app.address);
    expect((await world.fetch('app.test', { port: 443, headers: { host: 'own.test' } })).status).toBe(421);
  });

  it('lets an app that is not ready answer ACME challenges, and nothing else', async () => {
    const { address } = await world.backend((_, response) => void response.end('token.key'));
    await world.apply([route('own', backendOf())], { passthroughs: [{ ...passthrough, address }] });
    expect(await world.fetch('own.test/.well-known/acme-challenge/token')).toMatchObject({
      status: 200,
      body: 'token.key',
    });
    for (const path of ['', '.well-known/acme-challenge/other'])
      expect((await world.fetch(`own.test/${path}`)).status).toBe(503);
  });

  it('works behind the PROXY protocol, and can send it to the app', async () => {
    let line = '';
    const listener = createServer((socket) =>
      socket.once('data', (data) => {
        line = String(data);
        socket.destroy();
      }),
    );
    const { address } = await world.backend(undefined, listener);
    await apply(
      [passthrough, { ...passthrough, host: 'told.test', address, sendsProxyProtocol: true }],
      behindBalancer,
    );
    expect(await overProxiedTls('own.test', BALANCER)).toMatch(/^HTTP\/1.1 200/);
    expect(await overProxiedTls('app.test', BALANCER)).toContain('"x-forwarded-for":"198.51.100.7"');
    await expect(overProxiedTls('told.test', BALANCER)).rejects.toThrow();
    expect(line).toMatch(/^PROXY TCP4 198\.51\.100\.7 /);
    for (const name of ['own.test', 'app.test']) await expect(overProxiedTls(name, '127.0.0.1')).rejects.toThrow();
  });

  it('fails no HTTPS request of other routes while the last one is added and removed', async () => {
    await apply([]);
    let isRunning = true;
    const statuses = new Set<number | string>();
    const clients = Array.from({ length: 4 }, async () => {
      while (isRunning) statuses.add(await world.fetch('app.test', { port: 443 }).then(({ status }) => status, String));
    });
    for (const passthroughs of [[passthrough], [], [passthrough], []]) await apply(passthroughs);
    isRunning = false;
    await Promise.all(clients);
    expect([...statuses]).toEqual([200]);
  });

  it('closes the connection while the app has no address, survives a restart, and can be removed', async () => {
    const { address: _, ...unassigned } = passthrough;
    await apply([passthrough, { ...unassigned, host: 'new.test' }]);
    await expect(world.subjectFor('new.test')).rejects.toThrow();
    await world.killMaster();
    await world.start();
    expect(await world.subjectFor('own.test')).toBe('own');
    await world.apply([route('own', backendOf(app))]);
    expect(await world.seen('own.test', { port: 443 })).toHaveProperty('x-forwarded-for');
  });
});

it('has a health URL for every name, which fails during a drain and a shutdown', async () => {
  const health = async () => (await world.fetch('10.1.2.3/.well-known/shoal/health')).status;
  await world.apply([route('rest', backendOf(), { isDefault: true, policies: [{ allow: ['192.0.2.1'] }] })]);
  expect(await health()).toBe(200);
  await world.apply([], { isDraining: true });
  expect(await health()).toBe(503);
  await world.apply([]);

  await using programs = await mkdtempDisposable(join(tmpdir(), 'shoal-programs-'));
  await writeFile(join(programs.path, 'systemctl'), '#!/bin/sh\necho "$SYSTEM_STATE"\n', { mode: 0o755 });
  await writeFile(join(programs.path, 'sleep'), '#!/bin/sh\necho waiting\n', { mode: 0o755 });
  const env = { PATH: `${programs.path}:${process.env.PATH}`, SHOAL_INGRESS_DIR: world.directory };
  const leave = async (SYSTEM_STATE: string) =>
    (await promisify(execFile)(LAUNCHER, ['leave'], { env: { ...env, SYSTEM_STATE } })).stdout;
  expect([await leave('running'), await health()]).toEqual(['', 200]);
  expect([await leave('stopping'), await health()]).toEqual(['waiting\n', 503]);
});
