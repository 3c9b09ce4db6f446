import { readFile } from 'node:fs/promises';
import type { Browser, Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, expect, it, vi } from 'vitest';
import { listConsoleFiles } from '../../../agent/daemon/console-files.ts';
import { brokenRules, chooseAction, openBrowser, openPage, signIn } from '../../framework/browser.ts';
import { fillRows } from '../../framework/rows.ts';
import { type ServedMesh, serveMesh } from '../../framework/served-mesh.ts';
import { context } from '../../sim/stacks/deploys/stack-scenario.ts';
import { onlyReplica } from '../../sim/storage/volumes/scenario.ts';

let served: ServedMesh;
let browser: Browser;
let page: Page;
let errors: string[];

const PASSPHRASE = 'a long passphrase';
const data = () => onlyReplica(served.mesh, 'web').files;
const shop = () =>
  served.mesh
    .host(1)
    .platform.stacks.list()
    .find(({ name }) => name === 'shop');

beforeAll(async () => {
  served = await serveMesh({ console: await listConsoleFiles() });
  const { platform } = served.mesh.host(1);
  const files = {
    'compose.yaml': 'services: { web: { image: "test:1", volumes: ["data:/data"] } }\nvolumes: { data: {} }',
  };
  await platform.run(await platform.stacks.deployCommand('shop', { compose: { files } }, context), context);
  await vi.waitUntil(() => shop()?.status === 'deployed', 30_000);
  data().set('orders/1.txt', 'paid');
  browser = await openBrowser();
  ({ page, errors } = await openPage(browser));
  await signIn(page, served.url, served.tokens.admin);
});
afterEach(() => expect(errors).toEqual([]));
afterAll(async () => {
  await browser?.close();
  await served?.[Symbol.asyncDispose]();
});

const visit = (place: string) => page.goto(`${served.url}/#/${place}`);
const dialog = () => page.getByRole('dialog');
const button = (name: string) => page.getByRole('main').getByRole('button', { name, exact: true }).first();
const action = (name: string) => dialog().getByRole('button', { name, exact: true });
const shows = (text: string) => page.getByText(text).first().waitFor();
const expectAccessible = async (where: string) => expect(await brokenRules(page, where)).toEqual([]);

/** Submits the dialog, and waits until its operation has succeeded. */
async function run(name: string): Promise<void> {
  await action(name).click();
  await page.getByRole('heading', { level: 1, name: /succeeded/i }).waitFor({ timeout: 60_000 });
}

/** Restores the newest backup in place, and checks the data. */
async function restoreInPlace(planned: string): Promise<void> {
  await button('Restore').click();
  await expectAccessible('the restore form');
  await dialog().locator('button[type=submit]').click();
  await shows(planned);
  expect(await action('Restore').isDisabled()).toBe(true);
  await dialog().getByLabel('to confirm').fill('shop');
  await expectAccessible('the restore plan');
  await run('Restore');
  expect(data().get('orders/1.txt')).toBe('paid');
}

async function download(name: string): Promise<string> {
  const [file] = await Promise.all([page.waitForEvent('download'), action(name).click()]);
  return file.path();
}

it('backs up a stack, and gets one file back', async () => {
  await visit('stacks/shop/data');
  await shows('(default)');
  await button('Back up now').click();
  await run('Back up now');
  await page.getByRole('link', { name: 'shop', exact: true }).click();
  await chooseAction(page, 'Browse files');
  await action('orders/').click();
  await shows('1.txt');
  await expectAccessible('the file browser');
  expect(await readFile(await download('Download'), 'utf8')).toBe('paid');
});

it('puts a file back, and says what that overwrites', async () => {
  data().set('orders/1.txt', 'damaged');
  await action('Restore').click();
  await shows('Overwrites the current file (7 B)');
  await expectAccessible('the restore of a changed file');
  await action('Choose another file').click();
  data().delete('orders/1.txt');
  await action('Restore').click();
  await shows('nothing is overwritten');
  await run('Restore');
  expect(Object.fromEntries(data())).toEqual({ 'orders/1.txt': 'paid' });
  await expectAccessible('the restored file');

  data().set('orders/1.txt', 'damaged');
  await visit('stacks/shop/data');
  await chooseAction(page, 'Browse files');
  await action('orders/').click();
  await action('Restore').click();
  await run('Overwrite');
  expect(data().get('orders/1.txt')).toBe('paid');
});

it('schedules drills, and proves a backup', async () => {
  await visit('stacks/shop/data');
  await button('Schedule').click();
  await dialog().getByLabel('Drills').selectOption('week');
  await dialog().getByLabel('Health deadline').fill('10m');
  await expectAccessible('the schedule');
  await action('Save').click();
  await shows('Next drill');
  await shows('(default)');
  await chooseAction(page, 'Prove with a drill');
  await run('Prove with a drill');
  await visit('stacks/shop/data');
  await page.getByRole('cell', { name: 'Proven' }).waitFor();
  await expectAccessible('the timeline');
  await button('Passed').click();
  await shows('Time until healthy');
});

it('opens the restore that a command in a message links to', async () => {
  await visit('stacks/shop/data?restore=latest&only=shop%2Fdata');
  await dialog().getByRole('heading', { name: 'Restore: shop/data' }).waitFor();
  await dialog().locator('button[type=submit]').click();
  await dialog().getByText('Loses all changes since').waitFor();
  await action('Cancel').click();
});

it('restores a volume from an uploaded tar file, and deletes the backup of the replaced data', async () => {
  await visit('volumes/shop/data');
  await page.getByRole('table').getByRole('button', { name: 'Actions for' }).first().click();
  await page.getByRole('menuitem', { name: 'Browse files' }).click();
  const file = await download('Download this folder');
  await action('Close').click();
  data().set('orders/1.txt', 'damaged');
  await button('Upload').click();
  await dialog().getByLabel('tar file').setInputFiles(file);
  await action('Upload').click();
  await shows('Uploaded');
  await restoreInPlace('Loses all changes since');
  await visit('stacks/shop/data');
  for (const cause of ['Before a restore', 'Uploaded']) {
    await shows(cause);
    await chooseAction(page, 'Delete');
    await dialog().getByLabel('to confirm').fill('shop');
    await action('Delete').click();
    await page.getByText(cause).waitFor({ state: 'detached' });
  }
});

it('downloads an encrypted backup, which only its passphrase uploads', async () => {
  await visit('settings?tab=backups&stack=shop');
  await shows('Backups of shop');
  await chooseAction(page, 'Download');
  for (const label of ['Passphrase', 'Repeat the passphrase'])
    await dialog().getByLabel(label, { exact: true }).fill(PASSPHRASE);
  const file = await download('Download');
  await button('Upload').click();
  await dialog().getByLabel('tar file').setInputFiles(file);
  await dialog().getByLabel('Passphrase').fill('wrong');
  await action('Upload').click();
  await shows('The passphrase is wrong');
  await dialog().getByLabel('Passphrase').fill(PASSPHRASE);
  await action('Upload').click();
  await shows('Uploaded');
});

it('adds an SFTP target after both confirmations, offers a schedule and backs up the mesh', async () => {
  served.mesh.host(1).restic.hostPaths.set('/srv', new Map([['file', 'text']]));
  await visit('settings?tab=backups');
  await button('Add target').click();
  await dialog().getByLabel('Name', { exact: true }).fill('nas');
  await fillRows(dialog(), 'Address', { Type: 'sftp', User: 'ann', Server: 'nas', Path: '/backups' });
  await dialog().getByLabel('Private SSH key').fill('a key');
  await action('Read the host key').click();
  await dialog()
    .getByLabel(/fingerprint: SHA256:/)
    .waitFor();
  await action('Generate a passphrase').click();
  await dialog().getByLabel('I have stored').check();
  expect(await action('Save').isDisabled()).toBe(true);
  await dialog()
    .getByLabel(/fingerprint: SHA256:/)
    .check();
  await expectAccessible('the target dialog');
  await action('Save').click();
  await shows('nas gets no backups until');
  await fillRows(dialog(), 'Host paths', { Host: 'h1', 'Path on the host': '/srv' });
  await action('Save').click();
  await shows('Next backup');
  await button('Back up now').click();
  await run('Back up now');
  await page.getByRole('main').getByRole('link', { name: 'Backups' }).click();
  await page.getByRole('cell', { name: 'nas (off-site)' }).waitFor();
  await expectAccessible('the backups tab');
});

it('restores a removed stack from the backup of the mesh', async () => {
  await served.mesh.host(1).platform.run({ kind: 'stack.delete', stack: 'shop', volumes: true }, context);
  await expect.poll(shop, { timeout: 30_000 }).toBeUndefined();
  await button('Restore').click();
  await shows('/srv');
  await expectAccessible('the details');
  await dialog().getByRole('link', { name: 'Backups of shop' }).click();
  await shows('Part of a mesh backup');
  await restoreInPlace('shop/data');
});

it('shows a guest the timeline without its actions', async () => {
  const { page: guest } = await openPage(browser);
  await signIn(guest, served.url, served.tokens.guest);
  await guest.goto(`${served.url}/#/stacks/shop/data`);
  for (const text of ['Next backup', 'Manual']) await guest.getByText(text).first().waitFor();
  expect(await guest.getByRole('button', { name: /Restore|Upload|Schedule|Back up|Actions for/ }).count()).toBe(0);
});
