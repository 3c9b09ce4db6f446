/** @module-tag long */
import { existsSync } from 'node:fs';
import { readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import type { FatalKey } from '../../../agent/foundation/lib/controllers/core/fatal-keys.ts';
import type { HealthProblem } from '../../../protocol/schemas/health/health-problem.ts';
import { deployed, itemsOf, pathOf } from '../../framework/deploys.ts';
import { RealCluster } from '../../framework/real-cluster.ts';
import type { RealHost } from '../../framework/real-host.ts';
import { waitFor } from '../../framework/wait.ts';
import type { Bugs } from './plant-fatal-keys.ts';

// h1 is a member, and h2 a worker. The first two controllers run on an app's steward, and the third beside its container.
const CONTROLLERS = ['apps', 'app-repairs', 'log-collection'];
const FAULTS = ['loop-after-await', 'heap-over-turns'] as const;
const TEST_MS = 900_000;
let cluster: RealCluster;

const bugsFile = () => join(cluster.diskOf(cluster.host(1)), 'bugs.json');
const shoal = (...args: string[]) => cluster.host(1).exec('shoal', ...args);

async function fatalKeysOn(host: RealHost): Promise<FatalKey[]> {
  const path = join(cluster.dataDirOf(host), 'crashes/keys.json');
  return existsSync(path) ? JSON.parse(await readFile(path, 'utf8')) : [];
}

async function skipped(): Promise<string[]> {
  const problems = await itemsOf<HealthProblem>(cluster.host(1), '/v1/problems');
  const all = problems.flatMap((each) => [each, ...each.effects]);
  return all.flatMap(({ kind, detail }) => (kind === 'controller.skipped' ? detail : []));
}

/** Starts an agent whenever it has died, as systemd does, until it skips this many keys. */
async function supervise(host: RealHost, count: number): Promise<void> {
  const isDone = async () => {
    await host.start('agent');
    return (await fatalKeysOn(host)).filter(({ deaths }) => deaths >= 3).length >= count;
  };
  await waitFor(`${host.name} to skip ${count} keys`, isDone, TEST_MS);
}

async function runningContainers(): Promise<string[]> {
  const lists = await Promise.all(cluster.hosts.map((host) => host.docker.listContainers()));
  return lists.flatMap((list) => list.map(({ Id }) => Id)).sort();
}

beforeAll(async () => {
  cluster = await RealCluster.up({ purpose: 'k', hosts: 2, workers: ['h2'], network: false });
  for (const fault of FAULTS)
    await shoal('deploy', `shop/${fault}`, '--image', 'shoal-test:1', '--allow-workers', '--constraint', 'host==h2');
  vi.stubEnv('SHOAL_TEST_BUGS', bugsFile());
  vi.stubEnv('NODE_OPTIONS', `--max-old-space-size=256 --import=${join(import.meta.dirname, 'plant-fatal-keys.ts')}`);
}, TEST_MS);

afterAll(async () => {
  vi.unstubAllEnvs();
  await cluster?.down();
});

it('sets nothing aside after kills from outside', { timeout: TEST_MS }, async () => {
  const host = cluster.host(1);
  for (let kill = 0; kill < 4; kill += 1) {
    await host.kill('agent');
    await host.start('agent');
  }
  expect([await fatalKeysOn(host), await skipped()]).toEqual([[], []]);
});

it.each([
  { fault: FAULTS[0], cause: 'loop', reason: 'it did not return', round: 1 },
  { fault: FAULTS[1], cause: 'memory', reason: 'it exhausted the memory', round: 2 },
])('skips the keys of $fault in three controllers, and no others', { timeout: TEST_MS }, async (each) => {
  const { fault, cause, reason, round } = each;
  const containers = await runningContainers();
  for (const host of cluster.hosts) await host.stop('agent');
  await writeFile(bugsFile(), JSON.stringify({ controllers: CONTROLLERS, fault } satisfies Bugs));
  await supervise(cluster.host(1), 2 * round);
  await supervise(cluster.host(2), round);

  const blamed = (await Promise.all(cluster.hosts.map(fatalKeysOn))).flat();
  expect(blamed.filter(({ key }) => !FAULTS.some((name) => key.includes(name)))).toEqual([]);
  const own = blamed.filter(({ key }) => key.includes(fault));
  expect(own.map((key) => [key.controller, key.cause, key.deaths]).sort()).toEqual(
    CONTROLLERS.toSorted().map((controller) => [controller, cause, 3]),
  );
  await waitFor('the problems', async () => (await skipped()).filter((text) => text.includes(reason)).length === 3);
  expect(await shoal('status').catch((error) => error.stdout)).toContain(`apps (shop/${fault}) is skipped on h1`);
  expect((await cluster.host(1).api('GET', pathOf(`shop/${fault}`))).status).toBe(200);
  expect(await runningContainers()).toEqual(containers);
  await deployed(cluster.host(1), `shop/other-${round}`);
});

it('retries a key when its app changes', { timeout: TEST_MS }, async () => {
  await rm(bugsFile());
  await shoal('scale', `shop/${FAULTS[1]}`, '2');
  const isOver = async () => !(await skipped()).some((text) => text.includes(`apps (shop/${FAULTS[1]})`));
  await waitFor('the end of the problem', isOver, TEST_MS);
  expect((await skipped()).join()).toContain(`apps (shop/${FAULTS[0]})`);
});
