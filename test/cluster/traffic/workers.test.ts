/** @module-tag long */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Host } from '../../../protocol/schemas/foundation/host.ts';
import { containersOf, type DeployOptions, deploy, deployed, pathOf } from '../../framework/deploys.ts';
import { RealCluster } from '../../framework/real-cluster.ts';
import { waitFor } from '../../framework/wait.ts';

const PATIENCE_MS = 60_000;

// h1 is a member. h2 and h3 are workers, behind routers that allow no direct path between them.
let cluster: RealCluster;

/** Returns an app that responds with its name. */
const server = (app: string, host: string, port = 80): DeployOptions => ({
  spec: {
    command: ['sh', '-c', `echo ${app} >/tmp/index.html; trap exit TERM; httpd -f -h /tmp -p ${port} & wait`],
    allowWorkers: true,
    constraints: [{ label: 'host', op: '==', values: [host] }],
  },
});

async function replicaOf(app: string) {
  const all = await containersOf(cluster.host(1), app);
  return all.find(({ ready }) => ready) ?? expect.unreachable();
}

/** Returns the response to a request from an app's container, or an empty string. */
async function get(app: string, target: string): Promise<string> {
  const { name, hostName } = await replicaOf(app);
  const request = `docker exec ${name} timeout 2 wget -qO- http://${target} || true`;
  return (await cluster.host(Number(hostName.slice(1))).exec('sh', '-c', request)).trim();
}

const reaches = (from: string, to: string) =>
  waitFor(`${from} to reach ${to}`, async () => (await get(`team/${from}`, to)) === to, PATIENCE_MS);

const visit = async (port = 80) =>
  (
    await cluster.host(3).exec('curl', '-sm', '5', '-H', 'host: web.test', `http://${cluster.host(1).ip}:${port}`)
  ).trim();

beforeAll(async () => {
  cluster = await RealCluster.up({
    purpose: 'w',
    hosts: 3,
    workers: ['h2', 'h3'],
    nat: { h2: 'random', h3: 'random' },
  });
  const h1 = cluster.host(1);
  const hasRelay = async () => (await h1.api<Host>('GET', '/v1/hosts/h2')).body.natPaths?.[0]?.relayName === 'h1';
  await waitFor('a path between the workers', hasRelay, PATIENCE_MS);
  for (const stack of ['team', 'other']) await h1.api('PATCH', `/v1/stacks/${stack}`, { body: {} });
  await Promise.all([
    deployed(h1, 'team/db', server('db', 'h1')),
    deployed(h1, 'team/web', server('web', 'h2')),
    deployed(h1, 'team/api', server('api', 'h3')),
    deployed(h1, 'other/vault', server('vault', 'h1')),
  ]);
}, 600_000);

afterAll(() => cluster?.down());

describe('containers on workers', { timeout: 180_000 }, () => {
  it('reach those on members and on other workers by name', async () => {
    await Promise.all([reaches('web', 'db'), reaches('db', 'web'), reaches('web', 'api'), reaches('api', 'web')]);
    expect(await cluster.host(1).exec('shoal', 'doctor')).toMatch(/tunnel.*h2/i);
  });

  it('serve routes through a redeploy without a failed request, which waits for their port', async () => {
    const h1 = cluster.host(1);
    await h1.api('POST', `${pathOf('team/web')}/routes`, { body: { host: 'web.test', targetPort: 80 } });
    await h1.api('POST', `${pathOf('team/web')}/routes`, { body: { protocol: 'tcp', port: 8000, targetPort: 80 } });
    await waitFor('the routes', async () => (await visit()) === 'web' && (await visit(8000)) === 'web');
    const responses = new Set<string>();
    const redeploy = deployed(h1, 'team/web', server('web2', 'h2'));
    for (let isDone = false; !isDone;) {
      for (const port of [80, 8000]) responses.add(await visit(port));
      isDone = (await Promise.race([redeploy, undefined])) !== undefined;
    }
    expect([...responses].sort()).toEqual(['web', 'web2']);
    const failed = await deploy(h1, 'team/web', { ...server('web', 'h2', 81), rollout: { healthyDeadlineMs: 8_000 } });
    expect(failed.problem?.detail).toContain('port 80');
    await deployed(h1, 'team/web', server('web', 'h2'));
  });

  it('reach nothing else, even as root', async () => {
    const { address = '' } = await replicaOf('other/vault');
    const own = (await replicaOf('team/web')).address;
    const h2 = cluster.host(2);
    await h2.stop('network');
    await h2.exec('sh', '-c', `nft flush ruleset; ip address add ${own}/32 dev lo`);
    const asRoot = (to: string) => h2.exec('sh', '-c', `curl -sm 2 --interface ${own} http://${to} || true`);
    expect((await asRoot((await replicaOf('team/db')).address ?? '')).trim()).toBe('db');
    const gateway = (await cluster.host(1).exec('ip', '-4', '-br', 'address', 'show', 'shoalwg')).match(/[\d.]+(?=\/)/);
    expect(await Promise.all([address, `${gateway}:80`].map(asRoot))).toEqual(['', '']);
  });

  it('are connected again after a reboot and a restart of the agents', async () => {
    await cluster.script('off', 'h2');
    await cluster.script('on', 'h2');
    await Promise.all(['h1', 'h3'].map((host) => cluster.script('restart', host, 'agent')));
    await Promise.all([reaches('web', 'db'), reaches('api', 'web')]);
    await waitFor('the route', async () => (await visit()) === 'web');
  });
});
