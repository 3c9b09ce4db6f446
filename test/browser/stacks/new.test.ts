import type { Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, expect, it, vi } from 'vitest';
import { brokenRules, editorText, openBrowser, openPage, signIn } from '../../framework/browser.ts';
import { countFlows, serveFlows } from '../../framework/new-flows.ts';

/** Creates things with the New button, on an agent with a simulated engine and forge. The tests depend on each other. */

const cleanup = new AsyncDisposableStack();
let served: Awaited<ReturnType<typeof serveFlows>>;
let page: Page;
let errors: string[];

beforeAll(async () => {
  served = cleanup.use(await serveFlows());
  ({ page, errors } = await openPage(cleanup.use(await openBrowser())));
  await signIn(page, served.url, served.tokens.admin);
});

afterEach(() => expect(errors).toEqual([]));
afterAll(() => cleanup.disposeAsync());

const open = (place: string) => page.goto(`${served.url}/#/${place}`);
const deploy = () => page.getByRole('button', { name: 'Deploy', exact: true }).click();
const field = (name: string) => page.getByRole('textbox', { name, exact: true });
const routesOf = (stack: string) => served.mesh.host(1).platform.ingress.routes({ stack });

it('needs at most 4 clicks and 1 field for a repository, 3 and 0 for a template, and 5 and 0 for a linked database', async () => {
  const { git, template, database } = await countFlows(page, served.url);
  expect([git, template, database]).toMatchObject([
    { clicks: 3, fields: 1 },
    { clicks: 3, fields: 0 },
    { clicks: 5, fields: 0, url: git.url },
  ]);
  expect(routesOf('shop')).toMatchObject([{ targetPort: 3_000, urls: expect.arrayContaining([git.url]) }]);
  expect(routesOf('wordpress')).toMatchObject([{ targetPort: 80, urls: expect.arrayContaining([template.url]) }]);
  await expect.poll(() => served.containers.envOf('shop/shop').DATABASE_URL).toContain('@postgres.shop.internal');
  expect(served.containers.created.at(-1)).toMatchObject({ app: 'shop/shop', areDatabasesReady: true });
  expect(await brokenRules(page, 'database')).toEqual([]);
});

it('links a database although its page is closed before the database runs', async () => {
  // The restart for the first link would refuse a second one.
  await page.getByRole('region', { name: 'Result' }).getByText('succeeded').waitFor();
  await open('new/database?for=shop');
  await page.getByRole('radio', { name: 'Redis' }).check();
  const { links } = served.mesh.host(1).platform;
  const waiting = vi.spyOn(links, 'untilRunning');
  await page.getByRole('button', { name: 'Create database' }).click();
  await expect.poll(() => waiting.mock.calls, { timeout: 20_000 }).toHaveLength(1);
  await page.reload();
  await expect.poll(() => links.list('shop'), { timeout: 20_000 }).toHaveLength(2);
  await expect.poll(() => served.containers.envOf('shop/shop').REDIS_URL, { timeout: 20_000 }).toContain('redis.shop');
  expect(served.containers.created.at(-1)).toMatchObject({ app: 'shop/shop', areDatabasesReady: true });
});

it('adds PostgreSQL before the first deploy of a repository, but not for a plan', async () => {
  const compose = (keys: string) => `services: { web: { image: "test:1", expose: [80], restart: always, ${keys} } }`;
  const databasesOf = (stack: string) => served.mesh.host(1).platform.databases.list(stack);
  const urlsOf = (stack: string) =>
    served.containers.created.flatMap(({ app, env }) => (app === `${stack}/web` ? [env.DATABASE_URL] : []));
  const addPostgres = page.getByRole('checkbox', { name: 'Add PostgreSQL' });
  const result = page.getByRole('region', { name: 'Result' }).getByRole('link', { name: /^http:/ });
  served.mesh.git.repository('https://git.test/visits.git').commit({ 'compose.yaml': compose('') });
  await open('new/git');
  await field('Git URL').fill('https://git.test/visits.git');
  await addPostgres.check();
  await page.getByRole('button', { name: 'Show plan' }).click();
  await page.getByRole('heading', { name: 'Plan' }).waitFor();
  expect([databasesOf('visits'), await brokenRules(page, 'add-postgres')]).toEqual([[], []]);
  await deploy();
  await result.first().waitFor();
  expect(urlsOf('visits')).toEqual([expect.stringContaining('@postgres.visits.internal')]);

  // The form of a Compose file offers it once the plan lacks the variable.
  await open('new/compose');
  await field('Compose file').fill(compose(`environment: ["DATABASE_URL=\${DATABASE_URL:?}"]`));
  await field('Name').fill('orders');
  expect(await addPostgres.count()).toBe(0);
  await deploy();
  await addPostgres.check();
  await deploy();
  await result.first().waitFor();
  expect(urlsOf('orders')).toEqual([expect.stringContaining('@postgres.orders.internal')]);
});

it("tells a template's app the domain that was added to it", async () => {
  await open('stacks/wordpress/domains');
  await page.getByRole('button', { name: 'Add route' }).click();
  const dialog = page.getByRole('dialog');
  await field('Domain').fill('blog.example.com');
  await dialog.getByLabel('Container port').fill('80');
  await dialog.getByRole('button', { name: 'Add route' }).click();
  await dialog.getByRole('button', { name: 'Make this the app’s URL' }).click();
  await dialog.getByLabel('I confirm these changes').check();
  await deploy();
  const url = () => served.containers.envOf('wordpress/wordpress').SERVICE_URL_WORDPRESS_80;
  await expect.poll(url, { timeout: 20_000 }).toBe('https://blog.example.com');
});

it('deploys an image with a URL, explains its host on request, and never replaces the app', async () => {
  await open('new');
  await page.getByRole('link', { name: 'wordpress' }).waitFor();
  expect(await brokenRules(page, 'new')).toEqual([]);
  await open('new/image');
  await field('Image').fill('nginx:alpine');
  await deploy();
  await page.getByRole('link', { name: /^http:/ }).waitFor();
  await page.getByText('Why these hosts?').click();
  await page.getByText('placed 1 of 1').waitFor();
  await open('new/image?image=nginx:alpine');
  expect(await field('Name').inputValue()).toBe('nginx-2');
  await field('Name').fill('nginx');
  await deploy();
  await page.getByRole('alert').getByText('nginx/web exists already').waitFor();
});

it('stops before a stack takes over an app or lacks a variable, and retries a failure without retyping', async () => {
  const compose = (command: string) =>
    `services: { web: { image: "test:1", ports: ["8080:80"], command: ${command} } }`;
  await open('new/compose');
  await field('Compose file').fill(compose('[]'));
  await field('Name').fill('nginx');
  expect(await page.evaluate("dispatchEvent(new Event('beforeunload', { cancelable: true }))"), 'unloads').toBe(false);
  await deploy();
  await page.getByText('the stack would take them over: web').waitFor();
  const failing = compose('[sh, -c, "exit $CODE"], restart: always');
  await field('Compose file').fill(failing);
  await field('Name').fill('blog');
  await deploy();
  await field('CODE').fill('1');
  await deploy();
  await page.getByRole('alert').getByText('exited with code 1').waitFor();
  await page.getByRole('link', { name: 'Edit and retry' }).click();
  expect(await editorText(field('Compose file'))).toBe(failing);
  await field('Compose file').fill(compose('[], mem_swappiness: 1'));
  await page.getByRole('button', { name: 'Show plan' }).click();
  await deploy();
  await page.getByRole('link', { name: /^http:/ }).waitFor();
  await page.getByRole('region', { name: 'Warnings' }).getByText('Shoal manages cgroups').waitFor();
  expect(await brokenRules(page, 'result')).toEqual([]);
});

it('shows the warning about a change that has no plan, until it is closed', async () => {
  const send = (method: string, path: string, body: object) =>
    page.request.fetch(`${served.url}/v1/stacks/vault/${path}`, {
      method,
      data: body,
      headers: { authorization: `Bearer ${served.tokens.admin}` },
      failOnStatusCode: true,
    });
  await send('PUT', 'secrets/app-key', { value: 'first' });
  const spec = { image: 'test:1', binds: ['/srv/vault:/data'], secrets: [{ name: 'app-key', env: 'APP_KEY' }] };
  await send('POST', 'apps/web/deployments', { spec });
  await open('apps?tab=secrets');
  await page.getByRole('row').filter({ hasText: 'app-key' }).getByRole('button', { name: 'Edit' }).click();
  await page.getByRole('dialog').getByLabel('Value').fill('second');
  await page.getByRole('dialog').getByRole('button', { name: 'Save' }).click();
  const banner = page.getByRole('status').filter({ hasText: 'old value of APP_KEY' });
  await banner.getByRole('button', { name: 'Close' }).click();
  await banner.waitFor({ state: 'detached' });
});

it("adds Coolify's catalog in one click, and says why if it cannot be read", async () => {
  await open('new');
  const add = page.getByRole('button', { name: "Add Coolify's catalog" });
  await add.click();
  await page.getByRole('alert').waitFor();
  served.mesh.git.repository('https://github.com/coollabsio/coolify.git').commit({
    'templates/compose/affine.yaml': '# slogan: Notes and boards\nservices: { affine: { image: "nginx:alpine" } }',
  });
  await add.click();
  await page.getByText('Notes and boards').waitFor();
  await add.waitFor({ state: 'hidden' });
});

it('keeps clusters under More until the mesh has one', async () => {
  await open('hosts');
  const tabs = page.getByRole('navigation', { name: 'Hosts', exact: true });
  await tabs.getByRole('button', { name: 'More' }).click();
  expect(await page.getByRole('menuitem').allTextContents()).toEqual(['Clusters', 'Pools']);
  expect(await tabs.getByRole('link', { name: 'Clusters' }).count()).toBe(0);
  await page.getByRole('menuitem', { name: 'Clusters' }).click();
  await page.getByRole('button', { name: 'New cluster' }).click();
  await page.getByRole('dialog').getByLabel('Name').fill('disks');
  await page.getByRole('dialog').getByRole('button', { name: 'Save' }).click();
  await page.getByRole('link', { name: 'disks' }).waitFor();
  await tabs.getByRole('link', { name: 'Hosts' }).click();
  await page.getByRole('searchbox').waitFor();
  await tabs.getByRole('link', { name: 'Clusters' }).waitFor();
});
