import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { createInterface } from 'node:readline';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import type { Volume } from '../../../../protocol/schemas/storage/volume.ts';
import { Forge } from '../../../framework/forge.ts';
import { gettingStartedWithoutSsh } from '../../../framework/guide.ts';
import { exposeOnHost } from '../../../framework/port-forward.ts';
import { RealCluster, spawnInCluster } from '../../../framework/real-cluster.ts';
import { startVotingTraffic } from '../../../framework/voting-traffic.ts';
import { Machine } from './machine.ts';

const NAME = 'shop.example.com';
const IMAGES = ['python:3.13-slim', 'redis:7', 'postgres:17'];
const FILES = ['compose.yaml', 'app/Dockerfile', 'app/web.py', 'app/worker.py'];
const MESH_CA = '/srv/mesh-ca.pem';
const ACME_ROOT = '/srv/acme-root.pem';
/** A push waits for a poll, a build and a rollout. */
const SLOW = { timeout: 300_000, interval: 500 };

const read = (file: string) => readFileSync(resolve(import.meta.dirname, '../../../..', file), 'utf8');
const example = (file: string) => read(`examples/voting/${file}`);

const steps = gettingStartedWithoutSsh();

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

const curl = (ca: string, ...args: string[]) =>
  first.run('curl', '-fsS', '-m60', '--noproxy', '*', '--cacert', ca, ...args);

/** Waits until every host serves a page that contains `text`, with a certificate from `ca`. */
async function expectPage(ca: string, text: string): Promise<void> {
  for (const { ip } of cluster.hosts)
    await expect.poll(() => curl(ca, '--resolve', `${NAME}:443:${ip}`, `https://${NAME}/`), SLOW).toContain(text);
}

/** Starts the stand-in for Let's Encrypt, and returns the flags that select it. */
async function startAcmeServer(): Promise<string> {
  const script = join(import.meta.dirname, '../../traffic/serve-pebble.ts');
  const child = spawnInCluster(
    cluster,
    'exec',
    'h1',
    '--',
    process.execPath,
    script,
    cluster.host(1).ip,
    cluster.host(2).ip,
  );
  onTestFinished(() => void child.stdin.end());
  const [ready] = await once(createInterface(child.stdout), 'line');
  const { directory, caPem, rootUrl } = JSON.parse(ready);
  await writeFile(first.path('/srv/acme.pem'), caPem);
  await curl('/srv/acme.pem', '--output', ACME_ROOT, rootUrl);
  return `--directory ${directory} --ca-file /srv/acme.pem`;
}

/** Sends the request of the console's invitation page, and uses the new session on another host. */
async function expectInvitationToWork(output: string): Promise<void> {
  const [, origin, secret, user] =
    /(https:\S+)\/#\/invite\/(\S+)\/(\S+)/.exec(output) ?? expect.fail(`no link in: ${output}`);
  const body = JSON.stringify({ secret, user, password: 'cats outvote dogs today' });
  const accept = () => curl(MESH_CA, '--json', body, `${origin}/v1/sessions/invitation`);
  const { token } = JSON.parse(await accept());
  const listUsers = () => curl(MESH_CA, '--oauth2-bearer', token, `https://${cluster.host(3).ip}:7443/v1/users`);
  await expect.poll(listUsers).toContain('"ann"');
  await expect(accept()).rejects.toThrow(/returned error: 4/);
}

async function hostOf(volume: string): Promise<string> {
  const volumes: Volume[] = JSON.parse(await first.sh('shoal volume ls --json'));
  return volumes.find(({ name }) => name.includes(volume))?.hostName ?? expect.fail(`no host has the volume ${volume}`);
}

async function missingRows(ids: readonly string[]): Promise<string[]> {
  const stored = await first.sh(`shoal exec shop/db -- psql -U postgres -Atc 'SELECT id FROM votes' </dev/null`);
  return ids.filter((id) => !stored.includes(id));
}

it('takes three bare hosts through the getting-started guide', { timeout: 900_000 }, async () => {
  expect(steps).toHaveLength(7);
  await using forge = await Forge.start();
  const forward = await exposeOnHost(cluster, cluster.host(1), 3_000, forge.port);
  onTestFinished(() => forward.close());
  const atForge = (line: string) => line.replace('https://git.example.com', forward.baseUrl);
  forge.repository('shop').commit(Object.fromEntries(FILES.map((file) => [file, example(file)])));

  const startMs = performance.now();
  await Promise.all([runStep(1), ...IMAGES.map((image) => cluster.script('registry', 'push', image))]);
  await first.sh('shoal image upstream set docker.io --url http://registry.test:5000');
  const add = async (machine: Machine) => {
    const output = await runStep(2);
    await machine.shPivoted(/^.*curl .*$/m.exec(output)?.[0].trim() ?? expect.fail(`no command in: ${output}`));
  };
  await Promise.all(others.map(add));
  await expect.poll(async () => (await first.hosts()).map(({ status }) => status)).toEqual(['alive', 'alive', 'alive']);

  expect(await runStep(3, atForge)).toContain(`https://${NAME}`);
  await first.sh(`shoal cert ca >${MESH_CA}`);
  await expectPage(MESH_CA, 'cats: 0');

  const acmeFlags = await startAcmeServer();
  const cas = [MESH_CA, ACME_ROOT].map((file) => readFileSync(first.path(file), 'utf8')).join('\n');
  const traffic = await startVotingTraffic(cluster, { name: NAME, cas }, (line) =>
    transcript.push(`          ${line}`),
  );
  expect(await traffic.endPhase('first deploy')).toEqual([]);
  await runStep(4, (line) => `${line} ${acmeFlags}`);
  await expectInvitationToWork(await runStep(5));
  const commit = forge
    .repository('shop')
    .commit({ 'app/web.py': example('app/web.py').replace('Cats or dogs?', 'Vote now') });
  await expectPage(ACME_ROOT, 'Vote now');
  expect(await runStep(6)).toContain(commit.slice(0, 7));
  const containers = async () => (await first.sh('shoal stack ps shop -q')).trim().split('\n');
  await expect.poll(containers, SLOW).toHaveLength(4);
  const [drained, redisHost] = await Promise.all([hostOf('votes'), hostOf('queue')]);
  expect(await traffic.endPhase('certificate and push')).toEqual([]);

  transcript.push(await runStep(7, (line) => line.replace('HOST', drained)));
  // These responses come from the app itself, so the ingress and the web service never failed.
  const allowed = [
    'read: 503 PostgreSQL is unavailable',
    ...(redisHost === drained ? ['write: 503 Redis is unavailable'] : []),
  ];
  expect((await traffic.endPhase('drain')).filter((failure) => !allowed.includes(failure))).toEqual([]);
  await expect.poll(() => hostOf('votes')).not.toBe(drained);
  await expectPage(ACME_ROOT, 'Vote now');
  expect(await traffic.endPhase('after the drain')).toEqual([]);

  const acknowledged = await traffic.stop();
  expect(acknowledged).not.toEqual([]);
  await expect.poll(() => missingRows(acknowledged), SLOW).toEqual([]);
  transcript.push(`${secondsSince(startMs)}  in total`);
});
