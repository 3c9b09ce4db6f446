import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Container } from '../../../protocol/schemas/foundation/host.ts';
import type { Volume } from '../../../protocol/schemas/storage/volume.ts';
import { RealCluster, runInCluster } from '../../framework/real-cluster.ts';
import { waitFor } from '../../framework/wait.ts';
import { runIn } from '../traffic/fixtures.ts';

let cluster: RealCluster;

beforeAll(async () => {
  cluster = await RealCluster.up({ purpose: 'y', hosts: 3 });
}, 600_000);
afterAll(() => cluster?.down());

const tryShoal = (line: string, ...more: string[]) =>
  runInCluster(cluster, 'h1', ['shoal', ...line.split(' '), ...more]);

/** Runs a CLI command that must succeed. */
async function shoal(line: string, ...more: string[]) {
  const result = await tryShoal(line, ...more);
  expect(result.exitCode, `${line}\n${result.out}${result.err}`).toBe(0);
  return result;
}

const volumeOf = async (name: string): Promise<Volume> =>
  JSON.parse((await shoal(`volume show shop/${name} --json`)).out);

/** Returns an app's container. A dead host's last report still lists the one that it ran. */
const containerOf = (app: string) =>
  waitFor(`a container of ${app}`, async () => {
    const { body } = await cluster.host(1).api<{ items: Container[] }>('GET', `/v1/containers?stack=shop&app=${app}`);
    return body.items.find(({ ready, hostStatus }) => ready && hostStatus !== 'dead');
  });

/** Runs a command that must succeed in an app's container. */
async function inside(app: string, ...command: string[]): Promise<string> {
  const { exitCode, out, err } = await runIn(cluster, await containerOf(app), ...command);
  expect(exitCode, err).toBe(0);
  return out.trim();
}

it("keeps the data of an image's VOLUME across an upgrade, unless the path is scratch", async () => {
  const image = '127.0.0.1:5000/test/notes:1';
  const dockerfile = 'FROM shoal-test:1\nVOLUME /notes /cache';
  expect(await runInCluster(cluster, 'h1', ['docker', 'build', '-t', image, '-'], dockerfile)).toMatchObject({
    exitCode: 0,
  });
  await cluster.host(1).exec('docker', 'push', image);
  const { err } = await shoal('deploy shop/notes --image test/notes:1 --scratch /cache');
  expect(err).toMatch(/VOLUME \/notes: .* shop\/notes_notes/);
  expect(err).not.toContain('/cache');
  await inside('notes', 'touch', '/notes/kept', '/cache/dropped');
  await shoal('upgrade shop/notes -e VERSION=2 --min-healthy 0s');
  expect(await inside('notes', 'find', '/notes', '/cache', '-type', 'f')).toBe('/notes/kept');
});

it('gets a file and a volume back from a backup in the mesh', async () => {
  await inside('notes', 'sh', '-c', 'echo first >/notes/kept');
  await shoal('backup create shop');
  await inside('notes', 'sh', '-c', 'echo second | tee /notes/kept /notes/later');
  expect((await shoal('backup get shop/notes_notes /kept -o -')).out).toBe('first\n');
  await shoal('restore shop --only notes --no-undo --yes');
  expect(await inside('notes', 'sh', '-c', 'cat /notes/*')).toBe('first');
});

it('adopts a Docker volume, keeps it when its app is removed, and deletes it on request', async () => {
  const h2 = cluster.host(2);
  await h2.exec(...'docker run --rm --network none -v legacy:/data shoal-test:1 touch /data/old'.split(' '));
  expect((await tryShoal('volume create shop/files --host h2 --adopt typo')).err).toMatch(/failed.*typo/);
  await shoal('volume create shop/files --host h2 --adopt legacy');
  await shoal('deploy shop/files --image shoal-test:1 -v files:/data');
  expect(await inside('files', 'ls', '/data')).toBe('old');
  expect((await tryShoal('volume rm shop/files --yes')).exitCode).not.toBe(0);
  expect((await shoal('app rm shop/files --yes')).err).toContain('volumes kept: shop/files');
  await shoal('volume rm shop/files --yes');
  await expect
    .poll(async () => (await h2.docker.listVolumes()).Volumes.map(({ Name }) => Name))
    .not.toContain('legacy');
});

it('takes over a running container with its volume and its directory, and gives both back', async () => {
  const [h1, directory] = [cluster.host(1), `${cluster.diskOf(cluster.host(1))}/pages`];
  const mounts = ['-v', '/notes', '-v', `${directory}:/pages`];
  await h1.exec('docker', 'run', '-d', '--name', 'wiki', '--restart', 'always', ...mounts, 'shoal-test:2');
  await h1.exec('docker', 'exec', 'wiki', 'touch', '/notes/old', '/pages/old');
  expect((await shoal('adopt wiki --yes')).out).toContain('wiki was down for');
  await shoal('exec wiki/wiki -- mv /notes/old /pages/new');
  await shoal('adopt --undo wiki --yes');
  expect(await h1.exec('docker', 'exec', 'wiki', 'find', '/notes', '/pages', '-name', 'new')).toBe('/pages/new\n');
  await h1.exec('docker', 'rm', '--force', '--volumes', 'wiki');
});

/** Inserts one row after another, and prints the id of each one that the server has committed. */
const WRITER = `while sleep 0.05; do
  id=$((id + 1)); timeout 3 psql -h db -qc "insert into rows values ($id)" 2>/dev/null && echo $id
done`;

describe('PostgreSQL under a stream of inserts', { tags: 'long' }, () => {
  let writer: Container;
  const sql = (query: string) => inside('db', 'psql', '-Atc', query);
  const committed = async () => (await cluster.host(1).exec('docker', 'logs', writer.name)).match(/^\d+$/gm) ?? [];

  /** Waits for new commits, and checks that the database on this host has every row that was ever committed. */
  async function expectAllRowsOn(hostName: string): Promise<void> {
    const { length } = await committed();
    await waitFor('more commits', async () => (await committed()).length > length + 5, 60_000);
    const ids = await committed();
    const stored = new Set((await sql('select id from rows')).split('\n'));
    expect(ids.filter((id) => !stored.has(id))).toEqual([]);
    expect([await containerOf('db'), await volumeOf('pg')]).toMatchObject([{ hostName }, { hostName }]);
  }

  beforeAll(async () => {
    await cluster.pushImages('postgres');
    await shoal('volume create shop/pg --host h2');
    const flags = '--health-tcp 5432 --health-start-period 2m --stop-grace 1m --constraint host!=h1';
    await shoal(`deploy shop/db --image test/postgres:1 -v pg:/var/lib/postgresql/data ${flags}`);
    await waitFor('the table', () => sql('create table rows (id int)'));
    await shoal('deploy shop/writer --image test/postgres:1 --stop-grace 1s --constraint host==h1 -- sh -c', WRITER);
    writer = await containerOf('writer');
    await expectAllRowsOn('h2');
  }, 600_000);

  it('loses no committed row when its host is drained', async () => {
    const { out } = await shoal('host drain h2 --move-volumes --wait');
    expect(out).toMatch(/Copy the data to h3 while the apps run: done/);
    await expectAllRowsOn('h3');
    expect((await volumeOf('pg')).oldCopies).toMatchObject([{ hostName: 'h2' }]);
    await shoal('host uncordon h2');
  });

  it('moves with every committed row if the source agent is killed during the move', async () => {
    // PostgreSQL cannot finish its shutdown without the checkpointer, so the move waits after its first copy.
    const db = await containerOf('db');
    const checkpointer = await sql("select pid from pg_stat_activity where backend_type = 'checkpointer'");
    await inside('db', 'kill', '-STOP', checkpointer);
    const id = (await shoal('volume move shop/pg --to h2 --detach')).out.trim();
    const isShuttingDown = async () => (await runIn(cluster, db, 'pg_isready')).out.includes('rejecting');
    await waitFor('the move to stop the database', isShuttingDown, 60_000);
    await cluster.host(3).kill('agent');
    await runIn(cluster, db, 'kill', '-CONT', checkpointer);
    await cluster.host(3).start('agent');
    expect((await tryShoal(`op watch ${id}`)).err).toContain('from h3 to h2: succeeded');
    await expectAllRowsOn('h2');
  });

  it('waits while its host is lost, and is restored from a backup on another host', async () => {
    const ids = await committed();
    await shoal('backup create shop --only pg --stop');
    await cluster.script('off', 'h2');
    const isExplained = async () => /shop\/pg.*unreachable.*shoal restore/.test((await shoal('ps')).err);
    await waitFor('the reason why the database waits', isExplained, 60_000);
    await shoal('restore shop --only pg --host h3 --yes');
    const stored = await waitFor('the restored database', () => sql('select id from rows'), 90_000);
    expect(stored.split('\n')).toEqual(expect.arrayContaining(ids));
    expect(await volumeOf('pg')).toMatchObject({ hostName: 'h3' });
  });
});
