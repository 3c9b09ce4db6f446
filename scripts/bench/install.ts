import { execFileSync } from 'node:child_process';
import { copyFileSync, globSync, mkdtempDisposableSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Machine } from '../../test/cluster/fleet/install/machine.ts';
import { RealCluster } from '../../test/framework/real-cluster.ts';
import { waitFor } from '../../test/framework/wait.ts';
import { isQuick, median, round, runs, table, waitForIdle, writeResults } from './lib/results.ts';

/**
 * Measures the time from pasting a join command until the first host sees a healthy member, and the size of the release.
 * Each run uses a new machine that has the distribution's packages, an in-memory disk and no systemd. Starting Docker is included.
 * The machines have this machine's build tools, so those are replaced by programs that record their use and fail.
 */
const RUNS = runs(2);
const BUILD_TOOLS = ['npm', 'npx', 'node', 'cc', 'gcc', 'g++', 'make'];

const inMb = (bytes: number): number => round(bytes / 1e6, 1);

async function measureJoin(first: Machine, machine: Machine, hosts: number) {
  for (const tool of BUILD_TOOLS) {
    await machine.run('rm', '-f', `/usr/local/sbin/${tool}`);
    writeFileSync(machine.path(`/usr/local/sbin/${tool}`), '#!/bin/sh\necho "$0" >>/srv/used; exit 1', { mode: 0o755 });
  }
  const { command } = JSON.parse(await first.run('shoal', 'host', 'add', '--json'));
  const healthy = async () =>
    (await first.hosts()).filter(({ status, engine }) => status === 'alive' && engine.state === 'ready');
  await waitForIdle();
  const startMs = performance.now();
  await machine.sh(command);
  await waitFor('a healthy member', async () => (await healthy()).length === hosts);
  const joinMs = round(performance.now() - startMs);
  const tools = await machine.sh('cat /srv/used 2>/dev/null; find /opt/shoal -name npm -o -name node-gyp');
  return {
    joinMs,
    installedMb: inMb(Number.parseInt(await machine.run('du', '-sB1', '/opt/shoal'), 10)),
    buildTools: tools.split('\n').filter(Boolean).length,
  };
}

using release = mkdtempDisposableSync(join(tmpdir(), 'shoal-bench-'));
const platform = `linux-${process.arch}`;
execFileSync(join(import.meta.dirname, '../package'), [
  '--out',
  release.path,
  '--target',
  platform,
  ...(isQuick ? ['--fast'] : []),
]);
const [archive] = globSync(join(release.path, `shoal-[0-9]*-${platform}.tar.gz`));
if (archive === undefined) throw new Error('scripts/package built no archive of the agent');

const cluster = await RealCluster.up({ purpose: 'b', hosts: 1 + RUNS, agents: false });
try {
  const first = await Machine.of(cluster, 1);
  copyFileSync(archive, first.path('/srv/release.tar.gz'));
  await first.sh(
    'cd /srv && tar -xf release.tar.gz && INSTALL_SHOAL_ARCHIVE=/srv/release.tar.gz sh shoal-*/install.sh',
  );
  const joins = [];
  for (let host = 2; host <= 1 + RUNS; host++)
    joins.push(await measureJoin(first, await Machine.of(cluster, host), host));
  const summary = {
    joinMs: median(joins.map(({ joinMs }) => joinMs)),
    downloadMb: inMb(statSync(archive).size),
    installedMb: Math.max(...joins.map(({ installedMb }) => installedMb)),
    buildTools: Math.max(...joins.map(({ buildTools }) => buildTools)),
  };
  writeResults('install', { ...summary, joins });
  table('install', { measured: summary, limit: { joinMs: 20_000, downloadMb: 60, installedMb: 200, buildTools: 0 } });
} finally {
  await cluster.down();
}
