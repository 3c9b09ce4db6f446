import { expect, it } from 'vitest';
import { listConsoleFiles } from '../../../agent/daemon/console-files.ts';
import { brokenRules, openBrowser, openPage, signIn } from '../../framework/browser.ts';
import { serveMesh } from '../../framework/served-mesh.ts';

it('connects a zone by RFC 2136, and removes it with its records', async () => {
  await using served = await serveMesh({ hasPublicAddresses: true, console: await listConsoleFiles() });
  await using browser = await openBrowser();
  const { page } = await openPage(browser);
  await signIn(page, served.url, served.tokens.admin);
  await page.goto(`${served.url}/#/settings?tab=domains`);
  const [dialog, provider] = [page.getByRole('dialog'), served.mesh.dnsProvider];
  await page.getByRole('button', { name: 'Add DNS zone' }).click();
  await dialog.getByLabel('DNS zone', { exact: true }).fill('example.com');
  await dialog.getByLabel('Provider', { exact: true }).selectOption('rfc2136');
  await dialog.getByLabel('Primary server').fill('ns.example.com');
  await dialog.getByLabel('Key name').fill('shoal');
  await dialog.getByLabel('TSIG secret').fill(provider.secret);
  expect(await brokenRules(page, 'a new provider')).toEqual([]);
  await dialog.getByRole('button', { name: 'Save' }).click();

  const row = page.getByRole('row').filter({ hasText: 'ns.example.com' });
  await row.getByText('OK', { exact: true }).waitFor();
  await row.getByRole('button', { name: 'Edit' }).click();
  expect(await dialog.getByLabel('Primary server').inputValue()).toBe('ns.example.com');
  await page.keyboard.press('Escape');
  provider.entries.push({ name: 'a.example.com', type: 'A', value: '192.0.2.1', owner: 'memory' });
  await row.getByRole('button', { name: 'Delete' }).click();
  await dialog.getByLabel('Also delete the records').check();
  await dialog.getByRole('button', { name: 'Delete' }).click();
  await page.getByRole('region', { name: 'DNS zones' }).getByText('None yet').waitFor();
  expect(provider.entries).toEqual([]);
});
