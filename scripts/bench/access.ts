import { randomUUID } from 'node:crypto';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import type { Event } from '../../protocol/schemas/foundation/event.ts';
import { itemsOf } from '../../test/framework/deploys.ts';
import { RealCluster } from '../../test/framework/real-cluster.ts';
import type { ApiOptions } from '../../test/framework/real-host.ts';
import { restartWith } from './lib/aged-mesh.ts';
import { waitUntilAllAlive } from './lib/agent-process.ts';
import { lagOf } from './lib/event-loop.ts';
import { pastTeams } from './lib/past-records.ts';
import { isQuick, median, round, spread, table, waitForIdle, writeResults } from './lib/results.ts';

/**
 * Measures the cost of access control in a mesh where every team has a stack and an app.
 *
 * - Overhead: a developer's read of one stack, minus a request to a public route. That is an upper limit, because it includes the read.
 * - Listing: the developer's `GET /v1/apps`, which the agent must filter.
 * - Flood: failing sign-ins on one host, while the other one reports whether it looks alive.
 */
const TEAMS = 1_000;
const OWN_APPS = 10;
const REQUESTS = isQuick ? 100 : 500;
const FLOOD_MS = isQuick ? 3_000 : 20_000;

async function call<T>(method: string, path: string, options: ApiOptions = { body: {} }): Promise<T> {
  const { status, body } = await cluster.host(1).api<T>(method, path, options);
  if (status >= 300) throw new Error(`${method} ${path} returned ${status}: ${JSON.stringify(body)}`);
  return body;
}

/** Returns the session token of a developer in the first team. A team owns the stack of its own name. */
async function createTeams(): Promise<string> {
  await restartWith(cluster, pastTeams(Date.now(), TEAMS - 1));
  await waitUntilAllAlive(cluster.hosts);
  for (const path of ['teams/other0', 'stacks/other0/apps/web']) await call('GET', `/v1/${path}`, {});
  await call('PUT', '/v1/teams/t0');
  await call('PATCH', '/v1/stacks/t0');
  for (let app = 0; app < OWN_APPS; app++) await call('PUT', `/v1/stacks/t0/apps/web${app}`);
  const { secret } = await call<{ secret: string }>('POST', '/v1/invitations', { body: { team: 't0' } });
  const body = { secret, user: 'ann', password: randomUUID() };
  const { token } = await call<{ token: string }>('POST', '/v1/sessions/invitation', { body, token: '' });
  const { items } = await call<{ items: unknown[] }>('GET', '/v1/apps', { token });
  if (items.length !== OWN_APPS) throw new Error(`the developer sees ${items.length} apps`);
  return token;
}

async function timeMs(path: string, token: string): Promise<number> {
  const startMs = performance.now();
  await call('GET', path, { token });
  return performance.now() - startMs;
}

async function measureReads(token: string) {
  const [open, signedIn, listing]: [number[], number[], number[]] = [[], [], []];
  for (let request = 0; request < REQUESTS; request++) {
    open.push(await timeMs('/livez', ''));
    signedIn.push(await timeMs('/v1/stacks/t0', token));
  }
  for (let request = 0; request < REQUESTS; request++) listing.push(await timeMs('/v1/apps', token));
  return {
    overheadMs: round(median(signedIn) - median(open), 2),
    latencyMs: { public: spread(open, 2), signedIn: spread(signedIn, 2), listApps: spread(listing, 2) },
  };
}

async function measureFlood(token: string) {
  const [target, observer] = [cluster.host(1), cluster.host(2)];
  await lagOf(target);
  const deaths = async () => (await itemsOf<Event>(observer, '/v1/events?kind=host.dead')).length;
  const deathsBefore = await deaths();
  const flood = target.exec(process.execPath, join(import.meta.dirname, 'access-flood.ts'), String(FLOOD_MS));
  const reads: number[] = [];
  let seenNotAlive = 0;
  while ((await Promise.race([flood, delay(200)])) === undefined) {
    const hosts = await itemsOf<{ status: string }>(observer, '/v1/hosts');
    if (hosts.some(({ status }) => status !== 'alive')) seenNotAlive += 1;
    reads.push(await timeMs('/v1/stacks/t0', token));
  }
  return {
    ...(JSON.parse(await flood) as Record<string, number>),
    seenNotAlive,
    takenForDead: (await deaths()) - deathsBefore,
    lagP99Ms: round((await lagOf(target)).p99, 1),
    readP50Ms: round(median(reads), 1),
  };
}

const cluster = await RealCluster.up({ purpose: 'x', hosts: 2, engines: false, network: false });
try {
  await waitUntilAllAlive(cluster.hosts);
  const token = await createTeams();
  await waitForIdle();
  const reads = await measureReads(token);
  const flood = await measureFlood(token);
  writeResults('access', { teams: TEAMS, ...reads, floodMs: FLOOD_MS, flood });
  table(`latency in ms among ${TEAMS} teams; access control adds at most ${reads.overheadMs} ms`, reads.latencyMs);
  table('a flood of sign-ins, with the count of each status', { flood });
} finally {
  await cluster.down();
}
