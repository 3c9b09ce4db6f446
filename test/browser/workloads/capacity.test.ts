/** @module-tag long */
import { expect, it } from 'vitest';
import { listConsoleFiles } from '../../../agent/daemon/console-files.ts';
import { openBrowser, openPage, signIn } from '../../framework/browser.ts';
import { serveMesh } from '../../framework/served-mesh.ts';
import { deployOf } from '../../sim/framework/agent-scenario.ts';

it('sets and removes a priority, a CPU reservation, an idle time and an overcommit ratio', async () => {
  await using served = await serveMesh({ console: await listConsoleFiles(), hosts: 1 });
  await using browser = await openBrowser();
  const { page, errors } = await openPage(browser);
  const { platform } = served.mesh.host(1);
  await signIn(page, served.url, served.tokens.admin);
  await served.mesh.begin(1, { kind: 'stack.put', stack: 'team' });
  await served.mesh.begin(1, deployOf('web', 1));
  await expect.poll(() => platform.containers().filter(({ ready }) => ready).length).toBe(1);
  const button = (name: string) => page.getByRole('button', { name, exact: true });
  const save = async () => {
    await button('Save').click();
    await page.getByRole('dialog').waitFor({ state: 'hidden' });
  };

  for (const [priority, cores, expected] of [
    ['Batch', '0.25', ['batch', 250]],
    ['Normal', '', [undefined, 0]],
  ] as const) {
    await page.goto(`${served.url}/#/deploy?stack=team&app=web`);
    await page.getByLabel('CPU reservation').fill(cores);
    await page.getByRole('heading', { name: 'Placement' }).first().click();
    await page.getByLabel('Priority').selectOption({ label: priority });
    await button('Deploy').click();
    await page.getByRole('heading', { level: 1 }).getByText('succeeded').waitFor();
    const observed = () => [platform.containers()[0]?.priority, platform.hosts()[0]?.capacity?.promisedCpuMilli];
    await expect.poll(observed).toEqual(expected);
  }

  await page.goto(`${served.url}/#/apps/team/web?tab=configuration`);
  for (const [text, expectedMs] of [
    ['15m', 900_000],
    ['', undefined],
  ] as const) {
    await button('Edit policies').click();
    await page.getByLabel('Sleep after').fill(text);
    await save();
    expect(platform.app('team', 'web')?.item.sleepAfterMs).toBe(expectedMs);
  }

  await page.goto(`${served.url}/#/hosts?tab=clusters`);
  await button('New cluster').first().click();
  await page.getByRole('dialog').getByLabel('Name').fill('dev');
  await page.getByLabel('CPU overcommit').fill('4');
  await save();
  await expect.poll(() => platform.hosts()[0]?.capacity?.cpuOvercommit).toBe(4);
  expect(errors).toEqual([]);
});
