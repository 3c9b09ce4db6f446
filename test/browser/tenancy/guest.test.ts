import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { createApi } from '../../../agent/daemon/api.ts';
import { listConsoleFiles } from '../../../agent/daemon/console-files.ts';
import type { Api } from '../../../agent/foundation/http/typed.ts';
import { silentLog } from '../../../agent/foundation/lib/log.ts';
import { openBrowser, openPage, signIn } from '../../framework/browser.ts';
import { ADMIN_TOKEN, GUEST_TOKEN } from '../../framework/platform-fake.ts';
import { addSampleData, anOperation, aRoute, rollOut } from '../../framework/synthetic-data.ts';
import { SyntheticMesh } from '../../framework/synthetic-mesh.ts';

/** Compares what a read-only guest sees with what an admin sees on the same screen. */

let mesh: SyntheticMesh;
let api: Api;
let browser: Browser;
let url: string;
let guest: Page;
let admin: Page;
const errors: string[][] = [];

beforeAll(async () => {
  mesh = new SyntheticMesh({ hosts: 5, containersPerHost: 4, apps: 4 });
  addSampleData(mesh);
  rollOut(mesh, 'media', 'web');
  api = await createApi({ platform: mesh, log: silentLog, console: await listConsoleFiles() });
  url = await api.listen({ host: '127.0.0.1', port: 0 });
  browser = await openBrowser();
  for (const token of [GUEST_TOKEN, ADMIN_TOKEN]) {
    const opened = await openPage(browser);
    errors.push(opened.errors);
    await signIn(opened.page, url, token);
    if (token === GUEST_TOKEN) guest = opened.page;
    else admin = opened.page;
  }
});

afterAll(async () => {
  await browser?.close();
  await api?.close();
});

async function visit(page: Page, place: string): Promise<void> {
  const ids = { OPERATION: anOperation(mesh), CONTAINER: mesh.allContainers[0]?.id ?? '', ROUTE: aRoute(mesh) };
  await page.goto(`${url}/#/${place.replace(/OPERATION|CONTAINER|ROUTE/, (name) => ids[name as keyof typeof ids])}`);
  await page.locator('main h1, main .empty').first().waitFor();
  await expect.poll(() => page.getByText('Loading', { exact: true }).count()).toBe(0);
}

const buttons = (page: Page) => page.locator('main').locator('button, a.button');

it.each([
  { place: 'overview', hides: [], keeps: [] },
  { place: 'apps', hides: [], keeps: [] },
  { place: 'settings?tab=forwarding', hides: ['Add log forward', 'Edit', 'Delete'], keeps: [] },
  { place: 'apps/shop/web', hides: ['Restart', 'Stop', 'Scale', 'Deploy a version'], keeps: [] },
  { place: 'apps/shop/web?tab=configuration', hides: ['Edit policies', 'Delete app'], keeps: [] },
  { place: 'apps/shop/web?tab=variables', hides: ['Import .env'], keeps: [] },
  { place: 'apps/shop/web?tab=versions', hides: ['Deploy'], keeps: [] },
  { place: 'apps/shop/web?tab=network', hides: ['Add route', 'Add policy'], keeps: [] },
  { place: 'apps/media/web', hides: ['Change traffic', 'Continue', 'Abort'], keeps: [] },
  { place: 'network', hides: ['Add route'], keeps: [] },
  { place: 'ROUTE', hides: ['Add policy'], keeps: [] },
  { place: 'network?tab=networks', hides: ['New network', 'Delete'], keeps: [] },
  {
    place: 'network?tab=certificates',
    hides: ['Upload a certificate', 'Delete', 'Edit', 'Retry failed orders'],
    keeps: ['Download the CA'],
  },
  { place: 'settings?tab=domains', hides: ['Edit'], keeps: [] },
  { place: 'builds', hides: ['New build definition'], keeps: [] },
  { place: 'stacks', hides: ['New stack', 'Edit'], keeps: [] },
  {
    place: 'stacks/pay/settings',
    hides: ['Restart', 'Stop', 'Deploy an app', 'Edit settings', 'Remove stack'],
    keeps: [],
  },
  { place: 'stacks/shop/deploys', hides: ['Edit and deploy', 'Roll back', 'Changes'], keeps: [] },
  { place: 'stacks/shop/settings', hides: ['Compare', 'Fork', 'Remove stack'], keeps: [] },
  { place: 'volumes', hides: ['New volume'], keeps: [] },
  { place: 'volumes/shop/uploads', hides: ['Settings', 'Move', 'Actions for shop/uploads'], keeps: [] },
  { place: 'hosts/h001', hides: ['Cordon', 'Drain', 'Edit', 'Evict'], keeps: [] },
  { place: 'hosts?tab=clusters', hides: ['New cluster', 'Edit', 'Delete'], keeps: [] },
  { place: 'hosts?tab=rebalance', hides: ['Rebalance'], keeps: [] },
  { place: 'containers/CONTAINER/logs', hides: [], keeps: ['Download'] },
  { place: 'images?tab=namespaces', hides: ['Set a quota'], keeps: [] },
  { place: 'quotas', hides: ['Set quotas', 'Set prices'], keeps: ['Download CSV'] },
  { place: 'settings?tab=registries', hides: ['Add upstream', 'Edit', 'Delete'], keeps: [] },
  { place: 'images?tab=upkeep', hides: ['Pre-pull an image', 'Verify', 'Collect garbage', 'Edit'], keeps: [] },
  { place: 'images/shop%2Fweb', hides: ['Settings', 'Delete repository'], keeps: [] },
  { place: 'operations/OPERATION', hides: [], keeps: [] },
  { place: 'access', hides: ['Create a join token', 'Create a robot', 'Revoke'], keeps: [] },
])('hides the actions on $place from a guest, and keeps the read-only controls', async ({ place, hides, keeps }) => {
  await visit(admin, place);
  await visit(guest, place);
  for (const name of hides) {
    const of = (page: Page) =>
      buttons(page)
        .filter({ hasText: new RegExp(`^${name}$`) })
        .or(buttons(page).and(page.getByLabel(name, { exact: true })));
    await of(admin).first().waitFor();
    expect(await of(guest).count(), name).toBe(0);
  }
  for (const name of keeps) await buttons(guest).filter({ hasText: name }).first().waitFor();
  expect(await guest.getByRole('alert').count()).toBe(0);
});

it('hides the deploy form and shells from a guest', async () => {
  for (const place of ['deploy', 'deploy?stack=shop&app=web']) {
    await visit(guest, place);
    await guest.getByText('Page not found').waitFor();
  }
  await visit(admin, 'containers/CONTAINER/shell');
  await admin.getByRole('link', { name: 'Shell' }).waitFor();
  await visit(guest, 'containers/CONTAINER/shell');
  await guest.getByRole('link', { name: 'Logs' }).waitFor();
  expect(await guest.getByRole('link', { name: 'Shell' }).count()).toBe(0);
});

it('shows a guest only the read-only menu items', async () => {
  await visit(guest, 'topology');
  const items = () => guest.getByRole('menuitem').allTextContents();
  await guest.getByRole('button', { name: 'default' }).first().click();
  expect(await items()).toEqual(['Open app']);
  await guest.keyboard.press('Escape');
  await guest.getByRole('button', { name: /#0/ }).first().click();
  expect(await items()).toEqual(['Logs', 'Metrics', 'Events', 'Open app', 'Open host']);
  await guest.keyboard.press('Escape');
  await guest.keyboard.press('?');
  expect(await guest.getByRole('dialog').getByText('Deploy an app').count()).toBe(0);
  await guest.keyboard.press('Escape');
});

it('offers a guest only the actions that read', async () => {
  await guest.getByRole('button', { name: 'Search Ctrl K' }).click();
  await guest.getByRole('dialog').getByRole('combobox').fill('logs');
  await guest.getByRole('option', { name: 'Read logs' }).waitFor();
  await guest.getByRole('dialog').getByRole('combobox').fill('restore');
  await guest.getByRole('dialog').getByRole('status').waitFor();
  expect(await guest.getByRole('dialog').getByRole('option').count()).toBe(0);
  await guest.keyboard.press('Escape');
});

it('shows the guest role in the header, and no New button', async () => {
  await admin.getByRole('banner').getByRole('link', { name: 'New' }).waitFor();
  expect(await guest.getByRole('banner').getByRole('link', { name: 'New' }).count()).toBe(0);
  await guest.locator('header').getByText('guest', { exact: true }).waitFor();
  expect(await admin.locator('header').getByText('guest', { exact: true }).count()).toBe(0);
});

it('has no script errors or Content-Security-Policy violations', () => expect(errors.flat()).toEqual([]));
