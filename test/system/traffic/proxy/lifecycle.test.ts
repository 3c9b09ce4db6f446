import { existsSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { waitFor } from '../../../framework/wait.ts';
import { backendOf, NEVER, route, useWorld, type World } from './world.ts';

let world: World;
useWorld((started) => {
  world = started;
});

/** Waits until the workers from before a reload have exited. */
const settledWorkers = () => waitFor('two workers', () => world.workerPids().length === 2 && world.workerPids());

it('runs unprivileged workers in a directory that only root can enter', async () => {
  expect(statSync(world.directory)).toMatchObject({ uid: 0, mode: 0o40700 });
  for (const pid of await settledWorkers())
    await waitFor('another user', () => /^Uid:\t[1-9]/m.test(readFileSync(`/proc/${pid}/status`, 'utf8')));
});

it('loses no POST and never reloads while endpoints are replaced under load', async () => {
  let [old, kept] = await Promise.all([world.backend(), world.backend()]);
  await world.apply([route('shop', backendOf(old, kept))]);
  const workers = await settledWorkers();
  let isRunning = true;
  const statuses = new Set<number>();
  const clients = Array.from({ length: 8 }, async () => {
    while (isRunning) statuses.add((await world.fetch('shop.test', { method: 'POST', body: 'order' })).status);
  });

  for (let round = 0; round < 15; round++) {
    const added = await world.backend();
    await world.apply([route('shop', backendOf(kept, added)), route(`other${round}`, backendOf())]);
    await waitFor('the drain', async () => (await world.proxy.countRequests([old.address], NEVER)) === 0);
    old.kill();
    await waitFor('traffic on the new endpoint', () => added.requests > 5);
    [old, kept] = [kept, added];
  }
  isRunning = false;
  await Promise.all(clients);
  expect([...statuses]).toEqual([200]);
  expect(world.workerPids()).toEqual(workers);
});

it('takes the endpoints of one route alone, and keeps them through a crash', async () => {
  const [first, second] = await Promise.all([world.backend(), world.backend()]);
  const [certificates, other] = [[], route('other', backendOf(first))];
  const address = { isDefault: true, listen: { port: 20_006 } };
  const apply = (...backends: { address: string }[]) =>
    world.proxy.apply(
      { servesNames: true, certificates, routes: [other, route('shop', backendOf(...backends), address)] },
      NEVER,
    );
  const expectServed = async (backend: { address: string }) => {
    for (const [name, port] of [
      ['shop.test', 80],
      ['any', 80],
      ['any', 20_006],
    ] as const)
      expect(await world.tally(10, name, { port })).toEqual({ [backend.address]: 10 });
    expect(await world.tally(1, 'other.test')).toEqual({ [first.address]: 1 });
  };
  await apply(first);
  await apply(second);
  expect(readFileSync(join(world.directory, 'updates.jsonl'), 'utf8')).not.toContain('other.test');
  for (const backend of [second, first, second]) {
    await apply(backend);
    await expectServed(backend);
  }
  await world.killMaster();
  await world.start();
  await expectServed(second);

  await apply(first, { address: 'no address' });
  expect((await world.proxy.stats(NEVER)).skipped).toHaveLength(1);
  await apply(first);
  expect((await world.proxy.stats(NEVER)).skipped).toEqual([]);
  await expectServed(first);
});

it('opens and closes the ports of routes, and keeps its counters meanwhile', async () => {
  const backend = await world.backend();
  const routes = [
    route('open', backendOf(backend), { listen: { port: 20_001 } }),
    route('inner', backendOf(backend), { listen: { address: '127.0.0.1', port: 20_002 } }),
  ];
  expect(await world.apply(routes)).toEqual({ takenPorts: [] });
  expect(await world.tally(1, 'any', { address: '127.0.0.2', port: 20_001 })).toEqual({ [backend.address]: 1 });
  expect(await world.tally(1, 'any', { port: 20_002 })).toEqual({ [backend.address]: 1 });
  await expect(world.fetch('any', { address: '127.0.0.2', port: 20_002 })).rejects.toThrow('ECONNREFUSED');
  const stats = await world.proxy.stats(NEVER);
  expect((await world.proxy.stats(NEVER)).routes, 'unchanged counters are not sent again').toBe(stats.routes);

  await world.apply(routes, { servesNames: false });
  await expect(world.fetch('open.test')).rejects.toThrow('ECONNREFUSED');
  expect(await world.apply(routes)).toEqual({ takenPorts: [] });
  expect(await world.proxy.stats(NEVER)).toEqual(stats);
});

it('skips the ports that it cannot bind, without reloading, and takes them once they are free', async () => {
  const backend = await world.backend();
  await world.apply([], { servesNames: false });
  const squatter = await world.namespace.listen('127.0.0.1', 80);
  const routes = [route('shop', backendOf(backend), { listen: { address: '192.0.2.1', port: 20_003 } })];
  expect(await world.apply(routes)).toEqual({ takenPorts: [80, 20_003] });
  expect((await world.fetch('shop.test', { port: 443 })).status).toBe(200);

  const workers = await settledWorkers();
  expect(await world.apply(routes)).toEqual({ takenPorts: [80, 20_003] });
  expect(world.workerPids()).toEqual(workers);

  squatter.close();
  expect(await world.apply(routes)).toEqual({ takenPorts: [20_003] });
  expect((await world.fetch('shop.test')).status).toBe(200);
});

it('does not report its own port as taken after a reload has outlasted its deadline', async () => {
  const routes = [route('shop', backendOf(await world.backend()), { listen: { port: 20_005 } })];
  await world.apply([]);
  const workers = await settledWorkers();
  // This holds the master after it has parsed its listeners, and before the Lua code reads them.
  const [module, paused] = [join(world.directory, 'worker.lua'), join(world.directory, 'paused')];
  const code = readFileSync(module, 'utf8');
  writeFileSync(module, `io.open("${paused}", "w"):close() repeat until os.remove("${paused}.end")\n${code}`);
  const deadline = new AbortController();
  const applied = world.proxy.apply({ servesNames: true, routes, certificates: [] }, deadline.signal);
  await waitFor('the reload', () => existsSync(paused));
  deadline.abort();
  await expect(applied).rejects.toMatchObject({ code: 'not-ready' });
  writeFileSync(module, code);
  writeFileSync(`${paused}.end`, '');
  await waitFor('new workers', () => world.workerPids().every((pid) => !workers.includes(pid)));

  await expect.poll(() => world.apply(routes)).toEqual({ takenPorts: [] });
  await expect.poll(() => world.fetch('any', { port: 20_005 })).toMatchObject({ status: 200 });
});

it('serves the last state after its master was killed, even if a port was taken meanwhile', async () => {
  const routes = [route('shop', backendOf(await world.backend()), { listen: { port: 20_004 } })];
  await world.apply(routes);
  const { bootId } = await world.proxy.stats(NEVER);
  await world.killMaster();
  const squatter = await waitFor('the workers to exit', () => world.namespace.listen('0.0.0.0', 20_004));
  await expect(world.apply([])).rejects.toMatchObject({ code: 'not-ready' });

  await world.start();
  expect((await world.fetch('shop.test')).status).toBe(200);
  expect((await world.proxy.stats(NEVER)).bootId).not.toBe(bootId);
  expect(await world.apply(routes)).toEqual({ takenPorts: [20_004] });
  squatter.close();
});

it('starts without routes if the saved state is corrupt', async () => {
  const routes = [route('shop', backendOf(await world.backend()))];
  await world.apply(routes);
  await world.killMaster();
  writeFileSync(join(world.directory, 'state.json'), '{"routes":');
  await world.start();
  expect((await world.fetch('shop.test')).status).toBe(404);
  await world.apply(routes);
  expect((await world.fetch('shop.test')).status).toBe(200);
});

it('skips only the route or endpoint that it cannot load, and keeps the address of that route closed', async () => {
  const backend = await world.backend();
  const response = { status: 200, contentType: 'text/plain', body: 'half a pair: \ud800' };
  await world.apply([
    route('shop', backendOf(backend, { address: 'no address' })),
    route('admin', backendOf(backend), {
      host: 'shop.test',
      pathPrefix: '/admin',
      policies: [{ allow: ['10.0.0.300'] }],
    }),
    route('text', backendOf(), { fallback: { response } }),
  ]);
  expect(await world.tally(8, 'shop.test')).toEqual({ [backend.address]: 8 });
  expect(await world.tally(1, 'shop.test/admin')).toEqual({ 503: 1 });
  expect((await world.fetch('text.test')).body).toBe('half a pair: \ufffd');
  expect((await world.proxy.stats(NEVER)).skipped).toEqual([
    { kind: 'endpoint', id: 'shop', address: 'no address', reason: 'not an IP address' },
    { kind: 'route', id: 'admin', reason: 'not an address range: 10.0.0.300' },
  ]);
});

it('skips the largest route if the state would not fit', async () => {
  const backend = await world.backend();
  const response = { status: 200, contentType: 'text/plain', body: 'x'.repeat(2 ** 24) };
  await world.apply([route('huge', backendOf(backend), { fallback: { response } }), route('shop', backendOf(backend))]);
  expect(await world.tally(1, 'shop.test')).toEqual({ [backend.address]: 1 });
  expect((await world.proxy.stats(NEVER)).skipped).toMatchObject([{ kind: 'route', id: 'huge' }]);
});

it('ends the oldest workers if reloads leave too many behind', { tags: 'long' }, async () => {
  const silent = await world.backend(() => {});
  for (let reload = 0; reload < 32; reload++) {
    await world.apply([route('shop', backendOf(silent), { listen: { port: 21_000 + reload }, timeoutMs: 600_000 })]);
    (await world.open('shop.test')).on('error', () => {}).end();
    await waitFor('the request', () => silent.requests > reload);
  }
  await expect.poll(() => world.workerPids().length).toBeLessThanOrEqual(26);
  silent.kill();
});

it('restarts from the last state that it accepted', async () => {
  await world.apply([route('shop', backendOf(await world.backend()))]);
  await expect(world.apply([], { trustedProxies: ['not a range'] })).rejects.toMatchObject({ code: 'not-ready' });
  await world.killMaster();
  await world.start();
  expect((await world.fetch('shop.test')).status).toBe(200);
});

it('accepts thousands of routes, and refuses a state that is too large', async () => {
  const backend = backendOf(await world.backend());
  await world.apply(Array.from({ length: 2_000 }, (_, index) => route(`app${index}`, backend)));
  await expect(world.apply([], { acmeThumbprint: 'x'.repeat(2 ** 24) })).rejects.toMatchObject({ code: 'too-large' });
  expect((await world.fetch('app1999.test')).status).toBe(200);
  expect((await world.proxy.stats(NEVER)).routes).toHaveLength(2_000);
});
