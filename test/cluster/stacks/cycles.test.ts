/** @module-tag long */
import { createHash, randomBytes, randomUUID } from 'node:crypto';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { gzipSync } from 'node:zlib';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { memoryFile } from '../../../protocol/build-context/file-tree.ts';
import { packContext } from '../../../protocol/build-context/pack-context.ts';
import type { AppOperation } from '../../../protocol/schemas/foundation/operation.ts';
import type { Build } from '../../../protocol/schemas/stacks/build.ts';
import type { DiskUsage } from '../../../protocol/schemas/storage/disk-usage.ts';
import { unitPid } from '../../../scripts/bench/lib/agent-process.ts';
import { heapGrowth, snapshotHeaps } from '../../../scripts/bench/lib/heap/growth.ts';
import { deleteApp, deployed, ended, pathOf, succeeded } from '../../framework/deploys.ts';
import { pushBaseImage } from '../../framework/real-builds.ts';
import { RealCluster } from '../../framework/real-cluster.ts';
import type { RealHost } from '../../framework/real-host.ts';
import { waitFor } from '../../framework/wait.ts';

const CYCLES = Number(process.env.SHOAL_TEST_CYCLES ?? 200);
const AT_ONCE = 5;
const KiB = 1024;
/** Each cycle puts this much into its upload, its image and its volume, so that one forgotten copy stands out. */
const PAYLOAD_BYTES = 256 * KiB;
/** What one cycle may add: events, operations, tombstones and the audit log, which all have a retention period. */
const HISTORY = { diskBytes: 80 * KiB, heapBytes: 64 * KiB };
/** What may differ whatever the number of cycles: buffer pools, open connections and the pages of Docker's databases. */
const SLACK = { diskBytes: 2_048 * KiB, heapBytes: 2_048 * KiB, descriptors: 8 };
/** What other tests write to this machine's disk counts against a build's disk limit. */
const limits = { memoryBytes: 64 * 2 ** 20, cpuMilli: 100, diskBytes: 2 ** 40 };

let cluster: RealCluster;

beforeAll(async () => {
  cluster = await RealCluster.up({ purpose: 'cy', hosts: 2 });
  await pushBaseImage(cluster.host(1), 'cycles/base');
});
afterAll(() => cluster?.down());

/** Repeats a request while the mesh is too busy for it, as the CLI does. */
async function call<T>(host: RealHost, method: string, path: string, body?: unknown): Promise<T> {
  const headers =
    body instanceof Uint8Array ? { 'content-type': 'application/gzip' } : { 'idempotency-key': randomUUID() };
  const response = await waitFor(`${method} ${path}`, async () => {
    const sent = await host.api<T>(method, path, { body, headers, timeoutMs: 120_000 });
    return sent.status !== 503 && sent;
  });
  if (response.status >= 400) throw new Error(`${method} ${path}: ${JSON.stringify(response.body)}`);
  return response.body;
}

async function build(host: RealHost, stack: string): Promise<void> {
  const files = {
    Dockerfile: `FROM cycles/base:1\nCOPY payload /\nRUN echo ${stack} >/www/name\n`,
    payload: randomBytes(PAYLOAD_BYTES / 2).toString('hex'),
  };
  const tar = await buffer(packContext(new Map(Object.entries(files).map(([path, text]) => [path, memoryFile(text)]))));
  const path = `/v1/stacks/${stack}`;
  const { ticket } = await call<{ ticket: string }>(host, 'POST', `${path}/build-contexts`, gzipSync(tar));
  const contextHash = createHash('sha256').update(tar).digest('hex');
  const settings = { recipe: { type: 'dockerfile' }, repository: `cycles/${stack}`, tag: '1', limits };
  const { id } = await call<Build>(host, 'POST', `${path}/builds`, { ticket, contextHash, ...settings });
  const poll = async () => {
    const found = await call<Build>(host, 'GET', `${path}/builds/${id}`);
    return found.finishedAt !== undefined && found;
  };
  const { state, detail } = await waitFor(`the build of ${stack}`, poll, 180_000);
  expect(state, detail).toBe('succeeded');
}

/** Every cycle has its own names, so that state that is kept by name adds up. */
async function cycle(number: number): Promise<void> {
  const [host, stack] = [cluster.host(1 + (number % 2)), `c${number}`];
  const app = `${stack}/web`;
  await build(host, stack);
  const command = ['cp /payload /data/ && exec httpd -f -h /www'];
  const volumes = [{ name: 'data', target: '/data' }];
  await deployed(host, app, {
    spec: { image: `cycles/${stack}:1`, entrypoint: ['sh', '-c'], command, volumes, stopGraceMs: 0 },
  });
  await call(host, 'POST', `${pathOf(app)}/routes`, { host: `${stack}.test`, targetPort: 80 });
  const request = ['curl', '-sm3', `-HHost: ${stack}.test`, `http://${host.ip}/name`];
  const get = async () => String(await buffer((await host.spawnInNetwork(...request)).stdout));
  await waitFor(`the route of ${stack}`, async () => (await get()) === `${stack}\n`);
  await deleteApp(host, app);
  await call(host, 'DELETE', `/v1/stacks/${stack}/volumes/data`);
  await call(host, 'DELETE', `/v1/repositories/cycles%2F${stack}`);
  // A removal leaves the stack in place while its steward still sees the volume.
  await waitFor(`${stack} to be gone`, async () => {
    const path = `/v1/stacks/${stack}`;
    if ((await host.api('GET', path)).status === 404) return true;
    await ended(host, await call<AppOperation>(host, 'DELETE', `${path}?purge=true`));
    return (await host.api('GET', path)).status === 404;
  });
}

async function runCycles(first: number, count: number): Promise<void> {
  const numbers = Array.from({ length: count }, (_, index) => first + index).values();
  const work = async () => {
    for (const number of numbers) await cycle(number);
  };
  await Promise.all(Array.from({ length: AT_ONCE }, work));
}

/** Lists everything that the cycles must leave exactly as it was. */
async function tracesOf(host: RealHost) {
  const sh = async (script: string) =>
    (await host.exec('sh', '-c', `cd "$0"; ${script}`, cluster.diskOf(host))).trim().split('\n');
  return {
    docker: await sh('docker ps -aq; docker volume ls -q; docker images -aq | sort; docker network ls -q'),
    // Parallel builds now and then leak a layer with an ID of BuildKit (moby/moby#46136). The limit on disk use covers those.
    layers: await sh('ls docker/overlay2 docker/containers docker/tmp 2>&1 | grep -vxE "[a-z0-9]{25}"'),
    // Docker sometimes starts an upload and never uses it. That expires after ten minutes.
    files: await sh(
      'find agent/images agent/files agent/build-logs agent/git agent/helpers -type f ! \\( -path "*/uploads/*" -empty \\) 2>&- | sort',
    ),
    addresses: await sh('ip -br -4 address; ip -4 route; ip rule; ip -br link | wc -l; wc -l </proc/mounts'),
    // A table that is loaded again moves to the end of the list.
    rules: (await sh('nft --stateless list ruleset'))
      .join('\n')
      .split(/^(?=table )/m)
      .map((table) => table.trim())
      .sort(),
  };
}

/** Runs the clean-up without its grace periods, which would take a day, and returns what is left. */
async function collect() {
  const host = cluster.host(1);
  succeeded(await ended(host, await call<AppOperation>(host, 'POST', '/v1/images/collect', { graceMs: 0 })));
  return Promise.all(cluster.hosts.map(tracesOf));
}

/** Returns what is left once no blob has a lease any more, and the network has caught up. */
async function settled() {
  let traces = await collect();
  const isClean = async () => {
    traces = await collect();
    const { hosts } = await call<DiskUsage>(cluster.host(1), 'GET', '/v1/disk-usage');
    const parts = hosts.flatMap(({ disks }) => disks.flatMap(({ parts }) => parts));
    return parts.every((part) => (part.kind === 'build-cache' ? part.sizeBytes : part.automaticBytes) === 0);
  };
  await expect.poll(isClean, { timeout: 300_000, interval: 10_000 }).toBe(true);
  return traces;
}

const descriptorsOf = (host: RealHost): number[] =>
  ['agent', 'network', 'engine'].map((unit) => readdirSync(`/proc/${unitPid(host, unit)}/fd`).length);

/** The catalog's database is left out, because its size depends on when LevelDB compacts it. */
const usedBytesOf = async (host: RealHost): Promise<number> =>
  Number.parseInt(
    await host.exec(
      'sh',
      '-c',
      'cd "$0"; du -csxB1 --exclude=agent/store agent docker | tail -1',
      cluster.diskOf(host),
    ),
    10,
  );

it(`returns to where it began after ${CYCLES} cycles of build, deploy and delete`, { timeout: 3_600_000 }, async () => {
  // The first cycles load code, fill pools and open connections.
  await runCycles(0, AT_ONCE);
  const traces = await settled();
  const heapsOf = (host: RealHost, when: string) => join(cluster.diskOf(host), when);
  const before = [];
  for (const host of cluster.hosts) {
    await snapshotHeaps(host, heapsOf(host, 'before'));
    before.push({ host, descriptors: descriptorsOf(host), usedBytes: await usedBytesOf(host) });
  }

  await runCycles(AT_ONCE, CYCLES);

  expect.soft(await settled()).toEqual(traces);
  for (const { host, descriptors, usedBytes } of before) {
    const grownBytes = (await usedBytesOf(host)) - usedBytes;
    expect.soft(grownBytes, `disk of ${host.name}`).toBeLessThan(SLACK.diskBytes + CYCLES * HISTORY.diskBytes);
    const opened = () => Math.max(...descriptorsOf(host).map((count, at) => count - (descriptors[at] ?? 0)));
    await expect.poll(opened, { message: `descriptors of ${host.name}` }).toBeLessThanOrEqual(SLACK.descriptors);
    await snapshotHeaps(host, heapsOf(host, 'after'));
    for (const [thread, holders] of Object.entries(heapGrowth(heapsOf(host, 'before'), heapsOf(host, 'after')))) {
      // V8 compiles more functions the longer it runs.
      const bytes = ((holders.all?.more ?? 0) - (holders['compiled code']?.more ?? 0)) * KiB;
      const largest = Object.entries(holders).map(([holder, { more }]) => `${holder}: ${more} KiB`);
      const allowedBytes = SLACK.heapBytes + (thread === 'main' ? CYCLES * HISTORY.heapBytes : 0);
      expect.soft(bytes, `heap of ${host.name}, ${thread} thread: ${largest.join(', ')}`).toBeLessThan(allowedBytes);
    }
  }
});
