import type { IncomingMessage, ServerResponse } from 'node:http';
import { describe, expect, it } from 'vitest';
import { LATENCY_BUCKETS_MS } from '../../../../agent/traffic/ingress/core/proxy-state.ts';
import { waitFor } from '../../../framework/wait.ts';
import { type Backend, backendOf, echo, failing, NEVER, route, useWorld, type World } from './world.ts';

let world: World;
useWorld((started) => {
  world = started;
});

/** Nothing listens on this address. */
const REFUSING = { address: '127.0.2.1' };
const POST = { method: 'POST', body: 'order' };
const HOUR_MS = 3_600_000;
const ON_5XX = { statuses: ['5xx'] };
const BACK_SOON = { response: { status: 503, contentType: 'text/plain', body: 'Back soon' } };

/** Makes the backend hold its requests, and returns the list that collects them. */
function hold(backend: Backend): ServerResponse[] {
  const held: ServerResponse[] = [];
  backend.handler = (_request, response) => held.push(response);
  return held;
}

async function transitionsOf(routeId: string) {
  const { transitions } = await world.proxy.stats(NEVER);
  return transitions.filter((entry) => entry.routeId === routeId).map(({ state }) => state);
}

const inFlight = (backend: Backend) => world.proxy.countRequests([backend.address], NEVER);

describe('retries', () => {
  it('sends a POST to another endpoint if it could not connect', async () => {
    const good = await world.backend();
    await world.apply([route('shop', backendOf(REFUSING, good))]);
    expect(await world.tally(20, 'shop.test', POST)).toEqual({ [good.address]: 20 });
  });

  it('repeats a GET that a backend dropped, but never a POST', async () => {
    const [good, dropping] = await Promise.all([world.backend(), world.backend((request) => request.socket.destroy())]);
    await world.apply([route('shop', backendOf(dropping, good))]);
    expect(await world.tally(30, 'shop.test')).toEqual({ [good.address]: 30 });

    good.requests = dropping.requests = 0;
    expect(await world.tally(30, 'shop.test', POST)).toEqual({ [good.address]: good.requests, 502: dropping.requests });
    expect(good.requests + dropping.requests).toBe(30);
  });

  it('reuses connections, and repeats a GET on the only endpoint if a pooled one was closed', async () => {
    const used = new WeakSet<object>();
    const backend = await world.backend((request, response) => {
      if (used.has(request.socket)) return request.socket.destroy();
      used.add(request.socket);
      return echo(request, response);
    });
    await world.apply([route('shop', backendOf(backend))]);
    expect(await world.tally(10, 'shop.test')).toEqual({ [backend.address]: 10 });
    expect(backend.requests).toBeGreaterThan(10);
  });

  it('returns 504 when the backend is silent for too long, and 502 when none accepts a connection', async () => {
    const silent = await world.backend(() => {});
    await world.apply([route('slow', backendOf(silent), { timeoutMs: 50 }), route('down', backendOf(REFUSING))]);
    expect(await world.tally(1, 'slow.test')).toEqual({ 504: 1 });
    expect(await world.tally(1, 'down.test')).toEqual({ 502: 1 });
  });

  it('counts each error by its reason', async () => {
    const apps = await Promise.all(
      [failing, () => {}, (request: IncomingMessage) => request.socket.destroy()].map((each) => world.backend(each)),
    );
    const backends = [...apps.map((app) => backendOf(app)), backendOf(REFUSING, { address: '127.0.2.2' }), backendOf()];
    const reasons = ['status', 'timeout', 'closed', 'refused', 'no-replica'];
    await world.apply(
      reasons.map((id, index) => route(id, backends[index] ?? backendOf(), id === 'timeout' ? { timeoutMs: 50 } : {})),
    );
    for (const reason of reasons) await world.fetch(`${reason}.test`);
    const { routes } = await world.proxy.stats(NEVER);
    expect(routes.map(({ failures }) => failures)).toEqual(reasons.map((reason) => ({ [reason]: 1 })));
  });
});

describe('the circuit breaker', () => {
  const openOf = async (routeId: string) =>
    (await world.proxy.stats(NEVER)).breakers.filter((each) => each.routeId === routeId).map(({ address }) => address);

  it('counts only failures to connect by default', async () => {
    const app = await world.backend((request, response) =>
      request.url === '/crash'
        ? request.socket.destroy()
        : (request.url === '/bug' ? failing : echo)(request, response),
    );
    await world.apply([route('plain', backendOf(app, REFUSING), { breaker: { failures: 2, openMs: HOUR_MS } })]);
    expect(await world.tally(60, 'plain.test/bug')).toEqual({ 500: 60 });
    expect(await world.tally(5, 'plain.test/crash', POST)).toEqual({ 502: 5 });
    expect(await openOf('plain')).toEqual([REFUSING.address]);
    expect(await world.tally(3, 'plain.test')).toEqual({ [app.address]: 3 });
  });

  it('still sends requests to the replicas when every breaker is open and there is no fallback', async () => {
    const app = await world.backend(failing);
    await world.apply([route('all', backendOf(app), { breaker: { ...ON_5XX, failures: 1, openMs: HOUR_MS } })]);
    await world.fetch('all.test');
    expect(await openOf('all')).toEqual([app.address]);
    app.handler = echo;
    expect(await world.tally(3, 'all.test')).toEqual({ [app.address]: 3 });
  });

  it.each([
    ['listed', { statuses: ['429'] }, 429, true],
    ['unlisted', { statuses: ['503'] }, 500, false],
    ['silent', { countsTimeouts: true }, undefined, true],
    ['slow', { slowMs: 1 }, undefined, true],
    ['patient', {}, undefined, false],
  ])('%s: with %o and the status %s, opens: %s', async (id, counted, status, isOpen) => {
    const app = await world.backend((_request, response) => void (status && response.writeHead(status).end()));
    const timeoutMs = status === undefined ? 50 : 30_000;
    await world.apply([
      route(id, backendOf(app), { timeoutMs, breaker: { ...counted, failures: 2, openMs: HOUR_MS } }),
    ]);
    await world.tally(2, `${id}.test`);
    expect(await openOf(id)).toEqual(isOpen ? [app.address] : []);
  });

  it('opens at an error rate, also if no two failures are consecutive', async () => {
    const flaky: Backend = await world.backend((...args) => (flaky.requests % 2 === 1 ? echo : failing)(...args));
    const rated = (id: string, errorPercent: number) =>
      route(id, backendOf(flaky), { breaker: { failures: 5, openMs: HOUR_MS, errorPercent } });
    await world.apply([rated('strict', 40), rated('lax', 60)]);
    await world.tally(40, 'lax.test');
    await waitFor(
      'the breaker to open',
      async () => (await world.fetch('strict.test')) && (await openOf('strict')).length > 0,
    );
    expect(await openOf('lax')).toEqual([]);
  });

  it('opens after consecutive failures, for one route and endpoint, and stays open when the state changes', async () => {
    const [good, sick] = await Promise.all([world.backend(), world.backend(failing)]);
    const breaker = { ...ON_5XX, failures: 3, openMs: HOUR_MS };
    const guarded = route('guarded', backendOf(good, sick, REFUSING), { breaker });
    await world.apply([guarded]);
    expect(await world.tally(80, 'guarded.test')).toEqual({ [good.address]: 77, 500: 3 });

    await world.apply([guarded, route('other', backendOf(sick), { breaker })]);
    expect(await world.tally(1, 'other.test')).toEqual({ 500: 1 });
    const { breakers } = await world.proxy.stats(NEVER);
    expect(new Set(breakers)).toEqual(
      new Set([sick, REFUSING].map(({ address }) => ({ routeId: 'guarded', address, state: 'open' }))),
    );

    await world.apply([{ ...guarded, backend: backendOf(good) }]);
    await world.apply([guarded]);
    expect((await world.proxy.stats(NEVER)).breakers).toEqual([]);
  });

  it('stays closed if successes come between the failures', async () => {
    const flaky: Backend = await world.backend((...args) => (flaky.requests % 2 === 0 ? echo : failing)(...args));
    await world.apply([route('flaky', backendOf(flaky), { breaker: { ...ON_5XX, failures: 2, openMs: HOUR_MS } })]);
    expect(await world.tally(10, 'flaky.test')).toEqual({ [flaky.address]: 5, 500: 5 });
  });

  it('admits exactly one probe, whose result decides', async () => {
    const backend = await world.backend(failing);
    await world.apply([
      route('probed', backendOf(backend), { breaker: { ...ON_5XX, failures: 1, openMs: 1 }, fallback: BACK_SOON }),
    ]);
    await waitFor('a failed probe', async () => (await world.fetch('probed.test')) && backend.requests === 2);

    const held = hold(backend);
    let refused = 0;
    let responses: Promise<unknown>[] = [];
    await waitFor('the next probe', async () => {
      refused = 0;
      responses = Array.from({ length: 10 }, async () => {
        if ((await world.fetch('probed.test')).status === 503) refused += 1;
      });
      await waitFor('all requests to arrive', () => refused + held.length === 10);
      return held.length > 0;
    });
    expect(refused).toBe(9);
    expect((await world.proxy.stats(NEVER)).breakers).toMatchObject([{ state: 'half-open' }]);

    backend.handler = echo;
    held[0]?.end();
    await Promise.all(responses);
    expect(await world.tally(5, 'probed.test')).toEqual({ [backend.address]: 5 });
    expect(await transitionsOf('probed')).toEqual(['open', 'half-open', 'open', 'half-open', 'closed']);
  });

  it('admits another probe when the client of the first gives up', async () => {
    const backend = await world.backend(failing);
    await world.apply([
      route('left', backendOf(backend), { breaker: { ...ON_5XX, failures: 1, openMs: 0 }, fallback: BACK_SOON }),
    ]);
    await world.fetch('left.test');
    const held = hold(backend);
    const request = (await world.open('left.test')).on('error', () => {}).end();
    await waitFor('the probe', () => held.length === 1);
    request.destroy();
    await waitFor('the probe to end', async () => (await inFlight(backend)) === 0);

    backend.handler = echo;
    expect(await world.tally(1, 'left.test')).toEqual({ [backend.address]: 1 });
  });

  it('serves the fallback when every breaker is open or there is no endpoint', async () => {
    const [sick, spare] = await Promise.all([world.backend(failing), world.backend()]);
    const response = { status: 200, contentType: 'application/json', body: '{"ok":"稍后"}' };
    await world.apply([
      route('app', backendOf(sick), {
        breaker: { ...ON_5XX, failures: 2, openMs: HOUR_MS },
        fallback: { backend: backendOf(spare) },
      }),
      route('fixed', backendOf(), { fallback: { response } }),
      route('none', backendOf()),
    ]);
    expect(await world.tally(5, 'app.test', POST)).toEqual({ 500: 2, [spare.address]: 3 });
    expect(await world.fetch('fixed.test', POST)).toMatchObject({
      status: 200,
      headers: { 'content-type': response.contentType },
      body: response.body,
    });
    expect(await world.tally(1, 'none.test')).toEqual({ 503: 1 });

    const { routes } = await world.proxy.stats(NEVER);
    expect(routes).toMatchObject([
      { id: 'app', requests: 5, errors: 2, fallbacks: 3 },
      { id: 'fixed', requests: 1, errors: 0, fallbacks: 1 },
      { id: 'none', requests: 1, errors: 1, fallbacks: 0 },
    ]);
    expect(routes[0]?.latencyBuckets).toHaveLength(LATENCY_BUCKETS_MS.length + 1);
  });

  it('keeps the last 256 transitions', async () => {
    await world.apply([route('ring', backendOf(REFUSING), { breaker: { failures: 1, openMs: 0 } })]);
    await world.tally(140, 'ring.test');
    const sequences = (await world.proxy.stats(NEVER)).transitions.map(({ sequence }) => sequence);
    expect(sequences).toEqual(Array.from({ length: 256 }, (_, index) => (sequences[0] ?? 0) + index));
  });
});

describe('requests in flight', () => {
  it('are counted until their response ends, also after their endpoint is removed', async () => {
    const backend = await world.backend();
    const held = hold(backend);
    await world.apply([route('shop', backendOf(backend))]);
    const responses = [world.fetch('shop.test'), world.fetch('shop.test', POST)];
    await waitFor('both requests', () => held.length === 2);
    await world.apply([]);
    for (const response of held) response.write('begun');
    expect(await inFlight(backend)).toBe(2);

    for (const response of held) response.end();
    expect(await Promise.all(responses)).toMatchObject([{ status: 200 }, { status: 200 }]);
    await waitFor('the count to drop', async () => (await inFlight(backend)) === 0);
  });

  it('are not counted after their worker has crashed', async () => {
    const backend = await world.backend();
    const held = hold(backend);
    await world.apply([route('shop', backendOf(backend))]);
    const failed = world.fetch('shop.test').catch(() => {});
    await waitFor('the request', () => held.length === 1);
    for (const pid of world.workerPids()) process.kill(pid, 'SIGKILL');
    await failed;
    await waitFor('the count to drop', async () => (await inFlight(backend)) === 0);

    backend.handler = echo;
    expect(await world.tally(1, 'shop.test')).toEqual({ [backend.address]: 1 });
  });
});

it('counts a client that gives up after a long wait, but not one that leaves at once', async () => {
  const backend = await world.backend();
  const held = hold(backend);
  await world.apply([route('hangs', backendOf(backend), { timeoutMs: 60_000 })]);
  const visit = async () => (await world.open('hangs.test')).on('error', () => {}).end();
  const [hasty, patient] = [await visit(), await visit()];
  await waitFor('the requests', () => held.length === 2);
  hasty.destroy();
  patient.setTimeout(4_500, () => patient.destroy());
  await waitFor('both to leave', async () => (await inFlight(backend)) === 0);
  expect((await world.proxy.stats(NEVER)).routes).toMatchObject([{ requests: 2, errors: 0, abandoned: 1 }]);
});
