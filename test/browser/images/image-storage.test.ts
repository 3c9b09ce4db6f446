import { expect, it } from 'vitest';
import { listConsoleFiles } from '../../../agent/daemon/console-files.ts';
import { brokenRules, openBrowser, openPage, signIn } from '../../framework/browser.ts';
import { serveMesh } from '../../framework/served-mesh.ts';
import { pushing, testImage } from '../../sim/images/registry/image-scenario.ts';

it('sets and turns off the bucket, and replicates a repository', async () => {
  await using served = await serveMesh({ console: await listConsoleFiles() });
  await using browser = await openBrowser();
  const { page } = await openPage(browser);
  await pushing(served.mesh.host(1), testImage('web', 1_000), 'shop/web', '1');
  await signIn(page, served.url, served.tokens.admin);
  const [main, dialog] = [page.getByRole('main'), page.getByRole('dialog')];
  const press = (name: string, within = main) => within.getByRole('button', { name, exact: true }).click();
  const fill = (label: string, text: string) => dialog.getByLabel(label, { exact: true }).fill(text);

  await page.goto(`${served.url}/#/images?tab=upkeep`);
  await press('Set up');
  await fill('Endpoint', 'https://s3.test');
  await fill('Bucket', 'images');
  await fill('Access key ID', 'id');
  await fill('Secret key', 'wrong');
  await press('Save', dialog);
  await dialog.getByText(/The bucket cannot be used/).waitFor();
  await fill('Secret key', 'secret');
  await press('Save', dialog);
  await main.getByText(/^0 blobs/).waitFor();
  await expect.poll(() => served.mesh.upstream.s3.objects.size).toBe(3);
  expect(await brokenRules(page, 'the bucket')).toEqual([]);
  await press('Delete');
  await press('Delete', dialog);
  await main.getByRole('button', { name: 'Set up' }).waitFor();

  await page.goto(`${served.url}/#/images/shop%2Fweb`);
  served.mesh.upstream.refusedTags.add('1');
  await press('Set target');
  await fill('Target', 'target.test/copy');
  await press('Save', dialog);
  await main.getByText(/HTTP 400/).waitFor();
  served.mesh.upstream.refusedTags.clear();
  await main.getByText('Synced').waitFor();
  expect(await brokenRules(page, 'the replication')).toEqual([]);
  await press('Stop');
  await press('Stop', dialog);
  await main.getByText(/is not copied/).waitFor();
});
