import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as delay } from 'node:timers/promises';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import type { Volume } from '../../../protocol/schemas/volume.ts';
import { Forge } from '../../framework/forge.ts';
import { exposeOnHost } from '../../framework/port-forward.ts';
import { RealCluster, spawnInCluster } from '../../framework/real-cluster.ts';
import { Machine } from './machine.ts';

const NAME = 'shop.example.com';
const IMAGES = ['python:3.13-slim', 'redis:7', 'postgres:17'];
const VOTES = 5;
const SLOW = { timeout: 120_000, interval: 500 };

const read = (file: string) => readFileSync(resolve(import.meta.dirname, '../../..', file), 'utf8');
const example = (file: string) => read(`examples/voting/${file}`);

/** The commands of each numbered step of the guide. */
const steps = read('docs/getting-started.md')
  .split(/^## /m)
  .filter((section) => /^\d\./.test(section))
  .map((section) => [...section.matchAll(/```sh\n(.*?)\n```/gs)].flatMap(([, block = '']) => block.split('\n')));

let cluster: RealCluster;
let first: Machine;
let others: Machine[];
const transcript: string[] = [];

beforeAll(async () => {
  cluster = await RealCluster.up({ purpose: 'y', hosts: 3, agents: false });
  await cluster.script('registry');
  [first, ...others] = await Promise.all([Machine.of(cluster, 1), Machine.of(cluster, 2), Machine.of(cluster, 3)]);
});
afterAll(() => {
  console.log(transcript.join('\n'));
  return cluster?.down();
});

const secondsSince = (startMs: number) => `${((performance.now() - startMs) / 1_000).toFixed(1).padStart(6)} s`;

/** Runs a step's commands on the first host, and returns their output. `fill` replaces the guide's placeholders. */
async function runStep(number: number, fill = (line: string) => line): Promise<string> {
  let output = '';
  for (const line of steps[number - 1] ?? expect.fail(`the guide has no step ${number}`)) {
    const startMs = performance.now();
    output += await first.shPivoted(fill(line));
    transcript.push(`${secondsSince(startMs)}  ${line}`);
  }
  return output;
}

/** Requests the app through h2, and returns the output or the error. Pebble's root certificate is not trusted here. */
function request(path = '/', ...flags: string[]): Promise<string> {
  const curl = ['curl', '-fsSk', '-m20', '--noproxy', '*', '--resolve', `${NAME}:443:${cluster.host(2).ip}`];
  return first.run(...curl, ...flags, `https://${NAME}${path}`).catch(String);
}

/** Requests the page until `action` ends, and expects every request to succeed. */
async function withTraffic(action: () => Promise<void>): Promise<void> {
  const pages: string[] = [];
  let isRunning = true;
  const browse = async () => {
    for (; isRunning; await delay(200)) pages.push(await request());
  };
  const stop = () => {
    isRunning = false;
  };
  await Promise.all([browse(), action().finally(stop)]);
  expect(pages.filter((page) => !page.includes('cats: '))).toEqual([]);
}

async function enableAcme(): Promise<void> {
  const command = [process.execPath, join(import.meta.dirname, '../network/serve-pebble.ts')];
  const pebble = spawnInCluster(cluster, 'exec', 'h1', '--', ...command, cluster.host(1).ip, cluster.host(2).ip);
  onTestFinished(() => void pebble.stdin.end());
  const [ready] = await once(createInterface(pebble.stdout), 'line');
  const { directory, caPem } = JSON.parse(ready);
  await writeFile(first.path('/srv/acme.pem'), caPem);
  await runStep(4, (line) => `${line} --directory ${directory} --ca-file /srv/acme.pem`);
}

async function databaseHost(): Promise<string> {
  const volumes: Volume[] = JSON.parse(await first.sh('shoal volume ls --json'));
  return volumes.find(({ name }) => name.includes('votes'))?.hostName ?? expect.fail('the database has no volume');
}

it('takes three bare hosts through the getting-started guide', { timeout: 900_000 }, async () => {
  expect(steps).toHaveLength(7);
  await using forge = await Forge.start();
  const forward = await exposeOnHost(cluster, cluster.host(1), 3_000, forge.port);
  onTestFinished(() => forward.close());
  const atForge = (line: string) => line.replace('https://git.example.com', forward.baseUrl);
  forge.repository('shop').commit({
    ...Object.fromEntries(['app/Dockerfile', 'app/web.py', 'app/worker.py'].map((file) => [file, example(file)])),
    // The test image of PostgreSQL has another data directory than the official one.
    'compose.yaml': example('compose.yaml').replace('/var/lib/postgresql/data', '/data'),
  });

  const startMs = performance.now();
  await Promise.all([runStep(1), ...IMAGES.map((image) => cluster.script('registry', 'push', image))]);
  await first.sh('shoal upstream set docker.io --url http://registry.test:5000');
  const add = async (machine: Machine) => {
    const output = await runStep(2);
    await machine.shPivoted(/^.*curl .*$/m.exec(output)?.[0].trim() ?? expect.fail(`no command in: ${output}`));
  };
  await Promise.all(others.map(add));
  await expect.poll(async () => (await first.hosts()).map(({ status }) => status)).toEqual(['alive', 'alive', 'alive']);

  expect(await runStep(3, atForge)).toContain(`https://${NAME}`);
  await expect.poll(() => request(), SLOW).toContain('cats: 0');

  await withTraffic(async () => {
    await enableAcme();
    expect(await runStep(5)).toMatch(/https:\/\/[\d.]+:7443\/#/);
    await runStep(6, atForge);
    forge.repository('shop').commit({ 'app/web.py': example('app/web.py').replace('Cats or dogs?', 'Vote now') });
    for (let vote = 0; vote < VOTES; vote++) expect(await request('/cats', '--data', '')).toBe('');
    await expect.poll(() => request('/', '-w', '%{certs}'), SLOW).toContain('Pebble Intermediate CA');
    await expect.poll(() => request(), SLOW).toMatch(new RegExp(`Vote now.*cats: ${VOTES}<`));
    const containers = async () => (await first.sh('shoal stack ps shop -q')).trim().split('\n');
    await expect.poll(containers, SLOW).toHaveLength(4);
  });

  const drained = await databaseHost();
  await runStep(7, (line) => line.replace('HOST', drained));
  await expect.poll(databaseHost).not.toBe(drained);
  await expect.poll(() => request(), SLOW).toMatch(new RegExp(`Vote now.*cats: ${VOTES}<`));
  transcript.push(`${secondsSince(startMs)}  in total`);
});
