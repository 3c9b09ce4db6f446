import { TOTP } from 'otpauth';
import type { Page } from 'playwright-core';
import ssh2 from 'ssh2';
import { afterAll, afterEach, beforeAll, expect, it } from 'vitest';
import { createApi } from '../../../agent/daemon/api.ts';
import { listConsoleFiles } from '../../../agent/daemon/console-files.ts';
import { silentLog } from '../../../agent/foundation/lib/log.ts';
import { routeRecords } from '../../../agent/traffic/ingress/records.ts';
import type { RouteRecord } from '../../../protocol/schemas/traffic/route.ts';
import { brokenRules, chooseInUserMenu, editorText, openBrowser, openPage, openTab } from '../../framework/browser.ts';
import { MemoryMesh } from '../../framework/memory-mesh.ts';
import { publicImagesOf } from '../../framework/model-world.ts';
import { startOidcProvider } from '../../framework/oidc-provider.ts';
import { deployOf } from '../../sim/framework/agent-scenario.ts';

const ANN = 'ann@example.com';
const cleanup = new AsyncDisposableStack();
let mesh: MemoryMesh;
let url: string;
let issuer: string;
let page: Page;
let errors: string[];
/** The user who is signed in at the provider. */
let account = { sub: 'one', email: ANN, email_verified: true };

const click = (name: string) => page.getByRole('button', { name, exact: true }).click();
const visit = (name: string) => page.getByRole('link', { name, exact: true }).click();
const checkRules = async (where: string) => expect(await brokenRules(page, where)).toEqual([]);

async function submit(fields: Record<string, string>, button: string): Promise<void> {
  for (const [label, value] of Object.entries(fields)) await page.getByLabel(label, { exact: true }).fill(value);
  await checkRules(button);
  await click(button);
}

beforeAll(async () => {
  mesh = await MemoryMesh.start({ hosts: 1 });
  cleanup.defer(() => mesh.stop());
  const ticks = setInterval(() => void mesh.clock.advance(20), 20);
  cleanup.defer(() => clearInterval(ticks));
  const api = await createApi({ platform: mesh.host(1).platform, log: silentLog, console: await listConsoleFiles() });
  cleanup.defer(() => api.close());
  url = await api.listen({ port: 0, host: '127.0.0.1' });
  ({ issuer } = cleanup.use(await startOidcProvider(`${url}/`, () => account)));
  ({ page, errors } = await openPage(cleanup.use(await openBrowser())));
});

// A timeout names only what the test waited for. What the page shows instead tells which step of a sign-in has failed.
afterEach(async ({ task }) => {
  if (task.result?.state === 'fail')
    process.stderr.write(`${page.url()}\n${await page.locator('body').innerText()}\n${errors}\n`);
});

afterAll(() => cleanup.disposeAsync());

it('creates an account from a link, changes its password, and signs in with it', async () => {
  const { token, secretHash } = mesh.host(1).platform.users.newSecret();
  await mesh.begin(1, { kind: 'invitation.create', role: 'admin', secretHash });
  const twice = (password: string) => ({ 'New password': password, 'Repeat the password': password });
  await page.goto(`${url}/#/invite/${token}`);
  await submit({ 'User name or e-mail': ANN, ...twice('first password') }, 'Create your account');
  await chooseInUserMenu(page, 'Account');
  await click('Change password');
  await submit({ 'Current password': 'first password', ...twice('second password') }, 'Save');
  await chooseInUserMenu(page, 'Sign out');
  await submit({ 'User name or e-mail': ANN, Password: 'first password' }, 'Sign in');
  await page.getByText('The user name or password is incorrect').waitFor();
  await submit({ Password: 'second password' }, 'Sign in');
  await page.getByRole('heading', { name: ANN }).waitFor();
});

it('adds and revokes an SSH key', async () => {
  await click('Add SSH key');
  await submit({ 'Public key': ssh2.utils.generateKeyPairSync('ed25519', { comment: 'desktop' }).public }, 'Save');
  await page
    .getByRole('row', { name: /desktop.*SHA256:/ })
    .getByRole('button')
    .click();
  await page.getByRole('dialog').getByRole('button', { name: 'Revoke' }).click();
  await page.getByText('No SSH keys').waitFor();
});

it('shows a new token and a new invitation once', async () => {
  await click('Create a personal token');
  await submit({ Name: 'laptop' }, 'Create');
  await page.getByText(/^shoal_/).waitFor();
  await click('Close');
  await page.getByRole('cell', { name: 'laptop' }).waitFor();
  await checkRules('account');
  await openTab(page, 'People', 'Users');
  await click('Invite a user');
  await submit({ 'User name or e-mail': 'bob' }, 'Create link');
  await page.getByText(`${url}/#/invite/`).waitFor();
  await click('Close');
});

it('accepts an invitation to a team, revokes a grant, and stops the app that uses it', async () => {
  const team = 'lab';
  const actor = { id: 'robot:lab/ci', role: 'member', teams: [{ team, role: 'admin' }] } as const;
  await mesh.begin(1, { kind: 'team.put', team });
  await mesh.begin(1, { kind: 'membership.put', team, user: ANN, role: 'guest' }, { actor });
  await openTab(page, 'People', 'Teams');
  await click('Accept');
  await page.getByRole('dialog').getByRole('button', { name: 'Accept' }).click();
  await visit(team);
  await page.getByRole('cell', { name: ANN, exact: true }).waitFor();
  await click('Add grant');
  await submit({ 'Read-only host paths': '/srv/models' }, 'Save');
  await page.getByText('path:/srv/models').waitFor();
  const spec = { image: 'test:1', binds: ['/srv/models:/models:ro'] };
  await mesh.begin(
    1,
    { kind: 'app.deploy', stack: team, app: 'web', cluster: 'default', spec, ...publicImagesOf(spec) },
    { actor },
  );
  await click('Add grant');
  await submit({ 'Read-only host paths': '' }, 'Save');
  await page.getByRole('dialog').getByText('lab/web').waitFor();
  await click('Stop them');
  await expect.poll(() => mesh.host(1).platform.app(team, 'web')?.item.deployments, { timeout: 30_000 }).toEqual([]);
});

it('defines a build of a private repository, follows its log, and finds it again from its image', async () => {
  const gitUrl = 'https://forge.test/web.git';
  const repository = mesh.git.repository(gitUrl);
  repository.commit({ Dockerfile: 'FROM scratch' }, { subject: 'Add a cart' });
  repository.accepts = (login) => JSON.stringify(login ?? '').includes('forge-token');
  const finish = Promise.withResolvers<void>();
  mesh.buildSteps = async ({ onLog, noCache }) => {
    if (noCache) onLog('<b>compiling</b>\n');
    await finish.promise;
    onLog('linked\n');
  };
  await openTab(page, 'Images', 'Builds');
  await visit('New build definition');
  await page.getByLabel('Login').selectOption('token');
  await page.getByRole('heading', { name: 'Limits' }).click();
  await submit(
    {
      Stack: 'shop',
      Name: 'web',
      'Git URL': gitUrl,
      'Access token': 'forge-token',
      'Build memory': '64m',
      Branch: '-x',
    },
    'Save',
  );
  await page.getByText('must be a branch or tag name').waitFor();
  await page.getByLabel('Branch').and(page.locator('[aria-invalid=true]')).fill('main');
  await click('Save');
  await click('Build now');
  await page.getByLabel('Run every step again').check();
  await click('Build');
  await page.getByRole('log').getByText('<b>compiling</b>').waitFor();
  finish.resolve();
  await page.getByRole('log').getByText('linked').waitFor();
  await checkRules('build');
  await page.getByRole('link', { name: /^shop\/web:main-\w{7}-1$/ }).click();
  await visit('shop/web #1');
  await page.getByText('Add a cart').waitFor();
  await visit('Deploy as a new app');
  expect(await page.locator('input[name=image]').inputValue()).toMatch(/^shop\/web:main-/);
});

it('shows the Dockerfile that it generates for a repository, and builds the edited text', async () => {
  const gitUrl = 'https://forge.test/api.git';
  mesh.git.repository(gitUrl).commit({ 'package.json': '{}' });
  mesh.buildSteps = async ({ onLog, recipe }) => onLog(`${JSON.stringify(recipe)}\n`);
  await openTab(page, 'Images', 'Builds');
  await visit('New build definition');
  await page.getByRole('heading', { name: 'Limits' }).click();
  await submit({ Stack: 'shop', Name: 'api', 'Git URL': gitUrl, 'Build memory': '64m' }, 'Show generated Dockerfile');
  await page.getByText('no command that starts the app').waitFor();
  await click('Detect');
  await submit({ 'Start script': 'node api.js' }, 'Show generated Dockerfile');
  const editor = page.getByLabel('Dockerfile', { exact: true });
  await editor.fill((await editorText(editor)).replace('api.js', 'edited.js'));
  await checkRules('Dockerfile editor');
  await click('Save');
  await click('Build now');
  await click('Build');
  await page
    .getByRole('log')
    .getByText(/FROM node.*edited\.js/)
    .waitFor();
});

it('identifies a user of the provider by subject, and never by e-mail address', async () => {
  await openTab(page, 'People', 'Users');
  await click('Set up');
  await submit(
    {
      'Issuer URL': issuer,
      'Client ID': 'shoal',
      'Client secret': 'client-secret',
      'Allowed e-mail domains': 'example.com',
    },
    'Save',
  );
  await page.getByText(issuer).waitFor();
  await checkRules('users');
  await chooseInUserMenu(page, 'Account');
  for (const email of [ANN, 'renamed@example.com']) {
    account = { ...account, email };
    await chooseInUserMenu(page, 'Sign out');
    await click('Use single sign-on');
    await page.getByRole('heading', { name: `${ANN}-` }).waitFor();
  }
  expect(
    mesh
      .host(1)
      .platform.users.list()
      .map(({ role }) => role),
  ).toEqual(['admin', 'member']);
});

it("signs in to a team's route after single sign-on or a password, refuses an outsider, and ends a redirect loop", async () => {
  const [stack, app, host] = ['team', 'wiki', 'wiki.example.com'];
  await mesh.begin(1, deployOf(app, 1));
  const options = { policies: [{ teamOnly: true }] };
  const { body } = await mesh.begin(1, { kind: 'route.put', stack, app, host, targetPort: 80, options });
  const query = new URLSearchParams({ host, nonce: 'a'.repeat(32), path: '/a?b=c&d' });
  const link = `${url}/#/route-sign-in/${stack}/${app}/${(body as RouteRecord).id}?${query}`;
  // Like a proxy whose cookie the browser blocks, the site sends every visitor back.
  const visits: URL[] = [];
  await page.route(`https://${host}/**`, (request) => {
    visits.push(new URL(request.request().url()));
    return request.fulfill({ contentType: 'text/html', body: `<script>location.replace('${link}')</script>` });
  });
  await chooseInUserMenu(page, 'Sign out');
  await page.goto(link);
  await page.getByRole('heading', { name: `continue to ${host}` }).waitFor();
  await click('Use single sign-on');
  await page.getByRole('heading', { name: `No access to ${host}` }).waitFor();
  await submit({}, 'Sign in as someone else');
  expect(visits).toEqual([]);
  await submit({ 'User name or e-mail': ANN, Password: 'second password' }, 'Sign in');
  await page.getByText('Allow cookies').waitFor();
  expect(visits.map(({ searchParams }) => searchParams.get('path'))).toEqual(Array(3).fill('/a?b=c&d'));

  await page.goto(link.replace(host, 'evil.example.com'));
  await page.getByText('evil.example.com does not use team sign-in').waitFor();
  await visit('Open the console');
});

it("keeps a user's password when a policy is edited", async () => {
  const stored = () =>
    mesh.host(1).services.catalog.list(routeRecords.prefix())[0]?.value.options?.policies?.[0]?.basicAuth;
  await page.goto(`${url}/#/network`);
  await visit('Details');
  const edit = async () => {
    await click('Actions for Whole route');
    await page.getByRole('menuitem', { name: 'Edit' }).click();
  };
  await edit();
  await page.getByRole('checkbox', { name: 'Basic authentication' }).check();
  await submit({ 'User name': 'ann', Password: 'secret' }, 'Save');
  await page.getByRole('listitem', { name: 'Whole route' }).getByText('ann').waitFor();
  const [ann] = stored() ?? [];
  expect(ann).toEqual({ name: 'ann', passwordHash: expect.stringMatching(/^\$2b\$/) });
  await edit();
  await page.getByRole('checkbox', { name: 'Compression' }).check();
  await click('Save');
  await page.getByRole('listitem', { name: 'Whole route' }).getByText('gzip').waitFor();
  expect(stored()).toEqual([ann]);
});

it('refuses an unverified address, and a callback that this tab did not start', async () => {
  account = { ...account, email_verified: false };
  await chooseInUserMenu(page, 'Sign out');
  await click('Use single sign-on');
  await page.getByText('no verified e-mail address').waitFor();
  await page.goto(`${url}/?code=stolen&state=other`);
  await page.getByText('This sign-in has expired').waitFor();
  expect(errors).toEqual([]);
});

it('sets up a second factor, signs in with it, and must set up another once it is required', async () => {
  const signIn = () => submit({ 'User name or e-mail': ANN, Password: 'second password' }, 'Sign in');
  const setUp = async () => {
    await page.getByRole('img', { name: 'QR code' }).waitFor();
    const secret = await page.getByText(/^[A-Z2-7]{32}$/).innerText();
    const code = new TOTP({ secret }).generate({ timestamp: mesh.clock.nowMs() });
    await submit({ 'Current password': 'second password', Code: code }, 'Turn on');
    return (await page.getByText(/^(\w{5}-){3}/).innerText()).split('\n');
  };
  await signIn();
  await chooseInUserMenu(page, 'Account');
  await click('Set up a second factor');
  const [recoveryCode = ''] = await setUp();
  await click('Close');
  await chooseInUserMenu(page, 'Sign out');
  await signIn();
  await submit({ Code: 'wrong' }, 'Sign in');
  await page.getByText('The code is incorrect').waitFor();
  await submit({ Code: recoveryCode }, 'Sign in');
  await page.getByText('Recovery codes left: 9').waitFor();
  await page.getByRole('row', { name: /this session.*127.0.0.1/ }).waitFor();
  await checkRules('account');
  await openTab(page, 'People', 'Users');
  await page.getByRole('region', { name: 'Sign-in policy' }).getByRole('button', { name: 'Edit' }).click();
  await page.getByLabel('Require a second factor').check();
  await submit({ 'Time limit of a single sign-on': '12h' }, 'Save');
  await click('Reset 2FA');
  await page.getByRole('dialog').getByRole('button', { name: 'Reset 2FA' }).click();
  await signIn();
  await setUp();
  await click('I have saved them');
  await page.getByRole('cell', { name: 'Password and code' }).waitFor();
  expect(errors).toEqual([]);
});
