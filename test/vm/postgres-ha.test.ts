import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import type { Container } from '../../protocol/schemas/foundation/host.ts';
import { ADDRESS, installFirstHost, removeGuests, shoal, startClient, startGuests, vm } from './guests.ts';

/** Under emulation, the build of the image takes most of this. */
const TIMEOUT_MS = 2 * 3_600_000;

beforeAll(async () => {
  vi.stubEnv('SHOAL_VM_GUESTS', '3');
  await startGuests();
  await installFirstHost();
  for (const guest of ['v2', 'v3']) await vm('exec', guest, await shoal('host add'));
}, TIMEOUT_MS);
afterAll(removeGuests);

async function hostsOf(role: string): Promise<string[]> {
  const all: Container[] = JSON.parse(await shoal('ps --json'));
  return all.flatMap(({ ready, roles, hostName }) =>
    ready && roles?.some(({ name }) => name === role) ? hostName : [],
  );
}

it('loses no commit when the primary loses power and its page cache', { timeout: TIMEOUT_MS }, async () => {
  // The CLI and the clients go through v1, so the primary must be elsewhere.
  await shoal('host cordon v1');
  await shoal('db create shop/db --engine postgres --image postgres:15-bookworm');
  await shoal('host uncordon v1');
  await shoal('db ha shop/db --yes');
  await shoal('route add shop/db tcp/5432:5432 --role primary');
  const { password } = JSON.parse(await shoal('db show shop/db --url --json'));
  const psql = ['psql', '-XAtq', `postgres://app:${password}@${ADDRESS.v1}/app?connect_timeout=20`];
  const sql = (query: string) => vm('outside', ...psql, '-c', query);
  await expect.poll(() => sql('create table if not exists rows (id uuid default gen_random_uuid())')).toBe('');

  await using cleanup = new AsyncDisposableStack();
  const writers = [1, 2, 3].map(() => cleanup.use(startClient(...psql)));
  const acknowledged = () => writers.flatMap(({ lines }) => lines.filter((line) => line !== ''));
  for (const { input } of writers) input.end('insert into rows default values returning id \\watch 0.1\n');
  await expect.poll(() => acknowledged().length).toBeGreaterThan(500);
  await expect.poll(() => hostsOf('sync')).toHaveLength(2);
  const [primary = ''] = await hostsOf('primary');
  expect(['v2', 'v3']).toContain(primary);
  await vm('off', primary);
  const cutMs = Date.now();
  await expect.poll(() => sql('insert into rows default values')).toBe('');
  const downMs = Date.now() - cutMs;
  await cleanup.disposeAsync();

  await vm('on', primary);
  await expect.poll(() => hostsOf('replica')).toContain(primary);
  const stored = new Set((await sql('select id from rows')).split('\n'));
  const lost = acknowledged().filter((id) => !stored.has(id));
  console.log(`lost ${lost.length} of ${acknowledged().length} commits, no writes for ${downMs / 1_000} s`);
  expect(lost).toEqual([]);
});
