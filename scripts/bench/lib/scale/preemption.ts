import { deleteApp, deployed } from '../../../../test/framework/deploys.ts';
import { RealCluster } from '../../../../test/framework/real-cluster.ts';
import { EngineWatch } from '../engine-watch.ts';
import { isQuick, runs, spread, waitForIdle } from '../results.ts';

const HOSTS = isQuick ? 2 : 3;
const REPLICAS_PER_HOST = 4;
/** The displaced replica ignores the stop signal, so it takes exactly this long to stop. */
const STOP_MS = 2_000;

/** Measures the time from the deploy of a critical replica on a full mesh to its start, as Docker reports it. */
export async function measurePreemption() {
  const cluster = await RealCluster.up({ purpose: 'b', hosts: HOSTS, memory: '2g' });
  try {
    using watch = await EngineWatch.open(cluster);
    const host = cluster.host(1);
    const { body } = await host.api<{ items: { capacity: { allocatableBytes: number } }[] }>('GET', '/v1/hosts');
    const memoryBytes = Math.floor((body.items[0]?.capacity.allocatableBytes ?? 0) / REPLICAS_PER_HOST);
    const replicas = HOSTS * REPLICAS_PER_HOST;
    const command = ['sh', '-c', 'trap "" TERM; while true; do sleep 1; done'];
    const filler = { priority: 'batch', memoryBytes, command, stopGraceMs: STOP_MS } as const;
    await deployed(host, 'bench/filler', { replicas, spec: filler });
    const beyondStopMs: number[] = [];
    for (let run = 0; run < runs(5); run++) {
      await watch.until('bench-filler', replicas);
      await waitForIdle();
      const startMs = performance.now();
      const [startedMs] = await Promise.all([
        watch.until(`bench-core${run}`, 1),
        deployed(host, `bench/core${run}`, { spec: { priority: 'critical', memoryBytes } }),
      ]);
      if (watch.running('bench-filler') !== replicas - 1) throw new Error('not exactly one replica was displaced');
      beyondStopMs.push(startedMs - startMs - STOP_MS);
      await deleteApp(host, `bench/core${run}`);
    }
    return { hosts: HOSTS, stopMs: STOP_MS, beyondStopMs: spread(beyondStopMs) };
  } finally {
    await cluster.down();
  }
}
