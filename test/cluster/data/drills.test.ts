/** @module-tag long */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { BackupServers, minioProgram } from '../../framework/backup-servers.ts';
import { PostgresWriter } from '../../framework/postgres-writer.ts';
import { RealCluster, runInCluster } from '../../framework/real-cluster.ts';

if (minioProgram === undefined) it.todo('drills on real hosts: they need minio, or micromamba to install it');

/** `web` is healthy only if the database has its table. */
const COMPOSE = `services:
  web:
    image: postgres:15
    entrypoint: [sleep, infinity]
    stop_grace_period: 1s
    environment: { STRIPE_KEY: "\${STRIPE_KEY}" }
    volumes: ["files:/files"]
    healthcheck:
      test: ["CMD-SHELL", "psql $$DATABASE_URL -c 'SELECT 1 FROM written LIMIT 1'"]
      interval: 1s
      timeout: 20s
  site:
    image: test/nginx:1
    x-shoal: { routes: [{ route: "shop.test:80" }] }
volumes: { files: {} }
`;

describe.runIf(minioProgram)('a stack with files and a linked PostgreSQL database', { timeout: 400_000 }, () => {
  let cluster: RealCluster;
  let servers: BackupServers;
  let writer: PostgresWriter;
  let startedMs = 0;
  async function run(script: string, input?: string): Promise<string> {
    const command = ['bash', '-ec', `cd ${servers.folder}; ${script}`];
    const { exitCode, out, err } = await runInCluster(cluster, 'h1', command, input);
    expect(exitCode, `${script}\n${out}${err}`).toBe(0);
    return out + err;
  }

  beforeAll(async () => {
    cluster = await RealCluster.up({ purpose: 'd', hosts: 1 });
    servers = await BackupServers.start(await cluster.script('pid', 'h1'), cluster.host(1).ip);
    const { address, passphrase, secretAccessKey } = await servers.s3('shoal');
    await cluster.pushImages('nginx');
    await cluster.script('registry');
    await cluster.script('registry', 'push', 'postgres:15');
    await run('cat >pass', passphrase);
    await run('cat >secret', secretAccessKey);
    await run(`shoal image upstream set docker.io --url http://registry.test:5000
      shoal db create data/db --engine postgres --version 15; shoal db link data/db shop
      shoal backup target set main --address ${address} --ca-file ca.crt --access-key-id shoal --secret-key-file secret --passphrase-file pass --yes`);
    writer = await PostgresWriter.start({ hosts: cluster.hosts, app: 'data/db' }, 200);
    await run('mkdir shop; cd shop; cat >compose.yaml; echo STRIPE_KEY=sk_live_1 >.env; shoal up shop --yes', COMPOSE);
    await run('shoal exec -i shop/web -- sh', 'echo uploaded >/files/photo');
    startedMs = Date.now();
    await run('shoal backup run');
    await writer.stop();
  }, 600_000);
  afterAll(async () => {
    await writer?.stop();
    await servers?.[Symbol.asyncDispose]();
    await cluster?.down();
  });

  it('passes a drill, which leaves nothing behind', async () => {
    const output = await run('shoal backup drill shop');
    expect(output).toContain('drill passed');
    expect(output).toMatch(/proves little about them: site\./);
    expect(await run('shoal stack ls; shoal volume ls; shoal db ls')).not.toContain('drill');
    expect(await run('shoal backup show')).toMatch(/proven +shop/);
  });

  it('comes back after it was deleted with its volumes and its database', async () => {
    await run(
      'shoal db unlink data/db shop --no-restart; shoal stack rm shop --volumes --yes; shoal db rm data/db --volumes --yes',
    );
    expect(await run('shoal volume ls')).not.toMatch(/files|db-data/);
    await run('shoal stack restore shop --backup --yes');
    await writer.verify({ hosts: cluster.hosts, app: 'data/db' }, startedMs);
    expect(await run('shoal exec -i shop/web -- sh', 'cat /files/photo; echo $STRIPE_KEY')).toContain(
      'uploaded\nsk_live_1\n',
    );
    expect(await run('shoal route ls')).toContain('shop.test');
  });

  it('gets its data back in place, and can be deployed again', async () => {
    await run('shoal exec -i shop/web -- sh', 'rm /files/photo; psql $DATABASE_URL -c "DELETE FROM written"');
    await run('shoal stack restore shop --backup --yes');
    await writer.verify({ hosts: cluster.hosts, app: 'data/db' }, startedMs);
    await run('cd shop; shoal up shop --yes');
    expect(await run('shoal exec shop/web -- cat /files/photo')).toContain('uploaded');
  });
});
