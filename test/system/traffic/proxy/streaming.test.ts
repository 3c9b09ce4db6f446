import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import http from 'node:http';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { describe, expect, it, onTestFinished } from 'vitest';
import { waitFor } from '../../../framework/wait.ts';
import { backendOf, echo, NEVER, route, useWorld, type World } from './world.ts';

let world: World;
useWorld((started) => {
  world = started;
});

const MIB = 2 ** 20;

it('gives the app each part of an upload before the next is sent', async () => {
  const parts: string[] = [];
  const app = await world.backend((request, response) =>
    request.on('data', (part) => parts.push(String(part))).on('end', () => response.end()),
  );
  await world.apply([route('app', backendOf(app))]);
  const request = await world.open('app.test', { method: 'POST' });
  for (const part of ['one', 'two']) {
    request.write(part);
    await waitFor(`the part "${part}"`, () => parts.includes(part));
  }
  await once(request.end(), 'response');
});

it('streams an upload of 5 GB, without holding it in memory or on disk', {
  tags: 'long',
  timeout: 600_000,
}, async () => {
  await world.apply([route('app', backendOf(await world.backend()))]);
  const [block, blocks] = [Buffer.alloc(MIB), 5 * 1_024];
  const request = await world.open('app.test', { method: 'PUT', headers: { 'content-length': String(blocks * MIB) } });
  const [[response]] = await Promise.all([
    once(request, 'response'),
    pipeline(Readable.from(Array(blocks).fill(block)), request),
  ]);
  expect(response.headers['x-size']).toBe(String(blocks * MIB));
  for (const pid of world.workerPids()) {
    expect(Number(/VmHWM:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1])).toBeLessThan(100 * 1_024);
    expect(Number(/^write_bytes: (\d+)/m.exec(readFileSync(`/proc/${pid}/io`, 'utf8'))?.[1])).toBeLessThan(MIB);
  }
});

it('lets an HTTP/2 upload send 256 KiB in each round trip', async () => {
  await world.apply([route('app', backendOf(await world.backend()))]);
  const socket = await world.connectTls('app.test', { ALPNProtocols: ['h2'] });
  onTestFinished(() => void socket.destroy());
  let received = '';
  socket.setEncoding('hex').on('data', (hex) => {
    received += hex;
  });
  // Node.js does not show a stream's window. These are the frames of RFC 9113 for the start of `POST https://app.test/`.
  const [settings, headers] = ['000000040000000000', '00000d0104000000018387840108'];
  socket.write('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n');
  socket.write(settings + headers + Buffer.from('app.test').toString('hex'), 'hex');
  const increment = await waitFor('a WINDOW_UPDATE', () => /000004080000000001(.{8})/.exec(received)?.[1]);
  expect(64 * 1_024 + Number.parseInt(increment, 16)).toBe(256 * 1_024);
});

it('answers Expect: 100-continue', async () => {
  await world.apply([route('app', backendOf(await world.backend()))]);
  const request = await world.open('app.test', {
    method: 'PUT',
    headers: { expect: '100-continue', 'content-length': '4' },
  });
  await once(request, 'continue');
  const [response] = await once(request.end('data'), 'response');
  expect(response.headers['x-size']).toBe('4');
});

it.each(['WebSocket', 'tailscale-control-protocol', 'SPDY/3.1'])('passes an upgrade to %s', async (upgrade) => {
  const server = http.createServer().on('upgrade', (request, socket) => {
    socket.write(
      `HTTP/1.1 101 Switching Protocols\r\nUpgrade: ${request.headers.upgrade}\r\nConnection: Upgrade\r\n\r\n`,
    );
    socket.pipe(socket);
  });
  await world.apply([route('app', backendOf(await world.backend(undefined, server)))]);
  const request = await world.open('app.test', { headers: { connection: 'keep-alive, Upgrade', upgrade } });
  const [response, socket] = await once(request.end(), 'upgrade');
  expect(response.headers.upgrade).toBe(upgrade);
  socket.write('ping');
  expect(String(await once(socket, 'data'))).toBe('ping');
  socket.destroy();
});

it('ends a response early if the app does, so that the client can tell', async () => {
  const app = await world.backend((request, response) => response.write('half', () => request.socket.destroy()));
  await world.apply([route('app', backendOf(app))]);
  await expect(world.fetch('app.test')).rejects.toThrow(/aborted|socket hang up/);
});

/** From 1.29 on, nginx skips the status 103 and passes the final response on. */
const canSkipEarlyHints = Number(/nginx\/1\.(\d+)/.exec(`${spawnSync('nginx', ['-v']).stderr}`)?.[1]) >= 29;

it.each(canSkipEarlyHints ? [102] : [102, 103])(
  'responds with 502 and a reason to the interim status %i, and passes none of its bytes on',
  async (status) => {
    const app = await world.backend((_request, response) => {
      if (status === 102) response.writeProcessing();
      else response.writeEarlyHints({ link: '</style.css>; rel=preload' });
      response.setHeader('x-final', 'yes').end('page');
    });
    await world.apply([route(`r${status}`, backendOf(app), { host: 'app.test' })]);
    expect(await world.exchange('GET / HTTP/1.1\r\nHost: app.test\r\nConnection: close\r\n\r\n')).toMatch(
      /^HTTP\/1.1 502(?!.*x-final)/s,
    );
    const stream = (await world.connectHttp2('app.test')).request().resume();
    expect(await once(stream, 'response')).toContainEqual(expect.objectContaining({ ':status': 502 }));
    expect((await world.proxy.stats(NEVER)).routes).toMatchObject([{ failures: { 'interim-response': 2 } }]);
  },
);

it.each([
  ['slow headers', 'GET / HTTP/1.1\r\nHost: app.test\r\nX-Slow: '],
  ['slow bodies', 'POST / HTTP/1.1\r\nHost: app.test\r\nContent-Length: 1000\r\n\r\nx'],
])('serves others while 5,000 clients hold connections with %s', async (_kind, start) => {
  const sink = await world.backend(
    undefined,
    createServer((socket) => socket.on('error', () => {}).resume()),
  );
  const other = await world.backend();
  await world.apply([route('app', backendOf(sink), { timeoutMs: 600_000 }), route('other', backendOf(other))]);
  const script = join(import.meta.dirname, 'hold-connections.ts');
  const clients = spawn('nsenter', world.namespace.enter(process.execPath, script, '5000', start), {
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  onTestFinished(() => void clients.kill());
  expect(String(await once(clients.stdout, 'data'))).toBe('holding\n');
  expect(await world.tally(5, 'other.test')).toEqual({ [other.address]: 5 });
  expect(world.log).not.toContain('are not enough');
  expect(clients.exitCode).toBeNull();
});

describe('request smuggling', () => {
  const SMUGGLED = 'GET /admin HTTP/1.1\r\nHost: app.test\r\n\r\n';
  const chunked = `0\r\n\r\n${SMUGGLED}`;
  const post = (headers: string, body: string) => `POST / HTTP/1.1\r\nHost: app.test\r\n${headers}\r\n\r\n${body}`;
  const LAST = 'GET /last HTTP/1.1\r\nHost: app.test\r\nConnection: close\r\n\r\n';

  it.each([
    ['both a length and chunks', post(`Content-Length: ${chunked.length}\r\nTransfer-Encoding: chunked`, chunked)],
    ['two lengths', post(`Content-Length: ${SMUGGLED.length}\r\nContent-Length: 0`, SMUGGLED)],
    ['a signed length', post(`Content-Length: +${SMUGGLED.length}`, SMUGGLED)],
    ['a space before the colon', post(`Content-Length: ${chunked.length}\r\nTransfer-Encoding : chunked`, chunked)],
    ['a folded header', post(`Content-Length: ${chunked.length}\r\nX: y\r\n Transfer-Encoding: chunked`, chunked)],
    ['an unknown coding', post(`Content-Length: ${chunked.length}\r\nTransfer-Encoding: xchunked`, chunked)],
    ['an underscore', post(`Content-Length: ${chunked.length}\r\nTransfer_Encoding: chunked`, chunked)],
    ['a name with a high byte', post(`Content-Length: ${chunked.length}\r\nTransfer-Encoding\xa0: chunked`, chunked)],
    ['a bare carriage return', post(`Content-Length: ${chunked.length}\r\nX: y\rTransfer-Encoding: chunked`, chunked)],
    [
      'a length named in Connection',
      post(`Content-Length: ${SMUGGLED.length}\r\nConnection: Content-Length`, SMUGGLED),
    ],
    ['chunks in HTTP/1.0', post('Connection: keep-alive\r\nTransfer-Encoding: chunked', chunked).replace('1.1', '1.0')],
    [
      'a line break in the path',
      'GET /%20HTTP/1.1%0d%0aHost:%20x%0d%0a%0d%0aGET%20/admin HTTP/1.1\r\nHost: app.test\r\n\r\n',
    ],
    ...['GET', 'HEAD'].map((method) => [
      `a ${method} with a body`,
      post(`Content-Length: ${SMUGGLED.length}`, SMUGGLED).replace('POST', method),
    ]),
    [
      'a body that the proxy answers itself',
      post(`Content-Length: ${SMUGGLED.length}`, SMUGGLED).replace('POST /', 'HEAD /admin'),
    ],
  ])('with %s does not reach a protected path', async (_kind, probe = '') => {
    const seen: string[] = [];
    // This parser accepts what a careless server would.
    const lenient = http.createServer({ insecureHTTPParser: true }, (request, response) => {
      seen.push(
        [request.url, ...Object.keys(request.headers).filter((name) => /transfer.encoding/.test(name))].join(' '),
      );
      echo(request, response);
    });
    const app = await world.backend(undefined, lenient);
    await world.apply([route('app', backendOf(app), { policies: [{ path: '/admin', allow: ['192.0.2.1'] }] })]);
    const responses = await world.exchange(probe + LAST);
    expect(responses.match(/^HTTP\/1\.1 \d+|(?<=\n)HTTP\/1\.1 \d+/g)?.length).toBeLessThanOrEqual(2);
    expect(seen.filter((line) => /^\/admin|encoding/.test(line))).toEqual([]);
  });
});
