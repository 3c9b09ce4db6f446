/** @module-tag long */
import { expect, it } from 'vitest';
import { listConsoleFiles } from '../../../agent/daemon/console-files.ts';
import { brokenRules, openBrowser, openPage, signIn } from '../../framework/browser.ts';
import { serveMesh } from '../../framework/served-mesh.ts';
import { deployOf } from '../../sim/framework/agent-scenario.ts';

it('sets the weekly window, and starts a rolling reboot after it has shown the outages', async () => {
  await using served = await serveMesh({ console: await listConsoleFiles(), hosts: 2 });
  await using browser = await openBrowser();
  const { page, errors } = await openPage(browser);
  const { platform } = served.mesh.host(1);
  await signIn(page, served.url, served.tokens.admin);
  await served.mesh.begin(1, { kind: 'stack.put', stack: 'team' });
  await served.mesh.begin(1, deployOf('db', 1, { volumes: [{ name: 'data', target: '/data' }] }));
  await expect.poll(() => platform.containers().filter(({ ready }) => ready).length).toBe(1);
  const dialog = page.getByRole('dialog');

  await page.goto(`${served.url}/#/hosts?tab=reboots`);
  await page.getByRole('button', { name: 'Set up' }).click();
  await dialog.getByLabel('Day').selectOption('sun');
  await dialog.getByLabel('Time (HH:MM)').fill('03:00');
  await dialog.getByLabel('Time zone').fill('Europe/Berlin');
  await dialog.getByRole('button', { name: 'Save' }).click();
  await page.getByText('Europe/Berlin', { exact: true }).waitFor();
  expect(await brokenRules(page, 'reboots')).toEqual([]);

  await page.getByRole('button', { name: 'Reboot hosts' }).click();
  await dialog.getByRole('button', { name: 'Review the plan' }).click();
  await dialog.getByText('team/db: Down until the host is back').waitFor();
  await dialog.getByRole('button', { name: 'Reboot hosts' }).click();
  await page.getByText('waiting for the host to return with a new boot ID').first().waitFor();
  expect(errors).toEqual([]);
});
