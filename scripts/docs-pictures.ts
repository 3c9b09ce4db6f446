import { resolve } from 'node:path';
import { openApiProxy } from '../test/framework/api-proxy.ts';
import { openBrowser, openPage, signIn } from '../test/framework/browser.ts';
import { inExample } from '../test/framework/examples.ts';
import { RealCluster, runInCluster, spawnInCluster } from '../test/framework/real-cluster.ts';

// Takes the screenshots in docs/images, with the voting app on three real hosts. Requires root.
// Usage: node scripts/docs-pictures.ts

const NAME = 'shop.example.com';
/** Time for the traffic and usage figures to fill. */
const WARM_UP_MS = 60_000;

await using cleanup = new AsyncDisposableStack();
const cluster = cleanup.adopt(await RealCluster.up({ purpose: 'p', hosts: 3 }), (one) => one.down());
const proxy = cleanup.adopt(await openApiProxy(cluster.host(1)), (one) => void one.close());
const browser = cleanup.use(await openBrowser());
const { page } = await openPage(browser, { width: 1_440, height: 860 });
await signIn(page, proxy.url, await cluster.host(1).token());

async function shoal(...args: string[]): Promise<void> {
  const { exitCode, err } = await runInCluster(cluster, 'h1', [...inExample('voting'), 'shoal', ...args]);
  if (exitCode !== 0) throw new Error(`shoal ${args.join(' ')} failed: ${err}`);
}

async function save(name: string, screen: string): Promise<void> {
  await page.goto(`${proxy.url}/#/${screen}`);
  await page.waitForTimeout(2_000);
  await page.screenshot({ path: resolve(import.meta.dirname, `../docs/images/${name}.png`) });
}

await cluster.pushImages('python', 'redis', 'postgres');
await shoal('stack', 'deploy', 'shop', '--route', `web=${NAME}:8000`);
await shoal('scale', 'shop/web', '3');
await shoal('scale', 'shop/worker', '2');
const curl = ['curl', '--silent', '--insecure', '--rate', '12/s', '--resolve', `${NAME}:443:127.0.0.1`];
spawnInCluster(cluster, 'exec', 'h2', '--', ...curl, `https://${NAME}/?[1-100000]`).stdout.resume();
await page.waitForTimeout(WARM_UP_MS);
await save('app', 'apps/shop/web');
await save('hosts', 'hosts');
await shoal('upgrade', 'shop/web', '--env', 'THEME=dark', '--canary', '1', '--canary-weight', '10');
await page.setViewportSize({ width: 1_440, height: 960 });
await save('topology', 'topology');
await save('rollout', 'apps/shop/web');
