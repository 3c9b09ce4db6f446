import type { Browser, Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, expect, it, vi } from 'vitest';
import { createApi } from '../../../agent/daemon/api.ts';
import { listConsoleFiles } from '../../../agent/daemon/console-files.ts';
import type { Api } from '../../../agent/foundation/http/typed.ts';
import { silentLog } from '../../../agent/foundation/lib/log.ts';
import type { OperationId } from '../../../protocol/ids.ts';
import type { SequentialRecord } from '../../../protocol/schemas/foundation/operation.ts';
import { brokenRules, chooseAction, openBrowser, openPage, signIn } from '../../framework/browser.ts';
import { fakeProblem } from '../../framework/fake-problem.ts';
import { ADMIN_TOKEN } from '../../framework/platform-fake.ts';
import { fillRows } from '../../framework/rows.ts';
import { SyntheticMesh } from '../../framework/synthetic-mesh.ts';
import { addSampleVolumes } from '../../framework/synthetic-volumes.ts';

const operationId = `op_${'1'.repeat(26)}` as OperationId;

/** Accepts every command and returns the same operation, because no agent is there to work on volumes. */
class VolumeMesh extends SyntheticMesh {
  override async run(...[command, context]: Parameters<SyntheticMesh['run']>) {
    this.commands.push({ command, context });
    return { body: {}, isNew: true, replayed: false, operationId };
  }
}

const mesh = new VolumeMesh({ hosts: 3, containersPerHost: 2, apps: 4 });
const idOf = (name: string) => mesh.host(name)?.id ?? expect.unreachable();
let api: Api;
let browser: Browser;
let url: string;
let page: Page;
let errors: string[];

function reportProgress(bytes: number): void {
  const value: SequentialRecord = {
    id: operationId,
    kind: 'volume-move',
    state: 'running',
    createdAt: new Date().toISOString(),
    actor: 'admin',
    acceptedBy: mesh.hostId,
    stack: 'shop',
    actorRole: 'admin',
    title: { detail: 'move of volume shop/uploads from h001 to h003' },
    subject: { type: 'volume', name: 'uploads' },
    locks: ['volume uploads'],
    hostId: idOf('h001'),
    input: { volumes: ['uploads'], hostName: 'h001', toHostId: idOf('h003'), toHostName: 'h003' },
    steps: [
      { path: ['copy-live h003'], state: 'running', since: new Date().toISOString(), bytes, totalBytes: 2 ** 32 },
    ],
  };
  mesh.world.apply([{ key: `operations/${operationId}`, value }]);
  mesh.change('operations');
}

beforeAll(async () => {
  addSampleVolumes(mesh);
  reportProgress(0);
  api = await createApi({ platform: mesh, log: silentLog, console: await listConsoleFiles() });
  url = await api.listen({ host: '127.0.0.1', port: 0 });
  browser = await openBrowser();
  ({ page, errors } = await openPage(browser));
  await signIn(page, url, ADMIN_TOKEN);
});
afterEach(() => expect(errors).toEqual([]));
afterAll(async () => {
  await browser?.close();
  await api?.close();
});

const visit = (place: string) => page.goto(`${url}/#/${place}`);
const dialog = () => page.getByRole('dialog');
const button = (name: string, within = page.getByRole('main')) => within.getByRole('button', { name, exact: true });
const field = (name: string) => dialog().getByLabel(name);

/** Checks the open dialog's accessibility, submits it, and returns the command that the mesh received. */
async function submit(action: string) {
  expect(await brokenRules(page, action)).toEqual([]);
  await button(action, dialog()).click();
  await dialog().waitFor({ state: 'hidden' });
  return mesh.commands.at(-1)?.command;
}

it('lists a volume, moves it with progress in bytes, and offers to move it in a drain', async () => {
  await visit('volumes');
  const row = page.getByRole('row').filter({ hasText: 'shop/uploads' });
  expect(await row.innerText()).toMatch(/ready\s+h001\s+4.* GiB\s+web\s+\/srv\/uploads\s+2/);
  await row.getByRole('link').first().click();
  await page.getByRole('region', { name: 'Old copies' }).getByText('h002').waitFor();
  await button('Move').click();
  await field('Host').selectOption('h003');
  expect(await submit('Move')).toMatchObject({ kind: 'volume.move', volume: 'uploads', toHostId: idOf('h003') });
  await page.getByText('Copy the data to h003 while the apps run').waitFor();
  reportProgress(2 ** 30);
  await page.getByText(/1.* GiB \/ 4.* GiB/).waitFor();
  await visit('hosts/h001');
  await button('Drain').click();
  await field('Move the volumes too: shop/uploads').check();
  expect(await submit('Drain')).toMatchObject({ kind: 'host.drain', moveVolumes: true });
});

it("names an image's volume after a deploy, and leads from the waiting app to a reset", async () => {
  await visit(`operations/${mesh.app('data', 'web')?.item.deployments[0]?.operationId}`);
  await page.getByText('The image declares /var/lib/db as VOLUME').waitFor();
  mesh.listedProblems = [fakeProblem({ kind: 'volume.unavailable', subject: 'data/web_var-lib-db', stack: 'data' })];
  await visit('apps/data/web');
  await page.getByRole('region', { name: 'Needs attention' }).getByRole('link').first().click();
  mesh.listedProblems = [];
  await chooseAction(page, 'Reset');
  expect(await button('Reset', dialog()).isDisabled()).toBe(true);
  await field('to confirm').fill('web_var-lib-db');
  expect(await submit('Reset')).toMatchObject({ kind: 'volume.reset', stack: 'data', volume: 'web_var-lib-db' });
});

it('sets how a volume is backed up', async () => {
  await visit('volumes/shop/uploads');
  await button('Settings').click();
  await field('During a backup').selectOption('stop');
  await field('Command to run').fill('sh -c "redis-cli save"');
  expect(await submit('Save')).toMatchObject({ backupMode: 'stop', backupCommand: ['sh', '-c', 'redis-cli save'] });
});

it('resumes a restored mesh', async () => {
  const at = new Date().toISOString();
  const unfinished = [{ kind: 'app', name: 'shop/db', state: 'blocked', detail: 'No host can run it' } as const];
  const dns = [{ name: 'shop.example.com', addresses: ['192.0.2.7'] }];
  const report = {
    backupId: `bk_${'1'.repeat(26)}`,
    backedUpAt: at,
    volumeCount: 2,
    volumesLeft: 1,
    isPaused: true,
    notes: [],
    unfinished,
    dns,
    delegation: [],
  };
  mesh.restoreReport = async () => report;
  mesh.restoreStatus = () => ({ state: 'none', hasReport: true, missingHosts: [], matched: 0, unmatched: [] });
  await visit('settings?tab=backups');
  for (const text of ['No host can run it', '192.0.2.7']) await page.getByText(text).waitFor();
  await button('Resume').click();
  await button('Resume', dialog()).click();
  await vi.waitFor(() => expect(mesh.commands.at(-1)?.command).toEqual({ kind: 'restore.resume' }));
});

it('adds, changes and deletes an NFS share', async () => {
  const volume = { stack: 'media', volume: 'archive' };
  await visit('volumes');
  await button('New volume').click();
  await field('Stack').fill('media');
  await field('Name').fill('archive');
  await field('Source').selectOption('nfs');
  await fillRows(page, 'NFS share', { Server: 'nas', Path: '/archive' });
  await fillRows(page, 'Mount options', { 'Mount options': 'soft' }, { 'Mount options': 'nfsvers=3' });
  const nfs = { server: 'nas', path: '/archive', options: ['soft', 'nfsvers=3'] };
  expect(await submit('Save')).toEqual({ kind: 'volume.create', ...volume, nfs });
  await button('Settings').click();
  await field('Replace a writer').check();
  expect(await submit('Save')).toEqual({ kind: 'volume.update', ...volume, failover: true });
  await chooseAction(page, 'Delete volume');
  await field('to confirm').fill('archive');
  expect(await submit('Delete volume')).toEqual({ kind: 'volume.delete', ...volume });
});

it('allows a plugin, and creates a volume with its options', async () => {
  const hosts = [{ hostId: idOf('h001'), hostName: 'h001', state: 'unresponsive' as const }];
  await visit('volumes');
  await button('Add volume plugin').click();
  await field('Driver').fill('rclone');
  using _plugins = vi.spyOn(mesh.volumes, 'pluginHosts').mockReturnValue(hosts);
  using encrypt = vi.spyOn(mesh.volumes, 'encryptPlugin');
  expect(await submit('Save')).toMatchObject({ kind: 'volume-plugin.put', name: 'rclone' });
  mesh.world.do({ kind: 'volume-plugin.put', name: 'rclone' });
  mesh.change('volumes');
  await button('New volume').click();
  await field('Stack').fill('media');
  await field('Name').fill('archive');
  await field('Source').selectOption('plugin');
  await page.getByRole('combobox', { name: 'Driver' }).selectOption('rclone');
  await fillRows(page, 'Driver options', { Name: 'type', Value: 'sftp' }, { Name: 'sftp-pass', Value: 'a=b' });
  expect(await submit('Save')).toMatchObject({ kind: 'volume.create', plugin: { driver: 'rclone' } });
  expect(encrypt).toHaveBeenCalledWith('media', 'archive', {
    driver: 'rclone',
    options: { type: 'sftp', 'sftp-pass': 'a=b' },
  });
});

it('shows that a standby has become stale although nothing was reloaded, and fails over to it', async () => {
  const takenAt = new Date(Date.now() - 3_600_000).toISOString();
  mesh.allVolumes.push({
    stack: 'shop',
    name: 'orders',
    sharing: 'shared',
    status: 'unreachable',
    createdAt: takenAt,
    users: [],
    oldCopies: [],
    standby: {
      state: 'current',
      intervalMs: 60_000,
      autoFailover: false,
      failoverDelayMs: 30_000,
      volumes: ['orders'],
      hostName: 'h002',
      takenAt,
    },
  });
  await visit('volumes/shop/orders');
  await page.getByRole('region', { name: 'Standby' }).getByText('Stale').waitFor();
  await button('Fail over').click();
  await field('to confirm').fill('orders');
  expect(await submit('Fail over')).toMatchObject({ kind: 'volume.failover', stack: 'shop', volume: 'orders' });
});
