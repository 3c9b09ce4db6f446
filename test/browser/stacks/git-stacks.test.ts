import { readFileSync } from 'node:fs';
import { strFromU8, unzipSync } from 'fflate';
import type { Browser, Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, expect, it } from 'vitest';
import { listConsoleFiles } from '../../../agent/daemon/console-files.ts';
import { brokenRules, editorText, openBrowser, openPage, signIn } from '../../framework/browser.ts';
import { fillRows } from '../../framework/rows.ts';
import { type ServedMesh, serveMesh } from '../../framework/served-mesh.ts';

/** Takes a stack from its repository to production, on an agent with a simulated engine and forge. The tests depend on each other. */

const SHOP_URL = 'https://git.test/team/Shop.git';
const PASSWORD = 'open-sesame';
const compose = (volume: string) => `services:
  web:
    build: .
    restart: always
    environment: ["PASSWORD=\${PASSWORD:?}", "MODE=\${MODE:-test}", KEY]
    volumes: ["${volume}:/data", "./web.conf:/etc/web.conf:ro"]
volumes: { ${volume}: {} }
`;

const cleanup = new AsyncDisposableStack();
let served: ServedMesh;
let browser: Browser;
let page: Page;
let errors: string[];

beforeAll(async () => {
  served = cleanup.use(await serveMesh({ console: await listConsoleFiles() }));
  browser = cleanup.use(await openBrowser());
  ({ page, errors } = await openPage(browser));
  await signIn(page, served.url, served.tokens.admin);
});

afterEach(() => expect(errors).toEqual([]));
afterAll(() => cleanup.disposeAsync());

const shop = () => served.mesh.git.repository(SHOP_URL);
const open = (place: string) => page.goto(`${served.url}/#/${place}`);
const button = (name: string) => page.getByRole('button', { name, exact: true });
const inDialog = (name: string) => page.getByRole('dialog').getByRole('button', { name, exact: true });
const link = (name: string | RegExp) => page.getByRole('main').getByRole('link', { name, exact: true });
const field = (name: string) => page.getByRole('textbox', { name, exact: true });
const heading = (name: RegExp) => page.getByRole('heading', { level: 1, name }).waitFor();
const envOf = (stack: string) => served.specOf(stack, 'web')?.env;

/** Checks that the screen is accessible, and fits a phone. */
async function check(where: string): Promise<void> {
  await page.setViewportSize({ width: 375, height: 800 });
  await expect.poll(() => page.evaluate('document.documentElement.scrollWidth'), { message: where }).toBe(375);
  await page.setViewportSize({ width: 1_280, height: 900 });
  expect(await brokenRules(page, where)).toEqual([]);
}

async function planAndDeploy(where: string, action = 'Show plan'): Promise<void> {
  await button(action).click();
  await button('Deploy').click({ trial: true });
  await check(where);
  await button('Deploy').click();
}

it('deploys a private repository from its URL, asks for missing variables, and shows the build and the URL', async () => {
  const files = {
    'compose.yaml': compose('one'),
    Dockerfile: 'FROM scratch\nCOPY code /\n',
    code: '1',
    'web.conf': 'a',
  };
  shop().commit(files, { subject: 'Open the <b>shop</b>' });
  shop().accepts = (login) => JSON.stringify(login ?? '').includes('forge-password');
  const build = Promise.withResolvers<void>();
  served.mesh.buildSteps = ({ onLog }) => {
    onLog('compiling\n');
    return build.promise;
  };
  await open('new/git');
  await field('Git URL').fill(SHOP_URL);
  expect(await field('Name').inputValue()).toBe('shop');
  expect(await page.getByLabel('Login').isVisible()).toBe(false);
  await field('Git URL').press('Enter');
  await page.getByRole('alert').waitFor();
  await field('Access token').fill('forge-password');
  await button('Deploy').click();
  await field('PASSWORD').fill(PASSWORD);
  await page.getByText('More options').click();
  await button('Add route').click();
  await page.getByLabel('App', { exact: true }).fill('web');
  await field('Domain').fill('shop.test');
  await page.getByLabel('Container port').fill('80');
  await check('form');
  await button('Deploy').click();
  await page.getByRole('log', { name: 'Build of web' }).getByText('compiling').waitFor();
  await page.getByText('Open the <b>shop</b>').waitFor();
  build.resolve();
  await link(/^https:\/\/shop.test/).waitFor();
  await check('push');
  await link(/^Add a webhook/).click();
  await button('Enable webhook').click();
  await inDialog('Enable webhook').click();
  expect(await field('Webhook secret').inputValue()).not.toBe('');
  await inDialog('Close').click();
  await check('source');
});

it('changes variables without reading the others, and reveals them on request', async () => {
  await link('Variables').click();
  expect(await field('PASSWORD').inputValue()).toBe('');
  await field('KEY').fill('two\nlines');
  await button('Add a variable').click();
  await page.context().grantPermissions(['clipboard-write']);
  await page.evaluate(`navigator.clipboard.writeText('export MODE="live" # a comment\\r\\nnot a line')`);
  await page.keyboard.press('ControlOrMeta+v');
  await button('Line 2').waitFor();
  expect(await button('Review and deploy').isDisabled()).toBe(true);
  await check('import');
  await field('Contents of a .env file').fill('export MODE="live" # a comment');
  await button('Import').click();
  await button('Add a variable').click();
  await page.keyboard.type('TYPO');
  await field('TYPO').fill('1');
  await check('variables');
  await link('Source').click();
  await page.getByText('To change them, push to the repository').waitFor();
  await page.getByText('3 changes').waitFor();
  await planAndDeploy('variables-plan', 'Review and deploy');
  await heading(/succeeded/i);
  expect(envOf('shop')).toEqual({ PASSWORD, MODE: 'live', KEY: 'two\nlines' });
  await open('stacks/shop/variables');
  await page.getByText('No app uses it').waitFor();
  await button('Show values').click();
  await expect.poll(() => field('PASSWORD').inputValue()).toBe(PASSWORD);
  await button('Remove TYPO').click();
  await button('Save without deploying').click();
  await page.getByText('The next deploy applies it').waitFor();
});

it('says why a push has failed, and deploys a waiting one after its plan is confirmed', async () => {
  await link('Overview').click();
  await served.announce('shop', shop().commit({ 'compose.yaml': 'services: [' }));
  await page.getByRole('region', { name: 'Latest deploy' }).getByText('compose.yaml:1').waitFor();
  await served.announce('shop', shop().commit({ 'compose.yaml': compose('two') }));
  await button('Review the push').waitFor();
  await check('overview');
  await button('Review the push').click();
  await page.getByRole('checkbox').waitFor();
  expect(await inDialog('Deploy').isDisabled()).toBe(true);
  await check('waiting');
  await page.getByRole('checkbox').check();
  await inDialog('Deploy').click();
  await heading(/succeeded/);
});

it('lists the deploys with their changes, and merges the logs of the apps', async () => {
  await open('stacks/shop/deploys');
  const rows = page.getByRole('list', { name: 'Deploys' }).getByRole('listitem');
  await rows.filter({ hasText: 'Open the <b>shop</b>' }).filter({ hasText: '#1' }).getByText('· Test ·').waitFor();
  await rows.filter({ hasText: 'failed' }).getByText('compose.yaml:1').waitFor();
  const current = rows.filter({ hasText: 'Current' });
  await current.getByRole('button', { name: 'Changes' }).click();
  await current.getByText(/^\+ 7 +volumes: { two/).waitFor();
  await rows.filter({ hasText: '#2' }).getByRole('button', { name: 'Changes' }).click();
  await page.getByText('+ variable.KEY: (hidden)').waitFor();
  await check('deploys');
  await link('Logs').click();
  const { engine, platform } = served.mesh.host(1);
  engine.write(platform.containers({ stack: 'shop' })[0]?.engineId ?? '', ['listening']);
  await page
    .getByRole('log')
    .getByText(/^web #0/)
    .first()
    .waitFor();
  await check('logs');
  await link('Metrics').click();
  await page.getByRole('button', { name: '6h' }).waitFor();
  await check('metrics');
});

it('exports the files, with values only on request', async () => {
  await open('stacks/shop/source');
  for (const hasValues of [false, true]) {
    await button('Export').click();
    await page.getByRole('checkbox').setChecked(hasValues);
    const [download] = await Promise.all([page.waitForEvent('download'), inDialog('Export').click()]);
    const texts = Object.values(unzipSync(readFileSync(await download.path()))).map((bytes) => strFromU8(bytes));
    expect(texts).toContain(compose('two'));
    expect(texts.join().includes(PASSWORD)).toBe(hasValues);
    await page.getByRole('dialog').waitFor({ state: 'hidden' });
  }
});

it('promotes the stack, and edits the remembered files of the target without its password', async () => {
  await link('Settings').click();
  await button('Promote').click();
  await page.getByLabel('Target stack').fill('production');
  await inDialog('Show plan').click();
  await page.getByRole('dialog').getByText('PASSWORD').first().waitFor();
  await inDialog('Change the settings').click();
  await field('PASSWORD').fill('other');
  await page.getByLabel('Leave MODE unset').check();
  await field('Variables to set in the target').fill('KEY=k');
  await fillRows(page, 'Routes to add to the target', {
    App: 'web',
    Domain: 'production.test',
    'Container port': '80',
  });
  await check('promote');
  await planAndDeploy('promote-plan');
  await heading(/succeeded/i);
  await open('stacks/production');
  await link('Edit and deploy').click();
  expect(await editorText(field('Compose file'))).toBe(compose('two'));
  expect(await editorText(field('web.conf'))).toBe('a');
  await field('Compose file').fill(compose('two').replace('KEY', 'KEY, NEW=1'));
  await planAndDeploy('edit');
  await link(/^https:\/\/production.test/).waitFor();
  expect(envOf('production')).toEqual({ PASSWORD: 'other', MODE: 'test', KEY: 'k', NEW: '1' });
});

it('collects edits of files and variables into one deploy, and says what another deploy has changed meanwhile', async () => {
  const edited = compose('two').replace('KEY', 'KEY, NEW=2, EXTRA');
  await open('stacks/production/source');
  await field('compose.yaml').fill(edited.replace('restart: always', 'restrat: always'));
  await button('Line 4').waitFor();
  await check('editor');
  await field('compose.yaml').fill(edited);
  await link('web.conf').click();
  await field('web.conf').fill('mine');
  await link('Variables').click();
  await field('PASSWORD').fill('newer');
  const other = await fetch(`${served.url}/v1/stacks/production`, {
    method: 'PUT',
    headers: { authorization: `Bearer ${served.tokens.admin}`, 'content-type': 'application/json' },
    body: JSON.stringify({ compose: { files: { 'web.conf': 'theirs' }, keepFiles: true, set: { KEY: 'theirs' } } }),
  });
  expect(other.ok).toBe(true);
  await open('stacks');
  await page.locator('.other-changes').getByRole('link', { name: 'production' }).click();
  await page.locator('.head-facts').getByText('Deploy 3').waitFor();
  await heading(/healthy$/);
  await button('Review and deploy').click();
  await page.getByText('Your changes replace what it changed in: web.conf.').waitFor();
  await page.getByText('− theirs').waitFor();
  expect(await inDialog('Deploy').isDisabled()).toBe(true);
  await page.getByLabel('Deploy my changes anyway').check();
  await inDialog('Deploy').click();
  await expect
    .poll(() => envOf('production'), { timeout: 20_000 })
    .toEqual({ PASSWORD: 'newer', MODE: 'test', KEY: 'theirs', NEW: '2' });
  expect(await page.getByText('Not deployed yet').count()).toBe(0);
});

it("previews a fork's commit once it is approved, with the variables of previews", async () => {
  const commit = shop().commit({ code: '2' }, { branch: 'fork' });
  shop().refs.set('refs/pull/7/head', commit);
  served.mesh.forges.pullRequests.set(7, {
    number: 7,
    commit,
    isFork: true,
    isOpen: true,
    branch: 'main',
    title: 'Fix',
    author: 'al',
  });
  await served.mesh.begin(1, { kind: 'ingress.put', domain: 'apps.test' });
  await open('stacks/shop/previews');
  await button('Turn on previews').click();
  await button('Add a variable').click();
  await field('Variable name').fill('PASSWORD');
  await field('PASSWORD').fill('for-tests');
  await check('preview-settings');
  await inDialog('Turn on previews').click();
  await button('Approve').click();
  await page.getByRole('dialog').getByText(commit).waitFor();
  await check('approve');
  await inDialog('Approve').click();
  await page.getByRole('row', { name: /#7 Fix.*running.*https:\/\/shop-pr-7/ }).waitFor();
  await check('previews');
  expect(envOf('shop-pr-7')).toMatchObject({ PASSWORD: 'for-tests', MODE: 'test' });
  await open('stacks');
  await page.getByRole('row', { name: 'Preview #7 of shop' }).waitFor();
  await check('list');
});

it('generates a deploy key and a Dockerfile, and builds the edited one', async () => {
  const url = 'git@git.test:other/shop.git';
  const edited = 'FROM scratch\nCOPY index.html /\n';
  served.mesh.git.repository(url).commit({ 'index.html': 'Hello' });
  await open('new/git');
  await field('Git URL').fill(url);
  expect(await field('Name').inputValue()).toBe('shop-2');
  await field('Name').fill('shop');
  await link('Edit shop').waitFor();
  expect(await button('Generate a key').isDisabled()).toBe(true);
  await field('Name').fill('shop-2');
  await button('Generate a key').click();
  expect(await page.getByLabel('Add this public key').inputValue()).toMatch(/^ssh-ed25519 /);
  await button('Show plan').click();
  // The page scrolls to the plan, and an editor renders only the lines near the viewport.
  const editor = field('Dockerfile of web');
  await expect.poll(() => editor.scrollIntoViewIfNeeded().then(() => editorText(editor))).toContain('FROM nginx');
  await field('Dockerfile of web').fill(edited);
  await planAndDeploy('generated');
  await page.getByRole('log').waitFor();
  expect(served.mesh.host(1).platform.builds.list('shop-2')).toMatchObject([{ recipe: { dockerfileInline: edited } }]);
});

it('changes the branch of a stack, and keeps its login, variables and routes', async () => {
  shop().commit({ code: '3' }, { branch: 'next', subject: 'Try the next version' });
  await open('deploy-stack/shop');
  await field('Branch').fill('next');
  await planAndDeploy('branch');
  await link(/^https:\/\/shop.test/).waitFor();
  await page.getByText('Try the next version').waitFor();
  expect(envOf('shop')).toMatchObject({ PASSWORD, MODE: 'live' });
});

it("adds the webhook with a token for the forge's API, and disconnects a stack", async () => {
  await open('stacks/shop-2/settings');
  await button('Edit').click();
  await field('Access token').fill('api-token');
  await check('forge');
  await inDialog('Save').click();
  await button('Add the webhook').click();
  await field('API address').fill('https://mesh.test');
  await inDialog('Add the webhook').click();
  await button('Disconnect').click();
  expect([...served.mesh.forges.webhooks.keys()]).toEqual(['https://mesh.test/v1/webhooks/shop-2']);
  await inDialog('Disconnect').click();
  await page.getByRole('region', { name: 'Repository' }).waitFor({ state: 'hidden' });
});

it('shows a guest every tab, with no controls and no errors', async () => {
  await page.close();
  ({ page, errors } = await openPage(browser));
  await signIn(page, served.url, served.tokens.guest);
  const tabs = {
    overview: ['Latest deploy', 'shop/web'],
    deploys: [],
    data: ['Volumes', 'Backups'],
    source: ['Files'],
    settings: ['Webhook', 'Forge'],
    variables: ['Variables'],
    previews: ['Forge'],
  };
  for (const [tab, regions] of Object.entries(tabs)) {
    await open(`stacks/shop/${tab}`);
    for (const name of regions) await page.getByRole('region', { name }).waitFor();
    const controls = page
      .getByRole('main')
      .locator('button:not([aria-haspopup]), .button:not(.deploy-row *), textarea, [role=alert]');
    expect(await controls.allInnerTexts(), tab).toEqual(tab === 'settings' ? ['Copy'] : []);
  }
});
