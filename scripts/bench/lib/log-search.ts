import { execFile } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { readdirSync } from 'node:fs';
import { type IncomingMessage, request } from 'node:http';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { DiskFolder } from '../../../agent/foundation/lib/disk-folder.ts';
import { systemClock } from '../../../agent/foundation/lib/system-clock.ts';
import { historyKeyOf } from '../../../agent/inspection/logs/core/log-keys.ts';
import { encodeBatch, encodeLine, oldestMsOf } from '../../../agent/inspection/logs/history/batches.ts';
import { nanoTime } from '../../../agent/inspection/logs/history/history-search.ts';
import { fakeLogStorage } from '../../../agent/inspection/logs/history/log-storage-fake.ts';
import { SegmentStore } from '../../../agent/inspection/logs/history/segment-store.ts';
import type { Container } from '../../../protocol/schemas/foundation/host.ts';
import { containersOf, deployed } from '../../../test/framework/deploys.ts';
import { RealCluster } from '../../../test/framework/real-cluster.ts';
import { waitUntilAllAlive } from './agent-process.ts';
import { isQuick, median, round, runs, table, waitForIdle, writeResults } from './results.ts';

const TOTAL_BYTES = isQuick ? 90e6 : 1e9;
const NEEDLE = 'payment declined';
const NEEDLE_EVERY = 20_000;
const BATCH_LINES = 400;
const run = promisify(execFile);

/** Writes a removed container's lines into a stopped agent's history. An agent would take minutes to accept that much. */
async function writeLogs(
  directory: string,
  { id, name, replica, ...app }: Container,
  sizeBytes: number,
): Promise<void> {
  const folder = new DiskFolder(directory);
  const files = new SegmentStore({ ...fakeLogStorage, folder, clock: systemClock, oldestMsOf });
  const container = { id, name: `${name}-old`, replica, version: 1 };
  const startMs = Date.now() - 2 * 86_400_000;
  for (let [written, count] = [0, 0]; written < sizeBytes;) {
    const batches = Array.from({ length: 4 }, () => {
      const ids = randomBytes(8 * BATCH_LINES).toString('hex');
      const lines = Array.from({ length: BATCH_LINES }, (_, index) => {
        const what = ++count % NEEDLE_EVERY === 0 ? NEEDLE : 'request completed';
        const id = ids.slice(16 * index, 16 * index + 16);
        const text = `level=info msg="${what}" method=GET path=/api/orders/${count % 9_973} status=200 duration=${count % 257}ms request_id=${id}`;
        return encodeLine({ at: nanoTime(startMs + count * 50), stream: 'stdout', text, isCut: false });
      });
      return encodeBatch({ container }, lines.join(''));
    });
    const bytes = Buffer.concat(batches);
    await files.append(historyKeyOf(app, 'output'), bytes);
    written += bytes.length;
  }
  const restarted = new SegmentStore({ ...fakeLogStorage, folder, clock: systemClock, oldestMsOf });
  while (await restarted.tidy(() => ''));
}

async function search(cluster: RealCluster) {
  const socketPath = await cluster.host(1).tunnel(7420);
  const headers = { authorization: `Bearer ${await cluster.host(1).token()}` };
  const path = `/v1/stacks/bench/apps/search/logs?since=3d&grep=${encodeURIComponent(NEEDLE)}`;
  const startMs = performance.now();
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    request({ socketPath, path, headers }, resolve).on('error', reject).end();
  });
  let [body, firstMs] = ['', 0];
  for await (const chunk of response) {
    body += chunk;
    if (firstMs === 0 && body.includes(NEEDLE)) firstMs = performance.now() - startMs;
  }
  return { firstMs, totalMs: performance.now() - startMs, lines: body.split(NEEDLE).length - 1 };
}

/** Searches one file of each host at the same time, as the agents do. With thousands of files, the time would be that of starting processes. */
async function zstdgrep(files: readonly string[]) {
  const startMs = performance.now();
  const outputs = await Promise.all(
    files.map((file) => run('zstdgrep', ['-a', '-F', NEEDLE, file], { maxBuffer: 2 ** 26 })),
  );
  const stdout = outputs.map((output) => output.stdout).join('');
  return { totalMs: performance.now() - startMs, lines: stdout.split(NEEDLE).length - 1 };
}

/** Compares a search of the log history of three hosts with `zstdgrep` on the same files. */
export async function measureLogSearch(): Promise<void> {
  const cluster = await RealCluster.up({ purpose: 'b', hosts: 3 });
  try {
    await waitUntilAllAlive(cluster.hosts);
    await cluster.host(1).api('PATCH', '/v1/stacks/bench', { body: {} });
    const spec = { entrypoint: ['sh', '-c'], command: ['exec sleep 100000'], memoryBytes: 8 * 1024 ** 2 };
    await deployed(cluster.host(1), 'bench/search', { spec });
    const [container] = await containersOf(cluster.host(1), 'bench/search');
    if (container === undefined) throw new Error('bench/search has no container');
    const files: string[] = [];
    for (const host of cluster.hosts) {
      const directory = join(cluster.dataDirOf(host), 'log-history');
      await writeLogs(directory, container, TOTAL_BYTES / cluster.hosts.length);
      const joined = join(cluster.diskOf(host), 'all.zst');
      await run('sh', ['-c', 'cat "$@" >"$0"', joined, ...readdirSync(directory).map((name) => join(directory, name))]);
      files.push(joined);
      await host.stop('agent');
      await host.start('agent');
    }
    await waitUntilAllAlive(cluster.hosts);
    await waitForIdle();
    const all = [];
    for (let count = 0; count < runs(5); count++)
      all.push({ shoal: await search(cluster), reference: await zstdgrep(files) });
    const wrong = all.find(({ shoal, reference }) => shoal.lines !== reference.lines);
    if (wrong !== undefined) throw new Error(`the results differ: ${JSON.stringify(wrong)}`);
    const times = {
      firstMs: round(median(all.map(({ shoal }) => shoal.firstMs))),
      totalMs: round(median(all.map(({ shoal }) => shoal.totalMs))),
      zstdgrepMs: round(median(all.map(({ reference }) => reference.totalMs))),
    };
    writeResults('streams-search', { sizeBytes: TOTAL_BYTES, ...times, all });
    table('search', { [`${TOTAL_BYTES / 1e6} MB`]: times });
  } finally {
    await cluster.down();
  }
}
