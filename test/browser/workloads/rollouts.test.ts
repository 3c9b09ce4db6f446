/** @module-tag long */
import type { Browser, Locator, Page } from 'playwright-core';
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { Host } from '../../../protocol/schemas/foundation/host.ts';
import { dockerOutput, MB, MESH_REGISTRY, makeImage } from '../../cluster/images/engines.ts';
import { openApiProxy } from '../../framework/api-proxy.ts';
import { editorText, openBrowser, openPage, signIn } from '../../framework/browser.ts';
import { containersOf, deployed, shownByAll } from '../../framework/deploys.ts';
import { RealCluster } from '../../framework/real-cluster.ts';
import { fillRows } from '../../framework/rows.ts';
import { waitFor } from '../../framework/wait.ts';

/** Tests rollouts, drains, clusters and images in the console, on three real hosts. The tests depend on each other. */

let cluster: RealCluster;
let browser: Browser;
let page: Page;
let errors: string[];
let proxy: Awaited<ReturnType<typeof openApiProxy>>;

beforeAll(async () => {
  cluster = await RealCluster.up({ purpose: 'r', hosts: 3, memory: '1g', cpu: '4' });
  proxy = await openApiProxy(cluster.host(1));
  browser = await openBrowser();
  ({ page, errors } = await openPage(browser));
  await cluster.host(1).api('PATCH', '/v1/stacks/shop', { body: {} });
  await deployed(cluster.host(1), 'shop/web', { replicas: 4 });
  await cluster.host(1).api('PUT', '/v1/stacks/shop/apps/web', { body: { rollout: { minHealthyMs: 300 } } });
  await signIn(page, proxy.url, await cluster.host(1).token());
});

afterAll(async () => {
  await browser?.close();
  proxy?.close();
  await cluster?.down();
});

const title = (): Locator => page.getByRole('heading', { level: 1 });
/** Waits for the operation on this page to succeed. On a busy machine, a rollout takes longer than the default timeout. */
const succeeded = (): Promise<void> => title().getByText('succeeded').waitFor({ timeout: 120_000 });
const dialog = (): Locator => page.getByRole('dialog');
const region = (name: string | RegExp): Locator => page.getByRole('region', { name });

async function press(action: string): Promise<void> {
  await page.getByRole('main').getByRole('button', { name: action, exact: true }).click();
  await dialog().getByRole('button', { name: action, exact: true }).click();
  await dialog().waitFor({ state: 'hidden' });
}

/** Returns the distinct versions of an app's containers. */
const versionsOf = async (name: string): Promise<readonly number[]> =>
  [...new Set((await containersOf(cluster.host(2), name)).map(({ version }) => version))].sort();

it('deploys a canary, waits for approval, then updates the other replicas', async () => {
  await page.goto(`${proxy.url}/#/apps/shop/web?tab=versions`);
  await page.getByRole('link', { name: 'Deploy', exact: true }).click();
  await page.getByLabel('Image').fill('shoal-test:2');
  await page.getByText('Rollout', { exact: true }).click();
  await page.getByLabel('Canaries').fill('1');
  await page.getByLabel('Min healthy time').fill('500ms');
  await page.getByRole('button', { name: 'Deploy', exact: true }).click();
  await region(/^Rollout: v1 to v2/)
    .getByText('awaiting approval')
    .waitFor();
  const containers = await containersOf(cluster.host(2), 'shop/web');
  expect(containers.filter(({ version }) => version === 2)).toHaveLength(1);
  await press('Continue');
  await succeeded();
  await expect.poll(() => versionsOf('shop/web')).toEqual([2]);
});

it('pauses and aborts a rollout, which restores the previous version', async () => {
  await page.goto(`${proxy.url}/#/deploy?stack=shop&app=web`);
  await page.getByLabel('Image').fill('shoal-test:3');
  await page.getByText('Rollout', { exact: true }).click();
  await page.getByLabel('Batch size').fill('1');
  await page.getByLabel('Min healthy time').fill('4s');
  const sent = page.waitForRequest(/\/deployments\?keepImageOf=2$/);
  await page.getByRole('button', { name: 'Deploy', exact: true }).click();
  await sent;
  const panel = region(/^Rollout: v2 to v3/);
  await panel.getByText('rolling out').waitFor();
  await press('Pause');
  await panel.getByText('paused', { exact: true }).waitFor();
  await press('Abort');
  await title()
    .getByText(/failed|cancelled/)
    .waitFor();
  await waitFor('the old version to run alone', async () => (await versionsOf('shop/web')).join() === '2' || undefined);
});

it('rolls back to the previous version', async () => {
  await page.goto(`${proxy.url}/#/apps/shop/web`);
  await region(/^v2 · /).waitFor();
  await page.getByRole('button', { name: 'Roll back' }).click();
  const dialog = page.getByRole('dialog');
  expect(await dialog.getByLabel('Version').locator('option').first().textContent()).toBe('v1');
  await dialog.getByText('Rollout', { exact: true }).click();
  await dialog.getByLabel('Batch size').fill('some');
  await expect.poll(() => dialog.getByRole('button', { name: 'Roll back' }).isDisabled()).toBe(true);
  await dialog.getByLabel('Batch size').fill('1');
  const sent = page.waitForRequest(/\/rollbacks$/);
  await dialog.getByRole('button', { name: 'Roll back' }).click();
  expect((await sent).postDataJSON()).toMatchObject({ to: 1, rollout: { batch: 1 } });
  await succeeded();
  await expect.poll(() => versionsOf('shop/web')).toEqual([1]);
});

it('offers a rolling restart', async () => {
  await page.goto(`${proxy.url}/#/apps/shop/web`);
  await page.getByRole('button', { name: 'Restart', exact: true }).click();
  await dialog().getByText('replaced batch by batch').waitFor();
  await page.keyboard.press('Escape');
});

it('adds a canary of another version from the topology, and removes it on abort', async () => {
  await page.goto(`${proxy.url}/#/topology`);
  await region('shop/web').getByRole('button', { name: 'default' }).click();
  await page.getByRole('menuitem', { name: 'Add a container' }).click();
  await dialog().getByLabel('Version').selectOption('v2');
  await dialog().getByRole('button', { name: 'Add', exact: true }).click();
  await page.getByRole('status').getByRole('link', { name: 'Details' }).click();
  await region(/^Rollout: v1 to v2/)
    .getByText('awaiting approval')
    .waitFor();
  const run = async () => (await containersOf(cluster.host(2), 'shop/web')).map(({ version }) => version).sort();
  expect(await run()).toEqual([1, 1, 1, 1, 2]);
  await press('Abort');
  await title()
    .getByText(/failed|cancelled/)
    .waitFor();
  await expect.poll(run).toEqual([1, 1, 1, 1]);
});

it('drains a host, names the volume that blocks a container, and cancels the drain', async () => {
  await cluster.host(1).api('PATCH', '/v1/hosts/h2', { body: { labels: { data: 'here' } } });
  await shownByAll<Host>(cluster.hosts, '/v1/hosts/h2', ({ body }) => body.labels.data === 'here');
  await deployed(cluster.host(1), 'shop/db', {
    spec: {
      volumes: [{ name: 'data', target: '/data' }],
      constraints: [{ label: 'data', op: '==', values: ['here'] }],
    },
  });
  await page.goto(`${proxy.url}/#/hosts`);
  await page.getByRole('link', { name: 'h2', exact: true }).click();
  await press('Drain');
  await title().getByText('draining').waitFor();
  const drain = region('Drain');
  await drain.getByText('blocked').waitFor();
  await drain
    .getByText(/volume/i)
    .first()
    .waitFor();
  await drain.getByText('moved').first().waitFor();
  await waitFor('the app without a volume to have left', async () => {
    const left = await containersOf(cluster.host(1), 'shop/web');
    return left.every(({ hostName }) => hostName !== 'h2') || undefined;
  });
  await press('Cancel drain');
  await title().getByText('draining').waitFor({ state: 'hidden' });
  await drain.waitFor({ state: 'hidden' });
});

it('previews and runs a rebalance after a drain', async () => {
  await page.goto(`${proxy.url}/#/hosts?tab=rebalance`);
  const plan = region(/^Containers to move: [1-9]/);
  await plan.getByRole('cell').getByText('shop/web').first().waitFor();
  await press('Rebalance');
  await region('Previous rebalances').getByText('succeeded').first().waitFor();
  await page.getByText('Nothing to move').waitFor();
});

it('creates a cluster, shows its capacity, deploys to it, and refuses to delete it while it is in use', async () => {
  await page.getByRole('button', { name: 'More', exact: true }).click();
  await page.getByRole('menuitem', { name: 'Clusters' }).click();
  await page.getByRole('button', { name: 'New cluster' }).click();
  await dialog().getByLabel('Name').fill('disks');
  await fillRows(dialog(), 'Label selector', { 'Host label': 'data' });
  await dialog().getByLabel('Description').focus();
  await dialog().getByText('Required').waitFor();
  await fillRows(dialog(), 'Label selector', { Value: 'here' });
  await dialog().getByRole('button', { name: 'Save' }).click();
  await page.getByRole('link', { name: 'disks' }).click();
  await region(/^Capacity for [1-9]/)
    .getByRole('row')
    .filter({ hasText: 'h2' })
    .getByText('memory')
    .first()
    .waitFor();
  await page.goto(`${proxy.url}/#/deploy`);
  await page.getByLabel('Stack', { exact: true }).fill('shop');
  await page.getByLabel('App', { exact: true }).fill('cache');
  await page.getByLabel('Image').fill('shoal-test:1');
  await page.getByLabel('Memory limit').fill('32m');
  await page.getByLabel('Cluster').selectOption('disks');
  await page.getByText('Configuration files').click();
  await page.getByRole('button', { name: 'Add a file' }).click();
  await page.getByLabel('Path in the container').fill('/etc/cache.conf');
  await page.getByLabel('Content', { exact: true }).fill('size = 1\n');
  await page.getByText('Container options').click();
  await page.getByLabel('Size of /dev/shm').fill('8m');
  await fillRows(page, 'Dropped capabilities', ...['MKNOD', 'CHOWN'].map((name) => ({ 'Dropped capabilities': name })));
  await page.getByLabel('Keep stdin open').check();
  const image = await page.locator('input[name=image]').inputValue();
  await page.getByText('Replica roles').click();
  await page.getByRole('button', { name: 'Add role' }).click();
  const role = page.getByRole('group', { name: 'Replica role', exact: true });
  await role.getByLabel('Check', { exact: true }).selectOption('command');
  await role.getByLabel('Check command').fill('sh\n-c\nexit 0');
  await page.getByText('Sidecars and init containers').click();
  await page.getByRole('button', { name: 'Add sidecar' }).click();
  const sidecar = page.getByRole('group', { name: 'Sidecar', exact: true });
  await sidecar.getByLabel('Name', { exact: true }).fill('greeter');
  await sidecar.getByLabel('Image', { exact: true }).fill(image);
  await sidecar.getByLabel('Command', { exact: true }).fill('sh\n-c\necho from the sidecar; exec sleep 9999');
  await page.getByRole('button', { name: 'Deploy', exact: true }).click();
  await succeeded();
  const [container] = await containersOf(cluster.host(1), 'shop/cache');
  expect(container?.hostName).toBe('h2');
  const read = await cluster
    .host(2)
    .docker.getContainer(container?.engineId ?? '')
    .inspect();
  expect(read.Mounts.map(({ Destination }) => Destination)).toContain('/etc/cache.conf');
  expect(read.HostConfig).toMatchObject({ ShmSize: 8 * 1024 ** 2, CapDrop: ['MKNOD', 'CHOWN', 'NET_RAW'] });
  expect(read.Config.OpenStdin).toBe(true);
  await page.goto(`${proxy.url}/#/containers/${container?.id}/about`);
  await page.getByText('primary', { exact: true }).waitFor();
  await page.getByRole('link', { name: 'greeter' }).click();
  await page.getByText('from the sidecar').waitFor();
  await page.goto(`${proxy.url}/#/hosts?tab=clusters`);
  await page.getByRole('button', { name: 'Delete' }).click();
  await dialog().getByRole('button', { name: 'Delete' }).click();
  await dialog().getByRole('alert').getByText('is deployed in cluster').waitFor();
  await page.keyboard.press('Escape');
});

it("prefills the next version with the app's cluster and configuration files", async () => {
  await page.goto(`${proxy.url}/#/apps/shop/cache`);
  await page.getByRole('link', { name: 'Deploy a version' }).click();
  expect(await page.getByLabel('Cluster').inputValue()).toBe('disks');
  await page.getByText('Configuration files').click();
  await page.getByText('Content unchanged, 9 B').waitFor();
  await page.getByRole('button', { name: 'Edit', exact: true }).click();
  const content = page.getByLabel('Content', { exact: true });
  await expect.poll(() => editorText(content)).toBe('size = 1\n');
  await content.fill('size = 2\n');
  await page.getByRole('button', { name: 'Deploy', exact: true }).click();
  await succeeded();
  await page.goto(`${proxy.url}/#/apps/shop/cache?tab=versions`);
  await region('v1 to v2').getByText('− 1 size = 1').waitFor();
  await region('v1 to v2').getByText('+ 1 size = 2').waitFor();
  await region('Configuration files').getByText('/etc/cache.conf').click();
  await region('Configuration files').getByText('size = 2').waitFor();
});

it('deploys a global app, which has no replica count', async () => {
  await page.goto(`${proxy.url}/#/deploy`);
  await page.getByLabel('Stack', { exact: true }).fill('shop');
  await page.getByLabel('App', { exact: true }).fill('agent');
  await page.getByLabel('Image').fill('shoal-test:1');
  await page.getByLabel('App mode').selectOption('global');
  await page.getByText('Would run on 3 of 3 eligible hosts').waitFor();
  await page.getByRole('button', { name: 'Deploy', exact: true }).click();
  await succeeded();
  await page.goto(`${proxy.url}/#/apps/shop/agent`);
  const panel = region(/one replica per host/);
  await panel.getByRole('button', { name: 'Undeploy' }).waitFor();
  expect(await panel.getByRole('button', { name: 'Scale' }).count()).toBe(0);
});

it('shows a pushed image being transferred to the other hosts', async () => {
  await makeImage(cluster.host(1), `${MESH_REGISTRY}/team/big:1`, 24 * MB);
  for (const host of cluster.hosts) await cluster.script('limit', host.name, '20mbit');
  await page.goto(`${proxy.url}/#/images`);
  const pushed = dockerOutput(cluster, cluster.host(1), 'push', `${MESH_REGISTRY}/team/big:1`);
  const moving = region('Transfers in progress').getByRole('row').filter({ hasText: 'MiB/s' });
  await moving.first().waitFor();
  await pushed;
  await region('Repositories').getByRole('link', { name: 'team/big' }).click();
  await page.getByRole('link', { name: '1', exact: true }).click();
  await press('Pre-pull on all hosts');
  await succeeded();
  for (const host of cluster.hosts) await cluster.script('limit', host.name, 'none');
});

it('sets and shows a quota, an upstream registry, a bandwidth limit and a retention policy', async () => {
  await page.goto(`${proxy.url}/#/images?tab=namespaces`);
  await region('Namespaces').getByRole('row').filter({ hasText: 'team' }).getByRole('button').click();
  await dialog().getByLabel('Quota').fill('1g');
  await dialog().getByRole('button', { name: 'Save' }).click();
  await page.getByText('of 1 GiB').waitFor();
  await page.goto(`${proxy.url}/#/settings?tab=registries`);
  await page.getByRole('button', { name: 'Add upstream' }).click();
  await dialog().getByLabel('Registry', { exact: true }).fill('registry.test:5000');
  await dialog().getByLabel('User name').fill('ci');
  await dialog().getByLabel('Password or token').fill('hush');
  await dialog().getByRole('button', { name: 'Save' }).click();
  await region('Upstreams').getByRole('cell', { name: 'ci', exact: true }).waitFor();
  await page.goto(`${proxy.url}/#/images?tab=upkeep`);
  await region(/^Bandwidth limits/)
    .getByRole('button', { name: 'Edit' })
    .click();
  await dialog().getByLabel('Upload to other hosts').fill('50m');
  await dialog().getByRole('button', { name: 'Save' }).click();
  await page.getByText('50 MiB/s').waitFor();
  await press('Verify');
  await succeeded();
  await page.goto(`${proxy.url}/#/images/team%2Fbig`);
  await page.getByRole('button', { name: 'Settings' }).click();
  await dialog().getByLabel('Number of newest tags to keep').fill('3');
  await dialog().getByLabel('Immutable tags').fill('v*');
  await dialog().getByRole('button', { name: 'Save' }).click();
  await page.getByText('keeps the newest 3 tags · Immutable tags: v*').waitFor();
});

it('upgrades and rolls back the apps that a selector matches', async () => {
  for (const app of ['shop/one', 'shop/two'])
    await cluster
      .host(1)
      .exec('shoal', 'deploy', app, '--image', 'shoal-test:1', '--memory', '16m', '--label', 'tier=api');
  await page.goto(`${proxy.url}/#/apps`);
  await page.getByRole('button', { name: 'Filter by label' }).click();
  await fillRows(page, 'Rules', { Label: 'tier', Value: 'api' });
  await dialog().getByRole('button', { name: 'Apply' }).click();
  for (const [name, version] of [
    ['Upgrade all', 2],
    ['Roll back all', 1],
  ] as const) {
    await page.getByRole('button', { name }).click();
    if (version === 2) await dialog().getByLabel('New tag or image').fill('2');
    await dialog().getByRole('button', { name }).click();
    await dialog().getByText('Succeeded').nth(1).waitFor({ timeout: 120_000 });
    await dialog().getByRole('button', { name: 'Close' }).click();
    await expect.poll(() => versionsOf('shop/two')).toEqual([version]);
  }
});

it("shows the output of a stack's failed release command", async () => {
  const file = 'services: { web: { image: "shoal-test:1", x-shoal: { releaseCommand: "expr 4200 + 42; exit 3" } } }';
  const request = { body: { compose: { files: { 'compose.yaml': file } } } };
  const { body } = await cluster.host(1).api<{ id: string }>('PUT', '/v1/stacks/blog', request);
  await page.goto(`${proxy.url}/#/operations/${body.id}`);
  await page.getByRole('main').getByText('last output: 4242').waitFor({ timeout: 120_000 });
  await page.getByRole('log').getByText('4242').waitFor();
});

it('has no script errors or Content-Security-Policy violations', () => expect(errors).toEqual([]));
