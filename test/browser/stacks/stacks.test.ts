import type { Browser, Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, expect, it, vi } from 'vitest';
import { createApi } from '../../../agent/daemon/api.ts';
import { listConsoleFiles } from '../../../agent/daemon/console-files.ts';
import type { Api } from '../../../agent/foundation/http/typed.ts';
import { silentLog } from '../../../agent/foundation/lib/log.ts';
import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { SequentialRecord } from '../../../protocol/schemas/foundation/operation.ts';
import type { StepRecord } from '../../../protocol/schemas/foundation/operation-step.ts';
import { brokenRules, editorText, openBrowser, openPage, signIn } from '../../framework/browser.ts';
import { ADMIN_TOKEN } from '../../framework/platform-fake.ts';
import { fillRows } from '../../framework/rows.ts';
import { SyntheticMesh } from '../../framework/synthetic-mesh.ts';
import { addSampleStack, stackOperationId } from '../../framework/synthetic-stacks.ts';

/** Accepts every command of a deploy and returns the same operation, because no agent is there to deploy stacks. */
class StackMesh extends SyntheticMesh {
  override async run(...[command, context]: Parameters<SyntheticMesh['run']>) {
    if (command.kind === 'stack.put') return super.run(command, context);
    this.commands.push({ command, context });
    return { body: {}, isNew: true, replayed: false, operationId: stackOperationId };
  }
}

const mesh = new StackMesh({ hosts: 1, containersPerHost: 2, apps: 1 });
let api: Api;
let browser: Browser;
let url: string;
let page: Page;
let errors: string[];

function report(web: StepRecord['state'], change: Partial<SequentialRecord> = {}): void {
  const since = new Date().toISOString();
  const value: SequentialRecord = {
    id: stackOperationId,
    kind: 'stack-deploy',
    state: 'running',
    createdAt: since,
    actor: 'admin',
    actorRole: 'admin',
    acceptedBy: mesh.hostId,
    stack: 'shop',
    title: { detail: 'deploy of stack shop' },
    subject: { type: 'stack' },
    input: {
      apps: [
        { name: 'db', change: 'unchanged' },
        { name: 'web', change: 'update' },
      ],
    },
    steps: [
      { path: ['deploy db'], state: 'done', since, detail: 'unchanged' },
      { path: ['deploy web'], state: web, since },
    ],
    ...change,
  };
  mesh.world.apply([{ key: `operations/${stackOperationId}`, value }]);
  mesh.change('operations');
}

beforeAll(async () => {
  addSampleStack(mesh);
  mesh.world.do({ kind: 'route.put', stack: 'shop', app: 'web', host: 'shop.example.com', targetPort: 80 });
  mesh.gitStacks.get = (stack) => {
    throw new ShoalError('not-found', msg('pushes.not-connected', { stack }));
  };
  report('running');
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

const button = (name: string) => page.getByRole('button', { name, exact: true });
const link = (name: string) => page.getByRole('link', { name, exact: true });
const field = (name: string) => page.getByLabel(name, { exact: true });
const file = (name: string, content: string | Uint8Array) => ({
  name,
  mimeType: 'text/plain',
  buffer: Buffer.from(content),
});
const expectAccessible = async (where: string) => expect(await brokenRules(page, where)).toEqual([]);

it('deploys a Compose file only after a current plan without errors, and shows the progress and result', async () => {
  const compose = 'services:\n  web:\n    image: shop/web:$TAG\n';
  const at = { file: 'shop.yml', line: 3, key: 'services.web.image' };
  mesh.stacks.plan = async (_, request) => ({
    seeds: [],
    apps: [{ name: 'web', change: 'update', mode: 'replicated', image: 'shop/web:1', replicas: 3, urls: [] }],
    notices: request.compose?.set ? [] : [{ level: 'error', at, detail: 'TAG is <b>not</b> set' }],
  });
  const deploy = vi.spyOn(mesh.stacks, 'deployCommand');
  await page.goto(`${url}/#/new/compose`);
  await field('Name').fill('shop');
  await link('Edit shop').click();
  await page.getByRole('heading', { name: 'Edit shop' }).waitFor();
  await field('Upload a Compose file').setInputFiles(file('shop.yml', compose));
  await field('Add files').setInputFiles(file('logo.png', Uint8Array.of(0x89, 0xff)));
  await page.getByText('Cannot read logo.png').waitFor();
  await field('Add files').setInputFiles([file('web.conf', 'listen 80;'), file('compose.override.yaml', '{}')]);
  await field('Path of web.conf').fill('./shop.yml');
  await page.getByText('Enter a relative path that no other file has').waitFor();
  await field('Path of web.conf').fill('./conf/web.conf');
  await button('Show plan').click();
  await page.getByText('shop.yml:3 services.web.image').waitFor();
  await page.getByText('TAG is <b>not</b> set').last().waitFor();
  expect(await button('Deploy').isDisabled()).toBe(true);
  await expectAccessible('form');

  await button('Add a variable').click();
  await field('Variable name').fill('TAG');
  await field('TAG').fill('1');
  await button('Show plan').click();
  await button('Deploy').click({ trial: true });
  await fillRows(page, 'Profiles', { Profiles: 'debug' }, { Profiles: 'tools' });
  await button('Add route').click();
  await field('App').fill('web');
  await field('Domain').fill('shop.example.com');
  await field('Container port').fill('80');
  await field('Remove after').fill('8');
  await page.getByLabel('Use a free port').check();
  expect(await button('Deploy').isDisabled()).toBe(true);
  await button('Show plan').click();
  await button('Deploy').click();
  await page.getByText('Deploy web').waitFor();
  expect(deploy.mock.lastCall?.[1]).toEqual({
    compose: {
      files: { 'shop.yml': compose, 'conf/web.conf': 'listen 80;', 'compose.override.yaml': '{}' },
      composeFiles: ['shop.yml', 'compose.override.yaml'],
      set: { TAG: '1' },
      profiles: ['debug', 'tools'],
      routes: ['web=shop.example.com:80'],
    },
    acceptedRisks: [],
    prune: false,
    rollback: true,
    autoPorts: true,
    pull: false,
    ttlMs: 8 * 3_600_000,
  });

  const detail = 'web exited. Last output:\nno such table: carts';
  const problem = {
    type: 'about:blank',
    code: 'container-exited',
    title: 'Exited',
    status: 422,
    retryable: false,
    detail,
  };
  report('failed', { state: 'failed', problem });
  await page.getByRole('alert').getByText('no such table: carts').waitFor();
  await link('Edit and retry').click();
  expect(await editorText(field('Compose file'))).toBe(compose);
  await button('Show plan').click();
  await button('Deploy').click();
  report('done', { state: 'succeeded' });
  await link('https://shop.example.com').waitFor();
  await expectAccessible('operation');
});

it('shows the apps of a stack, rolls it back, and deletes volumes only on request', async () => {
  const rollback = vi.spyOn(mesh.stacks, 'rollbackCommand');
  const confirm = async (name: string) => {
    await page.getByRole('dialog').getByRole('button', { name }).click();
    await page.getByRole('region', { name: 'Steps' }).waitFor();
  };
  await page.goto(`${url}/#/stacks`);
  await page.getByRole('region', { name: 'All stacks' }).getByText('shop', { exact: true }).click();
  const web = page.getByRole('region', { name: 'shop/web' });
  await web.getByText('healthy 2/2').waitFor();
  await web.getByText('Depends on db, migrate').waitFor({ state: 'attached' });
  expect(await web.getByRole('link', { name: 'Shell' }).getAttribute('href')).toBe('#/apps/shop/web/shell');
  await expectAccessible('stack');
  await web.getByRole('link', { name: 'Logs' }).click();
  await page.getByRole('log').getByText('#1').first().waitFor();
  await link('Whole stack').click();
  await page.waitForURL(/stacks\/shop/);
  await link('Deploys').click();
  await page.getByRole('listitem').filter({ hasText: '#1 ·' }).getByRole('button', { name: 'Roll back' }).click();
  await confirm('Roll back');
  expect(rollback.mock.lastCall?.slice(0, 2)).toEqual(['shop', 1]);

  for (const volumes of [false, true]) {
    await link('shop').click();
    await page.getByRole('main').getByRole('link', { name: 'Settings' }).click();
    await button('Remove stack').click();
    if (volumes) await page.getByLabel('Also delete its volumes').check();
    await field('Type shop to confirm').fill('shop');
    await confirm('Remove stack');
    expect(mesh.commands.at(-1)?.command).toEqual({
      kind: 'stack.delete',
      stack: 'shop',
      volumes,
      others: 'remove',
      toBin: true,
    });
  }
});

it('resets an override once its removal is confirmed, and compares stacks', async () => {
  const reset = { app: 'web', field: 'routes.old.example.com' };
  const override = { ...reset, to: 'targetPort=80' };
  const scaled = { app: 'web', field: 'replicas', from: '2', to: '3' };
  const detail = 'The route old.example.com:80 of web is removed.';
  const deploy = vi.spyOn(mesh.stacks, 'deployCommand');
  vi.spyOn(mesh.stacks, 'overrides').mockImplementation((name) => (name === 'shop' ? [override, scaled] : []));
  vi.spyOn(mesh.stacks, 'compare').mockReturnValue([override, scaled]);
  vi.spyOn(mesh.stacks, 'plan').mockResolvedValue({
    apps: [{ name: 'web', change: 'update', mode: 'replicated', image: 'shop/web:1', replicas: 3, urls: [] }],
    seeds: [],
    notices: [],
    diff: [{ ...reset, from: override.to }],
    overrides: [
      { ...override, outcome: 'reset' },
      { ...scaled, outcome: 'kept' },
    ],
    risks: [{ id: 'a', kind: 'route-removed', needsConfirmation: true, blocksPush: true, detail }],
  });
  mesh.allStacks.push(...mesh.allStacks.slice(0, 1).map((stack) => ({ ...stack, name: 'staging' })));
  await page.goto(`${url}/#/stacks/shop/settings`);
  await page.reload();
  const dialog = page.getByRole('dialog');
  await button('Compare').click();
  await dialog.getByText('~ replicas: 2 → 3').waitFor();
  await expectAccessible('compare');
  await button('Close').click();

  await page.getByRole('row', { name: reset.field }).getByRole('button', { name: 'Reset' }).click();
  await dialog.getByText('Override kept: replicas').waitFor();
  await expectAccessible('reset');
  expect(await dialog.getByRole('button', { name: 'Reset' }).isDisabled()).toBe(true);
  await dialog.getByLabel('I confirm these changes').check();
  await dialog.getByRole('button', { name: 'Reset' }).click();
  await page.getByRole('region', { name: 'Steps' }).waitFor();
  expect(deploy.mock.lastCall?.[1]).toEqual({ reset, acceptedRisks: ['a'] });
});

it('explains that a stack that was deployed from a document has no stored source', async () => {
  await page.goto(`${url}/#/stacks/shop/source`);
  await page.getByText('Shoal has no files of this stack').waitFor();
  expect(await button('Promote').or(button('Export')).count()).toBe(0);
});

/** Deploys an app by itself, as `shoal deploy` does. */
function addApp(stack: string, app: string): void {
  mesh.world.do({ kind: 'app.deploy', stack, app, cluster: 'default', spec: { image: 'nginx:alpine' } });
  mesh.change('apps');
}

async function removeStack(name: string) {
  await field(`Type ${name} to confirm`).fill(name);
  await page.getByRole('dialog').getByRole('button', { name: 'Remove stack' }).click();
  await page.getByRole('region', { name: 'Steps' }).waitFor();
  return mesh.commands.at(-1)?.command;
}

it('creates a stack without a source, shows its app, edits its settings, and deletes it at once', async () => {
  const [main, dialog] = [page.getByRole('main'), page.getByRole('dialog')];
  await page.goto(`${url}/#/stacks`);
  await button('New stack').click();
  await field('Name').fill('shop');
  await dialog.getByText('A stack with this name exists.').waitFor();
  expect(await button('Save').isDisabled()).toBe(true);
  await field('Name').fill('demo');
  await button('Save').click();
  await page.getByRole('row', { name: /^demo stopped empty .*No source/ }).waitFor();
  await link('demo').click();
  await main.getByText('No apps').waitFor();
  await link('Deploy an app').click();
  expect(await page.locator('[name=stack]').inputValue()).toBe('demo');

  addApp('demo', 'web');
  await page.goto(`${url}/#/apps/demo/web`);
  await link('Close the panel of web').click();
  await page.getByRole('region', { name: 'demo/web' }).waitFor();
  const tabs = await page.getByRole('navigation', { name: 'demo' }).getByRole('link').allTextContents();
  expect(tabs).toEqual([
    'Overview',
    'Deploys',
    'Variables',
    'Routes',
    'Logs',
    'Metrics',
    'Data',
    'Updates',
    'Settings',
  ]);
  expect(await page.getByText('Not in the source').count()).toBe(0);
  await expectAccessible('a stack without a source');

  await main.getByRole('link', { name: 'Settings' }).click();
  await button('Edit settings').click();
  await field('Description').fill('Experiments');
  await field('Default memory limit').fill('128m');
  await button('Save').click();
  await main.getByText('128 MiB').waitFor();
  expect(mesh.stack('demo')?.item).toMatchObject({ description: 'Experiments', defaultMemoryBytes: 128 * 1024 ** 2 });
  expect(await button('Compare').or(button('Promote')).or(button('Fork')).count()).toBe(0);

  await button('Remove stack').click();
  await dialog.getByLabel('Skip the bin').check();
  expect(await dialog.getByLabel('only what its source deployed').count()).toBe(0);
  await expectAccessible('the removal of a stack without a source');
  report('done', {
    kind: 'stack-remove',
    stack: 'demo',
    state: 'succeeded',
    notes: [{ detail: 'The stack still exists. It has a volume.' }],
  });
  expect(await removeStack('demo')).toEqual({ kind: 'stack.delete', stack: 'demo', volumes: false, others: 'remove' });
  await page.getByText('The stack still exists. It has a volume.').waitFor();
  report('done', { state: 'succeeded' });
});

it('deploys a Compose file into a stack that has no source', async () => {
  mesh.world.do({ kind: 'stack.put', stack: 'plain' });
  mesh.stacks.plan = async () => ({ seeds: [], apps: [], notices: [] });
  const deploy = vi.spyOn(mesh.stacks, 'deployCommand').mockClear();
  await page.goto(`${url}/#/new/compose`);
  await page.reload();
  await field('Upload a Compose file').setInputFiles(file('compose.yaml', 'services:\n  web:\n    image: nginx\n'));
  await field('Name').fill('plain');
  await button('Deploy').click();
  await page.waitForURL(/operations/);
  expect(deploy.mock.lastCall?.[0]).toBe('plain');
});

it("marks an app that a stack's source did not create, and can keep it when the stack is removed", async () => {
  addApp('shop', 'tool');
  await page.goto(`${url}/#/stacks/shop`);
  await page.getByRole('region', { name: 'shop/tool' }).getByText('Not in the source').waitFor();
  expect(await page.getByText('Not in the source').count()).toBe(1);
  for (const others of ['remove', 'keep']) {
    await page.goto(`${url}/#/stacks/shop/settings`);
    await button('Remove stack').click();
    await page.getByLabel('only what its source deployed').setChecked(others === 'keep');
    expect(await removeStack('shop')).toMatchObject({ kind: 'stack.delete', stack: 'shop', others });
  }
});

it('leads from a search for a database in the templates to the database form', async () => {
  await page.goto(`${url}/#/templates`);
  await field('Search templates').fill('redis');
  await page.getByRole('link', { name: /^Create a Redis database/ }).click();
  expect(await page.getByRole('radio', { name: 'Redis' }).isChecked()).toBe(true);
});

it('finds a template, asks for its host name and variables, and installs it after its plan', async () => {
  mesh.stacks.plan = async () => ({ seeds: [], apps: [], notices: [] });
  const deploy = vi.spyOn(mesh.stacks, 'deployCommand').mockClear();
  await page.goto(`${url}/#/templates`);
  await field('Search templates').fill('blog');
  await link('gitea').waitFor({ state: 'detached' });
  await expectAccessible('templates');
  await link('wordpress').click();
  await field('Name').fill('blog');
  await page.getByText('More options').click();
  await field('Host name of wordpress, port 80').fill('not a name');
  expect(await button('Show plan').isDisabled()).toBe(true);
  await field('Host name of wordpress, port 80').fill('blog.example.com');
  await field('WORDPRESS_VERSION').fill('6.8');
  await expectAccessible('template form');
  await button('Show plan').click();
  await button('Deploy').click();
  await page.waitForURL(/operations/);
  expect(deploy.mock.lastCall?.slice(0, 2)).toMatchObject([
    'blog',
    {
      template: { id: 'shoal/wordpress', text: expect.stringContaining('SERVICE_PASSWORD_DB') },
      compose: { routes: ['wordpress=blog.example.com:80'], set: { WORDPRESS_VERSION: '6.8' } },
    },
  ]);
});
