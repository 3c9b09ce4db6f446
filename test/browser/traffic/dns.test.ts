import { expect, it } from 'vitest';
import { listConsoleFiles } from '../../../agent/daemon/console-files.ts';
import { brokenRules, openBrowser, openPage, signIn } from '../../framework/browser.ts';
import { serveMesh } from '../../framework/served-mesh.ts';
import { context } from '../../sim/stacks/deploys/stack-scenario.ts';

it('adds a domain with its DNS record and a policy, and serves, checks, changes and removes a DNS zone', async () => {
  await using served = await serveMesh({ console: await listConsoleFiles(), hosts: 3, hasPublicAddresses: true });
  await using browser = await openBrowser();
  const { page, errors } = await openPage(browser);
  await signIn(page, served.url, served.tokens.admin);
  const [panel, dialog] = [page.getByRole('region', { name: 'DNS zones' }), page.getByRole('dialog')];
  const click = (within: typeof panel, name: string) => within.getByRole('button', { name, exact: true }).click();
  const zone = () => served.mesh.host(1).platform.dnsZones.list()[0] ?? expect.unreachable();

  const { platform } = served.mesh.host(1);
  served.mesh.prober.listening = { ports: [9090, 8080], loopbackPorts: [] };
  const files = { 'compose.yaml': 'services: { web: { image: "test:1" } }' };
  await platform.run(await platform.stacks.deployCommand('shop', { compose: { files } }, context), context);
  await expect.poll(() => platform.stacks.list()[0]?.status, { timeout: 30_000 }).toBe('deployed');
  await page.goto(`${served.url}/#/stacks/shop/domains`);
  await click(page.getByRole('region', { name: 'Routes' }), 'Add route');
  await dialog.getByLabel('Domain').fill('shop.example.com');
  await dialog.getByText('Detected: 9090, 8080').waitFor();
  await click(dialog, 'Add route');
  await dialog.getByRole('row', { name: /A shop\.example\.com.* 203\.0\.113\.1/ }).waitFor();
  expect(await brokenRules(page, 'the records of a domain')).toEqual([]);
  await click(dialog, 'Close');
  served.mesh.dnsClient.records = [{ name: 'shop.example.com', type: 'A', value: '203.0.113.1' }];
  const addRule = async (rule: string, fields: Readonly<Record<string, string>>) => {
    await page.getByRole('button', { name: 'Add policy' }).click();
    await page.getByRole('menuitem', { name: rule }).click();
    for (const [label, text] of Object.entries(fields)) await dialog.getByLabel(label, { exact: true }).fill(text);
    await click(dialog, 'Add policy');
    await page.getByRole('button', { name: new RegExp(`/admin.*${rule}`) }).waitFor();
  };
  await addRule('Basic authentication', { Path: '/admin', 'User name': 'ann', Password: 'a long password' });
  await addRule('Rate limit', { Path: '/Admin/', Requests: '10' });
  const policies = [{ path: '/admin', basicAuth: [{ name: 'ann' }], rateLimit: { requests: 10 } }];
  expect(platform.ingress.routes({})).toMatchObject([{ app: 'web', targetPort: 8080, options: { policies } }]);
  await page.getByText('DNS ready').waitFor();
  expect(await brokenRules(page, 'the domains')).toEqual([]);

  await page.getByRole('button', { name: /^Get certificates/ }).click();
  await dialog.getByLabel('Email address').waitFor();

  served.mesh.dnsClient.records = [];
  await page.goto(`${served.url}/#/settings?tab=domains`);
  const details = page.getByRole('region', { name: 'apps.example.com' });
  await click(panel, 'Add DNS zone');
  await dialog.getByLabel('DNS zone', { exact: true }).fill('apps.example.com');
  await click(dialog, 'Save');
  await details.getByRole('row', { name: /ns3\.apps\.example\.com\. A 203\.0\.113\.3/ }).waitFor();
  await details.getByText('is not delegated to the mesh').waitFor();
  expect(await brokenRules(page, 'the records')).toEqual([]);
  served.mesh.dnsClient.records = zone().records;
  await click(panel, 'Check');
  await click(dialog, 'Check now');
  await details.getByText('OK', { exact: true }).waitFor();
  await page.getByRole('region', { name: 'Ingress setting' }).getByText('apps.example.com', { exact: true }).waitFor();

  await click(panel, 'Edit');
  for (const host of ['h1', 'h3']) await dialog.getByLabel(host, { exact: true }).check();
  await click(dialog, 'Save');
  await details.getByText('NS ns2.apps.example.com." at a.registrar.test is out of date').waitFor();

  await click(panel, 'Delete');
  await click(dialog, 'Delete');
  await panel.getByText('None yet').waitFor();
  expect(errors).toEqual([]);
});
