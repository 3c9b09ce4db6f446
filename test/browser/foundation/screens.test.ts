import { execFileSync } from 'node:child_process';
import { buffer } from 'node:stream/consumers';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { createApi } from '../../../agent/daemon/api.ts';
import { listConsoleFiles } from '../../../agent/daemon/console-files.ts';
import type { Api } from '../../../agent/foundation/http/typed.ts';
import { silentLog } from '../../../agent/foundation/lib/log.ts';
import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import {
  brokenRules,
  chooseAction,
  chooseInUserMenu,
  openBrowser,
  openPage,
  signIn,
  type Theme,
} from '../../framework/browser.ts';
import { fakeProblem } from '../../framework/fake-problem.ts';
import { ADMIN_TOKEN } from '../../framework/platform-fake.ts';
import { fillRows } from '../../framework/rows.ts';
import { addSampleData, anOperation, aRoute } from '../../framework/synthetic-data.ts';
import { SyntheticMesh } from '../../framework/synthetic-mesh.ts';
import { addSampleTeam } from '../../framework/synthetic-teams.ts';
import { digestOf, factsOf } from '../../unit/images/registry/fixtures.ts';

const screens = [
  'overview',
  'topology',
  'topology?view=hosts',
  'apps',
  'apps/shop/web',
  'apps/shop/web?tab=network',
  'apps/shop/web?tab=configuration',
  'apps/shop/web?tab=variables',
  'apps/shop/web?tab=placement',
  'apps/shop/web/logs',
  'apps/shop/web/metrics',
  'apps/shop/web?tab=versions',
  'apps/shop/web?tab=operations',
  'stacks',
  'stacks/pay',
  'apps?tab=secrets',
  'settings?tab=forwarding',
  'deploy',
  'deploy?stack=shop&app=web',
  'hosts',
  'hosts?tab=clusters',
  'hosts?tab=capacity',
  'hosts?tab=rebalance',
  'hosts/h001',
  'containers/CONTAINER/logs',
  'containers/CONTAINER/shell',
  `containers/CONTAINER/shell?session=sh_${'0'.repeat(26)}`,
  'containers/CONTAINER/metrics?range=6h',
  'containers/CONTAINER/events',
  'containers/CONTAINER/about',
  'events?kind=app.*&since=1h&actor=admin',
  'network',
  'network?tab=networks',
  'network?tab=certificates',
  'settings?tab=domains',
  'settings?tab=api&q=scale',
  'ROUTE',
  'teams',
  'teams/retail',
  'volumes',
  'volumes/shop/uploads',
  'images',
  'images?tab=namespaces',
  'settings?tab=registries',
  'images?tab=upkeep',
  'images/shop%2Fweb',
  'images/shop%2Fweb/1.4.0',
  `images/shop%2Fweb/${digestOf(100)}`,
  'quotas',
  'operations',
  'operations/OPERATION',
  'events',
  'audit',
  'access',
  'no-such-page',
];

let mesh: SyntheticMesh;
let api: Api;
let browser: Browser;
let url: string;

beforeAll(async () => {
  mesh = new SyntheticMesh({ hosts: 5, containersPerHost: 4, apps: 4 });
  addSampleData(mesh);
  addSampleTeam(mesh.world);
  api = await createApi({ platform: mesh, log: silentLog, console: await listConsoleFiles() });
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
    const ids = { OPERATION: anOperation(mesh), CONTAINER: mesh.allContainers[0]?.id ?? '', ROUTE: aRoute(mesh) };
    await opened.page.goto(
      `${url}/#/${place.replace(/OPERATION|CONTAINER|ROUTE/, (name) => ids[name as keyof typeof ids])}`,
    );
    await opened.page.locator('main h1, main .empty, main .problem').first().waitFor();
    await expect.poll(() => opened.page.getByText('Loading', { exact: true }).count()).toBe(0);
  };
  return { ...opened, visit };
}

/** The menus and dialogs to check: the screen, the button, and what it opens. */
const opened: readonly { readonly at: string; readonly button: string | RegExp; readonly opens: 'menu' | 'dialog' }[] =
  [
    { at: 'topology', button: /default/, opens: 'menu' },
    { at: 'topology', button: /#0/, opens: 'menu' },
    { at: 'stacks', button: 'New stack', opens: 'dialog' },
    { at: 'settings?tab=forwarding', button: 'Add log forward', opens: 'dialog' },
    { at: 'settings?tab=forwarding', button: 'Edit', opens: 'dialog' },
    { at: 'stacks/shop', button: 'Stop', opens: 'dialog' },
    { at: 'apps/shop/web', button: 'Scale', opens: 'dialog' },
    { at: 'apps/shop/web?tab=configuration', button: 'Edit policies', opens: 'dialog' },
    { at: 'hosts/h001', button: 'Drain', opens: 'dialog' },
    { at: 'hosts?tab=clusters', button: 'New cluster', opens: 'dialog' },
    { at: 'hosts?tab=rebalance', button: 'Rebalance', opens: 'dialog' },
    { at: 'network', button: 'Add route', opens: 'dialog' },
    { at: 'network?tab=networks', button: 'New network', opens: 'dialog' },
    { at: 'network?tab=certificates', button: 'Upload a certificate', opens: 'dialog' },
    { at: 'network?tab=certificates', button: 'Edit', opens: 'dialog' },
    { at: 'settings?tab=domains', button: 'Edit', opens: 'dialog' },
    { at: 'settings?tab=registries', button: 'Add upstream', opens: 'dialog' },
    { at: 'images?tab=upkeep', button: 'Pre-pull an image', opens: 'dialog' },
    { at: 'images/shop%2Fweb', button: 'Settings', opens: 'dialog' },
    { at: 'images/shop%2Fweb', button: 'Delete repository', opens: 'dialog' },
    { at: 'images/shop%2Fweb/1.4.0', button: 'Remove tag', opens: 'dialog' },
    { at: 'hosts', button: 'Add host', opens: 'dialog' },
    { at: 'access', button: 'Create a join token', opens: 'dialog' },
    { at: 'access', button: 'Create a robot', opens: 'dialog' },
    { at: 'hosts/h001', button: 'Evict', opens: 'dialog' },
  ];

/** Returns the widths at which the page overflows the window. It leaves the window at the first width. */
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
 * Checks every screen for WCAG 2.1 AA violations and horizontal scrolling. Theme and width are independent of each other, so not
 * every combination is tested.
 */
it.each<{ theme: Theme; widths: readonly [number, ...number[]] }>([
  { theme: 'light', widths: [1_280, 768, 2_560] },
  { theme: 'dark', widths: [360] },
])('every screen is accessible and fits the window in the $theme theme at $widths px', async ({ theme, widths }) => {
  const { page, visit, errors } = await openSignedIn({ theme, width: widths[0] });
  const broken: string[] = [];
  for (const place of screens) {
    await visit(place);
    broken.push(...(await brokenRules(page, place)), ...(await tooWide(page, place, widths)));
  }
  expect(broken).toEqual([]);
  expect(errors).toEqual([]);
  await page.close();
});

it.each<Theme>(['light', 'dark'])(
  'every menu, dialog and expanded section is accessible in the %s theme',
  async (theme) => {
    const { page, visit, errors } = await openSignedIn({ theme });
    const broken: string[] = [];
    for (const { at, button, opens } of opened) {
      await visit(at);
      await page.getByRole('main').getByRole('button', { name: button }).first().click();
      await page.getByRole(opens).waitFor();
      await page.getByRole(opens).getByText('Loading', { exact: true }).waitFor({ state: 'hidden' });
      broken.push(...(await brokenRules(page, `${at} ${button}`)));
      await page.keyboard.press('Escape');
      await page.getByRole(opens).waitFor({ state: 'hidden' });
    }
    await visit('deploy?stack=shop&app=web');
    for (const fold of await page.locator('details.fold summary').all()) await fold.click();
    await page.getByRole('button', { name: 'Add a file' }).click();
    await page.getByRole('combobox', { name: 'Health check' }).selectOption('http');
    broken.push(...(await brokenRules(page, 'the form, unfolded')));
    expect(broken).toEqual([]);
    expect(errors).toEqual([]);
    await page.close();
  },
);

it('deploys an app with the keyboard only', async () => {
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
    ['stack', 'shop'],
    ['app', 'by-keys'],
    ['image', 'nginx:1.28'],
    ['memory', '64m'],
  ] as const) {
    await tabTo(field);
    await page.keyboard.press('ControlOrMeta+a');
    await page.keyboard.type(text);
  }
  await tabTo('PlacementAny host, spread across zones and hosts');
  await page.keyboard.press('Enter');
  await tabTo('maxPerHost');
  await page.keyboard.type('2');
  await tabTo('Deploy');
  await page.keyboard.press('Enter');
  await page.waitForURL(/#\/operations\/op_/);
  expect(mesh.versions('shop', 'by-keys')[0]?.spec).toMatchObject({ image: 'nginx:1.28', maxPerHost: 2 });
  await page.close();
});

it('handles shortcuts that are pressed before the permissions are loaded', async () => {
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

it('keeps the replica count and links to the deployed version when the new-app form names an existing app', async () => {
  const { page, visit } = await openSignedIn();
  await visit('deploy');
  await page.getByLabel('Stack', { exact: true }).fill('shop');
  await page.getByLabel('App', { exact: true }).fill('web');
  await page.getByLabel('Image').fill('nginx:1.29');
  await expect.poll(() => mesh.plans.at(-1)?.command.spec?.image).toBe('nginx:1.29');
  expect(mesh.plans.at(-1)?.command).toMatchObject({ stack: 'shop', app: 'web' });
  expect(mesh.plans.at(-1)?.command.replicas).toBeUndefined();
  await page.getByRole('link', { name: 'Start from the deployed version' }).click();
  await page.getByRole('heading', { name: 'Deploy from v1' }).waitFor();
  const replicas = mesh.app('shop', 'web')?.item.deployments[0]?.replicas;
  expect(await page.getByLabel('Replicas', { exact: true }).inputValue()).toBe(String(replicas));
  await page.close();
});

it('fills the form from CLI-style YAML, and disables the form view while the YAML is invalid', async () => {
  const { page, visit, errors } = await openSignedIn();
  await visit('deploy');
  const form = page.getByRole('button', { name: 'Form' });
  await page.getByRole('button', { name: 'YAML' }).click();
  await page.getByRole('textbox', { name: 'YAML' }).fill('image: nginx\nmemory: 64m\nports: 80\n');
  await expect.poll(() => form.isDisabled()).toBe(true);
  await page.getByRole('button', { name: 'Line 3' }).waitFor();
  expect(await brokenRules(page, 'YAML with an error')).toEqual([]);
  await page.getByRole('textbox', { name: 'YAML' }).fill('image: nginx\nmemory: 64m\nports: [{ container: 80 }]\n');
  await form.click();
  expect(await page.locator('[name=memory]').inputValue()).toBe('64');
  expect(await page.getByLabel('Container port').inputValue()).toBe('80');
  expect(errors).toEqual([]);
  await page.close();
});

it('uses Chinese for a Chinese browser, and switches to English on request', async () => {
  const { page } = await openPage(browser, { locale: 'zh-CN' });
  await page.goto(url);
  await page.getByRole('heading', { name: '登录' }).waitFor();
  await page.getByText('使用 API 令牌').click();
  await page.getByLabel('API 令牌').fill('shoal_wrong');
  await page.getByRole('button', { name: '登录' }).click();
  await page.getByText('需要有效的令牌').waitFor();
  expect(await page.getByRole('alert').textContent()).not.toMatch(/[a-z]{4,} [a-z]{2,}/);
  await page.getByRole('button', { name: 'English' }).click();
  await page.getByRole('heading', { name: 'Sign in to the mesh' }).waitFor();
  await page.close();
});

it('supports the keyboard for navigation, search and menus, and restores the focus', async () => {
  const { page, visit } = await openSignedIn();
  await visit('overview');
  await page.keyboard.press('g');
  await page.keyboard.press('t');
  await page.getByRole('heading', { name: 'Topology' }).waitFor();
  await page.keyboard.press('/');
  await page.keyboard.type('pay');
  await expect.poll(() => page.locator('.graph-card').count()).toBe(1);
  const cluster = page.getByRole('button', { name: 'default' }).first();
  await cluster.focus();
  await page.keyboard.press('Enter');
  await page.getByRole('menu').waitFor();
  await page.keyboard.press('ArrowDown');
  expect(await page.evaluate('document.activeElement.textContent')).toBe('Remove a container');
  await page.keyboard.press('Escape');
  await page.getByRole('menu').waitFor({ state: 'detached' });
  expect(await page.evaluate('document.activeElement.ariaLabel')).toContain('default');
  await page.keyboard.press('?');
  await page.getByRole('dialog').getByText('Keyboard shortcuts').first().waitFor();
  await page.keyboard.press('Escape');
  await page.getByRole('dialog').waitFor({ state: 'hidden' });
  await visit('hosts?tab=rebalance');
  const most = page.getByLabel('Max moves');
  await most.focus();
  await page.keyboard.press('ControlOrMeta+a');
  await page.keyboard.type('120');
  expect(await most.inputValue()).toBe('120');
  await page.close();
});

it('zooms and pans the topology, and adds a container without leaving it', async ({ onTestFinished }) => {
  const own = new SyntheticMesh({ hosts: 5, containersPerHost: 4, apps: 4 });
  const ownApi = await createApi({ platform: own, log: silentLog, console: await listConsoleFiles() });
  onTestFinished(() => ownApi.close());
  const ownUrl = await ownApi.listen({ host: '127.0.0.1', port: 0 });
  const { page, errors } = await openPage(browser, { height: 700 });
  await signIn(page, ownUrl, ADMIN_TOKEN);
  await page.goto(`${ownUrl}/#/topology`);
  const card = page.getByRole('region', { name: 'data/web' });
  const box = async () => (await card.boundingBox()) ?? expect.unreachable();
  const { width } = await box();
  await card.getByRole('button', { name: 'default' }).focus();
  for (const zoom of ['125%', '156%', '195%', '200%']) {
    await page.keyboard.press('+');
    await page.getByRole('button', { name: zoom }).waitFor();
  }
  await page.locator('.graph-view').evaluate((view) => view.scrollTo(0, 0));
  const zoomed = await box();
  expect(zoomed.width).toBeCloseTo(2 * width);
  await page.mouse.move(zoomed.x - 10, zoomed.y + 100);
  await page.mouse.down();
  await page.mouse.move(zoomed.x - 10, zoomed.y + 50);
  await page.mouse.up();
  await expect.poll(async () => (await box()).y).toBeCloseTo(zoomed.y - 50);
  await page.getByRole('button', { name: 'Fit' }).click();
  await expect.poll(async () => (await box()).width).toBeLessThanOrEqual(width);

  await card.getByRole('button', { name: 'default' }).click();
  await page.getByRole('menuitem', { name: 'Add a container' }).click();
  await page.getByRole('button', { name: 'Add', exact: true }).click();
  await page.getByRole('status').getByRole('link', { name: 'Details' }).waitFor();
  expect(own.app('data', 'web')?.item.deployments[0]?.replicas).toBe(6);
  expect(page.url()).toMatch(/#\/topology$/);
  expect(errors).toEqual([]);
  await page.close();
});

it('finds resources and settings with the global search', async () => {
  const { page, visit, errors } = await openSignedIn();
  await visit('overview');
  const dialog = page.getByRole('dialog');
  await page.keyboard.press('Control+k');
  await dialog.waitFor();
  expect(await brokenRules(page, 'search')).toEqual([]);
  await page.keyboard.type('shop/web');
  await dialog.getByRole('option', { name: 'shop/web Apps', selected: true }).waitFor();
  await dialog.getByRole('option', { name: 'shop/web Images' }).waitFor();
  await page.keyboard.press('ArrowDown');
  await dialog.getByRole('option', { name: 'shop/web Apps', selected: false }).waitFor();
  await page.keyboard.press('ArrowUp');
  await page.keyboard.press('Enter');
  await page.getByRole('heading', { level: 2, name: /^web/ }).waitFor();
  await page.getByRole('button', { name: 'Search Ctrl K' }).click();
  await dialog.getByRole('combobox').fill('forward');
  await dialog.getByRole('option', { name: 'Log forwarding' }).click();
  await page.getByRole('button', { name: 'Add log forward' }).waitFor();
  expect(errors).toEqual([]);
  await page.close();
});

it('finds actions with the global search, asks for the stack, and leads to the control', async () => {
  const { page, visit, errors } = await openSignedIn();
  await visit('overview');
  const dialog = page.getByRole('dialog');
  const search = async (query: string, first: string) => {
    await page.getByRole('button', { name: 'Search Ctrl K' }).click();
    await dialog.getByRole('combobox').fill(query);
    await dialog.getByRole('option', { name: first, selected: true }).waitFor();
    await page.keyboard.press('Enter');
  };
  await search('env', 'Edit variables…');
  await dialog.getByRole('heading', { name: 'Edit variables' }).waitFor();
  expect(await brokenRules(page, 'the choice of a stack')).toEqual([]);
  await page.keyboard.press('Backspace');
  await dialog.getByRole('option', { name: 'Edit variables…' }).click();
  await page.keyboard.type('shop');
  await page.keyboard.press('Enter');
  await page.waitForURL(/stacks\/shop\/variables$/);

  // The open stack is the first choice.
  await search('域名', 'Add a route…');
  await dialog.getByRole('option', { name: 'shop', selected: true }).waitFor();
  await page.keyboard.press('Enter');
  await page.locator('button:focus', { hasText: 'Add route' }).waitFor();

  await search('restore shop', 'Restore a backup: shop');
  await page.waitForURL(/stacks\/shop\/data$/);
  await search('cron shop', 'Add a cron job: shop');
  await page.getByRole('combobox', { name: 'Schedule', exact: true }).waitFor();
  expect(await page.locator('[name=stack]').inputValue()).toBe('shop');
  expect(await page.locator('[name=mode]').inputValue()).toBe('cron');
  expect(errors).toEqual([]);
  await page.close();
});

it('opens the deploy form from an image', async () => {
  const { page, visit } = await openSignedIn();
  await visit('images/shop%2Fweb/1.4.0');
  await page.getByRole('link', { name: 'Deploy', exact: true }).click();
  expect(await page.locator('[name="image"]').inputValue()).toBe('shop/web:1.4.0');
  await page.close();
});

it('offers five ways to start on a new mesh, and shows a checklist until it is done or dismissed', async () => {
  const empty = new SyntheticMesh({ hosts: 1, containersPerHost: 0, apps: 0 });
  const emptyApi = await createApi({ platform: empty, log: silentLog, console: await listConsoleFiles() });
  const { page } = await openPage(browser);
  try {
    await signIn(page, await emptyApi.listen({ host: '127.0.0.1', port: 0 }), ADMIN_TOKEN);
    const ways = page.getByRole('region', { name: 'Deploy your first stack' }).locator('a[href^="#/new/"]');
    await expect.poll(() => ways.count()).toBe(5);
    const checklist = page.getByRole('region', { name: 'Go to production' });
    await checklist.getByRole('button', { name: 'Add a second host' }).waitFor();
    expect(await brokenRules(page, 'checklist')).toEqual([]);
    await checklist.getByRole('button', { name: 'Dismiss' }).click();
    await checklist.waitFor({ state: 'detached' });
  } finally {
    await page.close();
    await emptyApi.close();
  }
});

it('removes the checklist by itself when its last step is done', async () => {
  const { page, visit } = await openSignedIn();
  const patch = (path: string, fields: object) =>
    page.route(`**${path}*`, async (route) =>
      route.fulfill({ json: { ...(await (await route.fetch()).json()), ...fields } }),
    );
  const checklist = page.getByRole('region', { name: 'Go to production' });
  await patch('/v1/settings', { ingress: { domain: 'example.com' } });
  await patch('/v1/backup-schedules', { items: [{ isEnabled: true, places: ['main'] }] });
  await page.reload();
  await checklist.getByText('3 of 4 done').waitFor();
  await checklist.getByRole('link', { name: 'Get alerts' }).click();
  await page.getByRole('heading', { level: 1, name: 'Settings' }).waitFor();
  await patch('/v1/notification-channels', { items: [{ name: 'mail' }] });
  await visit('overview');
  await expect.poll(() => page.evaluate("localStorage.getItem('shoal-checklist')")).not.toBeNull();
  expect(await checklist.count()).toBe(0);
  await page.unrouteAll({ behavior: 'ignoreErrors' });
  await page.close();
});

it('shows each stack and app on Home with its URL and traffic, from one request', async () => {
  const { page, errors } = await openPage(browser);
  const requests: string[] = [];
  page.on('request', (request) => /\/traffic|\/requests/.test(request.url()) && requests.push(request.url()));
  await signIn(page, url, ADMIN_TOKEN);
  const cards = page.getByRole('region', { name: 'Stacks, apps and databases' }).locator('.workload');
  const shop = cards.and(page.getByRole('listitem', { name: 'shop', exact: true }));
  await shop.getByRole('img', { name: /Requests in the last 24 hours: [1-9]/ }).waitFor();
  expect(await shop.locator('a[target=_blank]').getAttribute('href')).toMatch(/^https?:/);
  expect(requests).toHaveLength(1);
  await page.getByRole('searchbox').fill('pay/');
  await expect.poll(() => cards.locator('.card-link').allTextContents()).toEqual(['pay/web']);
  await cards.click();
  await page.waitForURL(/#\/apps\/pay\/web$/);
  expect(errors).toEqual([]);
  await page.close();
});

it('opens the navigation as a drawer on a phone, and keeps old URLs under their new entry', async () => {
  const { page } = await openSignedIn({ width: 375 });
  const nav = page.getByRole('navigation', { name: 'Main navigation' });
  expect(await nav.isVisible()).toBe(false);
  await page.goto(`${url}/#/settings?tab=domains`);
  await page.getByRole('button', { name: 'Menu', exact: true }).click();
  await expect.poll(() => nav.locator('[aria-current]').textContent()).toBe('Network');
  expect(await nav.getByRole('link').count()).toBe(10);
  expect(await brokenRules(page, 'drawer')).toEqual([]);
  await nav.getByRole('link', { name: 'People' }).click();
  await nav.waitFor({ state: 'hidden' });
  await page.getByRole('navigation', { name: 'People' }).getByRole('link', { name: 'Teams' }).waitFor();
  await page.close();
});

it('moves the focus with the skip link without reloading, even when the URL has no fragment', async () => {
  const { page } = await openSignedIn();
  expect(new URL(page.url()).hash).toBe('');
  await page.evaluate('window.isSame = true');
  await page.getByRole('link', { name: 'Skip to content' }).focus();
  await page.keyboard.press('Enter');
  expect(await page.evaluate('document.activeElement.id')).toBe('main');
  await page.keyboard.press('g');
  await page.keyboard.press('h');
  await page.getByRole('heading', { name: 'Hosts', level: 1 }).waitFor();
  expect(await page.evaluate('window.isSame')).toBe(true);
  await page.close();
});

it('keeps a dialog open while its request is in flight, and shows the error', async () => {
  const { page, visit, errors } = await openSignedIn();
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
  await dialog.getByRole('alert').getByText('Could not connect.').waitFor();
  await page.keyboard.press('Escape');
  await dialog.waitFor({ state: 'hidden' });
  expect(errors).toEqual([]);
  await page.close();
});

it('keeps a dialog open that is opened just as another one closes', async () => {
  const { page, visit, errors } = await openSignedIn();
  await visit('access');
  await page.getByRole('button', { name: 'Create a join token' }).click();
  await page.getByRole('dialog').waitFor();
  // Open the second dialog between close() and the close event.
  await page.evaluate(`(async () => {
    const button = (within, text) =>
      [...document.querySelectorAll(within + ' button')].find((one) => one.textContent.trim() === text);
    const dialog = document.querySelector('dialog');
    const closed = new Promise((resolve) => {
      new MutationObserver(() => dialog.open || resolve()).observe(dialog, { attributes: true });
    });
    const closeEvent = new Promise((resolve) => dialog.addEventListener('close', resolve, { once: true }));
    button('dialog', 'Cancel').click();
    await closed;
    button('main', 'Create a robot').click();
    await closeEvent;
  })()`);
  await page.getByRole('dialog').getByRole('heading', { name: 'Create a robot' }).waitFor();
  await page.keyboard.press('Escape');
  await page.getByRole('dialog').waitFor({ state: 'hidden' });
  expect(errors).toEqual([]);
  await page.close();
});

it('renders HTML from the API and the URL as plain text', async () => {
  const hostile = '<img src=x onerror="window.harmed=1"><script>window.harmed=1</script>\u202e';
  mesh.allEvents.push({
    id: 'ev_Z',
    at: new Date().toISOString(),
    kind: 'container.exited',
    message: hostile,
    source: mesh.hostId,
  });
  const { page, visit, errors } = await openSignedIn();
  await visit('events');
  await page.getByText('<img src=x').first().waitFor();
  await visit('apps/%3Cimg%20src=x%3E/web');
  expect(await page.evaluate('[window.harmed, document.querySelectorAll("main img").length]')).toEqual([undefined, 0]);
  expect(errors).toEqual([]);
  await page.close();
});

it('filters events by user, time and app, and sends the selected signal to a container', async () => {
  const { page, visit, errors } = await openSignedIn();
  await visit('events');
  await page.getByRole('link', { name: 'by admin' }).first().click();
  await page.getByRole('button', { name: 'Clear user filter: admin' }).waitFor();
  const asked = page.waitForRequest(/\/v1\/events\?.*actor=admin&since=1h/);
  await page.getByRole('combobox', { name: 'Time' }).selectOption('1h');
  await asked;
  await expect.poll(() => page.url()).toMatch(/actor=admin.*since=1h/);
  await page.getByRole('button', { name: 'Clear user filter: admin' }).click();
  await expect.poll(() => page.url()).not.toContain('actor');
  const ofApp = page.waitForRequest(/\/v1\/events\?.*stack=shop&app=web/);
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
  expect(errors).toEqual([]);
  await page.close();
});

it('saves a container as an image, and shows why that failed', async () => {
  mesh.containerFiles.commit =
    async (_container, { image }) =>
    async (onProgress) => {
      onProgress(1_024);
      if (image !== 'shop/web:debug') throw new ShoalError('host-unreachable', msg('files.interrupted'));
      return { repository: 'shop/web', tag: 'debug', digest: digestOf(100), sizeBytes: 1_024 };
    };
  const { page, visit, errors } = await openSignedIn();
  await visit('containers/CONTAINER/events');
  await page
    .getByRole('main')
    .getByRole('button', { name: /^Actions for/ })
    .click();
  await page.getByRole('menuitem', { name: 'Save as image' }).click();
  await page.getByRole('button', { name: 'Save as image' }).click();
  await page.getByText('The transfer was interrupted').waitFor();
  await page.getByRole('textbox', { name: 'Image' }).fill('shop/web:debug');
  await page.getByRole('button', { name: 'Save as image' }).click();
  await page.waitForURL(/images\/shop%2Fweb\/sha256/);
  expect(errors).toEqual([]);
  await page.close();
});

it('uploads a file to a container, as an archive that tar reads', async () => {
  const name = `${'徽标'.repeat(20)}.svg`;
  let received: string[] = [];
  mesh.containerFiles.upload = async (_container, { path }, file) => {
    const input = await buffer(file);
    received = [path, execFileSync('tar', ['-xzOf', '-', name], { input, encoding: 'utf8' })];
    return { files: 1, sizeBytes: 6 };
  };
  const { page, visit, errors } = await openSignedIn();
  await visit('containers/CONTAINER/events');
  await chooseAction(page, 'Upload a file');
  const dialog = page.getByRole('dialog');
  await dialog
    .getByLabel('File', { exact: true })
    .setInputFiles({ name, mimeType: 'image/svg+xml', buffer: Buffer.from('<svg/>') });
  await dialog.getByLabel('Path in the container').fill('/www/uploads');
  await dialog.getByRole('button', { name: 'Upload' }).click();
  await dialog.waitFor({ state: 'hidden' });
  expect(received).toEqual(['/www/uploads', '<svg/>']);
  expect(errors).toEqual([]);
  await page.close();
});

it('searches, exports and verifies the audit log', async () => {
  mesh.audit.record({ actor: 'ann', action: 'deleteApp', target: '/old-shop', result: 'succeeded' });
  mesh.audit.record({ actor: 'mallory', action: 'deleteApp', target: '/old-shop', result: 'denied' });
  const { page, visit, errors } = await openSignedIn();
  await visit('audit?text=old-shop');
  await page.getByRole('combobox', { name: 'Result' }).selectOption('denied');
  await expect.poll(() => page.locator('tbody tr').allInnerTexts()).toEqual([expect.stringContaining('mallory')]);
  await page.getByRole('button', { name: 'Export' }).click();
  const download = page.waitForEvent('download');
  await page.getByRole('dialog').getByRole('button', { name: 'Export' }).click();
  expect((await download).suggestedFilename()).toBe('audit.csv');
  await page.getByRole('button', { name: 'Verify' }).click();
  await page.getByText('The audit log is intact').waitFor();
  expect(errors).toEqual([]);
  await page.close();
});

it('pages to older events and back', async () => {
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
  await page.getByRole('link', { name: 'Show newest' }).click();
  await page.getByText('early 349').waitFor();
  await page.close();
});

it("shows a tag's history, names the tags that deleting an image removes, and removes a single tag", async () => {
  mesh.world.do({ kind: 'image.push', repository: 'shop/web', tag: 'latest', manifest: factsOf(900) });
  const { page, visit, errors } = await openSignedIn();
  await visit('images/shop%2Fweb');
  await page.getByRole('link', { name: 'latest' }).click();
  await page.getByRole('region', { name: 'Tag history' }).getByText(digestOf(102)).waitFor();
  await page.getByRole('link', { name: digestOf(900) }).click();
  await page.getByRole('button', { name: 'Delete image' }).click();
  await page.getByRole('dialog').getByText('These tags are deleted too: latest.').waitFor();
  await page.getByRole('dialog').getByRole('button', { name: 'Cancel' }).click();
  await page.getByRole('region', { name: 'Details' }).getByRole('link', { name: 'latest' }).click();
  await page.getByRole('button', { name: 'Remove tag' }).click();
  await page.getByRole('dialog').getByRole('button', { name: 'Remove tag' }).click();
  await page.waitForURL(/#\/images\/shop%2Fweb$/);
  expect(mesh.commands.at(-1)?.command).toMatchObject({ kind: 'image.untag', repository: 'shop/web', tag: 'latest' });
  expect(errors).toEqual([]);
  await page.close();
});

it("removes a stack's default memory limit when the field is cleared", async () => {
  mesh.world.do({ kind: 'stack.put', stack: 'media', defaultMemoryBytes: 256 * 1024 ** 2 });
  const { page, visit } = await openSignedIn();
  await visit('stacks/media/settings');
  const panel = page.getByRole('region', { name: 'Stack', exact: true });
  await panel.getByText('256 MiB').waitFor();
  await panel.getByRole('button', { name: 'Edit' }).click();
  await page.getByLabel('Default memory limit').fill('');
  await page.getByRole('button', { name: 'Save' }).click();
  await panel.getByText('256 MiB').waitFor({ state: 'detached' });
  expect(mesh.stack('media')?.item.defaultMemoryBytes).toBeUndefined();
  await page.close();
});

it('deploys a job, lists its runs, starts another and stops it', async () => {
  const { page, visit } = await openSignedIn();
  await visit('deploy');
  await page.locator('[name=stack]').fill('shop');
  await page.locator('[name=app]').fill('migrate');
  await page.locator('[name=image]').fill('test:1');
  await page.getByLabel('App mode').selectOption('job');
  await page.getByLabel('Job retries').fill('2');
  await page.getByRole('button', { name: 'Deploy', exact: true }).click();
  await page.waitForURL(/operations/);
  expect(mesh.versions('shop', 'migrate')).toMatchObject([{ spec: { retries: 2 } }]);
  await visit('apps/shop/migrate');
  const dialog = page.getByRole('dialog');
  await page.getByRole('button', { name: 'Run now' }).click();
  await dialog.getByRole('button', { name: 'Run now' }).click();
  await page.getByText(/^Output of rn_/).waitFor();
  await page.getByRole('button', { name: 'Stop', exact: true }).nth(1).click();
  await dialog.getByRole('button', { name: 'Stop' }).click();
  await expect.poll(() => mesh.runs({ app: 'migrate' }).filter((run) => run.cancelRequested)).toHaveLength(1);
  await page.close();
});

it('deploys a cron job, edits its schedule and suspends it', async () => {
  const { page, visit } = await openSignedIn();
  await visit('deploy');
  await page.locator('[name=stack]').fill('shop');
  await page.locator('[name=app]').fill('report');
  await page.locator('[name=image]').fill('test:1');
  await page.getByRole('heading', { name: 'Schedule' }).click();
  await page.getByLabel('Schedule', { exact: true }).selectOption('Daily');
  await page.getByRole('button', { name: 'Deploy', exact: true }).click();
  await page.waitForURL(/operations/);
  await visit('apps/shop/report');
  const dialog = page.getByRole('dialog');
  await page.getByRole('button', { name: 'Edit schedule' }).click();
  await dialog.getByLabel('Time zone').fill('Mars');
  await dialog.getByText('"Mars" is unknown').waitFor();
  await dialog.getByLabel('Time zone').fill('Asia/Shanghai');
  await dialog.getByRole('button', { name: 'Save' }).click();
  await page.getByRole('button', { name: 'Suspend' }).click();
  await dialog.getByRole('button', { name: 'Suspend' }).click();
  await page.getByRole('button', { name: 'Resume' }).waitFor();
  const cron = { schedule: '0 3 * * *', timeZone: 'Asia/Shanghai', suspended: true };
  expect(mesh.app('shop', 'report')?.item).toMatchObject({ mode: 'cron', cron });
  await page.close();
});

it('creates a secret, changes it and deletes it', async () => {
  const { page, visit } = await openSignedIn();
  await visit('apps?tab=secrets');
  const dialog = page.getByRole('dialog');
  await page.getByRole('button', { name: 'New secret' }).click();
  await dialog.getByLabel('Stack').fill('shop');
  await dialog.getByLabel('Name').fill('db_password');
  await dialog.getByLabel('Value').fill('hunter2');
  await dialog.getByRole('button', { name: 'Save' }).click();
  const row = page.getByRole('row').filter({ hasText: 'db_password' });
  await row.getByRole('button', { name: 'Edit' }).click();
  await dialog.getByLabel('Source').selectOption('file');
  await dialog.locator('input[type=file]').setInputFiles({ name: 'key', mimeType: '', buffer: Buffer.of(0, 255) });
  await dialog.getByRole('button', { name: 'Save' }).click();
  await row.getByText('v2').waitFor();
  await row.getByRole('button', { name: 'Delete' }).click();
  await dialog.getByRole('button', { name: 'Delete' }).click();
  await page.getByText('No secrets yet').waitFor();
  await page.close();
});

it('sets the default memory reservation of the mesh and of a stack', async () => {
  mesh.world.do({ kind: 'stack.put', stack: 'modest' });
  const { page, visit } = await openSignedIn();
  for (const [screen, name, size, shown] of [
    ['stacks', 'Defaults for stacks', '96m', '96 MiB'],
    ['stacks/modest/settings', 'Stack', '24m', '24 MiB'],
  ] as const) {
    await visit(screen);
    const place = page.getByRole('region', { name, exact: true });
    await place.getByRole('button', { name: 'Edit' }).click();
    await page.getByLabel(/^(Default m|M)emory reservation/).fill(size);
    await page.getByRole('button', { name: 'Save' }).click();
    await place.getByText(shown).waitFor();
  }
  await page.close();
});

it('does not overwrite concurrent changes when saving an edit', async () => {
  const rules = (zone: string) => [{ label: 'zone', op: '==' as const, values: [zone] }];
  const edited = () => mesh.clusters().find(({ item }) => item.name === 'edited')?.item;
  mesh.world.do({ kind: 'cluster.put', cluster: 'edited', selector: rules('a') });
  const { page, visit } = await openSignedIn();
  await visit('hosts?tab=clusters');
  const edit = page.getByRole('row').filter({ hasText: 'edited' }).getByRole('button', { name: 'Edit' });
  const save = page.getByRole('button', { name: 'Save' });
  await edit.click();
  mesh.world.do({ kind: 'cluster.put', cluster: 'edited', selector: rules('b') });
  await page.getByLabel('Description').fill('a description');
  await save.click();
  await page.getByRole('dialog').waitFor({ state: 'hidden' });
  expect(edited()).toMatchObject({ description: 'a description', selector: rules('b') });
  await edit.click();
  mesh.world.do({ kind: 'cluster.put', cluster: 'edited', selector: rules('c') });
  await fillRows(page, 'Label selector', { Value: 'd' });
  await save.click();
  await page.getByRole('alert').getByText('Edit conflict').waitFor();
  expect(edited()?.selector).toEqual(rules('c'));
  await page.close();
});

it('masks variables in the panel of an app until the user asks for them', async () => {
  const app = { stack: 'shop', app: 'masked' } as const;
  mesh.world.do({ kind: 'app.deploy', ...app, cluster: 'default', spec: { image: 'nginx:1', env: { KEY: 'hush' } } });
  mesh.world.do({ kind: 'version.create', ...app, spec: { image: 'nginx:1', env: { KEY: 'hush2' } } });
  const { page, visit } = await openSignedIn();
  for (const [tab, name] of Object.entries({
    configuration: 'YAML (v1)',
    versions: 'v1 to v2',
  })) {
    await visit(`apps/shop/masked?tab=${tab}`);
    const panel = page.getByRole('region', { name });
    await panel.getByText('KEY').first().waitFor();
    expect(await page.content()).not.toContain('hush');
    await panel.getByRole('button', { name: 'Show values' }).click();
    await panel.getByText('hush').first().waitFor();
  }
  await visit('apps/shop/masked?tab=variables');
  const masking = () =>
    page.evaluate("getComputedStyle(document.querySelector('[aria-label=KEY]')).webkitTextSecurity");
  await page.getByRole('textbox', { name: 'KEY' }).focus();
  expect(await masking()).toBe('disc');
  await page.getByRole('button', { name: 'Show KEY' }).click();
  await expect.poll(masking).toBe('none');
  await page.close();
});

it("collects an app's edits into one deploy, which keeps the rest of another user's deploy", async () => {
  const app = { stack: 'shop', app: 'edited' } as const;
  const deploy = (spec: { image: string; env: Record<string, string> }) =>
    mesh.world.do({ kind: 'app.deploy', ...app, cluster: 'default', spec });
  deploy({ image: 'nginx:1', env: { KEY: 'a' } });
  const { page, visit } = await openSignedIn();
  const button = (name: string) => page.getByRole('button', { name, exact: true });
  await visit('apps/shop/edited?tab=variables');
  await page.getByRole('textbox', { name: 'KEY' }).fill('hush');
  await page.getByRole('main').getByRole('link', { name: 'Settings' }).click();
  await page.locator('[name=cpu]').fill('2');
  await page.getByText('2 changes').waitFor();
  const isUnloadRefused = () => page.evaluate("!dispatchEvent(new Event('beforeunload', { cancelable: true }))");
  expect(await isUnloadRefused()).toBe(true);
  deploy({ image: 'nginx:2', env: { KEY: 'b', OTHER: 'b' } });
  mesh.change('apps');
  await expect.poll(() => page.locator('[name=image]').inputValue()).toBe('nginx:2');
  await button('Review and deploy').click();
  await page.getByText('Your changes replace what it changed in: KEY.').waitFor();
  expect(await page.getByRole('dialog').innerText()).not.toContain('hush');
  await page.getByLabel('Deploy my changes anyway').check();
  const [request] = await Promise.all([page.waitForRequest(/edited\/deployments(\?|$)/), button('Deploy').click()]);
  expect(request.postDataJSON().spec).toMatchObject({
    image: 'nginx:2',
    cpuMilli: 2_000,
    env: { KEY: 'hush', OTHER: 'b' },
  });
  await page.waitForURL(/operations/);
  expect(await isUnloadRefused()).toBe(false);
  await visit('apps/shop/edited?tab=variables');
  await page.getByRole('textbox', { name: 'KEY' }).fill('left behind');
  await chooseInUserMenu(page, 'Sign out');
  await expect.poll(isUnloadRefused).toBe(false);
  await page.close();
});

it("shows a problem's evidence, effects and next step on the app page until it is gone", async () => {
  const [first] = mesh.allContainers;
  const evidence = { detail: 'Exited with code 3' };
  const subject = { stack: first?.stack ?? '', app: first?.app ?? '' };
  mesh.listedProblems = [
    fakeProblem({ ...subject, detail: 'It keeps crashing', evidence, effects: [fakeProblem({})] }),
  ];
  const { page, visit } = await openSignedIn();
  await visit(`apps/${first?.stack}/${first?.app}`);
  const problem = page.getByRole('region', { name: 'Needs attention' });
  for (const text of [evidence.detail, 'It has no ready replicas', 'Show logs'])
    await problem.getByText(text).waitFor();
  expect(await brokenRules(page, 'a failing app')).toEqual([]);
  mesh.listedProblems = [];
  mesh.change('containers');
  await problem.waitFor({ state: 'hidden' });
  await page.close();
});

it("opens a shell with one click in an app's panel, and in another replica with the picker", async () => {
  const [first] = mesh.allContainers;
  const { page, visit, errors } = await openSignedIn();
  await visit(`apps/${first?.stack}/${first?.app}`);
  await page.getByRole('link', { name: 'Shell' }).click();
  await page.getByText('open', { exact: true }).waitFor();
  expect(await brokenRules(page, 'shell')).toEqual([]);
  const [request, [chosen]] = await Promise.all([
    page.waitForRequest(/shells$/),
    page.getByRole('combobox', { name: 'Replica' }).selectOption({ index: 1 }),
  ]);
  expect(request.url()).toContain(`/containers/${chosen}/`);
  expect(errors).toEqual([]);
  await page.close();
});

it('deletes a version that is not deployed', async () => {
  const app = { stack: 'shop', app: 'tidy' } as const;
  mesh.world.do({ kind: 'app.deploy', ...app, cluster: 'default', spec: { image: 'nginx:1' } });
  mesh.world.do({ kind: 'version.create', ...app, spec: { image: 'nginx:2' } });
  const { page, visit } = await openSignedIn();
  await visit('apps/shop/tidy?tab=versions');
  const table = page.getByRole('table', { name: 'Versions' });
  await table.getByRole('button', { name: 'Delete' }).click();
  await page.getByRole('dialog').getByRole('button', { name: 'Delete' }).click();
  await expect.poll(() => table.getByRole('link', { name: /^v\d/ }).allTextContents()).toEqual(['v1']);
  await page.close();
});

it('starts the form from the deployed version, and warns when another user changes the deployment', async () => {
  const app = { stack: 'shop', app: 'steady' } as const;
  const spec = { image: 'nginx:1', memoryBytes: 64 * 1024 ** 2, ports: [{ container: 80, protocol: 'tcp' as const }] };
  mesh.world.do({ kind: 'app.deploy', ...app, cluster: 'default', spec, replicas: 2 });
  mesh.world.do({ kind: 'version.create', ...app, spec: { ...spec, image: 'nginx:2' } });
  const { page, visit } = await openSignedIn();
  await visit('deploy?stack=shop&app=steady');
  await page.getByRole('heading', { name: 'Deploy from v1' }).waitFor();
  const asked = () => mesh.plans.findLast(({ command }) => command.app === 'steady')?.command;
  await expect.poll(() => asked()?.version).toBe(1);
  expect(asked()?.replicas).toBeUndefined();
  mesh.world.do({ kind: 'app.scale', ...app, cluster: 'default', replicas: 5 });
  mesh.change('apps');
  await page.getByText('It is now at v1, desired replicas: 5').waitFor();
  await page.getByRole('button', { name: 'Start over' }).click();
  await expect.poll(() => page.getByLabel('Replicas', { exact: true }).inputValue()).toBe('5');
  await page.close();
});

it("restores the deploy form's draft after navigation, until it is discarded or the user signs out", async () => {
  const { page, visit } = await openSignedIn();
  await visit('deploy?stack=shop&app=web');
  const memory = page.locator('[name=memory]');
  const before = await memory.inputValue();
  await memory.fill('77m');
  await visit('hosts');
  // Wait for the form to unmount, or going back would not test the draft.
  await memory.waitFor({ state: 'detached' });
  await page.goBack();
  await page.getByText('Your draft was restored').waitFor();
  expect(await memory.inputValue()).toBe('77');
  await page.getByRole('button', { name: 'Start over' }).click();
  await expect.poll(() => memory.inputValue()).toBe(before);
  await memory.fill('77m');
  await chooseInUserMenu(page, 'Sign out');
  await page.getByLabel('API token').fill(ADMIN_TOKEN);
  await page.getByRole('button', { name: 'Sign in' }).click();
  await expect.poll(() => memory.inputValue()).toBe(before);
  await page.close();
});

it('shows and focuses an invalid field on submit, even in a collapsed section', async () => {
  const { page, visit } = await openSignedIn();
  await visit('deploy?stack=shop&app=web');
  const fold = page.locator('summary').filter({ hasText: 'Placement' });
  await fold.click();
  await page.locator('[name=maxPerHost]').fill('many');
  await page.getByText('max per host', { exact: true }).waitFor();
  await fold.click();
  await page.getByRole('button', { name: 'Deploy', exact: true }).click();
  await expect.poll(() => page.evaluate('document.activeElement.name')).toBe('maxPerHost');
  await page.keyboard.press('ControlOrMeta+a');
  await page.keyboard.type('2');
  await expect.poll(() => page.locator('[name=maxPerHost]').getAttribute('aria-invalid')).toBe('false');
  expect(await page.evaluate('document.activeElement.name')).toBe('maxPerHost');
  await page.close();
});

it('closes the streams of hidden tabs, so that a new tab always gets a connection', { tags: 'long' }, async () => {
  const context = await browser.newContext();
  await context.addInitScript(`sessionStorage.setItem('shoal-token', '${ADMIN_TOKEN}')`);
  await context.clock.install();
  for (let tab = 0; tab < 8; tab++) {
    const page = await context.newPage();
    await page.goto(`${url}/#/apps/shop/web/logs`);
    await page.locator('.log-row').first().waitFor();
    // A headless browser reports every tab as visible.
    await page.evaluate(`Object.defineProperty(document, 'hidden', { value: true });
      document.dispatchEvent(new Event('visibilitychange'));`);
    await context.clock.fastForward('01:00');
  }
  await context.close();
});

it('reconnects and catches up after the browser slept for an hour', async () => {
  const { page, errors } = await openPage(browser);
  await page.clock.install();
  await signIn(page, url, ADMIN_TOKEN);
  await page.goto(`${url}/#/stacks`);
  await page.getByRole('row').filter({ hasText: 'shop' }).waitFor();
  await page.context().setOffline(true);
  mesh.world.do({ kind: 'stack.put', stack: 'overnight' });
  await page.clock.fastForward('01:00:00');
  await page.getByText('live', { exact: true }).waitFor({ state: 'hidden' });
  await page.context().setOffline(false);
  await page.getByText('live', { exact: true }).waitFor();
  await page.getByRole('row').filter({ hasText: 'overnight' }).waitFor();
  expect(errors).toEqual([]);
  await page.close();
});

it('shares the sign-in with new tabs, and signs out of all tabs together', async () => {
  const context = await browser.newContext();
  const page = await context.newPage();
  await signIn(page, url, ADMIN_TOKEN);
  const tab = await context.newPage();
  await tab.goto(`${url}/#/hosts`);
  await tab.getByRole('link', { name: 'h001' }).waitFor();
  await chooseInUserMenu(page, 'Sign out');
  for (const open of [page, tab]) await open.getByLabel('API token').waitFor();
  await page.reload();
  await page.getByLabel('API token').waitFor();
  await context.close();
});

it('returns to the sign-in form with a reason when the token is no longer valid', async () => {
  const { page, visit } = await openSignedIn();
  await page.evaluate("sessionStorage.setItem('shoal-token', 'shoal_old')");
  await page.reload();
  await page.getByText('Your token is no longer valid').waitFor();
  await page.getByLabel('API token').fill(ADMIN_TOKEN);
  await page.getByRole('button', { name: 'Sign in' }).click();
  await visit('hosts');
  await page.getByRole('link', { name: 'h001' }).waitFor();
  await page.close();
});

it('shows 300 hosts with 3,000 containers on the map, and updates when one changes', async () => {
  const large = new SyntheticMesh({ hosts: 300, containersPerHost: 10, apps: 60 });
  const largeApi = await createApi({ platform: large, log: silentLog, console: await listConsoleFiles() });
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
    await page.goto(`${largeUrl}/#/topology`);
    const last = page.locator('.graph-card').last();
    await last.getByRole('link').waitFor();
    expect(await last.getByRole('button').count()).toBe(0);
    await last.getByRole('link').focus();
    await last.getByRole('button', { name: 'default' }).waitFor();
    await page.close();
  } finally {
    await largeApi.close();
  }
});

it('asks before a reload discards an edited dialog or build definition', async () => {
  const { page, visit } = await openSignedIn();
  const isUnloadRefused = () => page.evaluate("!dispatchEvent(new Event('beforeunload', { cancelable: true }))");
  await visit('access');
  await page.getByRole('button', { name: 'Create a robot' }).click();
  await page.getByRole('dialog').waitFor();
  expect(await isUnloadRefused()).toBe(false);
  await page.getByRole('dialog').getByRole('textbox').first().fill('ci');
  await expect.poll(isUnloadRefused).toBe(true);
  await page.getByRole('dialog').getByRole('button', { name: 'Cancel' }).click();
  await expect.poll(isUnloadRefused).toBe(false);
  await visit('builds/new');
  await page.getByRole('main').getByRole('textbox').first().fill('shop');
  await expect.poll(isUnloadRefused).toBe(true);
  await page.close();
});

it('names the downtime before it retries a reboot', async () => {
  const { page, visit } = await openSignedIn();
  const id = anOperation(mesh);
  await page.route(`**/v1/operations/${id}`, async (route) => {
    const operation = await (await route.fetch()).json();
    const json = { ...operation, kind: 'reboot', state: 'failed', canRetry: true, steps: [] };
    await route.fulfill({ json });
  });
  await visit(`operations/${id}`);
  await page.getByRole('button', { name: 'Try again' }).click();
  await page.getByRole('dialog').getByText('Apps that cannot move are down meanwhile.').waitFor();
  await page.close();
});

it('says that the link to a new database needs the open tab', async () => {
  const { page, visit } = await openSignedIn();
  await visit('new/database?for=shop');
  await page.getByText('Keep this tab open until the database runs.').waitFor();
  await page.close();
});
