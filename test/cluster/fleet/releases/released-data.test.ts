/** @module-tag long */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { lostFields } from '../../../framework/json-fields.ts';
import { buildsWith, RELEASED_DATA } from '../../../framework/released-data.ts';
import { withoutUpgradeStep } from '../../../framework/upgrade-steps.ts';
import { waitFor } from '../../../framework/wait.ts';
import { BACKUPS_FILE, type RecordedBackups, SAMPLE, SampleHost } from './sample-host.ts';

// scripts/record-data.ts has made the data. Never record that of a published release again: change the product until it reads it.

const versions = buildsWith('store.tar.gz');
const RESTORE =
  'SHOAL_DOCKER_SOCKET=$(echo $DOCKER_HOST | cut -c8-) shoal agent restore --passphrase-file pass --name h1';
/** The containers of the recording have run on another engine, so their data comes from a backup. */
const RESTORE_DATA = 'shoal restore shop --data-only --no-undo --yes --backup';

/** Returns the file of a recording, if it has that. */
function recorded<T>(version: string, file: string): T | undefined {
  const path = join(RELEASED_DATA, version, file);
  return existsSync(path) ? JSON.parse(readFileSync(path, 'utf8')) : undefined;
}

async function expectRows(host: SampleHost, rows: readonly string[]): Promise<void> {
  expect(await waitFor('the database', () => host.sql('TABLE orders;'), 120_000)).toBe(rows.join('\n'));
}

async function expectShop(host: SampleHost, { hasData = true } = {}): Promise<void> {
  const inWeb = (script: string) =>
    waitFor('the app', () => host.run(`shoal exec shop/web -- sh -c '${script}'`), 120_000);
  expect(await inWeb('echo $GREETING; cat /run/secrets/token')).toBe(`${SAMPLE.variable}\n${SAMPLE.secret}`);
  if (hasData) expect(await inWeb('cat /data/orders')).toBe(SAMPLE.order);
  expect(await host.run('shoal app show shop/report')).toContain('0 3 1 1 *');
  const status = (path: string, login = '') =>
    host.run(
      `curl -sk --noproxy '*' --connect-to ::${host.cluster.host(1).ip}: -o /dev/null -w '%{http_code}' ${login} https://shop.example.com${path} || :`,
    );
  await expect.poll(() => status('/')).toBe('200');
  expect([await status('/admin'), await status('/admin', `-u 'ann:${SAMPLE.password}'`)]).toEqual(['401', '404']);
}

/** Deletes the file and the rows, and gets them back from a backup. */
async function expectRestore(host: SampleHost, backup: string): Promise<void> {
  await host.run('shoal exec shop/web -- rm /data/orders');
  await host.sql('DELETE FROM orders;');
  await host.run(`${RESTORE_DATA} ${backup}`);
  await expectShop(host);
  await expectRows(host, [SAMPLE.row]);
}

async function expectUser(host: SampleHost): Promise<void> {
  const body = { user: SAMPLE.user, password: SAMPLE.password };
  const h1 = host.cluster.host(1);
  const { token } = (await h1.api<{ token: string }>('POST', '/v1/sessions', { body, token: '' })).body;
  expect((await h1.api('GET', '/v1/me', { token })).body).toMatchObject({ teams: [{ team: 'red' }] });
}

async function expectImage(host: SampleHost): Promise<void> {
  const registry = await host.cluster.host(1).registry();
  await waitFor('the image', () => registry.pull(SAMPLE.repository, '1'));
}

it('has the data of the first builds', () => {
  expect(versions).toEqual(expect.arrayContaining(['2a4294e8f', '0464d136c', '0.4.0']));
});

describe.each(versions)('what %s has written', (version) => {
  const backups = recorded<RecordedBackups>(version, BACKUPS_FILE);
  const startHost = () => SampleHost.start({ hasPostgres: backups !== undefined });

  it('starts an agent from its store, with its backups, and prints no less with --json', async () => {
    await using host = await startHost();
    await host.run('install -d -m 700 "$SHOAL_DATA_DIR"; tar -xzf "$1/store.tar.gz" -C "$SHOAL_DATA_DIR"', version);
    await host.startAgent({ hasData: true });
    const outputs = recorded<Record<string, { id: string }[]>>(version, 'outputs.json') ?? {};
    const id = backups?.inMesh.stack ?? outputs['backup ls shop']?.at(-1)?.id;
    await waitFor('the restore', () => host.run(`${RESTORE_DATA} ${id}; echo done`), 120_000);
    await expectShop(host);
    await expectUser(host);
    await expectImage(host);
    for (const [command, output] of Object.entries(outputs)) {
      const current = JSON.parse(await host.run(`shoal ${command} --json`));
      expect.soft(withoutUpgradeStep(lostFields(command, output, current), version)).toEqual([]);
    }
    if (backups === undefined) return;
    await expectRows(host, [SAMPLE.row]);
    // The off-site target of the recording is not there.
    await host.run(`shoal restore shop --only db --from mesh --no-undo --yes --at ${backups.lastRowAt}`);
    await expectRows(host, [SAMPLE.row, SAMPLE.lastRow]);
    await expectRestore(host, backups.inMesh.mesh);
  });

  it('restores a mesh from its off-site backup', async () => {
    await using host = await startHost();
    const { address } = await host.servers.sftp('offsite');
    const flags = `--ssh-key-file key --advertise ${host.cluster.host(1).ip}`;
    await host.run(`tar -xzf "$1/offsite.tar.gz"; ${RESTORE} ${address} ${flags}`, version);
    await host.startAgent({ hasData: true });
    await host.run('shoal agent restore show --wait');
    await expectShop(host);
    await expectUser(host);
    await expectImage(host);
    if (backups === undefined) return;
    await expectRows(host, [SAMPLE.row, SAMPLE.lastRow]);
    await expectRestore(host, backups.offSite.stack);
  });

  it('restores a mesh from its downloaded backup', async () => {
    await using host = await startHost();
    await host.run(`${RESTORE} "$1/mesh.age" --advertise ${host.cluster.host(1).ip}`, version);
    await host.startAgent({ hasData: true });
    await expectUser(host);
    expect(await host.run('shoal stack env ls shop --with-values')).toContain(SAMPLE.variable);
  });

  it('brings a stack into a new mesh from its downloaded backup', async () => {
    await using host = await startHost();
    await host.startAgent();
    const id = await host.run('shoal backup upload "$1/stack.age" shop --passphrase-file pass --quiet', version);
    await host.run(`shoal restore shop --backup ${id} --yes`);
    await expectShop(host);
    await expectImage(host);
    if (backups !== undefined) await expectRows(host, [SAMPLE.row]);
  });

  it('sets up a new mesh from its export', async () => {
    await using host = await startHost();
    await host.startAgent();
    // An export only names its images.
    await host.pushImage();
    await host.run(
      `export MESH_STACK_SHOP__FILES_ENV=GREETING=${SAMPLE.variable} MESH_STACK_SHOP__FILES_TOKEN='${SAMPLE.secret}'
      export MESH_STACK_SHOP__WEB_SHOP_EXAMPLE_COM_ADMIN_ANN_PASSWORD='${SAMPLE.password}'
      tar -xzf "$1/export.tar.gz"; shoal apply -f export --skip-unknown --yes`,
      version,
    );
    await expectShop(host, { hasData: false });
  });
});
