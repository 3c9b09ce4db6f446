import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { containersOf } from '../../framework/deploys.ts';
import { RealCluster } from '../../framework/real-cluster.ts';
import { waitFor } from '../../framework/wait.ts';

describe('priorities', { tags: 'long' }, () => {
  let cluster: RealCluster;
  beforeAll(async () => {
    cluster = await RealCluster.up({ purpose: 'p', hosts: 1, memory: '2g' });
  });
  afterAll(() => cluster?.down());
  const shoal = (line: string, ...command: string[]) => cluster.host(1).exec('shoal', ...line.split(' '), ...command);
  const ready = async (app: string) => (await containersOf(cluster.host(1), app)).filter((each) => each.ready);
  const waitForReady = (app: string, count: number) =>
    waitFor(`${count} ready replicas of ${app}`, async () => (await ready(app)).length === count, 90_000);

  it('displace a replica after an agent restart, which `shoal op why` explains on both sides', async () => {
    await shoal('deploy lab/train --image shoal-test:1 --memory 512m --replicas 4 --priority batch');
    await cluster.script('restart', 'h1', 'agent');
    await waitForReady('lab/train', 4);
    const deploy = 'deploy shop/api --image shoal-test:1 --memory 512m --priority critical';
    expect(await shoal(`${deploy} --dry-run`)).toContain('0 normal and 1 batch on h1');
    expect(await ready('lab/train')).toHaveLength(4);
    await shoal(deploy);
    expect(await ready('lab/train')).toHaveLength(3);
    expect(await shoal('op why shop/api')).toMatch(/shop-api-\S+ fit on no host, so it displaces lab-train-/);
    expect(await shoal('op why lab/train')).toContain('to make room for a critical replica of shop/api');
    await shoal('scale shop/api 0');
    await waitForReady('lab/train', 4);
    await shoal('scale lab/train 0');
  });

  it('make the kernel kill a small batch container before larger ones of other priorities', async () => {
    const host = cluster.host(1);
    const holding = (sizeMiB: number) =>
      `dd if=/dev/zero bs=${sizeMiB}M count=1 | { head -c 1 >/dev/null; echo ready; sleep 1000; }`;
    const start = async (priority: string, script: string, limit = '') => {
      await shoal(`deploy oom/${priority} --image shoal-test:1 ${limit}--priority ${priority} -- sh -c`, script);
      const [{ name } = expect.unreachable()] = await ready(`oom/${priority}`);
      await waitFor(`${name} to be set up`, async () => (await host.exec('docker', 'logs', name)).includes('ready'));
      return name;
    };
    // Its limit would otherwise protect it from the others, which have none.
    const batch = await start('batch', holding(100), '--memory 200m ');
    const normal = await start('normal', holding(120));
    const critical = await start('critical', holding(150));
    const scores = [batch, normal, critical].map((name) =>
      host.exec('docker', 'exec', name, 'cat', '/proc/1/oom_score_adj'),
    );
    expect((await Promise.all(scores)).map(Number)).toEqual([900, 700, 100]);
    await using _limit = await cluster.limitMemory(host, 0);
    const isHolding = async (name: string) => /\d +dd if/.test(await host.exec('docker', 'top', name));
    await waitFor(
      'a kill in the batch container',
      async () => {
        if (!(await isHolding(batch))) return true;
        await host.exec('docker', 'exec', '--detach', critical, 'sh', '-c', holding(25));
        return false;
      },
      60_000,
    );
    expect([await isHolding(normal), await isHolding(critical)]).toEqual([true, true]);
  });
});
