/** @module-tag long */
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { LevelStore } from '../../../agent/foundation/mesh/level/level-store.ts';
import type { AppOperation } from '../../../protocol/schemas/foundation/operation.ts';
import type { App } from '../../../protocol/schemas/workloads/app.ts';
import { accepted, deployed, ended, itemsOf } from '../../framework/deploys.ts';
import { RealCluster } from '../../framework/real-cluster.ts';
import type { RealHost } from '../../framework/real-host.ts';
import { waitFor } from '../../framework/wait.ts';
import {
  allSee,
  event,
  eventsAfter,
  lastEventId,
  makeStack,
  replicasOn,
  report,
  statuses,
  waitForConvergence,
  waitForReplicas,
} from './fleet.ts';

let cluster: RealCluster;
let all: readonly RealHost[];

beforeAll(async () => {
  cluster = await RealCluster.up({ purpose: 'p', hosts: 5 });
  all = cluster.hosts;
  await makeStack(cluster.host(1));
});
afterAll(() => cluster?.down());

const scale = (via: RealHost, app: string, replicas: number): Promise<AppOperation> =>
  via
    .api<AppOperation>('PATCH', `/v1/stacks/team/apps/${app}/deployments/default`, { body: { replicas } })
    .then(accepted);

/** Waits until two hosts have a TCP connection, or until they have none if `isWanted` is false. */
const connected = (from: RealHost, to: RealHost, isWanted: boolean) =>
  waitFor(`${from.name} and ${to.name} to be ${isWanted ? '' : 'dis'}connected`, async () => {
    const sockets = await from.exec('ss', '--tcp', '--no-header', '--numeric', 'state', 'established', 'dst', to.ip);
    return (sockets.trim() !== '') === isWanted;
  });

/** Stops a host's agent, reads the keys of a record's conflict losers from its disk, and starts the agent again. */
async function historyOn(host: RealHost, key: string): Promise<readonly string[]> {
  await cluster.script('kill', host.name, 'agent');
  // The threads of a killed process can keep its files locked for a moment after it has exited.
  const path = join(cluster.dataDirOf(host), 'store');
  const store = await waitFor(`the store of ${host.name} to be free`, () => LevelStore.open(path));
  const found: string[] = [];
  for await (const [entry] of store.entries(`catalog/history/${key}/`)) found.push(entry);
  await store.close();
  await cluster.script('start', host.name, 'agent');
  return found;
}

describe('a network partition', () => {
  it('leaves both sides working, and heals without lost or duplicate replicas', async () => {
    await deployed(cluster.host(1), 'team/web', { replicas: 5 });
    const before = await waitForReplicas(all, 'web', 5);
    // An auction does not wait for a busy host, so one may have no replica. The smaller side must have some to keep.
    const minority = all.filter(({ name }) => before.some(({ host }) => host === name)).slice(0, 2);
    const majority = all.filter((host) => !minority.includes(host));
    const [left = cluster.host(1), right = cluster.host(3)] = [minority[0], majority[0]];
    const since = await lastEventId(left);

    for (const a of minority) for (const b of majority) await cluster.script('cut', a.name, b.name);
    const cutMs = performance.now();
    const replaced = waitForReplicas(majority, 'web', 5).then(() =>
      report('replaced by the larger side', performance.now() - cutMs),
    );
    await Promise.all([
      deployed(left, 'team/left', { replicas: 2 }).then(() =>
        report('deployed by the smaller side', performance.now() - cutMs),
      ),
      deployed(right, 'team/right', { replicas: 3 }).then(() =>
        report('deployed by the larger side', performance.now() - cutMs),
      ),
      replaced,
    ]);
    const own = before.filter(({ host }) => minority.some(({ name }) => name === host));
    expect(await replicasOn(minority, 'web')).toEqual(own);

    await ended(right, await scale(right, 'web', 6));
    const later = await scale(left, 'web', 4);
    await cluster.script('heal');
    const healedMs = performance.now();
    await Promise.all(all.map((host) => allSee(all, host.name, 'alive')));
    report('all alive for all after the cut', performance.now() - healedMs);
    await waitForConvergence(all);
    report('one view after the cut', performance.now() - healedMs);

    await Promise.all(all.map((host) => ended(host, later)));
    await waitForReplicas(all, 'web', 4);
    await waitForReplicas(all, 'left', 2);
    await waitForReplicas(all, 'right', 3);
    report('each replica once after the cut', performance.now() - healedMs);
    await waitForConvergence(all);
    for (const host of all) {
      const apps = await itemsOf<App>(host, '/v1/apps');
      expect(apps.map(({ name, deployments }) => [name, deployments[0]?.replicas])).toEqual([
        ['left', 2],
        ['right', 3],
        ['web', 4],
      ]);
      await waitFor(`${host.name} to see no operation run`, async () =>
        (await itemsOf<AppOperation>(host, '/v1/operations')).every(({ state }) => state !== 'running'),
      );
      await event(
        host,
        'the conflict',
        ({ id, kind, message }) => id > since && kind === 'catalog.conflict' && message.includes('apps/team/web'),
      );
    }
    // A killed agent may not have stored its last merge yet. It gets it again from the other hosts.
    await waitFor(
      'the change that lost on the disk of h5',
      async () => (await historyOn(cluster.host(5), 'apps/team/web')).length > 0,
    );
    await allSee(all, 'h5', 'alive');
  });
});

describe('two hosts that cannot reach each other', () => {
  it('stay alive for all members, because other hosts reach both', async () => {
    const [a, b] = [cluster.host(1), cluster.host(2)];
    const since = await lastEventId(a);
    await cluster.script('cut', a.name, b.name);
    await connected(a, b, false);
    await deployed(a, 'team/pair', { replicas: 6 });
    await ended(b, await scale(b, 'pair', 3));
    await ended(a, await scale(a, 'pair', 6));
    await waitForReplicas(all, 'pair', 6);
    for (const host of all) expect(Object.values(await statuses(host))).not.toContain('dead');
    await cluster.script('heal', a.name, b.name);
    await connected(a, b, true);
    await waitForConvergence(all);
    expect((await eventsAfter(a, since)).filter(({ kind }) => kind === 'host.dead')).toEqual([]);
  });
});

describe('a network that loses a quarter of its packets', () => {
  it('still allows deploys, and no live host stays marked as dead', async () => {
    const since = await lastEventId(cluster.host(1));
    // Each packet crosses two links: 1 - 0.87 ** 2 is about a quarter.
    for (const { name } of all) await cluster.script('loss', name, '13');
    for (const host of all) await deployed(host, `team/lossy-${host.name}`, { replicas: 3 });
    for (const { name } of all) await cluster.script('loss', name, '0');
    const startMs = performance.now();
    await Promise.all(all.map((host) => allSee(all, host.name, 'alive')));
    await waitForConvergence(all);
    report('one view after the loss', performance.now() - startMs);
    for (const { name } of all) await waitForReplicas(all, `lossy-${name}`, 3);
    await waitForConvergence(all);
    const falseDeaths = (await eventsAfter(cluster.host(1), since)).filter(({ kind }) => kind === 'host.dead');
    console.info(`measured: under packet loss, a host was declared dead ${falseDeaths.length} times`);
  });
});
