import { afterEach, beforeEach, expect, it } from 'vitest';
import { accessLine } from '../../framework/synthetic-access-log.ts';
import { FakeApi } from './api-fake.ts';
import { shoal } from './io-fake.ts';

const LOG = 'GET /v1/stacks/shop/apps/web/access-log';
const route = { id: '0123456789ab', stack: 'shop', app: 'web', protocol: 'http', host: 'shop.test', targetPort: 80 };
const failed = accessLine({ path: '/\u001b[2Jcart', status: 502, failure: 'refused', durationMs: 1_250 });
const notice = { type: 'notice', kind: 'missing', hostName: 'h2', detail: 'The lines of h2 are missing' };

let api: FakeApi;
beforeEach(async () => {
  api = await FakeApi.start();
  api.list('GET /v1/routes', [route]).on(LOG, (response) => {
    response.end([failed, notice].map((entry) => `${JSON.stringify(entry)}\n`).join(''));
  });
});
afterEach(() => api.stop());

const logs = (...args: string[]) => shoal(api.url, ['route', 'logs', ...args]);
const lastQuery = () => Object.fromEntries(api.asked(LOG).at(-1)?.query ?? []);

it('prints one line per request without escapes, and notices on stderr', async () => {
  const { stdout, stderr } = await logs('shop/web', '--since', '1h', '--status', '5XX', '--slow', '1s');
  expect(stdout).toBe(
    `2026-01-31T12:00:00.000Z 203.0.113.9 GET shop.test/[2Jcart 502 5K 1.25s shop-web-0-7k2q ${failed.requestId} refused\n`,
  );
  expect(stderr).toContain('The lines of h2 are missing');
  expect(lastQuery()).toEqual({ since: '3600s', status: '5xx', slowMs: '1000' });
});

it("prints a command that shows the container's lines around a request", async () => {
  const APP_LOG = 'GET /v1/stacks/shop/apps/web/logs';
  const line = { type: 'line', container: failed.container, at: failed.at, source: '/log/\u001b[2Ja', text: 'oops' };
  api.on(APP_LOG, (response) => void response.end(`${JSON.stringify(line)}\n`));
  const command = /: shoal (logs .*)/.exec((await logs('shop/web')).stderr)?.[1]?.split(' ') ?? [];
  expect((await shoal(api.url, command)).stdout).toBe(`${failed.at} shop-web-0-7k2q [/log/[2Ja] oops\n`);
  expect(Object.fromEntries(api.asked(APP_LOG)[0]?.query ?? [])).toEqual({
    containerName: 'shop-web-0-7k2q',
    since: '2026-01-31T11:59:30.000Z',
    until: '2026-01-31T12:00:30.000Z',
  });
  expect((await shoal(api.url, [...command, '-f'])).stderr).toContain('--around and --follow');
  expect((await shoal(api.url, ['logs', 'shop/web', '--around', '5m'])).stderr).toContain('expected a timestamp');
});

it("orders the lines of a stack's apps by time", async () => {
  const times = { web: ['00.5', '02'], db: ['00', '01.25'] };
  api.on('GET /v1/stacks/shop', (response) => {
    response.setHeader('content-type', 'application/json');
    response.end(JSON.stringify({ name: 'shop', apps: Object.keys(times).map((name) => ({ name })) }));
  });
  for (const [container, seconds] of Object.entries(times)) {
    const lines = seconds.map((text) => ({ type: 'line', container, at: `2026-01-31T12:00:${text}Z`, text }));
    const body = lines.map((line) => `${JSON.stringify(line)}\n`).join('');
    api.on(`GET /v1/stacks/shop/apps/${container}/logs`, (response) => void response.end(body));
  }
  expect((await shoal(api.url, ['stack', 'logs', 'shop'])).stdout).toBe('db 00\nweb 00.5\ndb 01.25\nweb 02\n');
});

it('selects a route by its name, and says when its log is off', async () => {
  api.list('GET /v1/routes', [{ ...route, options: { accessLog: 'off' } }]);
  expect((await logs('shop.test')).stderr).toContain('is turned off');
  expect(lastQuery()).toEqual({ route: route.id, tail: '100' });
});

it('refuses an invalid status before it asks', async () => {
  expect((await logs('shop/web', '--status', 'bad')).stderr).toContain('such as 404, 5xx');
  expect(api.asked(LOG)).toEqual([]);
});

it('resumes a broken stream without repeating a line', async () => {
  const later = accessLine({ at: '2026-01-31T12:00:01.000Z', path: '/later' });
  api.on(LOG, (response) => {
    const isFirst = api.asked(LOG).length === 1;
    response.writeHead(200, { 'content-type': 'text/event-stream' });
    for (const line of isFirst ? [failed] : [failed, later])
      response.write(`event: line\ndata: ${JSON.stringify(line)}\n\n`);
    response.end(isFirst ? '' : 'event: end\ndata: {}\n\n');
  });
  const { stdout } = await logs('shop/web', '-f', '--json');
  expect(
    stdout
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line)),
  ).toEqual([failed, later]);
});
