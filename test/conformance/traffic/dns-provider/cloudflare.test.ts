// The fixture follows Cloudflare's API reference. Nothing here has run against the real service.
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, beforeEach, expect, it } from 'vitest';
import { cloudflare } from '../../../../agent/traffic/dns/providers/cloudflare.ts';
import type { WantedZone } from '../../../../agent/traffic/dns/providers/core/plan-changes.ts';
import { sync } from './sync.ts';

type Row = { id: string; name: string; type: string; content: string; ttl?: number; proxied?: boolean };
type Reply = [status: number, body: unknown, headers?: Record<string, string>];

const PAGE_ITEMS = 2;
let rows: Row[];
let nextId = 0;
let intercept: (url: URL) => Reply | undefined;
let provider: ReturnType<typeof cloudflare>;
const failure = (status: number, message: string): Reply => [status, { success: false, errors: [{ message }] }];
const run = (wanted: Partial<WantedZone>, secret = 'token') => sync(provider, { secret }, wanted);
const rowsOf = (name: string) => rows.filter((row) => row.name === name);

function reply(url: URL, body: string): Reply {
  if (url.pathname === '/zones') {
    const result = url.searchParams.get('name') === 'example.com' ? [{ id: 'z1', name: 'example.com' }] : [];
    return [200, { success: true, result }];
  }
  if (url.pathname === '/zones/z1/dns_records') {
    const page = Number(url.searchParams.get('page'));
    const result = rows.slice((page - 1) * PAGE_ITEMS, page * PAGE_ITEMS);
    return [200, { success: true, result, result_info: { total_count: rows.length } }];
  }
  if (url.pathname !== '/zones/z1/dns_records/batch') return failure(404, 'No route');
  const { deletes, posts }: { deletes: Row[]; posts: Row[] } = JSON.parse(body);
  if (posts.some(({ ttl = 0 }) => ttl !== 1 && ttl < 60)) return failure(400, 'Invalid TTL');
  if (posts.some(({ name }) => name.startsWith('worker.'))) return failure(400, 'A Worker has that name');
  const added = posts.map((row) => ({ ...row, id: `r${nextId++}` }));
  rows = [...rows.filter((row) => !deletes.some(({ id }) => id === row.id)), ...added];
  return [200, { success: true, result: {} }];
}

const server = createServer(async (request, response) => {
  const url = new URL(request.url ?? '', 'http://fixture');
  const { authorization } = request.headers;
  const [status, body, headers] =
    authorization === 'Bearer token'
      ? (intercept(url) ?? reply(url, await text(request)))
      : failure(403, `Invalid ${authorization}`);
  response.writeHead(status, headers).end(JSON.stringify(body));
});

beforeAll(async () => {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  provider = cloudflare({}, `http://127.0.0.1:${(server.address() as AddressInfo).port}`);
});
beforeEach(() => {
  intercept = () => undefined;
  rows = [
    { id: 'a', name: 'example.com', type: 'NS', content: 'ns.invalid' },
    { id: 'b', name: 'example.com', type: 'TXT', content: '"v=spf1 -all"' },
    { id: 'c', name: 'mail.example.com', type: 'A', content: '198.51.100.1' },
  ];
});
afterAll(() => void server.close());

it('creates and deletes its own records, sees a conflict on a later page, and lets a refused name fail alone', async () => {
  const before = rows;
  const challenges = [{ name: '_acme-challenge.example.com', value: 'abc' }];
  const wanted = { names: ['worker.example.com', 'example.com', 'mail.example.com'], challenges };
  expect((await run(wanted)).problems).toEqual([
    expect.stringContaining('A Worker has that name'),
    expect.stringContaining('"A 198.51.100.1"'),
  ]);
  expect(rows.slice(3)).toMatchObject([{ content: '192.0.2.1', ttl: 60, proxied: false }, { content: '"abc"' }]);
  expect(await run({ names: ['example.com'], challenges })).toEqual({ changed: 0, problems: [] });
  await run({});
  expect(rows).toEqual(before);
});

it('keeps a name proxied when its addresses change, in a zone below the one at Cloudflare', async () => {
  const wanted = { zone: 'apps.example.com', names: ['a.apps.example.com'] };
  await run(wanted);
  for (const row of rowsOf('a.apps.example.com')) row.proxied = true;
  await run({ ...wanted, addresses: ['192.0.2.2'] });
  expect(rowsOf('a.apps.example.com')).toMatchObject([{ content: '192.0.2.2', proxied: true, ttl: 1 }]);
});

it('gives up a record that a user has edited', async () => {
  await run({ names: ['a.example.com'] });
  for (const row of rowsOf('a.example.com')) row.content = '198.51.100.9';
  expect(await run({})).toEqual({ changed: 0, problems: [] });
});

it.for<[string, Reply, string]>([
  ['an outage', [502, '<html>'], 'HTTP 502'],
  ['an error with status 200', [200, { success: false, result: [], errors: [{ message: 'Oops' }] }], 'Oops'],
  ['a missing list', [200, { success: true, result: null }], 'complete and valid'],
  ['an empty page', [200, { success: true, result: [], result_info: { total_count: 3 } }], 'complete and valid'],
  ['a changed zone', [200, { success: true, result: [], result_info: { total_count: 2 } }], 'complete and valid'],
])('changes nothing after %s on the second page', async ([, response, reason]) => {
  intercept = (url) => (url.searchParams.get('page') === '2' ? response : undefined);
  await expect(run({ names: ['mail.example.com'] })).rejects.toThrow(reason);
  expect(rows).toHaveLength(3);
});

it.for([
  [{ 'retry-after': '90' }, 90_000],
  [{ 'retry-after': '9999999' }, 3_600_000],
  [{}, 300_000],
] as const)('waits after status 429 with %o', async ([headers, retryAfterMs]) => {
  intercept = (url) => (url.pathname.endsWith('batch') ? [429, {}, headers] : undefined);
  await expect(run({ names: ['a.example.com'] })).rejects.toMatchObject({ code: 'rate-limited', retryAfterMs });
});

it('explains a wrong token without repeating it, and an unknown zone', async () => {
  await expect(run({}, 'hidden')).rejects.toThrow('refused the API token (HTTP 403, Invalid Bearer ***)');
  await expect(run({ zone: 'example.org' })).rejects.toThrow('no Cloudflare zone that contains example.org');
});
