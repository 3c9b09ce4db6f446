/** @module-tag long */
import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { RestoreReport } from '../../../protocol/schemas/data/offsite-restore.ts';
import { BackupServers } from '../../framework/backup-servers.ts';
import { PostgresWriter } from '../../framework/postgres-writer.ts';
import { RealCluster, runInCluster } from '../../framework/real-cluster.ts';
import { waitFor } from '../../framework/wait.ts';

const COMPOSE = `
services:
  db:
    image: test/postgres:1
    volumes: [pg:/var/lib/postgresql/data]
    deploy: { placement: { constraints: [node.hostname == h1] } }
  web:
    image: shop/web:1
    secrets: [token]
    x-shoal: { routes: ["shop.example.com:80"] }
  report:
    image: shop/web:1
    entrypoint: ["true"]
    x-shoal: { schedule: "* * * * *" }
volumes: { pg: {} }
secrets: { token: { file: ./token } }
`;

/** h1 is the old mesh, and keeps running. h2 is the fresh host. */
describe('a mesh that is restored from an SFTP server', { timeout: 300_000 }, () => {
  let cluster: RealCluster;
  let servers: BackupServers;
  let writer: PostgresWriter;
  let backedUpMs: number;
  const attempt = (host: string, script: string) =>
    runInCluster(cluster, host, ['bash', '-ec', `cd ${servers.folder}; ${script}`]);
  async function run(host: string, script: string): Promise<string> {
    const { exitCode, out, err } = await attempt(host, script);
    expect(exitCode, `${script}\n${out}${err}`).toBe(0);
    return out;
  }
  const fetchFrom = (host: string) =>
    run(
      host,
      'curl -sSf --noproxy "*" --cacert mesh-ca.crt --resolve shop.example.com:443:$(hostname -I | cut -d" " -f1) https://shop.example.com/',
    );
  const runsOn = async (host: string) => (await run(host, 'docker ps -aqf label=shoal.app=report')).trim();

  beforeAll(async () => {
    cluster = await RealCluster.up({ purpose: 'r', hosts: 2 });
    servers = await BackupServers.start(await cluster.script('pid', 'h1'), cluster.host(1).ip);
    const { address, passphrase } = await servers.sftp('sftp');
    for (const [name, text] of Object.entries({ pass: passphrase, token: 'the secret', 'compose.yaml': COMPOSE }))
      await writeFile(join(servers.folder, name), text);
    await cluster.host(2).stop('agent');
    await rm(cluster.dataDirOf(cluster.host(2)), { recursive: true });
    await run('h1', 'shoal host rm h2 --force --yes');
    await cluster.pushImages('postgres');
    await run('h1', 'docker tag shoal-test:1 127.0.0.1:5000/shop/web:1; docker push -q 127.0.0.1:5000/shop/web:1');
    await run('h1', 'shoal stack deploy shop; shoal cert ca >mesh-ca.crt');
    writer = await PostgresWriter.start({ hosts: [cluster.host(1)], app: 'shop/db' });
    await run(
      'h1',
      `shoal backup target set nas --address ${address} --ssh-key-file key --host-key "$(cat host.pub)" --passphrase-file pass --yes`,
    );
    backedUpMs = Date.now();
    await run('h1', 'shoal backup run');
  }, 600_000);
  afterAll(async () => {
    await writer?.stop();
    await servers?.[Symbol.asyncDispose]();
    await cluster?.down();
  });

  it('has the apps, secrets, certificates, images and rows, while the old mesh keeps running', async () => {
    const h2 = cluster.host(2);
    const socket = 'export SHOAL_DOCKER_SOCKET=$(echo $DOCKER_HOST | cut -c8-)';
    const restore = `${socket}; shoal backup restore ${(await servers.sftp('sftp')).address} --ssh-key-file key`;
    expect((await attempt('h2', `${restore} --passphrase-file token`)).err).toContain('passphrase does not open');
    expect(await run('h2', `${restore} --passphrase-file pass --list --quiet`)).toMatch(/^op_\w+\n$/);
    await run('h2', `${restore} --passphrase-file pass --name h2 --advertise ${h2.ip}`);
    await h2.start('agent');
    const shown = await run('h2', 'shoal backup restore show --wait');
    expect(shown).toMatch(new RegExp(`shop.example.com +${h2.ip}`));
    const { report }: { report: RestoreReport } = JSON.parse(await run('h2', 'shoal backup restore show --json'));
    expect(report, shown).toMatchObject({ volumeCount: 1, volumesLeft: 0, unfinished: [], isPaused: true });

    await writer.verify({ hosts: [h2], app: 'shop/db' }, backedUpMs);
    expect(await run('h2', 'shoal exec shop/web -- cat /run/secrets/token')).toBe('the secret');
    expect(await waitFor('the route', () => fetchFrom('h2'))).toContain('shoal test image');
    expect(await fetchFrom('h1')).toContain('shoal test image');
    await writer.waitForRows(20);
    for (const host of ['h1', 'h2'])
      expect(JSON.parse(await run(host, 'shoal host ls --json'))).toMatchObject([{ name: host }]);
    await run('h2', 'shoal stack deploy shop');
  });

  it('restores one volume under another name', async () => {
    await run('h2', 'shoal volume restore shop/copy --backup --from pg');
    await run('h2', 'shoal deploy shop/copy --image test/postgres:1 -v copy:/var/lib/postgresql/data');
    await writer.verify({ hosts: [cluster.host(2)], app: 'shop/copy' }, backedUpMs);
  });

  it("runs no cron job and no backup until it is resumed, and then keeps the old mesh's backup", async () => {
    const before = await runsOn('h1');
    await waitFor('a run in the old mesh', async () => (await runsOn('h1')) !== before, 90_000);
    expect(await runsOn('h2')).toBe('');
    expect((await attempt('h2', 'shoal backup run')).err).toContain('shoal backup restore resume');
    expect((await attempt('h2', 'shoal doctor')).out).toContain('are paused since the restore');

    await run(
      'h2',
      'shoal backup restore resume --yes; shoal backup run; shoal setting set backup-schedule --schedule @yearly --keep-last 1 --yes',
    );
    await waitFor('a prune', () => run('h2', 'shoal backup prune'), 120_000);
    expect(JSON.parse(await run('h2', 'shoal backup ls --json'))).toMatchObject([
      { isOfOtherMesh: false },
      { isOfOtherMesh: true },
    ]);
    await waitFor('a run in the new mesh', () => runsOn('h2'), 90_000);
  });
});
