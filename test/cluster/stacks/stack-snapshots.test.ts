/** @module-tag long */
import { afterAll, beforeAll, expect, it } from 'vitest';
import { PostgresWriter, queryPostgres } from '../../framework/postgres-writer.ts';
import { RealCluster, runInCluster } from '../../framework/real-cluster.ts';
import { waitFor } from '../../framework/wait.ts';

/** `web` saves each upload as a file on h1, and then as a row in a linked PostgreSQL on h2. It does so while /tmp/go exists. */
const composeOf = (migration: string) => `services:
  web:
    image: postgres:15
    entrypoint:
      - sh
      - -c
      - |
        n=$$(ls /mnt | wc -l)
        while :; do
          if [ -e /tmp/go ]; then
            n=$$((n + 1)); echo $$n >/mnt/$$n
            psql -q "$$DATABASE_URL" -c "INSERT INTO uploads VALUES ($$n)"
          else sleep 0.2; fi
        done
    volumes: ["files:/mnt", "/tmp:/host"]
    stop_grace_period: 1s
    x-shoal:
      releaseCommand: ${JSON.stringify(migration)}
      releaseCommandSnapshot: true
    deploy: { placement: { constraints: [node.hostname == h1] } }
volumes: { files: {} }
`;
const sqlOf = (sql: string) => `psql "$$DATABASE_URL" -c '${sql}'`;

let cluster: RealCluster;
const attempt = (script: string, input?: string) =>
  runInCluster(cluster, 'h1', ['bash', '-ec', `cd ${cluster.diskOf(cluster.host(1))}; ${script}`], input);
async function run(script: string): Promise<string> {
  const { exitCode, out, err } = await attempt(script);
  expect(exitCode, `${script}\n${out}${err}`).toBe(0);
  return (err + out).trim();
}
const up = (migration: string) =>
  attempt('mkdir -p shop; cd shop; cat >compose.yaml; shoal up shop --yes', composeOf(migration));
const database = () => ({ hosts: [cluster.host(2)], app: 'data/db' });
const rows = async () => Number(await queryPostgres(database(), 'SELECT count(*) FROM uploads'));
const files = async () => Number((await attempt(`shoal exec shop/web -- sh -c 'ls /mnt | wc -l'`)).out);

beforeAll(async () => {
  cluster = await RealCluster.up({ purpose: 'w', hosts: 2 });
  await cluster.script('registry');
  await cluster.script('registry', 'push', 'postgres:15');
  await run('shoal image upstream set docker.io --url http://registry.test:5000');
  await run('shoal db create data/db --engine postgres --version 15 --constraint host==h2; shoal db link data/db shop');
  const { exitCode, out, err } = await up(sqlOf('CREATE TABLE uploads (n int)'));
  expect(exitCode, out + err).toBe(0);
}, 600_000);
afterAll(() => cluster?.down());

it('restores a database and the files on another host to the same instant', async () => {
  await using writer = await PostgresWriter.start(database());
  await run('shoal exec shop/web -- touch /tmp/go');
  await waitFor('some uploads', async () => (await rows()) > 20);
  const [before, atMs] = [await rows(), Date.now()];
  expect(await run('shoal stack snapshot create shop')).toContain('leaves out host paths: /tmp');
  const after = await rows();
  await waitFor('later uploads', async () => (await rows()) > after + 20);
  await writer.stop();

  await run('shoal stack restore shop --yes');
  await writer.verify(database(), atMs);
  const restored = await rows();
  expect([restored >= before, restored <= after]).toEqual([true, true]);
  expect((await files()) - restored).toBeOneOf([0, 1]);
}, 300_000);

it('undoes a failed release command with the command that its error names', async () => {
  const before = [await rows(), await files()];
  const { exitCode, err } = await up(`rm /mnt/1; ${sqlOf('DELETE FROM uploads')}; exit 1`);
  expect([exitCode === 0, await rows()]).toEqual([false, 0]);
  await run(`${/shoal stack restore shop ss_\w+/.exec(err)?.[0]} --yes`);
  expect([await waitFor('the database', rows), await files()]).toEqual(before);
}, 300_000);
