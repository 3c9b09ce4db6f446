import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import type { Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, expect, it } from 'vitest';
import { listConsoleFiles } from '../../../agent/daemon/console-files.ts';
import { brokenRules, openBrowser, openPage, signIn } from '../../framework/browser.ts';
import { answerRoutine } from '../../framework/database-execs.ts';
import { databaseImages, watchContainers } from '../../framework/linked-containers.ts';
import { type ServedMesh, serveMesh } from '../../framework/served-mesh.ts';
import { isTableTask, tableTask } from '../../framework/table-task.ts';
import { context } from '../../sim/stacks/deploys/stack-scenario.ts';

/** Takes a database through its life, on an agent with a simulated engine. The tests depend on each other. */

const cleanup = new AsyncDisposableStack();
let served: ServedMesh;
let containers: ReturnType<typeof watchContainers>;
let page: Page;
let errors: string[];
const commands: string[] = [];
const tables = new Map([['table', 'abc']]);
let loaded = '';

beforeAll(async () => {
  served = cleanup.use(await serveMesh({ console: await listConsoleFiles(), localImages: databaseImages }));
  containers = watchContainers(served.mesh);
  const { engine } = served.mesh.host(1);
  const exec = engine.exec.bind(engine);
  // A dump prints one word, a load reads its input, and the shell stays open.
  engine.exec = async (id, request, signal) => {
    if (isTableTask(request.command)) return tableTask(request.command, tables);
    const routine = answerRoutine(request);
    if (routine !== undefined) return routine;
    commands.push(request.command.join(' '));
    const isDump = request.command.join().includes('exec pg_dumpall');
    const process = await exec(id, { ...request, command: isDump ? ['rows'] : ['cat'] }, signal);
    process.write = async (bytes) => {
      loaded += Buffer.from(bytes);
    };
    return process;
  };
  ({ page, errors } = await openPage(cleanup.use(await openBrowser())));
  await signIn(page, served.url, served.tokens.admin);
});

afterEach(() => expect(errors).toEqual([]));
afterAll(() => cleanup.disposeAsync());

const open = (place: string) => page.goto(`${served.url}/#/${place}`);
const button = (name: string) => page.getByRole('main').getByRole('button', { name, exact: true });
const dialog = () => page.getByRole('dialog');
const submit = (name: string) => dialog().getByRole('button', { name, exact: true }).click();
const field = (name: string) => dialog().getByLabel(name, { exact: true });
const shows = (text: string) => page.getByText(text).first().waitFor();

/** Checks that the screen is accessible, and fits a phone. */
async function check(where: string): Promise<void> {
  await page.setViewportSize({ width: 375, height: 800 });
  await expect.poll(() => page.evaluate('document.documentElement.scrollWidth'), { message: where }).toBe(375);
  await page.setViewportSize({ width: 1_280, height: 900 });
  expect(await brokenRules(page, where)).toEqual([]);
}

it('creates a database, says why it does not start, and shows its connection string only on request', async () => {
  await open('new/database');
  await page.getByText('More options').click();
  await page.getByLabel('Stack').fill('shop');
  await page.getByLabel('Version').fill('9');
  await button('Create database').click();
  await shows('Use version 12 or later');
  await check('create');
  await page.getByLabel('Version').fill('17');
  containers.settings.isDatabaseBroken = true;
  await button('Create database').click();
  await shows('exited with code 1');
  await page.getByRole('link', { name: 'Edit and retry' }).click();
  expect(await page.getByLabel('Version').inputValue()).toBe('17');
  containers.settings.isDatabaseBroken = false;
  await open('apps/shop/db');
  await button('Start again').click();
  await submit('Start again');
  await shows('db.shop.internal:5432');
  await page.getByRole('link', { name: 'Open the database' }).click();
  await button('Open shell').waitFor();
  expect(await page.content()).not.toContain('postgresql://');
  await button('Show connection string').click();
  expect(await field('Connection string').inputValue()).toMatch(/^postgresql:\/\/app:\w+@db.shop.internal/);
  await submit('Close');
});

it("links it before a stack's first deploy, and shows it on the stack's page", async () => {
  await button('Link').click();
  await check('link');
  await submit('Link');
  await shows('It gets DATABASE_URL with its first deploy');
  await submit('Close');
  await button('Unlink').waitFor();
  await check('database');
  const files = { 'compose.yaml': 'services: { web: { image: "test:1" } }' };
  await served.mesh.begin(
    1,
    await served.mesh.host(1).platform.stacks.deployCommand('shop', { compose: { files } }, context),
  );
  await expect.poll(() => containers.envOf('shop/web').DATABASE_URL).toContain('@db.shop.internal');
  await open('stacks/shop');
  // The page was already open before the deploy, so wait until it has the new app.
  await page.getByRole('region', { name: 'shop/web' }).waitFor();
  await page.getByRole('link', { name: 'db', exact: true }).waitFor();
  await open('stacks/shop/data');
  await page.getByRole('region', { name: 'Databases', exact: true }).getByText('PostgreSQL 17').waitFor();
  await check('stack');
  await open('stacks/shop/settings');
  await button('Remove stack').click();
  await dialog().getByText('moves it to the bin').waitFor();
  expect(await dialog().getByText('are kept with their data').count()).toBe(0);
  await dialog().getByLabel('only what its source deployed').check();
  await shows('are kept with their data, and stay linked: shop/db');
  await submit('Cancel');
  await open('apps?tab=databases');
  await page.getByRole('row', { name: /shop\/db.*healthy.*PostgreSQL 17 shop/ }).waitFor();
  await check('list');
});

it("shows what the link provides on the stack's and the app's Variables tab, without the password", async () => {
  const { password } = new URL(containers.envOf('shop/web').DATABASE_URL ?? '');
  await open('stacks/shop/variables');
  const linked = page.getByRole('region', { name: 'Variables from links' });
  const row = { name: /DATABASE_URL postgresql:\/\/app:\*+@db\.shop\.internal:5432/ };
  await linked.getByRole('row', row).waitFor();
  await page.getByRole('navigation', { name: 'Apps and databases' }).getByRole('link', { name: 'web' }).click();
  await page.getByRole('region', { name: /^web/ }).getByRole('row', row).waitFor();
  expect(await page.content()).not.toContain(password);
  await check('variables');
});

it("keeps an app's panel open across the tabs of its stack, and closes it on the same tab", async () => {
  const tabs = page.getByRole('navigation', { name: 'shop' });
  const panel = page.getByRole('region', { name: /^web/ });
  await tabs.getByRole('link', { name: 'Deploys' }).click();
  await panel.getByRole('link', { name: 'Deploy 1' }).waitFor();
  await tabs.getByRole('link', { name: 'Settings' }).click();
  await panel.getByRole('button', { name: 'Delete app' }).waitFor();
  expect(await page.getByRole('heading', { level: 1 }).innerText()).toMatch(/^shop/);
  await panel.getByRole('link', { name: 'Close the panel of web' }).click();
  await button('Remove stack').waitFor();
});

it('stops, starts and restarts the apps of the stack, and leaves its database running', async () => {
  const { platform } = served.mesh.host(1);
  const of = (app: string) => platform.containers({ stack: 'shop', app });
  const states = () => ['web', 'db'].map((app) => of(app)[0]?.phase);
  const ids = () =>
    ['web', 'db'].map((app) =>
      of(app)
        .map(({ id }) => id)
        .join(),
    );
  const [web, db] = ids();
  await button('Stop').click();
  await check('stop');
  const follow = async (action: string) => {
    await submit(action);
    await page.waitForURL(/operations\/op_/);
    await page.getByText('succeeded', { exact: false }).first().waitFor();
    await page.goBack();
  };
  await follow('Stop');
  await expect.poll(states).toEqual(['stopped', 'running']);
  await button('Start').click();
  await follow('Start');
  await expect.poll(states).toEqual(['running', 'running']);
  await button('Stop').waitFor();
  await button('Start').waitFor({ state: 'hidden' });
  await button('Restart').click();
  await submit('Restart');
  await expect.poll(() => ids()[0], { timeout: 30_000 }).not.toContain(web);
  expect(ids()[1]).toBe(db);
});

it("opens the engine's client", async () => {
  await open('apps?tab=databases');
  await page.getByRole('link', { name: 'shop/db' }).click();
  await button('Open shell').click();
  await page.locator('.xterm').waitFor();
  await expect.poll(() => commands.at(-1)).toContain('exec psql');
});

it('offers the tables of a backup, and a dropped one first', async () => {
  await open('stacks/shop/data');
  await button('Back up now').click();
  await submit('Back up now');
  await page.getByRole('heading', { level: 1, name: /succeeded/i }).waitFor({ timeout: 60_000 });
  tables.set('table', 'dropped');
  await open('stacks/shop/data');
  await page
    .getByRole('row', { name: /Manual/ })
    .getByRole('button', { name: 'Restore', exact: true })
    .click();
  await dialog().getByRole('combobox').first().selectOption('table');
  await field('Table').selectOption({ label: 'Another table…' });
  await field('Table name').waitFor();
  await field('Table').selectOption('orders');
  expect(await field('Table').getByRole('option').allTextContents()).toEqual([
    'Choose a table',
    'orders (missing now)',
    'sales.Users',
    'Another table…',
  ]);
  await check('the list of tables');
  await dialog().locator('button[type=submit]').click();
  await shows('"public"."orders"');
  await submit('Cancel');
});

it('downloads a dump, imports one, and upgrades', async () => {
  await open('apps/shop/db');
  await button('Download dump').click();
  const [download] = await Promise.all([page.waitForEvent('download'), submit('Download dump')]);
  expect(download.suggestedFilename()).toMatch(/^shop-db-.*\.sql\.gz$/);
  expect(String(gunzipSync(readFileSync(await download.path())))).toBe('rows\n');

  await button('Import dump').click();
  await field('Dump file').setInputFiles({ name: 'old.sql', mimeType: 'text/plain', buffer: Buffer.from('SELECT 1;') });
  await field('Type db to confirm').fill('db');
  await submit('Import dump');
  await shows('now runs postgres:17 on the new data');
  expect(loaded).toBe('SELECT 1;');

  await open('apps/shop/db');
  await button('Upgrade').click();
  await field('New major version').fill('18');
  await submit('Upgrade');
  await shows('now runs postgres:18 on the new data');
  await check('upgrade');
  expect(containers.canReach('shop/web', 'shop/db')).toBe(true);
});

it('shows its connections, and rotates its password', async () => {
  const before = containers.envOf('shop/web').DATABASE_URL;
  await open('apps/shop/db');
  await shows('3 / 100');
  await button('Rotate password').click();
  await check('rotate');
  await submit('Rotate password');
  await shows('Restart shop/web');
  await open('apps/shop/db');
  await button('Rotate password').waitFor();
  await expect
    .poll(() => served.mesh.host(1).platform.databases.get('shop', 'db')?.status, { timeout: 30_000 })
    .toBe('active');
  await button('Show connection string').click();
  const after = await field('Connection string').inputValue();
  expect(after).not.toBe(before);
  expect(containers.envOf('shop/web').DATABASE_URL).toBe(after);
  await submit('Close');
});

it('removes it only once it is unlinked', async () => {
  const remove = async () => {
    await button('Remove database').click();
    await field('Type db to confirm').fill('db');
    await submit('Remove database');
  };
  await open('apps/shop/db');
  await remove();
  await page.getByRole('alert').getByTitle('shoal db unlink shop/db shop').waitFor();
  await dialog().getByText('It is still linked to shop.').waitFor();
  expect(await page.getByRole('button', { name: /^(Scale|Autoscaling|Undeploy)$/ }).count()).toBe(0);
  await submit('Cancel');
  await button('Unlink').click();
  await submit('Unlink');
  await submit('Close');
  await remove();
  await page.waitForURL(/operations/);
  await open('apps/shop/db');
  await shows('removed, data kept');
});

it("undoes the removal of the stack from the removal's own page", async () => {
  await open('stacks/shop/settings');
  await button('Remove stack').click();
  await field('Type shop to confirm').fill('shop');
  await submit('Remove stack');
  await page.getByRole('heading', { level: 1 }).getByText('succeeded').waitFor();
  await button('Undelete').click();
  await submit('Undelete');
  await expect
    .poll(() => served.mesh.host(1).platform.stacks.get('shop')?.item.status, { timeout: 30_000 })
    .toBe('deployed');
});
