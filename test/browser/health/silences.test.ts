import { expect, it } from 'vitest';
import { listConsoleFiles } from '../../../agent/daemon/console-files.ts';
import { brokenRules, openBrowser, openPage, signIn } from '../../framework/browser.ts';
import { serveMesh } from '../../framework/served-mesh.ts';

it('silences the alerts of a host, and ends the silence', async () => {
  await using served = await serveMesh({ console: await listConsoleFiles() });
  await using browser = await openBrowser();
  const { page } = await openPage(browser);
  await signIn(page, served.url, served.tokens.admin);
  await page.goto(`${served.url}/#/settings?tab=notifications`);
  const dialog = page.getByRole('dialog');
  await page.getByRole('button', { name: 'Silence alerts' }).click();
  await dialog.getByLabel('Host').selectOption('h1');
  await dialog.getByLabel('Kind').fill('disk.full');
  await dialog.getByLabel('Reason').fill('A new disk is ordered');
  expect(await brokenRules(page, 'a new silence')).toEqual([]);
  await dialog.getByRole('button', { name: 'Silence alerts' }).click();
  const row = page.getByRole('row').filter({ hasText: 'host=h1 kind=disk.full' });
  await row.getByRole('button', { name: 'Delete' }).click();
  await dialog.getByRole('button', { name: 'Delete' }).click();
  await page.getByText('No silences').waitFor();
});
