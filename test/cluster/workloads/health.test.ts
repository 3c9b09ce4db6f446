/** @module-tag long */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { containersOf, deploy, deployed } from '../../framework/deploys.ts';
import { RealCluster } from '../../framework/real-cluster.ts';
import type { RealHost } from '../../framework/real-host.ts';
import { waitFor } from '../../framework/wait.ts';

let cluster: RealCluster;
let one: RealHost;
let two: RealHost;

beforeAll(async () => {
  cluster = await RealCluster.up({ purpose: 'e', hosts: 3 });
  [one, two] = [cluster.host(1), cluster.host(2)];
  await one.api('PATCH', '/v1/stacks/team', { body: {} });
});
afterAll(() => cluster?.down());

const quick = { intervalMs: 300, retries: 2 };
/** For containers that should become healthy. On a busy machine they take a while to start listening. */
const withStartPeriod = { ...quick, startPeriodMs: 60_000 };
const hostNamed = (name: string | undefined) => cluster.hosts.find((host) => host.name === name);

const shows = (app: string, wanted: string) =>
  waitFor(`${app} to be ${wanted} and ready`, async () => {
    const [container] = await containersOf(two, app);
    return container?.health === wanted && container.ready;
  });

describe('a health check', () => {
  it.each([
    ['HTTP', { http: { port: 80, path: '/index.html', bodyIncludes: 'shoal test' } }],
    ['TCP', { tcp: { port: 80 } }],
  ])('over %s must pass before a deploy succeeds', async (name, way) => {
    const app = `team/${name.toLowerCase()}`;
    await deployed(one, app, { replicas: 2, spec: { health: { ...way, ...withStartPeriod } } });
    await waitFor('both to be healthy', async () => {
      const containers = await containersOf(two, app);
      return containers.length === 2 && containers.every(({ health, ready }) => health === 'healthy' && ready);
    });
  });

  it.each([
    ['an unexpected status', { http: { port: 80, path: '/nowhere' } }, /status 404/],
    ['a body without the text', { http: { port: 80, bodyIncludes: 'another world' } }, /body does not contain/],
    ['a closed port', { tcp: { port: 81 } }, /ECONNREFUSED/],
  ])('fails a deploy on %s and reports the result', async (_, way, says) => {
    const operation = await deploy(one, 'team/fails', {
      spec: { health: { ...way, ...quick } },
      rollout: { healthyDeadlineMs: 3_000 },
    });
    expect(operation).toMatchObject({ state: 'failed', problem: { code: 'container-unhealthy' } });
    expect(operation.problem?.detail).toMatch(says);
  });

  it('from the image is used unless the version disables it', async () => {
    for (const host of cluster.hosts) {
      await host.exec('docker', 'create', '--name', 'base', 'shoal-test:1');
      const check = 'HEALTHCHECK --interval=1s --retries=2 CMD wget -qO- http://127.0.0.1/';
      await host.exec('docker', 'commit', '--change', check, 'base', 'checked:1');
      await host.exec('docker', 'rm', 'base');
    }
    await deployed(one, 'team/checked', { spec: { image: 'checked:1' } });
    await shows('team/checked', 'healthy');
    await deployed(one, 'team/unchecked', { spec: { image: 'checked:1', health: { none: true } } });
    await shows('team/unchecked', 'none');
  });
});

describe('a container that becomes unhealthy', () => {
  it('is restarted, then recreated on another host if that does not help', async () => {
    // The retries must allow enough time to start listening after each restart, without making the test slow.
    const health = { http: { port: 80, path: '/index.html' }, intervalMs: 300, retries: 7 };
    await deployed(one, 'team/sick', { spec: { health } });
    const [before] = await containersOf(two, 'team/sick');
    const host = hostNamed(before?.hostName);
    // The file stays deleted across restarts, so only a new container can recover.
    await host?.exec('docker', 'exec', before?.name ?? '', 'rm', '/www/index.html');
    await waitFor('a restart', async () => (await containersOf(two, 'team/sick')).some(({ restarts }) => restarts > 0));
    const next = await waitFor(
      'another ready container',
      async () => (await containersOf(two, 'team/sick')).find(({ id, ready }) => id !== before?.id && ready),
      150_000,
    );
    expect(next.hostName).not.toBe(before?.hostName);
  });
});
