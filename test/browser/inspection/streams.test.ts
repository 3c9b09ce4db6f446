import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import type { Container } from '../../../protocol/schemas/foundation/host.ts';
import type { LogForward } from '../../../protocol/schemas/inspection/log-forward.ts';
import { openApiProxy } from '../../framework/api-proxy.ts';
import { openBrowser, openPage, signIn } from '../../framework/browser.ts';
import { containersOf, deployed } from '../../framework/deploys.ts';
import { RealCluster } from '../../framework/real-cluster.ts';

/** Tests logs, shells and metrics in the console, on two real hosts. h1 serves the page, and the shells run on h2. */

const MiB = 1024 ** 2;
const sh = (script: string) => ({ entrypoint: ['sh', '-c'], command: [script], memoryBytes: 32 * MiB });
const talk = 'i=0; while true; do echo "{\\"line\\":$i}"; echo "error $i <b>" >&2; i=$((i+1)); sleep 0.2; done';
const loud = 'while true; do yes | head -n 30000; sleep 0.5; done';

let cluster: RealCluster;
let browser: Browser;
let page: Page;
let errors: string[];
let proxies: readonly Awaited<ReturnType<typeof openApiProxy>>[] = [];
let onSecond: Container;

const url = (host: number): string => proxies[host - 1]?.url ?? '';

beforeAll(async () => {
  cluster = await RealCluster.up({ purpose: 'v', hosts: 2, memory: '2g', cpu: '4' });
  const first = cluster.host(1);
  await first.api('PATCH', '/v1/stacks/team', { body: {} });
  await deployed(first, 'team/talk', { replicas: 2, spec: sh(talk) });
  const found = (await containersOf(first, 'team/talk')).find(({ hostName }) => hostName === 'h2');
  if (found === undefined) throw new Error('no container runs on h2');
  onSecond = found;
  proxies = [await openApiProxy(first), await openApiProxy(cluster.host(2))];
  browser = await openBrowser();
  ({ page, errors } = await openPage(browser));
  await signIn(page, url(1), await first.token());
});

afterAll(async () => {
  await browser?.close();
  for (const proxy of proxies) proxy.close();
  await cluster?.down();
});

const rows = (): ReturnType<Page['locator']> => page.locator('.log-row:not(.note-row)');
const texts = (): Promise<string[]> => page.locator('.log-text').allTextContents();
const screenText = (on: Page): Promise<string> => on.locator('.xterm-rows').innerText();

it("merges and follows an app's logs from both hosts, as plain text", async () => {
  await page.goto(`${url(1)}/#/apps/team/talk`);
  await page.getByRole('link', { name: 'Logs' }).click();
  await rows().filter({ hasText: 'h1' }).first().waitFor();
  await rows().filter({ hasText: 'h2' }).first().waitFor();
  await page.locator('.log-text').getByText('<b>').first().waitFor();
  const [last] = (await texts()).slice(-1);
  await expect.poll(async () => (await texts()).at(-1) !== last).toBe(true);
  await page.getByText('following').waitFor();
});

it('filters logs on the hosts, and keeps the filter in the URL', async () => {
  await page.getByRole('searchbox', { name: 'Filter lines' }).fill('error');
  await expect
    .poll(async () => (await texts()).every((text) => text.startsWith('error')) && (await texts()).length)
    .toBeGreaterThan(1);
  await expect.poll(() => page.url()).toContain('q=error');
  await page.reload();
  await expect
    .poll(async () => (await texts()).every((text) => text.startsWith('error')) && (await texts()).length)
    .toBeGreaterThan(1);
  await page.goto(`${url(1)}/#/apps/team/talk/logs`);
  await rows().filter({ hasText: '{"line"' }).first().waitFor();
});

it('pauses following when the user scrolls up, counts new lines, and resumes on click', async () => {
  await expect.poll(() => page.evaluate('document.querySelector(".log")?.scrollTop ?? 0')).toBeGreaterThan(300);
  await page.locator('.log').hover();
  await page.mouse.wheel(0, -300);
  await page.getByRole('button', { name: 'new lines' }).waitFor();
  const before = await page.locator('.log').evaluate('document.querySelector(".log").scrollTop');
  await page.getByRole('button', { name: /[1-9]\d+ new lines/ }).waitFor();
  expect(await page.locator('.log').evaluate('document.querySelector(".log").scrollTop')).toBe(before);
  await page.getByRole('button', { name: 'new lines' }).click();
  await page.getByText('following').waitFor();
});

it('pretty-prints a JSON line when it is expanded', async () => {
  await page.locator('.log').hover();
  await page.mouse.wheel(0, -200);
  await rows().filter({ hasText: '{"line"' }).first().getByRole('button').click();
  await page
    .locator('.log-details pre')
    .filter({ hasText: /^\{\n {2}"line": \d+\n\}$/ })
    .waitFor();
});

it('downloads the log as a file', async () => {
  const [download] = await Promise.all([
    page.waitForEvent('download'),
    page.getByRole('button', { name: 'Download' }).click(),
  ]);
  expect(download.suggestedFilename()).toBe('team-talk.log');
});

/**
 * On a busy machine the container may write more slowly than the tab renders. This script holds back the first 5 MB of the log,
 * sending heartbeats meanwhile, and then delivers it at once. A fake clock does not work: under load its timers fire 30 s late.
 */
const LOG_IN_A_BURST = `{
  const plainFetch = fetch;
  window.fetch = async (...request) => {
    const response = await plainFetch(...request);
    if (!response.url.includes('/logs?')) return response;
    const held = [];
    let bytes = 0;
    const transform = (chunk, out) => {
      held.push(chunk);
      bytes += chunk.length;
      if (bytes < 5e6) out.enqueue(new TextEncoder().encode(':\\n\\n'));
      else for (const one of held.splice(0)) out.enqueue(one);
    };
    window.fetch = plainFetch;
    return new Response(response.body.pipeThrough(new TransformStream({ transform })), response);
  };
}`;

it('reports skipped lines and stays responsive when a container floods its log', { tags: 'long' }, async () => {
  const first = cluster.host(1);
  await deployed(first, 'team/loud', { spec: sh(loud) });
  const { page: tab } = await openPage(browser);
  onTestFinished(async () => {
    await tab.close();
    await first.api('DELETE', '/v1/stacks/team/apps/loud');
  });
  await tab.addInitScript(LOG_IN_A_BURST);
  await signIn(tab, url(1), await first.token());
  await tab.goto(`${url(1)}/#/apps/team/loud/logs`);
  await tab.getByRole('status').getByText('lines skipped').waitFor();
  expect(await tab.locator('.log-row').count()).toBeLessThan(150);
  await tab.getByText('older lines not shown').waitFor();
  await tab.getByRole('searchbox', { name: 'Filter lines' }).fill('nothing like it');
  await tab.getByText('No matching lines').waitFor();
});

it('opens a shell on another host, and supports typing, resizing and leaving by keyboard', async () => {
  await page.goto(`${url(1)}/#/apps/team/talk`);
  await page.getByRole('button', { name: `Actions for ${onSecond.name}` }).click();
  await page.getByRole('menuitem', { name: 'Shell' }).click();
  await page.getByRole('textbox', { name: 'Command' }).fill("sh -c 'exec sh'");
  await page.getByRole('button', { name: 'Open', exact: true }).click();
  await page.getByText('open', { exact: true }).waitFor();
  await page.keyboard.type('echo first-$((40+2))\n');
  await expect.poll(() => screenText(page)).toContain('first-42');
  await page.keyboard.type('stty size\n');
  await expect.poll(() => screenText(page)).toMatch(/\d+ \d{3}/);
  await page.setViewportSize({ width: 700, height: 600 });
  // The resize may reach the shell after the command, so run the command until it reports the new size.
  const sizeNow = async () => {
    await page.keyboard.type('clear; stty size\n');
    return screenText(page);
  };
  await expect.poll(sizeNow, { interval: 500 }).toMatch(/\d+ \d{2}\s/);
  await page.setViewportSize({ width: 1_280, height: 900 });
  await page.keyboard.press('Control+F6');
  expect(await page.evaluate('document.activeElement.textContent')).toBe('Detach');
});

it('resumes a shell after the serving agent restarts, and shows the same session on another member', async () => {
  await page.locator('.xterm-helper-textarea').focus();
  await page.keyboard.type('echo kept-$((1+1))\n');
  await expect.poll(() => screenText(page)).toContain('kept-2');
  await cluster.script('kill', 'h1', 'agent');
  await page.getByText('reconnecting', { exact: true }).first().waitFor();
  await page.keyboard.type('lost');
  await page.getByText('Your input was not sent').waitFor();
  const other = await openPage(browser);
  const [, hash = ''] = page.url().split('#');
  await signIn(other.page, `${url(2)}/#${hash}`, await cluster.host(2).token());
  await expect.poll(() => screenText(other.page)).toContain('kept-2');
  await other.page.locator('.xterm-helper-textarea').focus();
  await other.page.keyboard.type('echo other-$((2+2))\n');
  await expect.poll(() => screenText(other.page)).toContain('other-4');
  await cluster.script('start', 'h1', 'agent');
  await page.getByText('open', { exact: true }).waitFor();
  await expect.poll(() => screenText(page)).toContain('other-4');
  expect(await screenText(page)).toContain('kept-2');
  expect(other.errors).toEqual([]);
  await other.page.close();
});

it('keeps a shell working after much output, and shows its exit code', async () => {
  await page.locator('.xterm-helper-textarea').focus();
  await page.keyboard.type(`yes | head -c ${process.env.SHOAL_TEST_LONG ? 3_000_000 : 30_000}; echo done-$((1+1))\n`);
  await expect.poll(() => screenText(page), { timeout: 120_000 }).toContain('done-2');
  await page.keyboard.type('exit 3\n');
  await page.getByText('exited with code 3').waitFor();
  await page.getByRole('button', { name: 'Back to sessions' }).click();
  await page.getByRole('region', { name: 'Sessions in this container' }).getByText('exited with code 3').waitFor();
});

it('creates, edits and deletes a log forward, and shows its errors per host', async () => {
  const first = cluster.host(1);
  await page.goto(`${url(1)}/#/settings?tab=forwarding`);
  await page.getByText('None yet').waitFor();
  await page.getByRole('button', { name: 'Add log forward' }).click();
  const dialog = page.getByRole('dialog');
  await dialog.getByRole('textbox', { name: 'Name' }).fill('siem');
  await dialog.getByRole('textbox', { name: 'Destination', exact: true }).fill('http://127.0.0.1:9/in');
  await dialog.getByRole('combobox', { name: 'Logs' }).selectOption('team/talk');
  await dialog.getByRole('textbox', { name: 'HTTP header' }).fill('Authorization');
  await dialog.getByLabel('Header value').fill('Bearer abc');
  await dialog.getByRole('button', { name: 'Save' }).click();
  const hosts = page.getByRole('region', { name: 'siem', exact: true });
  for (const name of ['h1', 'h2'])
    await hosts
      .getByRole('row')
      .filter({ hasText: name })
      .filter({ hasText: 'lagging' })
      .getByText('ECONNREFUSED')
      .waitFor();
  const made = await first.api<LogForward>('GET', '/v1/log-forwards/siem');
  expect(made.body).toMatchObject({ stack: 'team', app: 'talk', secrets: ['headerValue'] });
  await page.getByRole('button', { name: 'Edit' }).click();
  await dialog.getByRole('combobox', { name: 'Logs' }).selectOption('');
  await dialog.getByRole('button', { name: 'Save' }).click();
  await page.getByRole('row').filter({ hasText: 'siem' }).filter({ hasNotText: 'talk' }).waitFor();
  expect((await first.api('GET', '/v1/log-forwards/siem')).body).toMatchObject({ secrets: ['headerValue'] });
  await page.getByRole('button', { name: 'Delete' }).click();
  await dialog.getByRole('button', { name: 'Delete' }).click();
  await page.getByText('None yet').waitFor();
  expect(await first.api('GET', '/v1/log-forwards/siem')).toMatchObject({ status: 404 });
});

it("shows a container's usage as charts and a table, and host usage as sparklines", async () => {
  await page.goto(`${url(1)}/#/containers/${onSecond.id}/metrics`);
  await expect.poll(() => page.locator('.chart canvas').count()).toBe(4);
  const isDrawn = `(() => {
    const canvas = document.querySelector('.chart canvas');
    return canvas.getContext('2d').getImageData(0, 0, canvas.width, canvas.height).data.some((value) => value > 0);
  })()`;
  await expect.poll(() => page.evaluate(isDrawn)).toBe(true);
  await page.getByRole('row', { name: /Memory, Used/ }).waitFor();
  await page.getByRole('button', { name: '24h' }).click();
  await page.getByRole('row', { name: /Memory, Used/ }).waitFor();
  await page.goto(`${url(1)}/#/hosts`);
  await page
    .getByRole('img', { name: /^Memory used: / })
    .nth(1)
    .waitFor();
});

it("shows an app's usage as one line per replica, and a table with the total", async () => {
  await page.goto(`${url(1)}/#/apps/team/talk`);
  await page.getByRole('link', { name: 'Metrics' }).click();
  await expect.poll(() => page.locator('.chart canvas').count()).toBe(6);
  await page
    .getByRole('link', { name: /^v1 \(/ })
    .first()
    .waitFor();
  const replicas = await containersOf(cluster.host(1), 'team/talk');
  const numbers = page.getByRole('region', { name: 'Summary' });
  for (const { name, hostName } of replicas) {
    await numbers
      .getByRole('row')
      .filter({ hasText: name })
      .getByRole('link', { name: hostName, exact: true })
      .waitFor();
    await page.locator('.chart').last().getByText(name, { exact: true }).waitFor();
  }
  await numbers.getByRole('row').filter({ hasText: 'All replicas' }).waitFor();
  await page.getByRole('button', { name: '24h' }).click();
  await expect.poll(() => page.url()).toContain('range=24h');
  await numbers.getByRole('link', { name: onSecond.name }).click();
  await page.getByRole('heading', { name: onSecond.name }).waitFor();
});

it("shows the charts of a single-replica app after its container's charts were opened", async () => {
  await deployed(cluster.host(1), 'team/one', { spec: sh(talk) });
  const [one] = await containersOf(cluster.host(1), 'team/one');
  await page.goto(`${url(1)}/#/containers/${one?.id}/metrics`);
  await expect.poll(() => page.locator('.chart canvas').count(), { timeout: 30_000 }).toBe(4);
  await page.goto(`${url(1)}/#/apps/team/one/metrics`);
  await expect.poll(() => page.locator('.chart canvas').count()).toBe(4);
  await page
    .getByRole('row')
    .filter({ hasText: one?.name ?? '' })
    .waitFor();
});

it('has no script errors or Content-Security-Policy violations', () => expect(errors).toEqual([]));
