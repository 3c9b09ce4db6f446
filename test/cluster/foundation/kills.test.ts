import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Container, Host } from '../../../protocol/schemas/foundation/host.ts';
import { accepted, containersOf, deployed, ended, itemsOf, pathOf, requestDeploy } from '../../framework/deploys.ts';
import { RealCluster } from '../../framework/real-cluster.ts';
import type { RealHost } from '../../framework/real-host.ts';
import { waitFor } from '../../framework/wait.ts';
import { allSee, event, lastEventId, makeStack, replicasOn, request, waitForReplicas } from './fleet.ts';

let cluster: RealCluster;
let all: readonly RealHost[];

beforeAll(async () => {
  cluster = await RealCluster.up({ purpose: 'k', hosts: 4 });
  all = cluster.hosts;
  await makeStack(cluster.host(1));
});
afterAll(() => cluster?.down());

/** A killed agent stays down until `start` is called. */
const kill = (host: RealHost) => cluster.script('kill', host.name, 'agent');
const start = (host: RealHost) => cluster.script('start', host.name, 'agent');

/** Returns the steward of an operation, as `observer` sees it. */
async function stewardOf(observer: RealHost, operationId: string): Promise<RealHost> {
  const { steward } = await request<{ steward: string }>(observer, 'GET', `/v1/operations/${operationId}`, 200);
  const { name } = await request<Host>(observer, 'GET', `/v1/hosts/${steward}`, 200);
  const found = all.find((host) => host.name === name);
  if (found === undefined) throw new Error(`no host is named ${name}`);
  return found;
}

const others = (host: RealHost): readonly RealHost[] => all.filter((other) => other !== host);

/** Waits until no host holds memory for an abandoned auction. */
async function nothingHeld(observer: RealHost, of: readonly RealHost[]): Promise<void> {
  const names = new Set(of.map(({ name }) => name));
  await waitFor('every reservation to end', async () => {
    const hosts = (await itemsOf<Host>(observer, '/v1/hosts')).filter(({ name }) => names.has(name));
    return hosts.every(({ capacity }) => capacity.heldBytes === 0);
  });
}

describe('kill -9 of an agent', () => {
  it('right after it accepted a deploy: the other hosts complete the deploy', async () => {
    const accepting = cluster.host(1);
    const { id } = accepted(await requestDeploy(accepting, 'team/accepted', { replicas: 4 }));
    await kill(accepting);
    const seen = await Promise.all(others(accepting).map((host) => ended(host, { id })));
    expect(seen.map(({ state }) => state)).toEqual(['succeeded', 'succeeded', 'succeeded']);
    await start(accepting);
    await allSee(others(accepting), accepting.name, 'alive');
    await waitForReplicas(all, 'accepted', 4);
  });

  it("that is the app's steward, during the auction: its successor ends the operation and no memory stays reserved", async () => {
    const { id } = accepted(await requestDeploy(cluster.host(1), 'team/auctioned', { replicas: 6 }));
    const steward = await stewardOf(cluster.host(1), id);
    await kill(steward);
    const [observer, ...rest] = others(steward);
    if (observer === undefined) throw new Error('no host is left');
    const operation = await ended(observer, { id });
    expect(['succeeded', 'failed']).toContain(operation.state);
    for (const host of rest) expect((await ended(host, { id })).state).toBe(operation.state);
    await nothingHeld(observer, others(steward));
    await start(steward);
    await allSee(others(steward), steward.name, 'alive');
    await waitForReplicas(all, 'auctioned', operation.state === 'succeeded' ? 6 : 0);
  });

  it('while its engine creates containers: none is duplicated or left half-created', async () => {
    const victim = cluster.host(2);
    const observer = cluster.host(3);
    const before = (await victim.containers()).length;
    const { id } = accepted(await requestDeploy(observer, 'team/created', { replicas: 12 }));
    await waitFor('its engine to have made a first container', async () => (await victim.containers()).length > before);
    await kill(victim);
    await start(victim);
    expect(await ended(observer, { id })).toMatchObject({ state: 'succeeded' });
    await waitForReplicas(all, 'created', 12);
  });

  it('followed by a restart: it recovers its containers without restarting them', async () => {
    const victim = cluster.host(3);
    const observer = cluster.host(4);
    await deployed(observer, 'team/recovered', { replicas: 4 });
    // On a busy machine, the restart can take so long that the others consider the host lost.
    await observer.api('PUT', pathOf('team/recovered'), { body: { onHostLoss: { replace: 'never', afterMs: 0 } } });
    const before = await waitForReplicas(all, 'recovered', 4);
    await kill(victim);
    await start(victim);
    const isRecovered = ({ hostName, phase, ready }: Container) =>
      hostName === victim.name && phase === 'running' && ready;
    await waitFor('its own record to show them', async () =>
      (await containersOf(victim, 'team/recovered')).some(isRecovered),
    );
    await allSee(others(victim), victim.name, 'alive');
    expect(await replicasOn(all, 'recovered')).toEqual(before);
  });
});

describe('kill -9 of a Docker engine', () => {
  it('is reported, and its containers run again after the engine restarts', async () => {
    const victim = cluster.host(4);
    const observer = cluster.host(1);
    await deployed(observer, 'team/engined', { replicas: 4 });
    const since = await lastEventId(observer);
    const { id } = await request<Host>(observer, 'GET', `/v1/hosts/${victim.name}`, 200);
    const isNewEvent = (kind: string) => (e: { id: string; kind: string; source: string }) =>
      e.id > since && e.kind === kind && e.source === id;
    await cluster.script('kill', victim.name, 'engine');
    await event(observer, 'engine.lost', isNewEvent('engine.lost'));
    const engineState = async () =>
      (await request<Host>(observer, 'GET', `/v1/hosts/${victim.name}`, 200)).engine.state;
    await waitFor('the record to say so', async () => (await engineState()) === 'unreachable');
    await cluster.script('start', victim.name, 'engine');
    await event(observer, 'engine.back', isNewEvent('engine.back'));
    await waitFor('the record to say so', async () => (await engineState()) === 'ready');
    await waitForReplicas(all, 'engined', 4);
    await waitFor('its containers to be ready again', async () =>
      (await containersOf(observer, 'team/engined')).every(({ ready }) => ready),
    );
  });
});
