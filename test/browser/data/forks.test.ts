import { expect, it } from 'vitest';
import { listConsoleFiles } from '../../../agent/daemon/console-files.ts';
import { brokenRules, openBrowser, openPage, signIn } from '../../framework/browser.ts';
import { serveMesh } from '../../framework/served-mesh.ts';
import { context } from '../../sim/stacks/deploys/stack-scenario.ts';
// It is loaded on demand, which would take real time while the virtual clock runs.
import '../../../agent/data/forks/plan-fork.ts';

it('forks a stack after showing its plan, lifts a limit, and removes the fork', async () => {
  await using served = await serveMesh({ console: await listConsoleFiles() });
  await using browser = await openBrowser();
  const { platform } = served.mesh.host(1);
  const files = {
    'compose.yaml':
      'services: { web: { image: "test:1", env_file: .env, volumes: ["data:/data"] } }\nvolumes: { data: {} }',
    '.env': 'STRIPE_KEY=sk_live_1',
  };
  await platform.run(await platform.stacks.deployCommand('shop', { compose: { files } }, context), context);
  const find = (stack: string) => platform.stacks.list().find(({ name }) => name === stack);
  await expect.poll(() => find('shop')?.status, { timeout: 30_000 }).toBe('deployed');
  const { page, errors } = await openPage(browser);
  await signIn(page, served.url, served.tokens.admin);
  const dialog = page.getByRole('dialog');
  const open = (name: string) => page.getByRole('main').getByRole('button', { name, exact: true }).click();
  const submit = () => dialog.locator('button[type=submit]').click();

  await page.goto(`${served.url}/#/stacks/shop/settings`);
  await open('Fork');
  await dialog.getByLabel('Name of the fork').fill('copy');
  expect(await brokenRules(page, 'form')).toEqual([]);
  await submit();
  await dialog.getByText('These secrets get random values: STRIPE_KEY').waitFor();
  await submit();
  await expect.poll(() => find('copy')?.status, { timeout: 30_000 }).toBe('deployed');

  await page.goto(`${served.url}/#/stacks/copy/settings`);
  await page.getByRole('heading', { name: 'Fork of shop' }).waitFor();
  expect(await brokenRules(page, 'fork')).toEqual([]);
  await open('Change limits');
  await dialog.getByLabel('No route out').uncheck();
  await submit();
  await expect.poll(() => find('copy')?.fork?.limits).toEqual(['cron', 'url']);
  await page.getByText('No route out').waitFor({ state: 'detached' });

  await open('Remove stack');
  await dialog.getByText('all its data').waitFor();
  await dialog.getByRole('textbox').fill('copy');
  await submit();
  await expect.poll(() => find('copy'), { timeout: 30_000 }).toBeUndefined();
  expect(errors).toEqual([]);
});
