import { expect, it } from 'vitest';
import { readConsoleFiles } from '../../../agent/daemon/console-files.ts';
import { brokenRules, openBrowser, openPage, signIn } from '../../framework/browser.ts';
import { fillRows } from '../../framework/rows.ts';
import { serveMesh } from '../../framework/served-mesh.ts';

it('adds an SFTP target after both confirmations, sets the schedule and backs up', async () => {
  await using served = await serveMesh({ console: await readConsoleFiles() });
  await using browser = await openBrowser();
  const { page, errors } = await openPage(browser);
  await signIn(page, served.url, served.tokens.admin);
  const dialog = page.getByRole('dialog');
  const button = (name: string) => page.getByRole('main').getByRole('button', { name, exact: true });
  const action = (name: string) => dialog.getByRole('button', { name, exact: true });
  const shows = (text: string) => page.getByText(text).first().waitFor();
  served.mesh.host(1).restic.hostPaths.set('/srv', new Map([['file', 'text']]));

  await page.goto(`${served.url}/#/settings?tab=backups`);
  await button('Add target').click();
  await dialog.getByLabel('Name', { exact: true }).fill('nas');
  await fillRows(dialog, 'Address', { Type: 'sftp', User: 'ann', Server: 'nas', Path: '/backups' });
  await dialog.getByLabel('Private SSH key').fill('a key');
  await action('Read the host key').click();
  await dialog.getByLabel(/fingerprint: SHA256:/).waitFor();
  await action('Generate a passphrase').click();
  await dialog.getByLabel('I have stored').check();
  expect(await action('Save').isDisabled()).toBe(true);
  await dialog.getByLabel(/fingerprint: SHA256:/).check();
  expect(await brokenRules(page, 'the target dialog')).toEqual([]);
  await action('Save').click();

  await page.getByRole('region', { name: 'Backup schedule' }).getByRole('button', { name: 'Set up' }).click();
  await fillRows(dialog, 'Host paths', { Host: 'h1', 'Path on the host': '/srv' });
  await action('Save').click();
  await shows('Next backup');
  await button('Back up now').click();
  await action('Back up now').click();
  await page.getByRole('link', { name: 'nas' }).click();
  await shows('complete');
  expect(await brokenRules(page, 'the backups tab')).toEqual([]);
  await button('Details').click();
  await dialog.getByRole('cell', { name: '/srv' }).waitFor();
  expect(errors).toEqual([]);
});
