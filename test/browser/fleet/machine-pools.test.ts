/** @module-tag long */

import { expect, it } from 'vitest';
import { listConsoleFiles } from '../../../agent/daemon/console-files.ts';
import { poolsIn } from '../../../agent/fleet/machine-pools/core/pools.ts';
import { brokenRules, openBrowser, openPage, signIn } from '../../framework/browser.ts';
import { fillRows } from '../../framework/rows.ts';
import { serveMesh } from '../../framework/served-mesh.ts';

it("creates, edits and deletes a pool, shows its problem, and sets a host's price", async () => {
  await using served = await serveMesh({ console: await listConsoleFiles(), hosts: 1 });
  await using browser = await openBrowser();
  const { page } = await openPage(browser);
  const { platform, id } = served.mesh.host(1);
  await signIn(page, served.url, served.tokens.admin);
  const dialog = page.getByRole('dialog');
  const save = () => dialog.getByRole('button', { name: 'Save' }).click();

  await page.goto(`${served.url}/#/hosts?tab=pools`);
  await page.getByRole('button', { name: 'Add machine pool' }).click();
  const fields = {
    Name: 'burst',
    Driver: 'aws',
    Maximum: '3',
    Memory: '4g',
    Cores: '2',
  };
  for (const [label, text] of Object.entries(fields)) await dialog.getByLabel(new RegExp(`^${label}`)).fill(text);
  await fillRows(dialog, 'Settings', { Name: 'region', Value: 'eu-west-1' });
  await fillRows(dialog, 'Credentials', { Name: 'PATH', Value: '/tmp' });
  await save();
  await dialog.getByText('The variable PATH is not allowed').waitFor();
  await fillRows(dialog, 'Credentials', { Name: 'AWS_ACCESS_KEY_ID', Value: 'a' });
  await save();
  await page.getByRole('button', { name: 'Edit' }).click();
  await dialog.getByLabel('Minimum').fill('1');
  await save();
  // This mesh serves no HTTPS, so no machine could join it.
  await page.getByText('Host h1 does not serve HTTPS').waitFor();
  expect(poolsIn(platform.resources.view)).toMatchObject([
    { min: 1, max: 3, cpuMilli: 2_000, settings: { region: 'eu-west-1' } },
  ]);
  expect(await brokenRules(page, 'pools')).toEqual([]);
  await page.getByRole('button', { name: 'Delete' }).click();
  await dialog.getByRole('button', { name: 'Delete' }).click();
  await expect.poll(() => poolsIn(platform.resources.view)).toEqual([]);

  await page.goto(`${served.url}/#/hosts/${id}`);
  await page.getByRole('button', { name: 'Set price' }).click();
  await dialog.getByLabel('Price per hour').fill('0.08');
  await save();
  await expect.poll(() => platform.host(id)?.pricePerHour).toBe(0.08);
});
