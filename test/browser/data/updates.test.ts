import { expect, it } from 'vitest';
import { listConsoleFiles } from '../../../agent/daemon/console-files.ts';
import { brokenRules, openBrowser, openPage, signIn } from '../../framework/browser.ts';
import { serveMesh } from '../../framework/served-mesh.ts';
import { Publisher } from '../../sim/data/updates/update-scenario.ts';
import { context } from '../../sim/stacks/deploys/stack-scenario.ts';

const POLL = { timeout: 60_000 };

it('shows a new digest and its failed trial, changes the settings, and deploys a digest anyway', async () => {
  await using served = await serveMesh({ console: await listConsoleFiles() });
  await using browser = await openBrowser();
  const { platform } = served.mesh.host(1);
  const hub = new Publisher(served.mesh);
  hub.publish('acme/shop:1', 'v1');
  const files = {
    'compose.yaml':
      'services: { web: { image: "acme/shop:1", x-shoal: { updateCheck: [check-orders] } } }\nx-shoal: { updates: { healthyFor: 5s } }',
  };
  await platform.run(await platform.stacks.deployCommand('shop', { compose: { files } }, context), context);
  await expect.poll(() => hub.running('shop/web'), POLL).toEqual(['v1']);
  const newDigest = hub.publish('acme/shop:1', 'v2', 'fails-check');
  const resolved = () => platform.images.resolve('acme/shop:1', context);
  await expect.poll(resolved, POLL).toMatchObject({ digest: newDigest });
  const { page, errors } = await openPage(browser);
  await signIn(page, served.url, served.tokens.admin);
  const main = page.getByRole('main');
  const dialog = page.getByRole('dialog');
  const open = (name: string) => main.getByRole('button', { name, exact: true }).click();
  const submit = () => dialog.locator('button[type=submit]').click();

  await page.goto(`${served.url}/#/stacks/shop/updates`);
  await open('Check for updates');
  await submit();
  await main.getByText('Update available').waitFor();

  await open('Edit');
  await dialog.getByRole('combobox', { name: 'Automatic updates' }).selectOption('On');
  await dialog.getByLabel('Update only in a time window').check();
  await dialog.getByLabel('Sunday').check();
  expect(await brokenRules(page, 'form')).toEqual([]);
  await submit();
  await expect.poll(() => platform.updates.of('shop')?.chosen).toEqual({ isEnabled: true, window: 'sun 02:00-05:00' });
  await main.getByText('does not have the minimum age').waitFor();

  await open('Update now');
  await submit();
  await main.getByText('0 of 3 orders').first().waitFor(POLL);
  await page.goto(`${served.url}/#/stacks/shop/updates`);
  await main.getByText('Skipped').waitFor(POLL);
  expect(await brokenRules(page, 'updates')).toEqual([]);
  await open('Try again');
  await dialog.getByLabel('Deploy without a trial').check();
  await submit();
  await expect.poll(() => hub.running('shop/web'), POLL).toEqual(['v2']);
  expect(errors).toEqual([]);
});
