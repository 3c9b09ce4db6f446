import { mkdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { createApi } from '../agent/daemon/api.ts';
import { readConsoleFiles } from '../agent/daemon/console-files.ts';
import { silentLog } from '../agent/lib/log.ts';
import { openBrowser, openPage, signIn, type Theme } from '../test/framework/browser.ts';
import { ADMIN_TOKEN } from '../test/framework/platform-fake.ts';
import { addSampleData, aRoute, rollOut } from '../test/framework/synthetic-data.ts';
import { SyntheticMesh } from '../test/framework/synthetic-mesh.ts';

// Takes screenshots of every screen of the built console, in both themes and at four widths, against a synthetic mesh.
// Usage: node scripts/console-pictures.ts [DIRECTORY] [SCREEN...]

const widths = [360, 768, 1_280, 2_200];
const [target = join(dirname(import.meta.dirname), 'console-pictures'), ...chosen] = process.argv.slice(2);
const platform = new SyntheticMesh({ hosts: 12, containersPerHost: 8, apps: 14 });
addSampleData(platform);
rollOut(platform, 'shop', 'api');
const container = platform.allContainers[0]?.id ?? '';
const screens: Readonly<Record<string, string>> = {
  overview: '#/overview',
  topology: '#/topology',
  map: '#/topology?view=hosts',
  apps: '#/apps',
  app: '#/apps/shop/web',
  rollout: '#/apps/shop/api',
  logs: '#/apps/shop/web/logs',
  'app-metrics': '#/apps/shop/search/metrics',
  'app-metrics-many': '#/apps/shop/web/metrics?range=24h',
  versions: '#/apps/shop/web?tab=versions',
  deploy: '#/deploy',
  hosts: '#/hosts',
  host: '#/hosts/h001',
  groups: '#/apps?tab=groups',
  forwarding: '#/settings?tab=forwarding',
  recordings: '#/settings?tab=recordings',
  clusters: '#/hosts?tab=clusters',
  capacity: '#/hosts?tab=capacity',
  rebalance: '#/hosts?tab=rebalance',
  'container-logs': `#/containers/${container}/logs`,
  shell: `#/containers/${container}/shell`,
  terminal: `#/containers/${container}/shell?session=sh_${'0'.repeat(26)}`,
  replay: `#/containers/${container}/shell?recording=sh_${'0'.repeat(26)}`,
  metrics: `#/containers/${container}/metrics?range=6h`,
  'app-network': '#/apps/shop/web?tab=network',
  routes: '#/network',
  route: `#/${aRoute(platform)}`,
  networks: '#/network?tab=networks',
  certificates: '#/network?tab=certificates',
  ingress: '#/settings?tab=domains',
  'build-form': '#/builds/new',
  stacks: '#/stacks',
  stack: '#/stacks/shop',
  'deploy-stack': '#/deploy-stack',
  volumes: '#/volumes',
  volume: '#/volumes/shop/uploads',
  'volume-missing': '#/volumes/data/web_var-lib-db',
  images: '#/images',
  namespaces: '#/images?tab=namespaces',
  registries: '#/settings?tab=registries',
  upkeep: '#/images?tab=upkeep',
  repository: '#/images/shop%2Fweb',
  image: '#/images/shop%2Fweb/1.4.0',
  quotas: '#/quotas',
  operations: '#/operations',
  events: '#/events',
  audit: '#/audit',
  access: '#/access',
};

const api = await createApi({ platform, log: silentLog, console: await readConsoleFiles() });
const url = await api.listen({ host: '127.0.0.1', port: 0 });
const browser = await openBrowser();
mkdirSync(target, { recursive: true });
for (const theme of ['light', 'dark'] satisfies Theme[]) {
  for (const width of widths) {
    const { page, errors } = await openPage(browser, { width, theme, height: width > 2_000 ? 1_100 : 800 });
    await signIn(page, url, ADMIN_TOKEN);
    for (const [name, place] of Object.entries(screens)) {
      if (chosen.length > 0 && !chosen.includes(name)) continue;
      await page.goto(`${url}/${place}`);
      await page.getByRole('heading', { level: 1 }).waitFor();
      while ((await page.getByText('Loading', { exact: true }).count()) > 0) await page.waitForTimeout(20);
      if (name.endsWith('logs')) await page.locator('.log-row').first().waitFor();
      if (name === 'deploy') for (const fold of await page.locator('details.fold summary').all()) await fold.click();
      await page.screenshot({ path: join(target, `${name}-${width}-${theme}.png`), fullPage: name === 'deploy' });
    }
    for (const error of errors) process.stderr.write(`${width} ${theme}: ${error}\n`);
    await page.close();
  }
}
await browser.close();
await api.close();
