import { once } from 'node:events';
import http from 'node:http';
import { expect, it } from 'vitest';
import type { ProxyBackend, ProxyRoute } from '../../../../agent/traffic/ingress/core/proxy-state.ts';
import { waitFor } from '../../../framework/wait.ts';
import { backendOf, certificate, NEVER, route, useWorld, type World } from './world.ts';

let world: World;
useWorld((started) => {
  world = started;
});

const sleeper = (id: string, backend?: ProxyBackend, rest: Partial<ProxyRoute> = {}, team = 'red') =>
  route(id, backend ?? backendOf(), { sleep: { unit: id, team, isHeld: backend === undefined }, ...rest });
const wanted = (unit: string) =>
  waitFor(`a request for ${unit}`, async () => (await world.proxy.takeWanted(NEVER)).includes(unit));
const idleMsOf = async (unit: string) => (await world.proxy.activityOf(unit, NEVER)).idleMs;

it('holds requests with their bodies until the app has an endpoint, and tells the agent', async () => {
  const app = await world.backend();
  await world.apply([sleeper('app')]);
  const upload = world.fetch('app.test', { method: 'POST', body: 'x'.repeat(3_000_000) });
  await wanted('app');
  expect(await world.proxy.activityOf('app', NEVER)).toEqual({ idleMs: 0, isHeld: true });
  await world.apply([sleeper('app', backendOf(app))]);
  expect(await upload).toMatchObject({ status: 200, headers: { 'x-size': '3000000' } });
  await waitFor('the app to be idle', () => idleMsOf('app'));
  expect(await idleMsOf('unknown')).toBeUndefined();
});

it('responds with 503 and Retry-After when the wait ends without an endpoint', async () => {
  await world.apply([sleeper('broken')]);
  const response = world.fetch('broken.test');
  await wanted('broken');
  await world.apply([sleeper('broken', backendOf())]);
  expect(await response).toMatchObject({
    status: 503,
    headers: { 'retry-after': '5' },
    body: expect.stringContaining('has not started'),
  });
});

it('holds requests during a gap, also one that its authentication app admits after the old replica has left', async () => {
  const asked: http.ServerResponse[] = [];
  const auth = backendOf(await world.backend((_request, response) => asked.push(response)));
  const policies = [{ path: '/private', forwardAuth: { backend: auth, path: '/', copyHeaders: [] } }];
  const old = await world.backend((_request, response) => response.writeHead(410).end());
  await world.apply([route('app', backendOf(old), { policies })]);
  const admitted = world.fetch('app.test/private');
  await waitFor('the question', () => asked.length > 0);
  // `sleep` only makes the held requests visible to this test.
  const sleep = { unit: 'gap', team: '', isHeld: false };
  await world.apply([route('app', backendOf(), { policies, sleep, gap: { team: '' } })]);
  const upload = world.fetch('app.test', { method: 'POST', body: 'x'.repeat(1_000) });
  await waitFor('a held request', async () => (await idleMsOf('gap')) === 0);
  asked[0]?.end();
  await world.apply([route('app', backendOf(await world.backend()), { policies })]);
  expect(await upload).toMatchObject({ status: 200, headers: { 'x-size': '1000' } });
  expect((await admitted).status).toBe(200);
});

it('counts an open WebSocket, but not the health URL or a refused request', async () => {
  const server = http.createServer().on('upgrade', (_request, socket) => {
    socket.write('HTTP/1.1 101 Switching Protocols\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n\r\n');
  });
  const policies = [{ path: '/', deny: ['127.0.0.0/8'] }];
  await world.apply([
    sleeper('chat', backendOf(await world.backend(undefined, server))),
    sleeper('shut', undefined, { policies }),
  ]);
  const request = await world.open('chat.test', { headers: { connection: 'Upgrade', upgrade: 'WebSocket' } });
  const [, socket] = await once(request.end(), 'upgrade');
  const before = (await idleMsOf('shut')) ?? 0;
  expect((await world.fetch('shut.test')).status).toBe(403);
  expect((await world.fetch('shut.test/.well-known/shoal/health')).status).toBe(200);
  expect(await idleMsOf('shut')).toBeGreaterThanOrEqual(before);
  expect(await idleMsOf('chat')).toBe(0);
  socket.destroy();
  await waitFor('the app to be idle', () => idleMsOf('chat'));
});

it("serves 1,024 held requests, refuses a team's others, and still holds those of another team", {
  tags: 'long',
}, async () => {
  const app = await world.backend();
  await world.apply([sleeper('flood'), sleeper('other', undefined, {}, 'blue')], {
    certificates: [certificate('any', '*.test')],
  });
  // The limit is per worker, so 2,100 requests exceed it in at least one of the two.
  const statuses: number[] = [];
  const sessions = [];
  for (let count = 0; count < 21; count++) sessions.push(await world.connectHttp2('flood.test'));
  const responses = sessions.flatMap((session) =>
    Array.from({ length: 100 }, async () => {
      const [headers] = await once(session.request({ ':path': '/' }).resume(), 'response');
      statuses.push(headers[':status']);
      return headers;
    }),
  );
  await waitFor('a refusal', () => statuses.length >= 2_100 - 2 * 1_024);
  const other = world.fetch('other.test');
  await wanted('other');
  await world.apply([sleeper('flood', backendOf(app)), sleeper('other', backendOf(app), {}, 'blue')]);
  const refused = (await Promise.all(responses)).filter((headers) => headers[':status'] !== 200);
  expect(new Set(refused.map((headers) => `${headers[':status']} ${headers['retry-after']}`))).toEqual(
    new Set(['503 5']),
  );
  expect(2_100 - refused.length).toBeGreaterThanOrEqual(1_024);
  expect((await other).status).toBe(200);
});

it('serves held requests from running containers once the agent has stopped listening', { tags: 'long' }, async () => {
  const backend = backendOf(await world.backend());
  await world.apply([sleeper('closing', undefined, { backend })]);
  expect((await world.fetch('closing.test')).status).toBe(200);
});

it('passes held requests on even if the first ones get no response', async () => {
  const open: http.ServerResponse[] = [];
  const app = await world.backend((_request, response) => open.push(response));
  await world.apply([sleeper('slow')]);
  const responses = Array.from({ length: 30 }, () => world.fetch('slow.test'));
  await wanted('slow');
  await world.apply([sleeper('slow', backendOf(app))]);
  await waitFor('all requests', () => open.length === responses.length);
  for (const response of open) response.end();
  expect(new Set((await Promise.all(responses)).map(({ status }) => status))).toEqual(new Set([200]));
});
