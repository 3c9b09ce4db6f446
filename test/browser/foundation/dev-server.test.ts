import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, cpSync, mkdtempDisposableSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Page } from 'playwright-core';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { openBrowser, openPage } from '../../framework/browser.ts';

const ROOT = join(import.meta.dirname, '../../..');
const SOURCES = [
  'package.json',
  'tsconfig.json',
  'agent',
  'console',
  'protocol',
  'scripts',
  'test/framework',
  'test/sim',
];
const LINK = /http:\/\/localhost:\d+\/sign-in#\S+(?=\n)/;

const cleanup = new AsyncDisposableStack();
let checkout: string;
let takenPort: number;
let output = '';
let link: URL;
let page: Page;
let errors: string[];

/** Copies the sources, because the test edits them. An edit in the real checkout would make its build out of date. */
function copyCheckout(): string {
  const { path } = cleanup.use(mkdtempDisposableSync(join(tmpdir(), 'shoal-dev-')));
  for (const name of SOURCES) cpSync(join(ROOT, name), join(path, name), { recursive: true });
  symlinkSync(join(ROOT, 'node_modules'), join(path, 'node_modules'));
  return path;
}

async function takePort(): Promise<number> {
  const server = cleanup.use(createServer().listen(0, '127.0.0.1'));
  await once(server, 'listening');
  return (server.address() as AddressInfo).port;
}

/** Runs the command of `npm run dev` with no program but Node.js, and returns the link that it prints. */
function startDev(): Promise<URL> {
  const { scripts } = JSON.parse(readFileSync(join(checkout, 'package.json'), 'utf8'));
  symlinkSync(process.execPath, join(checkout, 'node'));
  const child = spawn(`${scripts.dev} --port ${takenPort}`, {
    shell: true,
    cwd: checkout,
    env: { PATH: checkout },
    detached: true,
  });
  const closed = once(child, 'close');
  cleanup.defer(async () => {
    if (child.pid !== undefined && child.exitCode === null) process.kill(-child.pid, 'SIGKILL');
    await closed;
  });
  return new Promise((resolve, reject) => {
    const read = (chunk: Buffer) => {
      output += chunk;
      const found = LINK.exec(output);
      if (found !== null) resolve(new URL(found[0]));
    };
    child.stdout.on('data', read);
    child.stderr.on('data', read);
    void closed.then(() => reject(new Error(`the server has ended:\n${output}`)));
  });
}

const banner = () => page.getByRole('region', { name: 'Simulation' });
const switchOf = (host: string) => banner().getByRole('switch', { name: host });
const waitForHost = (host: string, state: string) =>
  page.getByRole('row', { name: new RegExp(`^${host} .*\\b${state}\\b`) }).waitFor();

beforeAll(async () => {
  checkout = copyCheckout();
  takenPort = await takePort();
  link = await startDev();
  ({ page, errors } = await openPage(cleanup.use(await openBrowser())));
  page.setDefaultTimeout(120_000);
});
afterAll(() => cleanup.disposeAsync());

it('shows its progress, replaces a taken port, and says that the mesh is simulated', async () => {
  expect(output).toMatch(/\d+ s {2}Deploying the shop/);
  expect(Number(link.port)).not.toBe(takenPort);
  await expect.poll(() => output).toContain('This mesh is simulated');
});

it('signs in with the link, and shows the company below the banner', async () => {
  await page.goto(link.href);
  await page.getByText('live', { exact: true }).waitFor();
  await page.getByRole('link', { name: 'shop', exact: true }).first().waitFor();
  await banner().getByText('This mesh is simulated').waitFor();
  expect(page.url()).not.toContain(link.hash.slice(1));
});

it('keeps the console working while the host that served it is off, and switches that host on again', async () => {
  await page.goto(`${link.origin}/#/hosts`);
  await banner().getByText('fra-1 serves the API').waitFor();
  await switchOf('fra-1').click();
  await banner().getByText('fra-2 serves the API').waitFor();
  await waitForHost('fra-1', 'down');
  await switchOf('fra-1').click();
  await waitForHost('fra-1', 'healthy');
});

it('keeps the last member on', async () => {
  for (const host of ['fra-2', 'ams-1', 'ams-2']) await switchOf(host).click();
  await banner().getByRole('switch', { name: 'fra-1', disabled: true }).waitFor();
  await banner().getByText('fra-1 serves the API').waitFor();
  await waitForHost('ams-2', 'down');
});

it('shows an edit of a style sheet or of the code without a manual reload', async () => {
  appendFileSync(join(checkout, 'console/style/base.css'), '.brand { visibility: hidden; }');
  await page.locator('.brand').waitFor({ state: 'hidden' });
  const main = join(checkout, 'console/main.tsx');
  writeFileSync(main, `${readFileSync(main, 'utf8')}document.body.append('An edit');`);
  await page.getByText('An edit').waitFor();
  await page.getByText('live', { exact: true }).waitFor();
  expect(errors).toEqual([]);
});
