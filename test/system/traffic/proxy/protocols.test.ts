import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import http, { type ServerResponse } from 'node:http';
import http2 from 'node:http2';
import { expect, it } from 'vitest';
import { backendOf, certificate, NEVER, route, useWorld, type World } from './world.ts';

let world: World;
useWorld((started) => {
  world = started;
});

it('selects the certificate by name, and replaces it without a reload', async () => {
  const broken = { names: ['broken.test'], certPem: 'x', keyPem: 'y' };
  await world.apply([], { certificates: [certificate('wild', '*.a.test'), certificate('old', 'x.a.test'), broken] });
  expect(await world.subjectFor('X.a.test')).toBe('old');
  expect(await world.subjectFor('y.a.test')).toBe('wild');
  for (const name of ['a.test', 'broken.test', '']) expect(await world.subjectFor(name)).toMatch(/placeholder/);

  await expect.poll(() => world.workerPids(), { timeout: 30_000 }).toHaveLength(2);
  const workers = world.workerPids();
  await world.apply([], { certificates: [certificate('new', 'x.a.test'), certificate('second', 'x.a.test')] });
  expect(await world.subjectFor('x.a.test')).toBe('new');
  expect(world.workerPids()).toEqual(workers);
});

it('serves the next certificate if OpenSSL refuses one, and reports that one', async () => {
  const options = 'req -x509 -newkey rsa:1024 -nodes -keyout - -subj /CN=weak'.split(' ');
  const weakPem = execFileSync('openssl', options, { encoding: 'utf8', stdio: 'pipe' });
  const good = certificate('good', 'a.test');
  const weakChain = { ...good, certPem: good.certPem + weakPem.slice(weakPem.indexOf('-----BEGIN CERTIFICATE')) };
  const wrongKey = { ...certificate('wrong', 'b.test'), keyPem: good.keyPem };
  await world.apply([], { certificates: [weakChain, wrongKey, certificate('standby', 'a.test')] });
  expect(await world.subjectFor('a.test')).toBe('standby');
  expect(await world.subjectFor('b.test')).toMatch(/placeholder/);
  expect(new Set((await world.proxy.stats(NEVER)).skipped)).toEqual(
    new Set([
      { kind: 'certificate', id: 'a.test', reason: expect.stringContaining('too weak') },
      { kind: 'certificate', id: 'b.test', reason: expect.stringContaining('does not match') },
    ]),
  );
  await world.apply([], { certificates: [good] });
  expect((await world.proxy.stats(NEVER)).skipped).toEqual([]);
});

it('accepts TLS 1.2 and refuses older versions', async () => {
  await world.apply([]);
  await world.subjectFor('a.test', { maxVersion: 'TLSv1.2' });
  await expect(
    world.subjectFor('a.test', { minVersion: 'TLSv1', maxVersion: 'TLSv1.1', ciphers: 'DEFAULT@SECLEVEL=0' }),
  ).rejects.toThrow(/protocol version/);
});

it('serves HTTP/2, and limits its bodies of unknown length', async () => {
  await world.apply([route('shop', backendOf(await world.backend()), { maxBodyBytes: 1_024 })]);
  const session = await world.connectHttp2('shop.test');
  const statusOf = async (size: number) => {
    const stream = session.request({ ':method': 'POST', 'content-type': 'application/grpc-web' });
    const [headers] = await once(stream.end('x'.repeat(size)).resume(), 'response');
    return headers[':status'];
  };
  expect([await statusOf(1_024), await statusOf(1_025)]).toEqual([200, 413]);
});

it('passes a two-way gRPC stream with its trailers', async () => {
  const server = http2.createServer().on('stream', (stream: http2.ServerHttp2Stream, headers) => {
    const response = { 'content-type': 'application/grpc', 'x-client': headers['x-forwarded-for'] };
    stream.respond(response, { waitForTrailers: true });
    stream.on('wantTrailers', () => stream.sendTrailers({ 'grpc-status': '0' })).pipe(stream);
  });
  const backend = await world.backend(undefined, server);
  await world.apply([route('rpc', backendOf(backend))]);
  const stream = (await world.connectHttp2('rpc.test')).request({
    ':method': 'POST',
    ':path': '/Echo/Chat',
    'content-type': 'application/grpc+proto',
    'x-forwarded-for': 'forged',
    te: 'trailers',
  });
  const response = once(stream, 'response');
  for (const message of ['one', 'two']) {
    stream.write(message);
    expect(String(await once(stream, 'data'))).toBe(message);
  }
  expect(await world.proxy.countRequests([backend.address], NEVER)).toBe(1);
  expect(await response).toContainEqual(expect.objectContaining({ 'x-client': '127.0.0.1' }));
  expect(await once(stream.end(), 'trailers')).toContainEqual(expect.objectContaining({ 'grpc-status': '0' }));
});

it('keeps a WebSocket open when its route goes away, and does not count it as in flight', async () => {
  const server = http.createServer().on('upgrade', (_request, socket) => {
    socket.write('HTTP/1.1 101 Switching Protocols\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n\r\n');
    socket.pipe(socket);
  });
  const backend = await world.backend(undefined, server);
  await world.apply([route('chat', backendOf(backend))]);
  const request = await world.open('chat.test', { headers: { connection: 'Upgrade', upgrade: 'WebSocket' } });
  const [, socket] = await once(request.end(), 'upgrade');
  expect(await world.proxy.countRequests([backend.address], NEVER)).toBe(0);

  await world.apply([]);
  socket.write('ping');
  expect(String(await once(socket, 'data'))).toBe('ping');
  socket.destroy();
});

it('delivers server-sent events one by one', async () => {
  const opened = Promise.withResolvers<ServerResponse>();
  const backend = await world.backend((_request, response) => {
    response.writeHead(200, { 'content-type': 'text/event-stream' }).flushHeaders();
    opened.resolve(response);
  });
  await world.apply([route('feed', backendOf(backend))]);
  const [response] = await once((await world.open('feed.test')).end(), 'response');
  for (const event of ['data: 1\n\n', 'data: 2\n\n']) {
    (await opened.promise).write(event);
    expect(String(await once(response, 'data'))).toBe(event);
  }
  response.destroy();
});
