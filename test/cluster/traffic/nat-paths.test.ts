/** @module-tag long */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Container, Host } from '../../../protocol/schemas/foundation/host.ts';
import { containersOf, deployed, pathOf } from '../../framework/deploys.ts';
import { RealCluster, runInCluster, spawnInCluster } from '../../framework/real-cluster.ts';
import { waitFor } from '../../framework/wait.ts';

const PATIENCE_MS = 150_000;
const APP = 'team/echo';
const SERVER = ['nc', '-ll', '-p', '7', '-e', 'cat'];

// h1 and h2 are reachable. h3 and h4 start behind routers that preserve ports.
let cluster: RealCluster;
let containers: readonly Container[];
let connection: ReturnType<typeof connect>;

/** Opens a TCP connection from the container on h3 to that on h4. */
function connect() {
  const [from, to] = ['h3', 'h4'].map((host) => containers.find(({ hostName }) => hostName === host));
  const command = ['docker', 'exec', '-i', from?.name ?? '', 'nc', to?.address ?? '', '7'];
  const client = spawnInCluster(cluster, 'exec', 'h3', '--', ...command);
  let output = '';
  client.stdout.on('data', (chunk) => (output += chunk));
  return {
    close: () => client.kill(),
    echo(text: string) {
      client.stdin.write(`${text}\n`);
      return waitFor(`the echo of "${text}"`, () => output.includes(text), PATIENCE_MS);
    },
  };
}

/** Waits until the path from h3 to h4 meets a condition, and returns `direct` or the name of its relay. */
const pathThat = (what: string, isWanted: (path: string) => boolean) =>
  waitFor(
    what,
    async () => {
      const [path] = (await cluster.host(3).api<Host>('GET', '/v1/hosts/h3')).body.natPaths ?? [];
      const name = path?.relayName ?? path?.kind ?? 'none';
      return name !== 'none' && isWanted(name) && name;
    },
    PATIENCE_MS,
  );
const directPath = () => pathThat('a direct path', (path) => path === 'direct');
const relay = () => pathThat('a relay', (path) => path !== 'direct');
const doctor = async (host: string) => (await runInCluster(cluster, host, ['shoal', 'doctor'])).out;
const endpointsOnH4 = () => cluster.host(4).exec('wg', 'show', 'shoalwg', 'endpoints');

beforeAll(async () => {
  cluster = await RealCluster.up({ purpose: 'p', hosts: 4, nat: { h3: 'preserve', h4: 'preserve' } });
  const h1 = cluster.host(1);
  await directPath();
  await h1.api('PATCH', '/v1/stacks/team', { body: {} });
  await h1.api('PUT', pathOf(APP), { body: { onHostLoss: { replace: 'never', afterMs: 0 } } });
  const constraints = [{ label: 'host', op: '==' as const, values: ['h3', 'h4'] }];
  await deployed(h1, APP, { replicas: 2, spec: { command: SERVER, constraints } });
  containers = await containersOf(h1, APP);
  connection = connect();
}, 600_000);

afterAll(async () => {
  connection?.close();
  await cluster?.down();
});

describe('one TCP connection between containers behind two routers', { timeout: 300_000 }, () => {
  it('is direct if both preserve ports', async () => {
    await connection.echo('direct');
    expect(await doctor('h1')).toContain('The path from h3 to h4 is direct.');
  });

  it('survives mappings that expire', async () => {
    for (const host of ['h3', 'h4']) await cluster.script('nat', host, 'expire');
    await connection.echo('expired');
    await directPath();
  });

  it('follows a new public address', async () => {
    await cluster.script('nat', 'h3', 'preserve', '--address', '33');
    await connection.echo('moved');
    await waitFor('the new endpoint', async () => (await endpointsOnH4()).includes('.33:'), PATIENCE_MS);
    await directPath();
    await connection.echo('direct again');
  });

  it('is relayed if a router chooses random ports', async () => {
    await cluster.script('nat', 'h4', 'random');
    const name = await relay();
    await connection.echo('relayed');
    expect(await doctor('h3')).toContain(`The tunnel to h4 is up, and relayed through ${name}.`);
  });

  it('continues while an agent is down', async () => {
    const statusOfH4 = async () => (await cluster.host(3).api<Host>('GET', '/v1/hosts/h4')).body.status;
    await cluster.host(4).kill('agent');
    await waitFor('h4 to be declared dead', async () => (await statusOfH4()) === 'dead', PATIENCE_MS);
    await connection.echo('agent down');
    await cluster.host(4).start('agent');
    await relay();
    await connection.echo('agent back');
  });

  it('moves to the other relay when its relay loses power', async () => {
    const first = await relay();
    await cluster.script('off', first);
    await pathThat('the other relay', (path) => path !== first);
    await connection.echo('other relay');
  });
});

describe('a host behind NAT that reboots', { timeout: 300_000 }, () => {
  it('gets a path with its new key', async () => {
    await cluster.script('off', 'h4');
    await cluster.script('on', 'h4');
    const isUp = async () => (await doctor('h3')).includes('The tunnel to h4 is up, and relayed');
    await waitFor('the tunnel to h4', isUp, PATIENCE_MS);
  });
});
