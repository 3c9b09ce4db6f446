/** @module-tag long */

import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { HealthProblem } from '../../../protocol/schemas/health/health-problem.ts';
import { deployed, itemsOf } from '../../framework/deploys.ts';
import { RealCluster } from '../../framework/real-cluster.ts';

const WAIT_MS = 240_000;
const sh = (script: string) => ({ entrypoint: ['sh', '-c'], command: [script], memoryBytes: 32 * 1024 ** 2 });
/** Serves a page at `/`, and status 500 at `/cgi-bin/fail`. */
const SERVER = `mkdir -p /tmp/www/cgi-bin; cd /tmp/www; echo ok > index.html
printf '#!/bin/sh\\nprintf "Status: 500 Failed\\\\r\\\\n\\\\r\\\\n"\\n' > cgi-bin/fail; chmod +x cgi-bin/fail; exec httpd -f -p 80`;

describe('alerts without a channel', () => {
  let cluster: RealCluster;
  let volumes: string;
  const shoal = (line: string) => cluster.host(1).exec('shoal', ...line.split(' '));
  /** A crashing app also has a problem between its restarts, which comes and goes. */
  const measured = async (host: number) =>
    (await itemsOf<HealthProblem>(cluster.host(host), '/v1/problems')).filter(
      ({ kind, severity }) => severity !== 'info' && kind !== 'app.down',
    );
  const kinds = async () =>
    (await measured(1))
      .map(({ kind }) => kind)
      .sort()
      .join();
  /** Sends four good requests through each host, and one more through h2. More failures there would be `route.failing`. */
  async function request(path: string): Promise<void> {
    const curl = (url: string) => `curl -s -o /dev/null -H 'Host: shop.test' http://127.0.0.1${url}; `;
    await cluster.host(1).exec('sh', '-c', `${curl('/').repeat(4)} sleep 3`);
    await cluster.host(2).exec('sh', '-c', curl('/').repeat(4) + curl(path));
  }

  beforeAll(async () => {
    cluster = await RealCluster.up({ purpose: 'a', hosts: 2 });
    const two = cluster.host(2);
    volumes = `${(await two.exec('docker', 'info', '--format', '{{.DockerRootDir}}')).trim()}/volumes`;
    await two.stop('agent');
    await two.exec('mount', '-t', 'tmpfs', '-o', 'size=20m', 'tmpfs', volumes);
    await two.start('agent');
    await cluster.host(1).api('PATCH', '/v1/stacks/team', { body: {} });
    await deployed(cluster.host(1), 'team/web', { replicas: 1, spec: sh(SERVER) });
    await cluster
      .host(1)
      .api('POST', '/v1/stacks/team/apps/web/routes', { body: { host: 'shop.test', targetPort: 80 } });
  });
  afterAll(() => cluster?.down());

  it('are raised for a full disk, a crash loop and an error rate', { timeout: 2 * WAIT_MS }, async () => {
    await cluster.host(2).exec('fallocate', '-l', '19M', `${volumes}/large`);
    await deployed(cluster.host(1), 'team/worker', { replicas: 1, spec: sh('sleep 12; exit 3') });
    const all = 'app.crash-loop,disk.full,route.errors';
    await expect.poll(() => request('/cgi-bin/fail').then(kinds), { timeout: WAIT_MS }).toBe(all);
    const status = await shoal('status');
    expect(status).toMatch(/App team\/worker keeps crashing on h\d.*code 3/);
    expect(status).toMatch(/critical +The disk of \S+ on h2 is 95% full/);
    expect(await shoal('notify alerts')).toMatch(/warning +Route \S*shop.test\S* fails \d+% of/);
  });

  it('survive a restart of the agent, and follow the thresholds', async () => {
    const ids = async () => (await measured(2).catch(() => [])).flatMap(({ id, hostId }) => (hostId ? id : [])).sort();
    const before = await ids();
    await cluster.host(2).stop('agent');
    await cluster.host(2).start('agent');
    await expect.poll(ids, { timeout: 60_000, interval: 1_000 }).toEqual(before);
    await shoal('app set team/worker --alert crashes=off');
    await expect.poll(kinds, { timeout: WAIT_MS }).not.toContain('app.crash-loop');
    await shoal('app set team/worker --alert crashes=default');
    expect(await kinds()).toContain('app.crash-loop');
  });

  it('end when the causes are removed', { timeout: 2 * WAIT_MS }, async () => {
    await cluster.host(2).exec('rm', `${volumes}/large`);
    await deployed(cluster.host(1), 'team/worker', { replicas: 1, spec: sh('exec sleep 1000') });
    await expect.poll(() => request('/').then(kinds), { timeout: WAIT_MS }).toBe('');
  });
});
