// usage: sudo node scripts/record-compose.ts PATH-OF-DOCKER-COMPOSE VERSION
// Records what the probes in test/cluster/stacks/differential observe under Docker Compose.
import { writeFile } from 'node:fs/promises';
import { resolve } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import {
  hashProbes,
  loadProbeImages,
  type Observations,
  probeStack,
  RECORDING,
  type Recording,
  stackNames,
} from '../test/cluster/stacks/differential/probe-suite.ts';
import { RealCluster } from '../test/framework/real-cluster.ts';

/** Longer than the timeout of any probe. */
const QUIET_MS = 25_000;

/** Nothing says in advance how often a container will start, so a phase ends when no more observations arrive. */
async function untilQuiet(read: () => Observations): Promise<void> {
  for (let count = -1; count < Object.keys(read()).length; await delay(QUIET_MS)) count = Object.keys(read()).length;
}

// The version is an argument, because conda-forge's build reports "dev".
const [path, version] = process.argv.slice(2);
if (path === undefined || version === undefined) {
  console.error('usage: sudo node scripts/record-compose.ts PATH-OF-DOCKER-COMPOSE VERSION');
  process.exit(2);
}
const compose = resolve(path);
const cluster = await RealCluster.up({ purpose: 'r', hosts: 1, agents: false });
try {
  const host = cluster.host(1);
  const probesHash = hashProbes();
  await loadProbeImages(cluster);
  const record = (name: string) =>
    probeStack(name, {
      perform: (phase, prefix) => host.exec(...prefix, compose, ...(phase === 'down' ? ['down'] : ['up', '--detach'])),
      settle: async (phase, read) => phase === 'down' || untilQuiet(read),
    });
  const recording: Recording = {
    compose: version,
    engine: (await host.docker.version()).Version,
    probesHash,
    stacks: Object.fromEntries(await Promise.all(stackNames.map(async (name) => [name, await record(name)]))),
  };
  await writeFile(RECORDING, `${JSON.stringify(recording, undefined, 2)}\n`);
} finally {
  await cluster.down();
}
