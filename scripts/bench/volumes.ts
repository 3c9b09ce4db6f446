import { mkdtempDisposable, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { AppOperation } from '../../protocol/schemas/foundation/operation.ts';
import { accepted, deployed, ended, succeeded } from '../../test/framework/deploys.ts';
import { RealCluster, runInCluster } from '../../test/framework/real-cluster.ts';
import type { RealHost } from '../../test/framework/real-host.ts';
import { waitFor } from '../../test/framework/wait.ts';
import { agentPid, rssBytesOf, waitUntilAllAlive } from './lib/agent-process.ts';
import { measureFailover } from './lib/failover.ts';
import {
  chosenParts,
  isQuick,
  median,
  recordFigure,
  round,
  runs,
  table,
  waitForIdle,
  writeResults,
} from './lib/results.ts';
import { measureBackups } from './lib/volume-backups.ts';
import { measurePauses } from './lib/volume-pauses.ts';

/**
 * Moves a volume of 10 random files between two hosts, at two sizes to show whether the agents' memory grows. Each run measures:
 * - `rsyncMs`: `rsync -a` to an rsync daemon, without encryption, followed by a sync of the disk.
 * - `moveMs`: a move of unchanged data, from the request until the app runs on the other host.
 * - `downtimeMs`: from the app's exit until it runs again, including the start of its container. The app rewrites 1 % of every
 *   file when it is told to stop. That is the worst case, because the final pass must read all files.
 */
const SIZES_MB = isQuick ? [50] : [250, 1_000];
const FILES = 10;
const MOVE_DEADLINE_MS = 600_000;
const MiB = 1024 ** 2;

/** All hosts share `/proc/uptime`, so it serves as the clock. */
const APP = `cd /data
stop() {
  [ ! -e change ] || for file in part*; do dd if=/dev/urandom of=$file bs=$(cat change) seek=50 count=1 conv=notrunc; done
  rm -f change started; cat /proc/uptime > stopped; exit
}
trap stop TERM; cat /proc/uptime > started; sleep 86400 & wait`;

const millisecondsOf = (seconds: string): number => Number.parseFloat(seconds) * 1_000;

async function volumePath(host: RealHost): Promise<string> {
  return waitFor('the app to run', async () => {
    const mounts = (await host.docker.listContainers()).flatMap(({ Mounts }) => Mounts);
    const name = mounts.find(({ Destination }) => Destination === '/data')?.Name;
    return name !== undefined && (await host.docker.getVolume(name).inspect()).Mountpoint;
  });
}

async function move(from: RealHost, to: RealHost) {
  await from.exec('sync');
  await waitForIdle();
  const pids = [from, to].map(agentPid);
  let peakBytes = 0;
  using _sampler = setInterval(() => {
    peakBytes = Math.max(peakBytes, ...pids.map(rssBytesOf));
  }, 50);
  const beganMs = millisecondsOf(await from.exec('cat', '/proc/uptime'));
  const response = await from.api<AppOperation>('POST', '/v1/stacks/bench/volumes/data/move', {
    body: { to: to.name },
  });
  succeeded(await ended(from, accepted(response), MOVE_DEADLINE_MS));
  const path = await volumePath(to);
  const timeOf = (file: string) =>
    waitFor(file, () => to.exec('cat', join(path, file)).then(millisecondsOf, () => undefined));
  const startedMs = await timeOf('started');
  return { moveMs: startedMs - beganMs, downtimeMs: startedMs - (await timeOf('stopped')), peakBytes };
}

async function plainRsync(cluster: RealCluster, folder: string): Promise<number> {
  const [from, to] = [cluster.host(1), cluster.host(2)];
  await from.exec('sync');
  await waitForIdle();
  const script = 'TIMEFORMAT=%R; time { rsync -a "$1/" "rsync://$2/bench/copy/" && sync -f "$3"; }';
  const { exitCode, err } = await runInCluster(cluster, from.name, [
    'bash',
    '-c',
    script,
    'bash',
    await volumePath(from),
    to.ip,
    folder,
  ]);
  if (exitCode !== 0) throw new Error(`rsync exited with ${exitCode}: ${err}`);
  await to.exec('rm', '-r', join(folder, 'copy'));
  return millisecondsOf(err);
}

async function measure(cluster: RealCluster, folder: string, sizeMb: number) {
  const [h1, h2] = [cluster.host(1), cluster.host(2)];
  const fileBytes = (sizeMb * 1e6) / FILES;
  const fill = 'head -c "$1" /dev/urandom | split -b "$2" - "$3/part"';
  await h1.exec('sh', '-c', fill, 'sh', String(FILES * fileBytes), String(fileBytes), await volumePath(h1));
  const samples: Record<'rsyncMs' | 'moveMs' | 'unchangedDowntimeMs' | 'downtimeMs' | 'agentPeakMib', number>[] = [];
  for (let run = 0; run < runs(3); run++) {
    const rsyncMs = await plainRsync(cluster, folder);
    const unchanged = await move(h1, h2);
    await writeFile(join(await volumePath(h2), 'change'), String(fileBytes / 100));
    const { downtimeMs, peakBytes } = await move(h2, h1);
    const agentPeakMib = Math.max(unchanged.peakBytes, peakBytes) / MiB;
    samples.push({
      rsyncMs,
      moveMs: unchanged.moveMs,
      unchangedDowntimeMs: unchanged.downtimeMs,
      downtimeMs,
      agentPeakMib,
    });
  }
  if (sizeMb === 1_000)
    recordFigure(
      'move',
      samples.map(({ moveMs }) => moveMs),
      samples.map(({ rsyncMs }) => rsyncMs),
    );
  const middle = (key: keyof (typeof samples)[number]) => round(median(samples.map((sample) => sample[key])));
  return {
    rsyncMs: middle('rsyncMs'),
    moveMs: middle('moveMs'),
    overRsync: round(middle('moveMs') / middle('rsyncMs'), 2),
    unchangedDowntimeMs: middle('unchangedDowntimeMs'),
    downtimeMs: middle('downtimeMs'),
    agentPeakMib: middle('agentPeakMib'),
  };
}

async function measureMoves(cluster: RealCluster) {
  // The hosts' disks are in /var/tmp too.
  await using folder = await mkdtempDisposable('/var/tmp/shoal-bench-');
  const config = join(folder.path, 'rsyncd.conf');
  await writeFile(config, `reverse lookup = no\n[bench]\npath = ${folder.path}\nread only = no\nuid = 0\ngid = 0\n`);
  await cluster.host(2).exec('sh', '-c', 'rsync --daemon --config="$0" </dev/null', config);
  await cluster.host(1).exec('shoal', 'volume', 'create', 'bench/data', '--host', 'h1');
  const spec = { command: ['sh', '-c', APP], volumes: [{ name: 'data', target: '/data' }] };
  await deployed(cluster.host(1), 'bench/app', { spec });
  const medians: Record<string, Record<string, number>> = {};
  for (const sizeMb of SIZES_MB) medians[`${sizeMb} MB`] = await measure(cluster, folder.path, sizeMb);
  return medians;
}

const chosen = chosenParts(['moves', 'backups', 'pauses', 'failover']);
const failover = chosen.includes('failover') ? await measureFailover() : {};
const pauses = chosen.includes('pauses') ? await measurePauses() : {};
const cluster = await RealCluster.up({ purpose: 'b', hosts: 2 });
try {
  await waitUntilAllAlive(cluster.hosts);
  const backups = chosen.includes('backups') ? await measureBackups(cluster) : {};
  const medians = chosen.includes('moves') ? await measureMoves(cluster) : {};
  writeResults('volumes', { failover, medians, backups, pauses });
  table('medians', medians);
  table('backups', backups);
  table('pauses', pauses);
} finally {
  await cluster.down();
}
