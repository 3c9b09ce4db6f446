import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { chosenParts, isQuick, table, writeResults } from './lib/results.ts';
import { measureGossip } from './lib/scale/gossip.ts';
import { measureLargeCatalog } from './lib/scale/large-catalog.ts';
import { measurePreemption } from './lib/scale/preemption.ts';
import { measureReplicaChange } from './lib/scale/replica-change.ts';
import { measureWake } from './lib/scale/wake.ts';
import { measureWorkerIdle } from './lib/scale/worker-idle.ts';

// Measures a mesh after long use: a real agent with a large catalog, and simulated gossip with real host records.
const targets = {
  catalog: { rssMiB: 350, cpuPercent: 2, stallMs: 250, readyMs: 15_000 },
  replicaChange: { sentBytes: 10_000, appliedMs: 20, agentCpuPercent: 5 },
  gossip: { visibleP99Ms: 1_000, kBPerSecond: 100 },
};

const parts = chosenParts(['catalog', 'preemption', 'wake', 'worker-idle', 'simulation']);

if (parts.includes('catalog')) {
  const catalog = await measureLargeCatalog();
  table('idle agent', { target: targets.catalog, measured: catalog });
  const replicaChange = await measureReplicaChange();
  table('one replica changes', { target: targets.replicaChange, measured: replicaChange });
  const gossip = measureGossip();
  table('gossip', {
    target: targets.gossip,
    measured: { visibleP99Ms: gossip.visibleMs.p99, kBPerSecond: gossip.kBPerSecond.total.worst },
  });
  writeResults('scale', { targets, catalog, replicaChange, gossip });
}

if (parts.includes('preemption')) {
  const preemption = await measurePreemption();
  const target = { beyondStopMs: 3_000 };
  table('preemption', { target, measured: { beyondStopMs: preemption.beyondStopMs.max } });
  writeResults('scale-preemption', { target, preemption });
}

if (parts.includes('wake')) {
  const wake = await measureWake();
  const target = { addedMs: 1_000 };
  table('waking an app', { target, measured: { addedMs: wake.addedMs.max, responseMs: wake.responseMs.max } });
  writeResults('scale-wake', { target, wake });
}

if (parts.includes('worker-idle')) {
  const workerIdle = await measureWorkerIdle();
  table('idle worker', { 'small catalog': workerIdle.small, 'large catalog': workerIdle.large });
  writeResults('scale-worker-idle', workerIdle);
}

if (parts.includes('simulation')) {
  // This part needs a larger heap, and writes its own results.
  const simulation = [join(import.meta.dirname, 'scale-sim.ts'), ...(isQuick ? ['60', '400'] : [])];
  execFileSync(process.execPath, ['--max-old-space-size=15000', ...simulation], { stdio: 'inherit' });
}
