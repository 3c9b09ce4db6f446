import { expect, it, onTestFinished } from 'vitest';
import { deployed } from '../../framework/deploys.ts';
import { startKnot } from '../../framework/knot.ts';
import { RealCluster, runInCluster } from '../../framework/real-cluster.ts';
import { addRoute } from './fixtures.ts';

const NAME = 'shop.example.com';

it('keeps a zone on Knot up to date while hosts fail and return', { tags: ['long'] }, async () => {
  const cluster = await RealCluster.up({ purpose: 'd', hosts: 3 });
  onTestFinished(() => cluster.down());
  const [h1, h2, h3] = [cluster.host(1), cluster.host(2), cluster.host(3)];
  const knot = await startKnot(h1.ip, 5_300, [], ['-t', (await cluster.script('pid', 'h1')).trim(), '-n']);
  onTestFinished(() => knot.stop());
  const addresses = () => expect.poll(() => knot.query(NAME), { timeout: 90_000, interval: 500 });
  await h1.api('PATCH', '/v1/stacks/team', { body: {} });
  await deployed(h1, 'team/web');
  await addRoute(h1, 'team/web', { host: NAME, targetPort: 80 });

  const connect = `shoal dns set example.com --server ${h1.ip}:5300 --key-name shoal --tsig-secret-file -`;
  const { out, err } = await runInCluster(cluster, 'h2', [...connect.split(' '), '--json'], knot.secret);
  expect(out + err).toMatch(/"state": ?"ok"/);
  await addresses().toEqual([h1.ip, h2.ip, h3.ip]);
  await h2.stop('ingress');
  await addresses().toEqual([h1.ip, h3.ip]);
  await h2.start('ingress');
  await cluster.script('off', 'h3');
  await addresses().toEqual([h1.ip, h2.ip]);
  await cluster.script('on', 'h3');
  await addresses().toEqual([h1.ip, h2.ip, h3.ip]);

  for (const host of cluster.hosts) expect(await host.logs('agent')).not.toContain(knot.secret);
  await h1.exec('shoal', 'dns', 'rm', 'example.com', '--yes', '--delete-records');
  expect([knot.query(NAME), knot.query(`_shoal.${NAME}`, 'TXT')]).toEqual([[], []]);
});
