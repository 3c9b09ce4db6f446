/** @module-tag long */
import { spawnSync } from 'node:child_process';
import { readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { BackupServers, minioProgram } from '../../framework/backup-servers.ts';
import { PostgresWriter, queryPostgres } from '../../framework/postgres-writer.ts';
import { RealCluster } from '../../framework/real-cluster.ts';
import { waitFor } from '../../framework/wait.ts';
import { BackupSite } from './backup-site.ts';

const hasMicromamba = spawnSync('micromamba', ['--version']).status === 0;

/**
 * While /tmp/go exists, `web` saves each upload as a file, and then as a row in a linked PostgreSQL on another host. It is healthy only if
 * that table exists. Only this mesh has the image of `site`.
 */
const composeOf = (migration: string) => `services:
  web:
    image: postgres:15
    entrypoint:
      - sh
      - -c
      - |
        mkdir -p /mnt/uploads; n=$$(ls /mnt/uploads | wc -l)
        while :; do
          if [ -e /tmp/go ]; then
            n=$$((n + 1)); echo $$n >/mnt/uploads/$$n
            psql -q "$$DATABASE_URL" -c "INSERT INTO uploads VALUES ($$n)"
          else sleep 0.5; fi
        done
    environment: { STRIPE_KEY: "\${STRIPE_KEY}" }
    volumes: ["data:/mnt"]
    stop_grace_period: 1s
    healthcheck:
      test: ["CMD-SHELL", "psql $$DATABASE_URL -c 'SELECT 1 FROM uploads LIMIT 1'"]
      interval: 2s
      timeout: 20s
      retries: 30
    x-shoal: { releaseCommand: ${JSON.stringify(migration)} }
  site:
    image: shop/site:1
    secrets: [token]
    stop_grace_period: 1s
    x-shoal: { routes: ["shop.example.com:80"] }
volumes: { data: {} }
secrets: { token: { file: ./token } }
`;
const sqlOf = (sql: string) => `psql "$$DATABASE_URL" -c '${sql}'`;
const CREATE = sqlOf('CREATE TABLE IF NOT EXISTS uploads (n int)');

const CRON = `services:
  report:
    image: shop/site:1
    entrypoint: ["true"]
    deploy: { placement: { constraints: [node.hostname == h1] } }
    x-shoal: { schedule: "* * * * *" }
`;

let cluster: RealCluster;
let servers: BackupServers;
let site: BackupSite;
let writer: PostgresWriter;
/** The backup that was taken under writes. */
let first = { id: '', atMs: 0, rowsMin: 0, rowsMax: 0 };

const database = (hosts = cluster.hosts) => ({ hosts, app: 'data/db' });
const rows = async () => Number(await queryPostgres(database(), 'SELECT count(*) FROM uploads'));
const inWeb = (script: string, host?: string) => site.run(`shoal exec shop/web -- sh -ec '${script}'`, host);
const files = async () => Number(await inWeb('ls /mnt/uploads | wc -l'));

async function deploy(migration: string) {
  await site.write('shop/compose.yaml', composeOf(migration));
  return site.attempt('cd shop; shoal up shop --yes');
}

/** It does not wait, because a restore is done only when the apps serve the data. */
async function expectFirstBackup(): Promise<void> {
  // A restored database is backed up at once. The queries use `docker exec`, which does not wait for the end of its pause.
  await waitFor('the backup', async () => (await site.run('shoal op ls --json')).trim() === '[]', 120_000);
  const restored = await rows();
  expect(restored).toBeGreaterThanOrEqual(first.rowsMin);
  expect(restored).toBeLessThanOrEqual(first.rowsMax);
  expect((await files()) - restored).toBeOneOf([0, 1]);
  await writer.verify(database(), first.atMs);
}

beforeAll(async () => {
  cluster = await RealCluster.up({ purpose: 'b', hosts: 3 });
  servers = await BackupServers.start(await cluster.script('pid', 'h1'), cluster.host(1).ip);
  site = new BackupSite(cluster, servers);
  await cluster.script('registry');
  await cluster.script('registry', 'push', 'postgres:15');
  await site.addSftpTarget('nas');
  // h3 gets no apps, because it becomes the fresh host.
  await site.run(`shoal host cordon h3
    shoal image upstream set docker.io --url http://registry.test:5000
    docker tag shoal-test:1 127.0.0.1:5000/shop/site:1; docker push -q 127.0.0.1:5000/shop/site:1
    shoal db create data/db --engine postgres --version 15 --constraint host==h2; shoal db link data/db shop
    shoal volume create shop/data --host h1
    mkdir shop; echo STRIPE_KEY=sk_live_1 >shop/.env; printf 'the secret' >shop/token`);
  const { exitCode, out, err } = await deploy(CREATE);
  expect(exitCode, out + err).toBe(0);
  await inWeb('echo {} >/mnt/config.json; ln -s /etc /mnt/outside');
  await inWeb('cd /mnt; mkdir -m 710 private; echo old >private/key; chmod 640 private/key; chown -R 12:34 private');
}, 600_000);
afterAll(async () => {
  await writer?.stop();
  await servers?.[Symbol.asyncDispose]();
  await cluster?.down();
});

describe('a stack with files and a linked PostgreSQL database', { timeout: 300_000 }, () => {
  it('is backed up to both places in one pause, under writes', async () => {
    writer = await PostgresWriter.start(database(), 100);
    await inWeb('touch /tmp/go');
    await waitFor('some uploads', async () => (await rows()) > 20);
    const [rowsMin, atMs] = [await rows(), Date.now()];
    await site.run('shoal backup create shop --to mesh --to nas');
    const [backup] = await site.backups('shop');
    first = { id: backup?.id ?? '', atMs, rowsMin, rowsMax: await rows() };
    await waitFor('later uploads', async () => (await rows()) > first.rowsMax + 20);
    await inWeb('rm /tmp/go');
    await writer.stop();
    expect(backup).toMatchObject({ state: 'complete', places: ['mesh', 'nas'] });
    expect(backup?.volumes.map(({ isSeparate = false }) => isSeparate)).toEqual([false, false]);
  });

  it.for(['mesh', 'nas'])('gets a file and a folder from %s, and follows no link', async (place) => {
    const get = (path: string) => `shoal backup get shop/data ${path} --from ${place} -o -`;
    expect(await site.run(`shoal backup files shop/data --from ${place}`, 'h3')).toContain('config.json');
    expect(await site.run(get('/config.json'), 'h3')).toBe('{}');
    expect(await site.run(`mkdir from-${place}; cd from-${place}; ${get('/uploads')} | tar xz; cat 7`)).toBe('7');
    const { exitCode, out } = await site.attempt(get('/outside/passwd'));
    expect([exitCode === 0, out]).toEqual([false, '']);
  });

  it.for(['mesh', 'nas'])(
    'puts a file back from %s, with its owner and its folder, and follows no link',
    async (place) => {
      const restore = (flags = '') => `shoal restore shop --file /private/key --from ${place} ${flags}`;
      const state = () =>
        inWeb('cd /mnt; stat -c "%n %a %u:%g %h" private/key; stat -c "%a %u" private; cat private/key; ls -A');
      const saved = await state();
      await inWeb('echo newer >/mnt/private/key; chown 0 /mnt/private/key');
      expect((await site.attempt(restore())).exitCode).not.toBe(0);
      await site.run(restore('--yes'), 'h3');
      expect(await state()).toBe(saved);
      await inWeb('rm -r /mnt/private; ln -s uploads /mnt/private');
      expect((await site.attempt(restore('--yes'))).err).toContain('no longer a folder');
      await inWeb('rm /mnt/private');
      await site.run(restore());
      expect(await state()).toBe(saved);
    },
  );

  it('is restored to one instant, and the restore can be undone', async () => {
    const before = [await rows(), await files()];
    await site.run('shoal restore shop --yes');
    await expectFirstBackup();
    const replaced = (await site.backups('shop')).find(({ cause }) => cause === 'restore');
    await site.run(`shoal restore shop --backup ${replaced?.id} --yes`);
    expect([await rows(), await files()]).toEqual(before);
  });

  it('undoes a failed release command with the command that its error names', async () => {
    const before = [await rows(), await files()];
    const { exitCode, err } = await deploy(`rm /mnt/uploads/1; ${sqlOf('DELETE FROM uploads')}; exit 1`);
    expect([exitCode === 0, await rows()]).toEqual([false, 0]);
    const [command] = /shoal restore shop --backup bk_\w+/.exec(err) ?? [];
    expect(command, err).toBeDefined();
    await site.run(`${command} --yes`);
    expect([await rows(), await files()]).toEqual(before);
  });

  it('passes a drill, which leaves nothing behind', async () => {
    await site.run('shoal backup drill shop');
    expect(await site.run('shoal stack ls; shoal volume ls; shoal db ls')).not.toContain('drill');
    expect((await site.backups('shop')).filter(({ provenAt }) => provenAt)).toHaveLength(1);
  });

  it.runIf(hasMicromamba)('gets the old version of its database back with the old data', async () => {
    await cluster.script('registry', 'push', 'postgres:18=postgres-18');
    await site.run('shoal db upgrade data/db --version 18 --yes');
    await site.run(`shoal restore shop --backup ${first.id} --yes`);
    expect(await queryPostgres(database(), 'SHOW server_version')).toMatch(/^15\./);
    await expectFirstBackup();
  });

  it('comes back after it was purged with its database, and every host plans that', async () => {
    await site.run(`shoal db unlink data/db shop --no-restart
      shoal stack rm shop --purge --volumes --yes; shoal db rm data/db --volumes --yes`);
    const restore = `shoal restore shop --backup ${first.id}`;
    for (const { name } of cluster.hosts) {
      await waitFor('the removal', async () => !(await site.run('shoal stack ls', name)).includes('shop'));
      await site.run(`${restore} --from mesh --dry-run; ${restore} --from nas --dry-run`, name);
    }
    await site.run(`${restore} --from nas --yes`, 'h3');
    await expectFirstBackup();
    expect(await inWeb('echo $STRIPE_KEY')).toBe('sk_live_1');
    expect(await site.run('shoal route ls')).toContain('shop.example.com');
  });

  it('is restored from a download of a deleted backup', async () => {
    await site.run(`shoal backup download ${first.id} -o shop.age --passphrase-file pass`, 'h2');
    expect(await site.run('head -n 1 shop.age')).toBe('age-encryption.org/v1');
    await site.run(`shoal backup rm ${first.id} --yes; shoal backup upload shop.age shop --passphrase-file pass`);
    await inWeb('rm /mnt/uploads/*');
    const uploaded = (await site.backups('shop')).find(({ cause }) => cause === 'upload');
    await site.run(`shoal restore shop --backup ${uploaded?.id} --only data --no-undo --yes`);
    await expectFirstBackup();
  });

  it.runIf(minioProgram)('is read from S3 with restic alone, as the guide says', async () => {
    const { address, passphrase, accessKeyId, secretAccessKey = '' } = await servers.s3('shoal');
    await site.write('secret', secretAccessKey);
    const keys = '--ca-file ca.crt --access-key-id shoal --secret-key-file secret --passphrase-file pass';
    await site.run(`shoal backup target set bucket --address ${address} ${keys} --yes
      shoal backup create shop --only data --to bucket; shoal backup target rm bucket --yes`);
    const guide = await readFile(join(import.meta.dirname, '../../../docs/data/backups.md'), 'utf8');
    const [commands = 'false'] = /^restic snapshots[^`]+/m.exec(guide) ?? [];
    await servers.sh(`restic() { command restic --cacert ca.crt --no-cache "$@"; }\n${commands}`, {
      RESTIC_REPOSITORY: address,
      RESTIC_PASSWORD: passphrase,
      AWS_ACCESS_KEY_ID: accessKeyId,
      AWS_SECRET_ACCESS_KEY: secretAccessKey,
    });
    expect(await servers.sh('cat config.json restored/volumes/shop/data/config.json')).toBe('{}\n{}\n');
  });
});

describe('a mesh that is restored on a fresh host, while the old one keeps running', { timeout: 300_000 }, () => {
  const onFresh = (script: string) => site.run(script, 'h3');
  const runsOn = (host: string) => site.run('docker ps -aqf label=shoal.app=report', host);
  const VISIT =
    'curl -sSf --noproxy "*" --cacert mesh-ca.crt --resolve shop.example.com:443:$(hostname -I | cut -d" " -f1) https://shop.example.com/';
  let oldRuns = '';

  it('has the apps, secrets, certificates, images and rows', async () => {
    const h3 = cluster.host(3);
    await h3.stop('agent');
    await rm(cluster.dataDirOf(h3), { recursive: true });
    await site.write('compose.yaml', CRON);
    await site.run(`shoal host rm h3 --force --yes; shoal stack deploy reports
      shoal cert ca >mesh-ca.crt; shoal backup create --to nas`);

    const socket = 'export SHOAL_DOCKER_SOCKET=$(echo $DOCKER_HOST | cut -c8-)';
    const restore = `${socket}; shoal agent restore ${(await servers.sftp('nas')).address} --ssh-key-file key`;
    const { err } = await site.attempt(`${restore} --passphrase-file shop/token`, 'h3');
    expect(err).toContain('passphrase does not open');
    expect(await onFresh(`${restore} --passphrase-file pass --list --quiet`)).toMatch(/^bk_\w+$/);
    await onFresh(`${restore} --passphrase-file pass --name h3 --advertise ${h3.ip}`);
    await h3.start('agent');
    oldRuns = await runsOn('h1');
    const shown = await onFresh('shoal agent restore show --wait');
    expect(shown).toMatch(new RegExp(`shop.example.com +${h3.ip}`));
    const { report } = JSON.parse(await onFresh('shoal agent restore show --json'));
    expect(report, shown).toMatchObject({ volumesLeft: 0, unfinished: [], isPaused: true });

    await writer.verify(database([h3]), first.atMs);
    expect(await inWeb('cat /mnt/config.json', 'h3')).toBe('{}');
    expect(await onFresh('shoal exec shop/site -- cat /run/secrets/token')).toBe('the secret');
    expect(await waitFor('the route', () => onFresh(VISIT))).toContain('shoal test image');
    expect(await site.run(VISIT)).toContain('shoal test image');
    expect(JSON.parse(await onFresh('shoal host ls --json'))).toMatchObject([{ name: 'h3' }]);
    expect(JSON.parse(await site.run('shoal host ls --json'))).toHaveLength(2);
    await site.write('shop/compose.yaml', composeOf(CREATE));
    await onFresh('cd shop; shoal up shop --yes');
  });

  it("runs no cron job and writes to no target until it is resumed, and keeps the old mesh's backup", async () => {
    await waitFor('a run in the old mesh', async () => (await runsOn('h1')) !== oldRuns, 90_000);
    expect(await runsOn('h3')).toBe('');
    expect((await site.attempt('shoal backup create --to nas', 'h3')).err).toContain('shoal agent restore resume');
    expect((await site.attempt('shoal doctor', 'h3')).out).toContain('are paused since the restore');

    await onFresh(`shoal agent restore resume --yes; shoal backup create --to nas --no-volumes
      shoal backup schedule --cron @yearly --to nas --keep-last 1 --yes`);
    await waitFor('a prune', () => onFresh('shoal backup target prune nas'), 120_000);
    const ofMeshes = (await site.backups('', 'h3')).filter(({ stack }) => stack === undefined);
    expect(ofMeshes).toMatchObject([{ isOfOtherMesh: false }, { isOfOtherMesh: true }]);
    await waitFor('a run in the new mesh', async () => (await runsOn('h3')) !== '', 90_000);
  });
});
