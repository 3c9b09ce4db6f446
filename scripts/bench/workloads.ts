import { RealCluster, runInCluster } from '../../test/framework/real-cluster.ts';
import { waitUntilAllAlive } from './lib/agent-process.ts';
import { median, round, runs, spread, table, waitForIdle, writeResults } from './lib/results.ts';

/**
 * Measures `shoal run` of `true` against `docker run` on the same engine, with the image present. Both commands are timed by a
 * shell on h1, from their start to their exit. The first pair is a warm-up, which also creates the job.
 */
const RUNS = runs(15);
const IMAGE = 'shoal-test:1';
const commands = {
  shoal: ['shoal', 'run', 'bench/true', '--image', IMAGE, '--constraint', 'host==h1', '--', 'true'],
  docker: ['docker', 'run', IMAGE, 'true'],
};

/** Runs a command on h1 and returns how long it took, in milliseconds. */
async function measure(cluster: RealCluster, command: readonly string[]): Promise<number> {
  await waitForIdle();
  const timed = ['bash', '-c', 'TIMEFORMAT=%R; time "$@"', 'bash', ...command];
  const { exitCode, err } = await runInCluster(cluster, 'h1', timed);
  if (exitCode !== 0) throw new Error(`${command.join(' ')} exited with ${exitCode}: ${err}`);
  return Number(err.trim().split('\n').at(-1)) * 1_000;
}

const cluster = await RealCluster.up({ purpose: 'b', hosts: 3 });
try {
  await waitUntilAllAlive(cluster.hosts);
  for (const command of Object.values(commands)) await measure(cluster, command);
  const [shoalMs, dockerMs]: [number[], number[]] = [[], []];
  for (let run = 0; run < RUNS; run++) {
    shoalMs.push(await measure(cluster, commands.shoal));
    dockerMs.push(await measure(cluster, commands.docker));
  }
  const overheadMs = round(median(shoalMs) - median(dockerMs));
  writeResults('workloads', { overheadMs, shoalMs, dockerMs });
  table('ms', { 'shoal run': spread(shoalMs), 'docker run': spread(dockerMs), overhead: { p50: overheadMs } });
} finally {
  await cluster.down();
}
