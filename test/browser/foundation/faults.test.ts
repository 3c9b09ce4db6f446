/** @module-tag long */
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { openApiProxy } from '../../framework/api-proxy.ts';
import { openBrowser, openPage, signIn } from '../../framework/browser.ts';
import { deployed } from '../../framework/deploys.ts';
import { RealCluster } from '../../framework/real-cluster.ts';

/** Tests what the console shows, without a reload, while real hosts, links and agents fail. The tests depend on each other. */

let cluster: RealCluster;
let browser: Browser;
let page: Page;
let errors: string[];
let proxy: Awaited<ReturnType<typeof openApiProxy>>;

beforeAll(async () => {
  cluster = await RealCluster.up({ purpose: 'f', hosts: 3, memory: '1g', cpu: '4' });
  proxy = await openApiProxy(cluster.host(1));
  browser = await openBrowser();
  ({ page, errors } = await openPage(browser));
  await cluster.host(1).api('PATCH', '/v1/stacks/shop', { body: {} });
  await deployed(cluster.host(1), 'shop/web', { replicas: 3 });
  await signIn(page, proxy.url, await cluster.host(1).token());
});

afterAll(async () => {
  await browser?.close();
  proxy?.close();
  await cluster?.down();
});

const isLive = () => page.getByText('live', { exact: true }).waitFor();
const row = (text: string) => page.getByRole('row').filter({ hasText: text });

it('shows a banner and keeps its data while the serving agent is down, then reconnects', async () => {
  await page.goto(`${proxy.url}/#/apps`);
  await row('shop/web').getByText('healthy').waitFor();
  await cluster.script('kill', 'h1', 'agent');
  await page.getByText('reconnecting').waitFor();
  await page.getByText('h1 is not responding.').waitFor();
  await page.locator('.banner a[href^="https://"][href$=":7443/#/apps"]').first().waitFor();
  await row('shop/web').waitFor();
  await page.getByText(/stale for/).waitFor();
  await cluster.script('start', 'h1', 'agent');
  await isLive();
  await page.getByText('h1 is not responding.').waitFor({ state: 'hidden' });
  await row('shop/web').getByText('healthy').waitFor();
});

it('shows a banner while the serving member is isolated, and removes it afterwards', async () => {
  await cluster.script('cut', 'h1');
  await page.getByText('This member appears to be isolated').waitFor();
  await cluster.script('heal', 'h1');
  await page.getByText('3 of 3 members').waitFor();
  await page.getByText('This member appears to be isolated').waitFor({ state: 'hidden' });
});

it('shows a powered-off host as down, its container being replaced, and the host coming back', async () => {
  await page.goto(`${proxy.url}/#/hosts`);
  await row('h3').getByText('healthy').waitFor();
  await cluster.script('off', 'h3');
  await row('h3').getByText('down', { exact: true }).waitFor();
  await page.getByText('2 of 3 members').first().waitFor();
  await page.goto(`${proxy.url}/#/topology`);
  await page.getByRole('region', { name: 'shop/web' }).getByText('healthy 3/3').waitFor();
  await cluster.script('on', 'h3');
  await page.goto(`${proxy.url}/#/hosts`);
  await row('h3').getByText('healthy').waitFor();
});

it('catches up on missed changes after the tab was frozen', async () => {
  await page.goto(`${proxy.url}/#/apps`);
  const devtools = await page.context().newCDPSession(page);
  await devtools.send('Page.setWebLifecycleState', { state: 'frozen' });
  await deployed(cluster.host(2), 'shop/late', { replicas: 1 });
  await devtools.send('Page.setWebLifecycleState', { state: 'active' });
  await row('shop/late').getByText('healthy').waitFor();
});

it('has no script errors or Content-Security-Policy violations', () => expect(errors).toEqual([]));
