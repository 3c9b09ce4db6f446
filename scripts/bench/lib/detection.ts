import type { Host } from '../../../protocol/schemas/foundation/host.ts';
import type { RealCluster } from '../../../test/framework/real-cluster.ts';
import type { RealHost } from '../../../test/framework/real-host.ts';
import { agentPid, waitUntilAllAlive } from './agent-process.ts';
import { everywhere, Observer } from './observer.ts';
import { round, waitForIdle } from './results.ts';

/** A host failure, and how to recover from it. */
export interface Loss {
  readonly name: string;
  inject(cluster: RealCluster, host: RealHost): Promise<unknown>;
  recover(cluster: RealCluster, host: RealHost): Promise<unknown>;
}

export const losses: readonly Loss[] = [
  {
    name: 'off',
    inject: (cluster, { name }) => cluster.script('off', name),
    recover: (cluster, { name }) => cluster.script('on', name),
  },
  {
    name: 'cut',
    inject: (cluster, { name }) => cluster.script('cut', name),
    recover: (cluster, { name }) => cluster.script('heal', name),
  },
  {
    name: 'kill',
    inject: async (_cluster, host) => process.kill(agentPid(host), 'SIGKILL'),
    recover: (cluster, { name }) => cluster.script('start', name, 'agent'),
  },
];

/** Milliseconds, one per run. */
export interface Detection {
  /** Time from the start of the fault command until every other host's API reports the host as dead. */
  readonly lostMs: number[];
  /** Time from the start of the recovery command until every host's API reports all hosts as alive. */
  readonly backMs: number[];
}

const areAllAlive = ({ status, text }: { readonly status: number; readonly text: string }): boolean =>
  status === 200 && (JSON.parse(text) as { items: Host[] }).items.every((host) => host.status === 'alive');

/** Fails and recovers one host at a time. */
export async function measureDetection(cluster: RealCluster, loss: Loss, runs: number): Promise<Detection> {
  const [lostMs, backMs]: [number[], number[]] = [[], []];
  for (let run = 0; run < runs; run++) {
    const victim = cluster.hosts[(run + 1) % cluster.hosts.length];
    if (victim === undefined) break;
    await waitUntilAllAlive(cluster.hosts);
    const observers = await Observer.all(cluster.hosts.filter((host) => host !== victim));
    await waitForIdle();
    const startMs = performance.now();
    const known = observers.map((observer) =>
      observer.until(`/v1/hosts/${victim.name}`, ({ text }) => (JSON.parse(text) as Host).status === 'dead'),
    );
    const [knownMs] = await Promise.all([Promise.all(known), loss.inject(cluster, victim)]);
    lostMs.push(round(Math.max(...knownMs) - startMs));
    for (const observer of observers) observer.close();
    const recoverMs = performance.now();
    await loss.recover(cluster, victim);
    const all = await Observer.all(cluster.hosts);
    backMs.push(round((await everywhere(all, '/v1/hosts', areAllAlive)) - recoverMs));
    for (const observer of all) observer.close();
    console.error(
      `${loss.name} of ${victim.name}: dead for all after ${lostMs.at(-1)} ms, back after ${backMs.at(-1)} ms`,
    );
  }
  await waitUntilAllAlive(cluster.hosts);
  return { lostMs, backMs };
}
