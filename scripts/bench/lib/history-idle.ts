import { execFile } from 'node:child_process';
import { mkdtempDisposable, symlink } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { promisify } from 'node:util';
import { deployed } from '../../../test/framework/deploys.ts';
import { RealCluster } from '../../../test/framework/real-cluster.ts';
import { checkOutReleased } from '../../../test/upgrade/releases.ts';
import { measureIdle } from './idle.ts';
import { isQuick, round, table, writeResults } from './results.ts';

const APPS = isQuick ? 2 : 10;
const REPLICAS = 3;
const SETTLE_MS = isQuick ? 1_000 : 120_000;
const IDLE_SECONDS = isQuick ? 5 : 180;
/** Each container writes a line as often as a health check would cause one. */
const SCRIPT = 'while true; do echo "GET /healthz 200"; sleep 30; done';

async function measureHost() {
  const cluster = await RealCluster.up({ purpose: 'b', hosts: 1 });
  try {
    await cluster.host(1).api('PUT', '/v1/stack-records/bench', { body: {} });
    const spec = { entrypoint: ['sh', '-c'], command: [SCRIPT], memoryBytes: 8 * 1024 ** 2 };
    for (let app = 0; app < APPS; app++)
      await deployed(cluster.host(1), `bench/app${app}`, { replicas: REPLICAS, spec });
    await delay(SETTLE_MS);
    const { cpuPercent, rssMiB } = await measureIdle(cluster.hosts, IDLE_SECONDS);
    return { cpuPercent, rssMiB };
  } finally {
    await cluster.down();
  }
}

/** Builds release 0.2.0, which keeps no history, and measures its agent. */
async function measureReleased() {
  await using work = await mkdtempDisposable(join(tmpdir(), 'shoal-bench-'));
  await checkOutReleased(work.path);
  await symlink(resolve(import.meta.dirname, '../../../node_modules'), join(work.path, 'node_modules'));
  await promisify(execFile)('npm', ['run', '--silent', 'build'], { cwd: work.path });
  const { SHOAL_BIN: own = '' } = process.env;
  process.env.SHOAL_BIN = join(work.path, 'bin/shoal');
  try {
    return await measureHost();
  } finally {
    process.env.SHOAL_BIN = own;
  }
}

/** Measures what the history of logs and metrics costs an idle agent. It is an upper bound: it includes all else since 0.2.0. */
export async function measureHistoryIdle(): Promise<void> {
  const [current, released] = [await measureHost(), await measureReleased()];
  const added = {
    cpuPercent: round(current.cpuPercent - released.cpuPercent, 2),
    rssMiB: round(current.rssMiB - released.rssMiB, 1),
  };
  writeResults('streams-history-idle', { containers: APPS * REPLICAS, current, released, added });
  table(`${APPS * REPLICAS} containers`, { current, released, added });
}
