/** @module-tag long */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { deleteApp, deployed } from '../../framework/deploys.ts';
import { RealCluster, runInCluster } from '../../framework/real-cluster.ts';
import { waitFor } from '../../framework/wait.ts';

const sh = (script: string) => ({ entrypoint: ['sh', '-c'], command: [script], memoryBytes: 32 * 1024 ** 2 });

describe('the log history', () => {
  let cluster: RealCluster;
  beforeAll(async () => {
    cluster = await RealCluster.up({ purpose: 'h', hosts: 2, network: false });
    await cluster.host(1).api('PATCH', '/v1/stacks/team', { body: {} });
    await cluster.host(1).api('PATCH', '/v1/hosts/h1', { body: { cordoned: true } });
  });
  afterAll(() => cluster?.down());

  const logs = (...args: string[]) => runInCluster(cluster, 'h1', ['shoal', 'logs', '--quiet', ...args]);
  const counting = (name: string) =>
    sh(
      `trap 'echo ${name} ends; exit' TERM; n=0; while :; do n=$((n+1)); echo ${name} $n >&$((n%2+1)); sleep 0.05; done`,
    );

  it('has each line of each version once, across a crash of the agent and the deletion of the app', async () => {
    await deployed(cluster.host(1), 'team/web', { spec: counting('v1') });
    await waitFor('some lines', async () => (await logs('team/web', '--since', '1h')).out.includes('v1 20'));
    await cluster.host(2).stop('agent', 'KILL');
    expect((await logs('team/web', '--since', '1h')).err).toContain('The log history of h2 was not searched');
    await cluster.host(2).start('agent');
    await waitFor('h2', async () => (await logs('team/web', '--since', '1h')).err === '');
    await deployed(cluster.host(1), 'team/web', { spec: counting('v2') });
    await deleteApp(cluster.host(1), 'team/web');
    for (const name of ['v1', 'v2']) {
      const { out, err } = await logs('team/web', '--since', '3d', '--grep', name);
      const lines = out.trim().split('\n');
      expect([err, lines.pop()]).toEqual(['', `${name} ends`]);
      const numbers = lines.map((line) => Number(line.slice(3))).sort((a, b) => a - b);
      expect(numbers).toEqual(lines.map((_, index) => index + 1));
    }
    expect((await logs('team/web', '--previous', '--tail', '1')).out).toBe('v1 ends\nv2 ends\n');
    expect((await logs('team/wbe', '--since', '3d')).err).toContain('does not exist');
  });

  it('keeps a part of a flood, says what it did not keep, and still has the lines of other apps', async () => {
    await deployed(cluster.host(1), 'team/flood', { spec: sh(`exec yes ${'x'.repeat(500)}`) });
    await deployed(cluster.host(1), 'team/quiet', { spec: sh('echo quiet; exec sleep 1000') });
    await waitFor('three gaps', async () => {
      const { err } = await logs('team/flood', '--since', '1h', '--grep', 'absent');
      return (err.match(/About \d+ lines/g)?.length ?? 0) >= 3;
    });
    await deleteApp(cluster.host(1), 'team/flood');
    await deleteApp(cluster.host(1), 'team/quiet');
    expect((await logs('team/quiet', '--since', '1h')).out).toBe('quiet\n');
  });
});
