import { once } from 'node:events';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { deployed } from '../../framework/deploys.ts';
import { RealCluster, runInCluster, spawnInCluster } from '../../framework/real-cluster.ts';
import type { RealHost } from '../../framework/real-host.ts';

const NAME = 'shop.example.com';

// The agents run from the bundle, so this also checks that they can load the libraries that they import on first use.
describe('HTTPS on real hosts', () => {
  let cluster: RealCluster;
  beforeAll(async () => {
    cluster = await RealCluster.up({ purpose: 'h', hosts: 2 });
    const h1 = cluster.host(1);
    await h1.api('PATCH', '/v1/stacks/team', { body: {} });
    await deployed(h1, 'team/web');
    const route = await h1.api('POST', '/v1/stacks/team/apps/web/routes', { body: { host: NAME, targetPort: 80 } });
    expect(route.status).toBe(201);
  });
  afterAll(() => cluster?.down());

  /** Requests the app from h1, through the ingress of a host. Returns the status, or curl's error. */
  async function curl({ ip }: RealHost, flags: readonly string[]): Promise<string> {
    const command = ['curl', '-sS', '--noproxy', '*', '--resolve', `${NAME}:443:${ip}`, '-o', '/dev/null', ...flags];
    const { out, err } = await runInCluster(cluster, 'h1', [...command, `https://${NAME}/`]);
    return out + err;
  }

  it("serves a new name on every host with a certificate from the mesh's CA", async () => {
    await cluster.host(1).exec('shoal', 'cert', 'ca', '-o', '/run/shoal-ca.crt');
    for (const host of cluster.hosts) {
      await expect.poll(() => curl(host, ['--cacert', '/run/shoal-ca.crt', '-w', '%{http_code}'])).toBe('200');
    }
  });

  it('orders one ACME certificate, which every host serves', async () => {
    const [h1, h2] = [cluster.host(1), cluster.host(2)];
    const script = join(import.meta.dirname, 'serve-pebble.ts');
    const pebble = spawnInCluster(cluster, 'exec', 'h1', '--', process.execPath, script, h1.ip, h2.ip);
    onTestFinished(() => void pebble.stdin.end());
    const [line] = await once(createInterface(pebble.stdout), 'line');
    const { directory, caPem } = JSON.parse(line);

    const enable = [
      'shoal',
      'setting',
      'set',
      'acme',
      '--email',
      'ops@example.com',
      '--directory',
      directory,
      '--ca-file',
      '-',
    ];
    expect(await runInCluster(cluster, 'h2', enable, caPem)).toMatchObject({ exitCode: 0 });
    await expect.poll(() => h1.exec('shoal', 'cert', 'ls'), { timeout: 60_000 }).toMatch(/acme +Pebble.* active/);

    const chainOn = (host: RealHost) => curl(host, ['--insecure', '-w', '%{certs}']);
    await expect.poll(() => chainOn(h1)).toContain('Pebble Intermediate CA');
    await expect.poll(() => chainOn(h2)).toBe(await chainOn(h1));
  });
});
