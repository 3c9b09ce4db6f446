/** @module-tag long */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Problem } from '../../../protocol/schemas/foundation/common.ts';
import type { Host } from '../../../protocol/schemas/foundation/host.ts';
import type { AppOperation } from '../../../protocol/schemas/foundation/operation.ts';
import type { App } from '../../../protocol/schemas/workloads/app.ts';
import type { Version } from '../../../protocol/schemas/workloads/version.ts';
import { accepted, containersOf, deployed, ended, itemsOf, pathOf, succeeded } from '../../framework/deploys.ts';
import { RealCluster, runInCluster } from '../../framework/real-cluster.ts';
import type { RealHost } from '../../framework/real-host.ts';
import { waitFor } from '../../framework/wait.ts';
import { watchApp } from './watch.ts';

let cluster: RealCluster;
let one: RealHost;
let two: RealHost;

beforeAll(async () => {
  cluster = await RealCluster.up({ purpose: 'r', hosts: 4 });
  [one, two] = [cluster.host(1), cluster.host(2)];
  await one.api('PATCH', '/v1/stacks/team', { body: {} });
});
afterAll(() => cluster?.down());

const upgrade = async (host: RealHost, name: string, body: object): Promise<AppOperation> =>
  accepted(await host.api<AppOperation>('POST', `${pathOf(name)}/deployments`, { body }));
const act = async (host: RealHost, name: string, action: string) =>
  accepted(await host.api<AppOperation>('POST', `${pathOf(name)}/rollout/${action}`, { body: {} }));
const versionsOf = async (host: RealHost, name: string) =>
  (await containersOf(host, name))
    .filter(({ ready }) => ready)
    .map(({ version }) => version)
    .sort();
const runs = (name: string, wanted: readonly number[]) =>
  waitFor(`${name} to run ${wanted}`, async () => (await versionsOf(two, name)).join() === wanted.join());
const phaseIs = (host: RealHost, { id }: AppOperation, phase: string) =>
  waitFor(`the rollout to be ${phase}`, async () => {
    const { body } = await host.api<AppOperation>('GET', `/v1/operations/${id}`);
    return body.rollout?.phase === phase;
  });
/** A check that passes, with a start period long enough for a busy machine. */
const health = { http: { port: 80 }, startPeriodMs: 60_000 };
/** A check that fails quickly. */
const broken = { http: { port: 81 }, intervalMs: 500, retries: 2 };

describe('an upgrade', () => {
  it('from the CLI runs in batches without downtime, and the containers serve the new version', async () => {
    await deployed(one, 'team/web', { replicas: 4, spec: { health, ports: [{ container: 80 }] } });
    const watched = await watchApp(two, 'team/web', 4);
    const command = ['shoal', 'upgrade', 'team/web', '--image', 'shoal-test:2', '--batch', '2'];
    const { exitCode, out } = await runInCluster(cluster, 'h3', command);
    expect(out).toMatch(/rolling: v1 -> v2, 2 of 4 replicas updated or updating/);
    expect(exitCode).toBe(0);
    expect(await watched()).toBe(4);
    const [container] = await containersOf(two, 'team/web');
    const host = cluster.hosts.find(({ name }) => name === container?.hostName);
    const port = container?.ports[0]?.host;
    expect(await host?.exec('wget', '-qO-', `http://127.0.0.1:${port}/cgi-bin/version`)).toMatch(/^2 /);
  });

  it('with canaries holds until it is continued through any host', async () => {
    await deployed(one, 'team/canary', { replicas: 3 });
    const operation = await upgrade(one, 'team/canary', { image: 'shoal-test:2', canary: { count: 1 } });
    await phaseIs(two, operation, 'holding');
    await waitFor('one canary among two', async () => (await versionsOf(two, 'team/canary')).join() === '1,1,2');
    const refused = await two.api('POST', `${pathOf('team/canary')}/deployments`, {
      body: { image: 'shoal-test:3', ifRunning: 'refuse' },
    });
    expect(refused.status).toBe(409);
    await act(cluster.host(4), 'team/canary', 'continue');
    succeeded(await ended(two, operation));
    await runs('team/canary', [2, 2, 2]);
  });

  it('with blue-green runs all new replicas next to the old ones, and switches when continued', async () => {
    await deployed(one, 'team/colours', { replicas: 3, spec: { health } });
    const command = 'shoal upgrade team/colours --image shoal-test:2 --strategy blue-green --hold --detach --json';
    const { exitCode, out } = await runInCluster(cluster, 'h3', command.split(' '));
    expect(exitCode).toBe(0);
    const operation: AppOperation = JSON.parse(out);
    await phaseIs(two, operation, 'holding');
    await runs('team/colours', [1, 1, 1, 2, 2, 2]);
    await act(cluster.host(4), 'team/colours', 'continue');
    succeeded(await ended(two, operation));
    await runs('team/colours', [2, 2, 2]);
  });

  it('to an image that does not exist changes nothing and names the image', async () => {
    await deployed(one, 'team/typo', { replicas: 2 });
    const response = await two.api<Problem>('POST', `${pathOf('team/typo')}/deployments`, {
      body: { image: 'shoal-test:no-such-tag' },
    });
    expect(response.status).toBeGreaterThanOrEqual(400);
    expect(response.body.detail).toMatch(/shoal-test:no-such-tag/);
    await runs('team/typo', [1, 1]);
  });

  it('that fails rolls back automatically without downtime, and reports the cause', async () => {
    await deployed(one, 'team/bad', { replicas: 3, spec: { health } });
    const watched = await watchApp(two, 'team/bad', 3);
    const spec = { image: 'shoal-test:2', memoryBytes: 32 * 1024 ** 2, health: broken };
    const operation = await ended(two, await upgrade(one, 'team/bad', { spec, rollout: { healthyDeadlineMs: 5_000 } }));
    expect(operation).toMatchObject({ state: 'failed', problem: { code: 'container-unhealthy' } });
    expect(operation.problem?.detail).toMatch(/ECONNREFUSED.*Rolled back to the previous version/s);
    expect(await watched()).toBe(3);
    await runs('team/bad', [1, 1, 1]);
    const versions = await itemsOf<Version>(two, `${pathOf('team/bad')}/versions`);
    expect(versions.map(({ number }) => number).sort()).toEqual([1, 2]);
  });

  it('is finished by the successor when its steward is killed', async () => {
    await deployed(one, 'team/successor', { replicas: 4 });
    const operation = await upgrade(one, 'team/successor', { image: 'shoal-test:2', rollout: { batch: 1 } });
    await waitFor('the first new replica', async () => (await versionsOf(two, 'team/successor')).includes(2));
    const { steward } = (await two.api<AppOperation>('GET', `/v1/operations/${operation.id}`)).body;
    const { name } = (await two.api<Host>('GET', `/v1/hosts/${steward}`)).body;
    const observer = cluster.hosts.find((host) => host.name !== name) ?? one;
    await cluster.script('kill', name, 'agent');
    try {
      succeeded(await ended(observer, operation, 120_000));
    } finally {
      await cluster.script('start', name, 'agent');
    }
    await waitFor('exactly four of version 2', async () => {
      const all = await containersOf(observer, 'team/successor');
      return all.length === 4 && all.every(({ version, ready }) => version === 2 && ready);
    });
  });
});

describe('a rollback', () => {
  it('returns to the previous version by default, or to any version by number', async () => {
    await deployed(one, 'team/back', { replicas: 2 });
    succeeded(await ended(two, await upgrade(one, 'team/back', { image: 'shoal-test:2' })));
    const { exitCode } = await runInCluster(cluster, 'h4', ['shoal', 'rollback', 'team/back']);
    expect(exitCode).toBe(0);
    await runs('team/back', [1, 1]);
    const to = await two.api<AppOperation>('POST', `${pathOf('team/back')}/rollbacks`, { body: { to: 2 } });
    succeeded(await ended(two, accepted(to)));
    const app = (await two.api<App>('GET', pathOf('team/back'))).body;
    expect(app.deployments[0]).toMatchObject({ version: 2, reached: [1, 2] });
  });
});
