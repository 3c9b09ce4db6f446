/** @module-tag long */
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { WhatIf } from '../../../protocol/schemas/fleet/whatif.ts';
import { deployed } from '../../framework/deploys.ts';
import { RealCluster, runInCluster } from '../../framework/real-cluster.ts';
import { waitFor } from '../../framework/wait.ts';
import { allSee, makeStack, replicasOn, waitForReplicas } from '../foundation/fleet.ts';

let cluster: RealCluster;

beforeAll(async () => {
  cluster = await RealCluster.up({ purpose: 'wi', hosts: 3 });
  await makeStack(cluster.host(1));
});
afterAll(() => cluster?.down());

async function shoal(command: string): Promise<string> {
  const { exitCode, out, err } = await runInCluster(cluster, 'h1', ['shoal', ...command.split(' ')]);
  expect(exitCode, `${command}\n${out}${err}`).toBe(0);
  return out;
}

it('predicts which apps a power cut stops, and which of them come back', async () => {
  const [h1, h2] = [cluster.host(1), cluster.host(2)];
  const cordon = (cordoned: boolean) =>
    Promise.all(['h1', 'h2'].map((name) => h1.api('PATCH', `/v1/hosts/${name}`, { body: { cordoned } })));
  const volume = (name: string) => ({ spec: { volumes: [{ name, target: '/data' }] } });
  await deployed(h1, 'team/spread', {
    replicas: 2,
    spec: { constraints: [{ label: 'host', op: '!=', values: ['h2'] }] },
  });
  await Promise.all(cluster.hosts.map((host) => host.exec('docker', 'tag', 'shoal-test:2', 'other:1')));
  await cordon(true);
  await Promise.all([
    deployed(h1, 'team/single', { spec: { ports: [{ container: 80, host: 8099 }] } }),
    deployed(h1, 'team/pinned', { spec: { constraints: [{ label: 'host', op: '==', values: ['h3'] }] } }),
    // With the same image, the two would count as members of one cluster, which get no advice about standbys.
    deployed(h1, 'team/waits', { spec: { ...volume('waits').spec, image: 'other:1' } }),
    deployed(h1, 'team/follows', volume('follows')),
  ]);
  await cordon(false);
  const stops = async () => {
    const { losses } = (await h1.api<WhatIf>('GET', '/v1/whatif?host=h3')).body;
    return losses.flatMap(({ findings }) => findings).filter(({ kind }) => kind === 'app-stops');
  };
  const { command = '' } = (await stops()).find(({ subject }) => subject === 'team/follows') ?? {};
  await shoal(`${command.replace('shoal ', '')} --failover-delay 30s`);
  await waitFor('the standby', async () => (await stops()).some(({ until }) => until === 'failover'), 120_000);
  expect(await shoal('host whatif h3')).toContain('team/waits stops until the host returns');
  expect(Object.fromEntries((await stops()).map(({ subject, until }) => [subject, until]))).toEqual({
    'team/single': 'replaced',
    'team/follows': 'failover',
    'team/pinned': 'host-returns',
    'team/waits': 'host-returns',
  });

  const counts = () =>
    Promise.all(
      ['spread', 'single', 'follows', 'pinned', 'waits'].map(async (app) => (await replicasOn([h1, h2], app)).length),
    );
  expect(await counts()).toEqual([1, 0, 0, 0, 0]);
  await cluster.script('off', 'h3');
  await allSee([h1, h2], 'h3', 'dead');
  await waitForReplicas([h1, h2], 'single', 1);
  await waitFor('the failover', async () => (await replicasOn([h1, h2], 'follows')).length === 1, 150_000);
  expect(await counts()).toEqual([2, 1, 1, 0, 0]);
});
