import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, it, onTestFinished } from 'vitest';
import {
  anyAddress,
  failureCodeOf,
  HttpClient,
  type HttpOptions,
  type HttpRequest,
  readBody,
  sendOnce,
} from '../../../../agent/foundation/access/http-client.ts';

const never = new AbortController().signal;
const loopback = async () => ['127.0.0.1'];

async function serve(listener: RequestListener) {
  const server = createServer(listener);
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  return { server, port: (server.address() as AddressInfo).port };
}

/** Returns the text of the response, or the code of the failure. */
const ask = (url: string, more: Partial<HttpRequest> & HttpOptions = {}, timeoutMs = 20_000) =>
  sendOnce({ url: new URL(url), resolve: loopback, timeoutMs, maxBytes: 1_024, ...more }, never).then(
    ({ bytes }) => String(bytes),
    failureCodeOf,
  );

it('sends the login of a URL, unless a header has one', async () => {
  const { port } = await serve(({ headers }, response) => response.end(headers.authorization));
  const url = `http://ann:p%40ss@a.test:${port}`;
  expect(await ask(url)).toBe(`Basic ${btoa('ann:p@ss')}`);
  expect(await ask(url, { headers: { Authorization: 'Bearer a' } })).toBe('Bearer a');
});

it('checks every redirect, and sends no credentials after it has left the origin', async () => {
  const seen: unknown[] = [];
  const { port } = await serve(({ url = '', headers }, response) => {
    seen.push(headers.secret);
    const [, next, ...rest] = url.split('/');
    response.writeHead(next ? 302 : 200, { location: `http://${next}:${port}/${rest.join('/')}` }).end();
  });
  const resolve = async ({ hostname }: URL) =>
    hostname.endsWith('.test') ? loopback() : Promise.reject({ code: 'NO' });
  const options = { resolve, canRedirect: true, isOriginTrusted: true, credentials: { secret: 's' } };
  expect(await ask(`http://a.test:${port}/a.test/b.test/a.test/127.0.0.1`, options)).toBe('NO');
  expect(seen).toEqual(['s', 's', undefined, undefined]);
});

it('reuses a connection only for requests that may connect to its address', async () => {
  const { server, port } = await serve((_request, response) => response.end());
  let connections = 0;
  server.on('connection', () => connections++);
  using http = new HttpClient();
  const send = async (host: string, addresses: string[]) => {
    const request = { method: 'HEAD', url: new URL(`http://${host}:${port}`), resolve: async () => addresses };
    await readBody(await http.send(request, never), 0);
    await nextTurn();
  };
  await send('a.test', ['127.0.0.1']);
  await send('a.test', ['127.0.0.1']);
  expect(connections).toBe(1);
  await expect(send('a.test', [])).rejects.toMatchObject({ code: 'ENOTFOUND' });
  for (let index = 0; index < 8; index++) await send(`${index}.test`, ['127.0.0.1']);
  await send('a.test', ['127.0.0.1']);
  expect(connections).toBe(10);
});

it.each([
  ['', 'a.corp.test', 'proxy'],
  ['*', 'a.corp.test', 'direct'],
  ['other, .Corp.test', 'a.corp.test', 'direct'],
  ['*.corp.test', 'a.corp.test', 'direct'],
  ['corp.test:PORT', 'corp.test', 'direct'],
  ['corp.test:1,orp.test', 'corp.test', 'proxy'],
  ['127.0.0.0-127.0.0.9', '127.0.0.1', 'direct'],
  ['127.0.0.2-127.0.0.9', '127.0.0.1', 'proxy'],
])('with NO_PROXY=%s, the way to %s is %s', async (entries, host, way) => {
  const { port } = await serve(({ url }, response) => response.end(url === '/' ? 'direct' : 'proxy'));
  const proxies = { HTTP_PROXY: `http://127.0.0.1:${port}`, NO_PROXY: entries.replace('PORT', String(port)) };
  expect(await ask(`http://${host}:${port}`, { proxies })).toBe(way);
});

it('logs in to a proxy for a tunnel, and reports one that refuses or hangs', async () => {
  const { server, port } = await serve(() => {});
  const logins: unknown[] = [];
  server.on('connect', ({ url, headers }, socket) => {
    logins.push(headers['proxy-authorization']);
    if (url === 'refused.test:443') socket.end('HTTP/1.1 403 Forbidden\r\n\r\n');
    else socket.on('error', () => {}).resume();
  });
  const proxies = { HTTPS_PROXY: `http://ann:secret@127.0.0.1:${port}` };
  expect(await ask('https://refused.test', { proxies })).toBe('ERR_PROXY_TUNNEL');
  expect(await ask('https://hung.test', { proxies }, 50)).toBe('ETIMEDOUT');
  expect(logins[0]).toBe(`Basic ${btoa('ann:secret')}`);
});

it('uploads from a buffer that is reused, and serves a slow reader after the server has closed', async () => {
  const { port } = await serve(async (request, response) => {
    response.setHeader('connection', 'close').end(await buffer(request));
  });
  const chunks = Array.from({ length: 200 }, (_, index) => Buffer.alloc(4_096, index));
  function* open() {
    const reused = Buffer.alloc(4_096);
    for (const chunk of chunks) yield reused.fill(chunk);
  }
  using http = new HttpClient();
  const body = { sizeBytes: 200 * 4_096, open };
  const response = await http.send({ url: new URL(`http://127.0.0.1:${port}`), resolve: anyAddress, body }, never);
  const received: Buffer[] = [];
  for await (const chunk of response.body) received.push(await nextTurn(chunk));
  expect(Buffer.concat(received).equals(Buffer.concat(chunks))).toBe(true);
});
