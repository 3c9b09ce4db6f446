import { expect, it } from 'vitest';
import { accessLogFields } from '../../../../agent/traffic/ingress/core/proxy-state.ts';
import { waitFor } from '../../../framework/wait.ts';
import { backendOf, NEVER, route, useWorld, type World } from './world.ts';

let world: World;
useWorld((started) => {
  world = started;
});

type Line = Record<'routeId' | (typeof accessLogFields)[number], string>;

/** Takes from the queue until the lines and the dropped ones add up to `count`. */
async function take(count: number) {
  const lines: Line[] = [];
  const dropped: Record<string, number> = {};
  await waitFor(`${count} lines`, async () => {
    for (let hasMore = true; hasMore;) {
      const chunk = await world.proxy.takeAccessLog(NEVER);
      for (const { routeId, lines: bytes } of chunk.batches)
        for (const line of Buffer.from(bytes).toString('latin1').split('\n').slice(0, -1)) {
          const values = line.split('\t');
          if (values.length !== accessLogFields.length) expect.fail(line);
          lines.push({
            routeId,
            ...Object.fromEntries(accessLogFields.map((field, index) => [field, values[index]])),
          } as Line);
        }
      for (const each of chunk.dropped) dropped[each.routeId] = (dropped[each.routeId] ?? 0) + each.count;
      ({ hasMore } = chunk);
    }
    return Object.values(dropped).reduce((sum, each) => sum + each, lines.length) === count;
  });
  return { lines, dropped };
}

it('logs each request with its container and the id that the app got, and without its query', async () => {
  const { address } = await world.backend();
  const backend = { port: 8_080, endpoints: [{ address, weight: 1, isCanary: false, container: 'shop-web-0-abcd' }] };
  await world.apply([
    route('on', backend, { accessLog: 'on' }),
    route('query', backendOf({ address: '127.0.2.1' }), { accessLog: 'with-query' }),
    route('off', backend),
  ]);
  await world.fetch('off.test');
  const headers = { referer: 'https://a.test/?token=secret', 'user-agent': 'tab\there' };
  const seen = await world.seen('on.test/a%20b?token=secret', {
    port: 443,
    method: 'POST',
    headers,
    from: '127.0.9.1',
  });
  await world.fetch('query.test/?page=2');

  const { lines } = await take(2);
  expect(lines.find(({ routeId }) => routeId === 'on')).toEqual({
    routeId: 'on',
    timeMs: expect.stringMatching(/^\d{13}$/),
    requestId: seen['x-request-id'],
    client: '127.0.9.1',
    scheme: 'https',
    host: 'on.test',
    method: 'POST',
    target: '/a%20b',
    httpVersion: '1.1',
    status: '200',
    sentBytes: expect.stringMatching(/^[1-9]\d+$/),
    durationMs: expect.stringMatching(/^\d+$/),
    container: 'shop-web-0-abcd',
    failure: '',
    user: '',
    referer: 'https://a.test/',
    userAgent: 'tab here',
  });
  expect(lines.find(({ routeId }) => routeId === 'query')).toMatchObject({
    target: '/?page=2',
    status: '502',
    failure: 'refused',
  });
});

it('keeps serving when its queue is not read, counts what it drops, and keeps the lines of quiet routes', async () => {
  await world.apply(['loud', 'quiet'].map((id) => route(id, backendOf(), { accessLog: 'on' })));
  const socket = await world.namespace.connect('127.0.0.1', 80);
  const count = 8_000;
  const long = `GET /${'x'.repeat(2_048)} HTTP/1.1\r\nHost: loud.test\r\nUser-Agent: ${'y'.repeat(512)}\r\n\r\n`;
  socket.resume().write(long.repeat(count));
  await waitFor('all requests', async () => (await world.proxy.stats(NEVER)).routes[0]?.requests === count);
  socket.destroy();
  await world.tally(3, 'quiet.test');

  const { lines, dropped } = await take(count + 3);
  expect(Object.keys(dropped)).toEqual(['loud']);
  expect(lines.filter(({ routeId }) => routeId === 'quiet')).toHaveLength(3);
});
