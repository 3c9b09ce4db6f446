import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { readConsoleFiles } from '../../agent/daemon/console-files.ts';
import { createApi } from '../../agent/http/server.ts';
import type { Api } from '../../agent/http/typed.ts';
import { silentLog } from '../../agent/lib/log.ts';
import { openBrowser, openPage, signIn, type Theme } from '../framework/browser.ts';
import { ADMIN_TOKEN } from '../framework/fake-platform.ts';
import { SyntheticMesh } from '../framework/synthetic-mesh.ts';
import { anOperation, stock } from '../framework/synthetic-stock.ts';
import { digestOf, factsOf } from '../unit/images/fixtures.ts';

const axe = readFileSync(createRequire(import.meta.url).resolve('axe-core/axe.min.js'), 'utf8');
const screens = [
  'overview',
  'topology',
  'topology?view=hosts',
  'apps',
  'apps/shop/web',
  'apps/shop/web/logs',
  'apps/shop/web/metrics',
  'apps/shop/web?tab=versions',
  'apps/shop/web?tab=operations',
  'apps?tab=groups',
  'apps?tab=forwarding',
  'apps?tab=recordings',
  `apps?tab=recordings&recording=sh_${'0'.repeat(26)}`,
  'deploy',
  'deploy?group=shop&app=web',
  'hosts',
  'hosts?tab=clusters',
  'hosts?tab=capacity',
  'hosts?tab=rebalance',
  'hosts/h001',
  'containers/CONTAINER/logs',
  'containers/CONTAINER/shell',
  `containers/CONTAINER/shell?session=sh_${'0'.repeat(26)}`,
  `containers/CONTAINER/shell?recording=sh_${'0'.repeat(26)}`,
  'containers/CONTAINER/metrics?range=6h',
  'containers/CONTAINER/events',
  'containers/CONTAINER/about',
  'events?kind=app.*&since=1h&actor=admin',
  'images',
  'images?tab=namespaces',
  'images?tab=registries',
  'images?tab=upkeep',
  'images/shop%2Fweb',
  'images/shop%2Fweb/1.4.0',
  `images/shop%2Fweb/${digestOf(100)}`,
  'operations',
  'operations/OPERATION',
  'events',
  'access',
  'no-such-page',
];

interface Violation {
  readonly id: string;
  readonly nodes: readonly { readonly html: string; readonly failureSummary?: string }[];
}

let mesh: SyntheticMesh;
let api: Api;
let browser: Browser;
let url: string;

beforeAll(async () => {
  mesh = new SyntheticMesh({ hosts: 5, containersPerHost: 4, apps: 4 });
  stock(mesh);
  api = await createApi({ platform: mesh, log: silentLog, console: await readConsoleFiles() });
  url = await api.listen({ host: '127.0.0.1', port: 0 });
  browser = await openBrowser();
});

afterAll(async () => {
  await browser?.close();
  await api?.close();
});

async function openSignedIn(options: Parameters<typeof openPage>[1] = {}) {
  const opened = await openPage(browser, options);
  await signIn(opened.page, url, ADMIN_TOKEN);
  const visit = async (place: string): Promise<void> => {
    const ids = { OPERATION: anOperation(mesh), CONTAINER: mesh.allContainers[0]?.id ?? '' };
    await opened.page.goto(`${url}/#/${place.replace(/OPERATION|CONTAINER/, (word) => ids[word as keyof typeof ids])}`);
    await opened.page.locator('main h1, main .empty, main .problem').first().waitFor();
    await expect.poll(() => opened.page.getByText('Loading', { exact: true }).count()).toBe(0);
  };
  return { ...opened, visit };
}

/** What can be opened on a screen: there, the button, and what opens. Everything folded is unfolded. */
const opened: readonly { readonly at: string; readonly button: string | RegExp; readonly opens: 'menu' | 'dialog' }[] =
  [
    { at: 'topology', button: /default/, opens: 'menu' },
    { at: 'topology', button: /#0/, opens: 'menu' },
    { at: 'apps?tab=groups', button: 'New group', opens: 'dialog' },
    { at: 'apps?tab=forwarding', button: 'Forward logs', opens: 'dialog' },
    { at: 'apps?tab=forwarding', button: 'Edit', opens: 'dialog' },
    { at: 'apps?tab=recordings', button: 'Edit', opens: 'dialog' },
    { at: 'apps?tab=recordings', button: 'Delete', opens: 'dialog' },
    { at: 'apps/shop/web', button: 'Scale', opens: 'dialog' },
    { at: 'apps/shop/web', button: 'Settings', opens: 'dialog' },
    { at: 'hosts/h001', button: 'Drain', opens: 'dialog' },
    { at: 'hosts?tab=clusters', button: 'New cluster', opens: 'dialog' },
    { at: 'hosts?tab=rebalance', button: 'Rebalance', opens: 'dialog' },
    { at: 'images?tab=registries', button: 'Add a registry', opens: 'dialog' },
    { at: 'images?tab=upkeep', button: 'Bring an image', opens: 'dialog' },
    { at: 'images/shop%2Fweb', button: 'Settings', opens: 'dialog' },
    { at: 'images/shop%2Fweb', button: 'Delete repository', opens: 'dialog' },
    { at: 'images/shop%2Fweb/1.4.0', button: 'Remove tag', opens: 'dialog' },
    { at: 'access', button: 'Create a join token', opens: 'dialog' },
    { at: 'access', button: 'Create an API token', opens: 'dialog' },
    { at: 'access', button: 'Evict', opens: 'dialog' },
  ];

/** The rules of WCAG 2.1 AA that what is on the page breaks. */
async function brokenRules(page: Page, where: string): Promise<readonly string[]> {
  if (!(await page.evaluate("'axe' in window"))) await page.evaluate(axe);
  const { violations } = (await page.evaluate(
    "axe.run({ runOnly: ['wcag2a', 'wcag2aa', 'wcag21a', 'wcag21aa'], resultTypes: ['violations'] })",
  )) as { violations: readonly Violation[] };
  return violations.map(({ id, nodes }) => `${where}: ${id} ${nodes[0]?.html} ${nodes[0]?.failureSummary}`);
}

/** What is wider than the window, at any of these widths. Leaves the page at the first. */
async function tooWide(page: Page, where: string, widths: readonly number[]): Promise<readonly string[]> {
  const height = page.viewportSize()?.height ?? 0;
  const found: string[] = [];
  for (const width of [...widths.slice(1), ...widths.slice(0, 1)]) {
    await page.setViewportSize({ width, height });
    const content = Number(await page.evaluate('document.documentElement.scrollWidth'));
    if (content > width) found.push(`${where}: ${content} of ${width} px`);
  }
  return found;
}

/**
 * Shows that every screen can be used with a screen reader, by the keyboard, and by who sees colours badly (WCAG 2.1 AA), and without
 * scrolling sideways. Colours do not depend on the width, nor what is in sight on the colours.
 */
it.each<{ theme: Theme; widths: readonly [number, ...number[]] }>([
  { theme: 'light', widths: [1_280, 768, 2_560] },
  { theme: 'dark', widths: [360] },
])(
  'in $theme colours at $widths px no screen breaks a rule of accessibility or is too wide',
  async ({ theme, widths }) => {
    const { page, visit, faults } = await openSignedIn({ theme, width: widths[0] });
    const broken: string[] = [];
    for (const place of screens) {
      await visit(place);
      broken.push(...(await brokenRules(page, place)), ...(await tooWide(page, place, widths)));
    }
    expect(broken).toEqual([]);
    expect(faults).toEqual([]);
    await page.close();
  },
);

it.each<Theme>(['light', 'dark'])(
  'no open menu, dialog or fold breaks a rule of accessibility in %s colours',
  async (theme) => {
    const { page, visit, faults } = await openSignedIn({ theme });
    const broken: string[] = [];
    for (const { at, button, opens } of opened) {
      await visit(at);
      await page.getByRole('main').getByRole('button', { name: button }).first().click();
      await page.getByRole(opens).waitFor();
      broken.push(...(await brokenRules(page, `${at} ${button}`)));
      await page.keyboard.press('Escape');
      await page.getByRole(opens).waitFor({ state: 'hidden' });
    }
    await visit('deploy?group=shop&app=web');
    for (const fold of await page.locator('details.fold summary').all()) await fold.click();
    await page.getByRole('button', { name: 'Add a file' }).click();
    await page.getByRole('combobox', { name: 'Health check' }).selectOption('http');
    broken.push(...(await brokenRules(page, 'the form, unfolded')));
    expect(broken).toEqual([]);
    expect(faults).toEqual([]);
    await page.close();
  },
);

it('an app is deployed by the keyboard alone', async () => {
  const { page, visit } = await openSignedIn();
  await visit('apps');
  await page.keyboard.press('g');
  await page.keyboard.press('d');
  await page.getByRole('heading', { name: 'Deploy an app' }).waitFor();
  const focused = () => page.evaluate('document.activeElement.name || document.activeElement.textContent');
  const tabTo = async (what: string): Promise<void> => {
    for (let tries = 0; tries < 60; tries++) {
      if ((await focused()) === what) return;
      await page.keyboard.press('Tab');
    }
    throw new Error(`the Tab key never comes to ${what}`);
  };
  for (const [field, text] of [
    ['group', 'shop'],
    ['app', 'by-keys'],
    ['image', 'nginx:1.28'],
    ['memory', '64m'],
  ] as const) {
    await tabTo(field);
    await page.keyboard.press('ControlOrMeta+a');
    await page.keyboard.type(text);
  }
  await tabTo('Placementany host, spread over zones, then hosts');
  await page.keyboard.press('Enter');
  await tabTo('maxPerHost');
  await page.keyboard.type('2');
  await tabTo('Deploy');
  await page.keyboard.press('Enter');
  await page.waitForURL(/#\/operations\/op_/);
  expect(mesh.versions('shop', 'by-keys')[0]?.spec).toMatchObject({ image: 'nginx:1.28', maxPerHost: 2 });
  await page.close();
});

it('keys that are typed before it is known who is signed in are not lost', async () => {
  const { page } = await openPage(browser);
  const typed = Promise.withResolvers<void>();
  await page.route('**/v1/me', async (route) => {
    if (await page.getByLabel('API token').isHidden()) await typed.promise;
    await route.continue();
  });
  await signIn(page, url, ADMIN_TOKEN);
  await page.keyboard.type('gd');
  typed.resolve();
  await page.getByRole('heading', { name: 'Deploy an app' }).waitFor();
  await page.close();
});

it('whoever names an app that exists in the form for a new one keeps its replicas, and is led to the version that runs', async () => {
  const { page, visit } = await openSignedIn();
  await visit('deploy');
  await page.getByLabel('Group').fill('shop');
  await page.getByLabel('App', { exact: true }).fill('web');
  await page.getByLabel('Image').fill('nginx:1.29');
  await expect.poll(() => mesh.plans.at(-1)?.command.spec?.image).toBe('nginx:1.29');
  expect(mesh.plans.at(-1)?.command).toMatchObject({ group: 'shop', app: 'web' });
  expect(mesh.plans.at(-1)?.command.replicas).toBeUndefined();
  await page.getByRole('link', { name: 'Begin with the version that runs' }).click();
  await page.getByRole('heading', { name: 'Deploy, beginning with v1' }).waitFor();
  const replicas = mesh.app('shop', 'web')?.item.deployments[0]?.replicas;
  expect(await page.getByLabel('Replicas', { exact: true }).inputValue()).toBe(String(replicas));
  await page.close();
});

it('YAML for the command line fills the form, and YAML that the form could not show stays YAML', async () => {
  const { page, visit, faults } = await openSignedIn();
  await visit('deploy');
  const form = page.getByRole('button', { name: 'Form' });
  await page.getByRole('button', { name: 'YAML' }).click();
  await page.getByRole('textbox', { name: 'YAML' }).fill('image: nginx\nmemory: 64m\nports: 80\n');
  await expect.poll(() => form.isDisabled()).toBe(true);
  await page.getByRole('textbox', { name: 'YAML' }).fill('image: nginx\nmemory: 64m\nports: [{ container: 80 }]\n');
  await form.click();
  expect(await page.locator('[name=memory]').inputValue()).toBe('64m');
  expect(await page.locator('[name=ports]').inputValue()).toBe('80');
  expect(faults).toEqual([]);
  await page.close();
});

it('speaks Chinese to whose browser does, and English at a click', async () => {
  const { page } = await openPage(browser, { locale: 'zh-CN' });
  await page.goto(url);
  await page.getByRole('heading', { name: '登录' }).waitFor();
  await page.getByLabel('API 令牌').fill('shoal_wrong');
  await page.getByRole('button', { name: '登录' }).click();
  await page.getByText('需要有效的令牌').waitFor();
  expect(await page.getByRole('alert').textContent()).not.toMatch(/[a-z]{4,} [a-z]{2,}/);
  await page.getByRole('button', { name: 'English' }).click();
  await page.getByRole('heading', { name: 'Sign in to the mesh' }).waitFor();
  await page.close();
});

it('is used by keyboard alone: screens by two keys, search by one, menus by arrows, and the focus goes back', async () => {
  const { page, visit } = await openSignedIn();
  await visit('overview');
  await page.keyboard.press('g');
  await page.keyboard.press('t');
  await page.getByRole('heading', { name: 'Topology' }).waitFor();
  await page.keyboard.press('/');
  await page.keyboard.type('pay');
  await expect.poll(() => page.locator('.tree .app').count()).toBe(1);
  const cluster = page.getByRole('button', { name: 'default' }).first();
  await cluster.focus();
  await page.keyboard.press('Enter');
  await page.getByRole('menu').waitFor();
  await page.keyboard.press('ArrowDown');
  expect(await page.evaluate('document.activeElement.textContent')).toBe('Remove a container');
  await page.keyboard.press('Escape');
  await page.getByRole('menu').waitFor({ state: 'detached' });
  expect(await page.evaluate('document.activeElement.textContent')).toContain('default');
  await page.keyboard.press('?');
  await page.getByRole('dialog').getByText('Keyboard').first().waitFor();
  await page.keyboard.press('Escape');
  await page.getByRole('dialog').waitFor({ state: 'hidden' });
  await visit('hosts?tab=rebalance');
  const most = page.getByLabel('Moves at most');
  await most.focus();
  await page.keyboard.press('ControlOrMeta+a');
  await page.keyboard.type('120');
  expect(await most.inputValue()).toBe('120');
  await page.close();
});

it('the first link of the page leads to its content, without a reload, also where the address names no screen', async () => {
  const { page } = await openSignedIn();
  expect(new URL(page.url()).hash).toBe('');
  await page.evaluate('window.isSame = true');
  await page.getByRole('link', { name: 'Skip to the content' }).focus();
  await page.keyboard.press('Enter');
  expect(await page.evaluate('document.activeElement.id')).toBe('main');
  await page.keyboard.press('g');
  await page.keyboard.press('h');
  await page.getByRole('heading', { name: 'Hosts', exact: true }).waitFor();
  expect(await page.evaluate('window.isSame')).toBe(true);
  await page.close();
});

it('a dialog whose change is under way can not be closed, and says how that failed', async () => {
  const { page, visit, faults } = await openSignedIn();
  await visit('hosts/h001');
  const held = Promise.withResolvers<void>();
  await page.route('**/v1/hosts/*', async (route) => {
    if (route.request().method() !== 'PATCH') return route.continue();
    await held.promise;
    return route.abort();
  });
  await page.getByRole('main').getByRole('button', { name: 'Cordon' }).click();
  const dialog = page.getByRole('dialog');
  await dialog.getByRole('button', { name: 'Cordon' }).click();
  await dialog.getByRole('button', { name: 'Working' }).waitFor();
  expect(await dialog.getByRole('button', { name: 'Cancel' }).isDisabled()).toBe(true);
  await page.keyboard.press('Escape');
  await page.keyboard.press('Escape');
  held.resolve();
  await dialog.getByRole('alert').getByText('No connection.').waitFor();
  await page.keyboard.press('Escape');
  await dialog.waitFor({ state: 'hidden' });
  expect(faults).toEqual([]);
  await page.close();
});

it('a dialog that is opened just when another closes stays open', async () => {
  const { page, visit, faults } = await openSignedIn();
  await visit('access');
  await page.getByRole('button', { name: 'Create a join token' }).click();
  await page.getByRole('dialog').waitFor();
  // Between the close itself and the event that tells of it.
  await page.evaluate(`(async () => {
    const button = (within, text) =>
      [...document.querySelectorAll(within + ' button')].find((one) => one.textContent.trim() === text);
    const dialog = document.querySelector('dialog');
    const closed = new Promise((resolve) => {
      new MutationObserver(() => dialog.open || resolve()).observe(dialog, { attributes: true });
    });
    const told = new Promise((resolve) => dialog.addEventListener('close', resolve, { once: true }));
    button('dialog', 'Cancel').click();
    await closed;
    button('main', 'Create an API token').click();
    await told;
  })()`);
  await page.getByRole('dialog').getByRole('heading', { name: 'Create an API token' }).waitFor();
  await page.keyboard.press('Escape');
  await page.getByRole('dialog').waitFor({ state: 'hidden' });
  expect(faults).toEqual([]);
  await page.close();
});

it('text from the mesh is text, whatever it holds', async () => {
  const hostile = '<img src=x onerror="window.harmed=1"><script>window.harmed=1</script>\u202e';
  mesh.allEvents.push({
    id: 'ev_Z',
    at: new Date().toISOString(),
    kind: 'container.exited',
    message: hostile,
    source: mesh.hostId,
  });
  const { page, visit, faults } = await openSignedIn();
  await visit('events');
  await page.getByText('<img src=x').first().waitFor();
  await visit('apps/%3Cimg%20src=x%3E/web');
  expect(await page.evaluate('[window.harmed, document.querySelectorAll("main img").length]')).toEqual([undefined, 0]);
  expect(faults).toEqual([]);
  await page.close();
});

it('the timeline is narrowed by who did it and when, and a container is given the signal that somebody chose', async () => {
  const { page, visit, faults } = await openSignedIn();
  await visit('events');
  await page.getByRole('link', { name: 'by admin' }).first().click();
  await page.getByRole('button', { name: 'Not only by admin' }).waitFor();
  const asked = page.waitForRequest(/\/v1\/events\?.*actor=admin&since=1h/);
  await page.getByRole('combobox', { name: 'Time' }).selectOption('1h');
  await asked;
  await expect.poll(() => page.url()).toMatch(/actor=admin.*since=1h/);
  await page.getByRole('button', { name: 'Not only by admin' }).click();
  await expect.poll(() => page.url()).not.toContain('actor');
  const ofApp = page.waitForRequest(/\/v1\/events\?.*group=shop&app=web/);
  await page.getByRole('combobox', { name: 'App' }).selectOption('shop/web');
  await ofApp;
  await visit('containers/CONTAINER/events');
  await page
    .getByRole('main')
    .getByRole('button', { name: /^Actions for/ })
    .click();
  await page.getByRole('menuitem', { name: 'Kill' }).click();
  await page.getByRole('textbox', { name: 'Signal' }).fill('sighup');
  await page.getByRole('dialog').getByRole('button', { name: 'Kill' }).click();
  await page.getByRole('dialog').waitFor({ state: 'hidden' });
  expect(mesh.commands.at(-1)?.command).toMatchObject({ kind: 'container.power', action: 'kill', signal: 'SIGHUP' });
  expect(faults).toEqual([]);
  await page.close();
});

it('what lies behind the newest events is a click away, and so is the way back', async () => {
  for (let index = 100; index < 350; index++)
    mesh.allEvents.push({
      id: `ev_${String(index).padStart(26, '0')}`,
      at: '2030-01-01T00:00:00.000Z',
      kind: 'host.alive',
      message: `early ${index}`,
      source: mesh.hostId,
    });
  const { page, visit } = await openSignedIn();
  await visit('events');
  await page.getByText('early 349').waitFor();
  expect(await page.getByText('early 100').count()).toBe(0);
  await page.getByRole('link', { name: 'Show older' }).click();
  await page.getByText('early 100').waitFor();
  await page.getByRole('link', { name: 'Back to the newest' }).click();
  await page.getByText('early 349').waitFor();
  await page.close();
});

it('a tag says what it was before and is removed alone; an image goes with its tags, and says so', async () => {
  mesh.world.do({ kind: 'image.push', repository: 'shop/web', tag: 'latest', manifest: factsOf(900) });
  const { page, visit, faults } = await openSignedIn();
  await visit('images/shop%2Fweb');
  await page.getByRole('link', { name: 'latest' }).click();
  await page.getByRole('region', { name: 'What this tag was before' }).getByText(digestOf(102)).waitFor();
  await page.getByRole('link', { name: digestOf(900) }).click();
  await page.getByRole('button', { name: 'Delete image' }).click();
  await page.getByRole('dialog').getByText('Tags that go with it: latest.').waitFor();
  await page.getByRole('dialog').getByRole('button', { name: 'Cancel' }).click();
  await page.getByRole('region', { name: 'About' }).getByRole('link', { name: 'latest' }).click();
  await page.getByRole('button', { name: 'Remove tag' }).click();
  await page.getByRole('dialog').getByRole('button', { name: 'Remove tag' }).click();
  await page.waitForURL(/#\/images\/shop%2Fweb$/);
  expect(mesh.commands.at(-1)?.command).toMatchObject({ kind: 'image.untag', repository: 'shop/web', tag: 'latest' });
  expect(faults).toEqual([]);
  await page.close();
});

it('the memory that a group gives its apps is taken away by an empty field', async () => {
  mesh.world.do({ kind: 'group.put', group: 'media', defaultMemoryBytes: 256 * 1024 ** 2 });
  const { page, visit } = await openSignedIn();
  await visit('apps?tab=groups');
  const row = page.getByRole('row').filter({ hasText: 'media' });
  await row.getByText('256 MiB').waitFor();
  await row.getByRole('button', { name: 'Edit' }).click();
  await page.getByLabel('Memory unless an app says').fill('');
  await page.getByRole('button', { name: 'Save' }).click();
  await row.getByText('256 MiB').waitFor({ state: 'detached' });
  expect(mesh.group('media')?.item.defaultMemoryBytes).toBeUndefined();
  await page.close();
});

it('what somebody edits does not undo what others changed meanwhile', async () => {
  const rules = (zone: string) => [{ label: 'zone', op: '==' as const, values: [zone] }];
  const edited = () => mesh.clusters().find(({ item }) => item.name === 'edited')?.item;
  mesh.world.do({ kind: 'cluster.put', cluster: 'edited', selector: rules('a') });
  const { page, visit } = await openSignedIn();
  await visit('hosts?tab=clusters');
  const edit = page.getByRole('row').filter({ hasText: 'edited' }).getByRole('button', { name: 'Edit' });
  const save = page.getByRole('button', { name: 'Save' });
  await edit.click();
  mesh.world.do({ kind: 'cluster.put', cluster: 'edited', selector: rules('b') });
  await page.getByLabel('Description').fill('with words');
  await save.click();
  await page.getByRole('dialog').waitFor({ state: 'hidden' });
  expect(edited()).toMatchObject({ description: 'with words', selector: rules('b') });
  await edit.click();
  mesh.world.do({ kind: 'cluster.put', cluster: 'edited', selector: rules('c') });
  await page.getByLabel('Rules').fill('zone==d');
  await save.click();
  await page.getByRole('alert').getByText('Changed by somebody else meanwhile').waitFor();
  expect(edited()?.selector).toEqual(rules('c'));
  await page.close();
});

it('the next version begins with the one that runs, and says so when somebody else deploys meanwhile', async () => {
  const app = { group: 'shop', app: 'steady' } as const;
  const spec = { image: 'nginx:1', memoryBytes: 64 * 1024 ** 2, ports: [{ container: 80, protocol: 'tcp' as const }] };
  mesh.world.do({ kind: 'app.deploy', ...app, cluster: 'default', spec, replicas: 2 });
  mesh.world.do({ kind: 'version.create', ...app, spec: { ...spec, image: 'nginx:2' } });
  const { page, visit } = await openSignedIn();
  await visit('deploy?group=shop&app=steady');
  await page.getByRole('heading', { name: 'Deploy, beginning with v1' }).waitFor();
  const asked = () => mesh.plans.findLast(({ command }) => command.app === 'steady')?.command;
  await expect.poll(() => asked()?.version).toBe(1);
  expect(asked()?.replicas).toBeUndefined();
  mesh.world.do({ kind: 'app.scale', ...app, cluster: 'default', replicas: 5 });
  mesh.change('apps');
  await page.getByText('it is to run 5 of v1').waitFor();
  await page.getByRole('button', { name: 'Begin anew' }).click();
  await expect.poll(() => page.getByLabel('Replicas', { exact: true }).inputValue()).toBe('5');
  await page.close();
});

it('what was typed into the deploy form is there again after a look elsewhere, until somebody begins anew', async () => {
  const { page, visit } = await openSignedIn();
  await visit('deploy?group=shop&app=web');
  const memory = page.locator('[name=memory]');
  const before = await memory.inputValue();
  await memory.fill('77m');
  await visit('hosts');
  // Back before that is shown would be no look elsewhere.
  await memory.waitFor({ state: 'detached' });
  await page.goBack();
  await page.getByText('What you typed is here again').waitFor();
  expect(await memory.inputValue()).toBe('77m');
  await page.getByRole('button', { name: 'Begin anew' }).click();
  await expect.poll(() => memory.inputValue()).toBe(before);
  await memory.fill('77m');
  await page.getByRole('button', { name: 'Sign out' }).click();
  await page.getByLabel('API token').fill(ADMIN_TOKEN);
  await page.getByRole('button', { name: 'Sign in' }).click();
  await expect.poll(() => memory.inputValue()).toBe(before);
  await page.close();
});

it('what keeps a deploy back is named and gets the focus, also where it was folded away', async () => {
  const { page, visit } = await openSignedIn();
  await visit('deploy?group=shop&app=web');
  const fold = page.locator('summary').filter({ hasText: 'Environment' });
  await fold.click();
  await page.locator('[name=env]').fill('no value');
  await page.getByText('/spec/env').waitFor();
  await fold.click();
  await page.getByRole('button', { name: 'Deploy', exact: true }).click();
  await expect.poll(() => page.evaluate('document.activeElement.name')).toBe('env');
  await page.keyboard.press('ControlOrMeta+a');
  await page.keyboard.type('A=1');
  await expect.poll(() => page.locator('[name=env]').getAttribute('aria-invalid')).toBe('false');
  expect(await page.evaluate('document.activeElement.name')).toBe('env');
  await page.close();
});

it('any number of tabs that follow logs leave a connection for the next one', async () => {
  const context = await browser.newContext();
  await context.addInitScript(`sessionStorage.setItem('shoal-token', '${ADMIN_TOKEN}')`);
  await context.clock.install();
  for (let tab = 0; tab < 8; tab++) {
    const page = await context.newPage();
    await page.goto(`${url}/#/apps/shop/web/logs`);
    await page.locator('.log-row').first().waitFor();
    // A browser without a window shows all its tabs.
    await page.evaluate(`Object.defineProperty(document, 'hidden', { value: true });
      document.dispatchEvent(new Event('visibilitychange'));`);
    await context.clock.fastForward('01:00');
  }
  await context.close();
});

it('a browser that slept for an hour is live again, and shows what happened meanwhile', async () => {
  const { page, faults } = await openPage(browser);
  await page.clock.install();
  await signIn(page, url, ADMIN_TOKEN);
  await page.goto(`${url}/#/apps?tab=groups`);
  await page.getByRole('row').filter({ hasText: 'shop' }).waitFor();
  await page.context().setOffline(true);
  mesh.world.do({ kind: 'group.put', group: 'overnight' });
  await page.clock.fastForward('01:00:00');
  await page.getByText('live', { exact: true }).waitFor({ state: 'hidden' });
  await page.context().setOffline(false);
  await page.getByText('live', { exact: true }).waitFor();
  await page.getByRole('row').filter({ hasText: 'overnight' }).waitFor();
  expect(faults).toEqual([]);
  await page.close();
});

it('a link opened in a new tab finds its reader signed in, and whoever signs out is signed out in all tabs', async () => {
  const context = await browser.newContext();
  const page = await context.newPage();
  await signIn(page, url, ADMIN_TOKEN);
  const tab = await context.newPage();
  await tab.goto(`${url}/#/hosts`);
  await tab.getByRole('link', { name: 'h001' }).waitFor();
  await page.getByRole('button', { name: 'Sign out' }).click();
  for (const open of [page, tab]) await open.getByLabel('API token').waitFor();
  await page.reload();
  await page.getByLabel('API token').waitFor();
  await context.close();
});

it('a token that is no longer accepted leads to the sign-in, with a reason', async () => {
  const { page, visit } = await openSignedIn();
  await page.evaluate("sessionStorage.setItem('shoal-token', 'shoal_old')");
  await page.reload();
  await page.getByText('The token is no longer accepted').waitFor();
  await page.getByLabel('API token').fill(ADMIN_TOKEN);
  await page.getByRole('button', { name: 'Sign in' }).click();
  await visit('hosts');
  await page.getByRole('link', { name: 'h001' }).waitFor();
  await page.close();
});

it('300 hosts with 3,000 containers are all on the map, and a change of one is seen', async () => {
  const large = new SyntheticMesh({ hosts: 300, containersPerHost: 10, apps: 60 });
  const largeApi = await createApi({ platform: large, log: silentLog, console: await readConsoleFiles() });
  const largeUrl = await largeApi.listen({ host: '127.0.0.1', port: 0 });
  try {
    const { page } = await openPage(browser, { width: 1_920 });
    await signIn(page, largeUrl, ADMIN_TOKEN);
    await page.goto(`${largeUrl}/#/topology?view=hosts`);
    await expect.poll(() => page.locator('button.block').count(), { timeout: 30_000 }).toBe(3_000);
    const before = await page.locator('button.block.not-ready').count();
    const well = large.allContainers.findIndex(({ ready, hostStatus }) => ready && hostStatus === 'alive');
    large.flip(well);
    await expect.poll(() => page.locator('button.block.not-ready').count(), { timeout: 30_000 }).toBe(before + 1);
    await page.close();
  } finally {
    await largeApi.close();
  }
});
