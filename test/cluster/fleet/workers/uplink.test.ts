/** @module-tag long */
import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { Host } from '../../../../protocol/schemas/foundation/host.ts';
import { deployed } from '../../../framework/deploys.ts';
import { RealCluster } from '../../../framework/real-cluster.ts';
import { waitFor } from '../../../framework/wait.ts';
import { Machine } from '../install/machine.ts';

// h1 is the only member, h2 a worker behind NAT, and h3 a machine for install.sh.
let cluster: RealCluster;

const shoal = (...args: string[]) => cluster.host(1).exec('shoal', ...args);
const hostsOf = async (): Promise<Host[]> => JSON.parse(await shoal('host', 'ls', '--json'));
const hasStatus = (name: string, status: string) =>
  waitFor(
    `${name} to be ${status}`,
    async () => (await hostsOf()).some((host) => host.name === name && host.status === status),
    60_000,
  );
const running = async () =>
  (await cluster.host(2).exec('docker', 'ps', '--filter', 'name=shop-web', '--format', '{{.Names}}')).trim();

beforeAll(async () => {
  cluster = await RealCluster.up({ purpose: 'ul', hosts: 3, agents: false, nat: { h2: 'random' } });
  await cluster.script('up', '2', '--worker', 'h2');
  const constraints = [{ label: 'host', op: '==' as const, values: ['h2'] }];
  // A host that has just joined needs a moment to set up its network.
  await waitFor(
    'the deploy',
    () => deployed(cluster.host(1), 'shop/web', { spec: { allowWorkers: true, constraints } }),
    60_000,
  );
}, 300_000);
afterAll(() => cluster?.down());

it('keeps its replica through a restart of the only member, and the loss of its own database', async () => {
  const before = await running();
  await cluster.script('restart', 'h1', 'agent');
  await hasStatus('h2', 'alive');
  await cluster.host(2).stop('agent');
  await rm(join(cluster.dataDirOf(cluster.host(2)), 'store'), { recursive: true });
  await cluster.host(2).start('agent');
  await expect.poll(() => shoal('ps'), { timeout: 30_000 }).toMatch(/web.*running/);
  expect(await running()).toBe(before);
  await expect(cluster.host(2).exec('shoal', 'ps')).rejects.toThrow('This host is a worker');
}, 180_000);

it('restarts a container while it is cut off, after a restart of its agent', async () => {
  const name = await running();
  await cluster.script('cut', 'h2', 'h1');
  await hasStatus('h2', 'dead');
  await cluster.host(2).stop('agent');
  await cluster.host(2).exec('docker', 'kill', ...name.split('\n'));
  const started = cluster.host(2).start('agent');
  await waitFor('the restart', async () => (await running()) === name, 60_000);
  await cluster.script('heal');
  await started;
  await hasStatus('h2', 'alive');
}, 180_000);

it('is installed without the ingress, under the name in its token', async () => {
  const machine = await Machine.of(cluster, 3);
  await writeFile(
    machine.path('/srv/token'),
    JSON.parse(await shoal('token', 'create', 'edge', '--type', 'join', '--worker', '--json')).token,
  );
  const install = 'env -u INSTALL_SHOAL_ARCHIVE SHOAL_TOKEN_FILE=/srv/token ./install.sh --join';
  const output = await machine.sh(install);
  expect(output).toContain("This host is the worker 'edge'");
  expect(output).not.toMatch(/ingress|admin token/);
  await hasStatus('edge', 'alive');
  expect(await machine.running()).toMatchObject({ services: { network: [expect.any(String)], ingress: [] } });
  expect(await machine.sh(install)).toContain('nothing to change');
  expect(await machine.run('shoal', 'doctor')).toContain('this host is a worker');
}, 400_000);

it('removes its containers when it is removed from the mesh', async () => {
  await shoal('host', 'rm', 'h2', '--force', '--yes');
  await waitFor('the removal', async () => (await running()) === '', 60_000);
}, 90_000);
