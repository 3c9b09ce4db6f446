import { readFileSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import type { RealCluster } from '../../../../test/framework/real-cluster.ts';
import { memoryOf, processTree, unitPid } from '../agent-process.ts';
import { isQuick, median, recordFigure, round, table } from '../results.ts';
import { type Apps, waitForStatus } from './apps.ts';

// The memory of the agent and the three services on idle hosts, in a mesh with 10 replicas and a route. The test hosts share one
// copy of each program, which lowers their PSS. `pssAloneMib` is what a host on a machine of its own would show.

/** After a deploy, the processes collect their garbage once. */
const IDLE_MS = isQuick ? 2_000 : 40_000;
const UNITS = ['agent', 'network', 'wireguard', 'ingress'];

/** Adds up the private and shared memory of the processes, and the resident pages of each file that they map, counted once. */
function pssAloneBytes(pids: readonly number[]): number {
  let ownKib = 0;
  const fileKib = new Map<string, number>();
  for (const pid of pids) {
    const rollup = readFileSync(`/proc/${pid}/smaps_rollup`, 'utf8');
    ownKib += kibOf(rollup, 'Pss_Anon') + kibOf(rollup, 'Pss_Shmem');
    for (const mapping of readFileSync(`/proc/${pid}/smaps`, 'utf8').split(/^(?=[0-9a-f]+-)/m)) {
      const file = /^\S+ ...p (\w+ \S+ [1-9]\d*) /.exec(mapping)?.[1]; // offset, device and inode
      if (file !== undefined)
        fileKib.set(file, Math.max(fileKib.get(file) ?? 0, kibOf(mapping, 'Rss') - kibOf(mapping, 'Anonymous')));
    }
  }
  return [...fileKib.values()].reduce((sum, kib) => sum + kib, ownKib) * 1024;
}

const kibOf = (text: string, field: string) => Number(new RegExp(`^${field}: +(\\d+) kB`, 'm').exec(text)?.[1]);

export async function measureMemory(cluster: RealCluster, apps: Apps) {
  await apps.deploy('idle', 10);
  await apps.route('idle');
  await waitForStatus(cluster, 'idle', 200);
  await delay(IDLE_MS);
  const pidsOf = (units: readonly string[]) =>
    cluster.hosts.map((host) => units.flatMap((unit) => processTree(unitPid(host, unit))));
  const measure = (units: readonly string[]) => {
    const hosts = pidsOf(units);
    const medianMib = (bytesOf: (pids: number[]) => number) => round(median(hosts.map(bytesOf)) / 2 ** 20, 1);
    return {
      pssMib: medianMib((pids) => pids.reduce((sum, pid) => sum + memoryOf(pid).pssBytes, 0)),
      pssAloneMib: medianMib(pssAloneBytes),
    };
  };
  const rows = { ...Object.fromEntries(UNITS.map((unit) => [unit, measure([unit])])), all: measure(UNITS) };
  recordFigure(
    'hostMemory',
    pidsOf(UNITS).map((pids) => pssAloneBytes(pids) / 2 ** 20),
  );
  table('memory, median of hosts', rows);
  await apps.remove('idle');
  return rows;
}
