import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { inExample } from '../../../test/framework/examples.ts';
import { RealCluster, runInCluster } from '../../../test/framework/real-cluster.ts';
import { waitUntilAllAlive } from './agent-process.ts';
import { median, round, runs, spread, table, waitForIdle } from './results.ts';

const REGISTRY = '127.0.0.1:5000';
const APP_IMAGE = `${REGISTRY}/bench/voting:1`;
/** Both tools use a prebuilt image. Port 80 belongs to the ingress, so Docker Compose could not publish it. */
const OVERRIDE = `
services:
  web: { build: !reset null, image: "${APP_IMAGE}", ports: !override ["8080:8000"] }
  worker: { build: !reset null, image: "${APP_IMAGE}" }
`;

/** Runs a command on h1 in the example's folder, and returns how long it took, in milliseconds. */
async function run(cluster: RealCluster, ...command: string[]): Promise<number> {
  const timed = [...inExample('voting'), 'bash', '-c', 'TIMEFORMAT=%R; time "$@"', 'bash', ...command];
  const { exitCode, err } = await runInCluster(cluster, 'h1', timed);
  if (exitCode !== 0) throw new Error(`${command.join(' ')} exited with ${exitCode}: ${err}`);
  return Number(err.trim().split('\n').at(-1)) * 1_000;
}

async function prepareImages(cluster: RealCluster): Promise<void> {
  await cluster.pushImages('python', 'redis', 'postgres');
  await run(cluster, 'docker', 'build', '--build-arg', 'PYTHON_IMAGE', '--tag', APP_IMAGE, 'app');
  await run(cluster, 'docker', 'push', APP_IMAGE);
  for (const image of [APP_IMAGE, `${REGISTRY}/test/redis:1`, `${REGISTRY}/test/postgres:1`])
    await Promise.all(cluster.hosts.map((host) => host.exec('docker', 'pull', image)));
}

/**
 * Measures `examples/voting` from the command until all services are healthy, with images present and new volumes: `shoal up` on
 * three hosts, and `up --wait` of the program `dockerCompose` on one of them. The first pair is a warm-up.
 */
export async function measureVotingApp(dockerCompose: string) {
  const cluster = await RealCluster.up({ purpose: 'b', hosts: 3 });
  try {
    await waitUntilAllAlive(cluster.hosts);
    await prepareImages(cluster);
    const override = join(cluster.diskOf(cluster.host(1)), 'override.yaml');
    await writeFile(override, OVERRIDE);
    const files = ['-f', 'compose.yaml', '-f', override];
    const [shoalMs, composeMs]: [number[], number[]] = [[], []];
    for (let pair = 0; pair <= runs(5); pair++) {
      await waitForIdle();
      shoalMs.push(await run(cluster, 'shoal', 'up', ...files));
      await run(cluster, 'shoal', 'stack', 'rm', 'voting', '--purge', '--volumes', '--yes');
      await waitForIdle();
      composeMs.push(await run(cluster, dockerCompose, ...files, 'up', '--wait'));
      await run(cluster, dockerCompose, ...files, 'down', '--volumes');
    }
    for (const samples of [shoalMs, composeMs]) samples.shift();
    const ratio = round(median(shoalMs) / median(composeMs), 2);
    table('voting app, ms', {
      'shoal up': spread(shoalMs),
      'docker-compose up': spread(composeMs),
      ratio: { p50: ratio },
    });
    return { ratio, shoalMs, composeMs };
  } finally {
    await cluster.down();
  }
}
