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
  // Rare fields are folded away, and their errors are in the user's units.
  const idle = dialog.getByLabel('Delete an unneeded machine after');
  expect(await idle.isVisible()).toBe(false);
  await dialog.getByText('More options').click();
  await idle.fill('2d');
  await dialog.getByText('1 day').waitFor();
  await idle.fill('20m');
  expect(await dialog.getByRole('option', { name: /^(ms|B)$/ }).count()).toBe(0);
  expect(await brokenRules(page, 'a new pool')).toEqual([]);
  await fillRows(dialog, 'Settings', { Name: 'region', Value: 'eu-west-1' });
  await fillRows(dialog, 'Credentials', { Name: 'PATH', Value: '/tmp' });
  await save();
  await dialog.getByText('The variable PATH is not allowed').waitFor();
  await fillRows(dialog, 'Credentials', { Name: 'AWS_ACCESS_KEY_ID', Value: 'a' });
  await save();
  await page.getByRole('button', { name: 'Edit' }).click();
  // A rare field that is in use is no longer folded away.
  await idle.waitFor();
  expect(await dialog.getByLabel('Time for a new machine to join').isVisible()).toBe(false);
  await dialog.getByLabel('Driver').fill('hcloud');
  await save();
  await dialog.getByText('Enter it again, because you have changed “Driver”.').waitFor();
  await dialog.getByLabel('Driver').fill('aws');
  await dialog.getByLabel('Minimum').fill('1');
  await save();
  await page.getByText('20 minutes').waitFor();
  await page.getByText('4 GiB').first().waitFor();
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
