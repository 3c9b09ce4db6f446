import { readFileSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import type { HostId } from '../../../../protocol/ids.ts';
import { deployed } from '../../../../test/framework/deploys.ts';
import { RealCluster } from '../../../../test/framework/real-cluster.ts';
import type { RealHost } from '../../../../test/framework/real-host.ts';
import { waitFor } from '../../../../test/framework/wait.ts';
import { agentPid, cpuMs, rssBytesOf } from '../agent-process.ts';
import { isQuick, round } from '../results.ts';
import { storeImages } from './store-images.ts';

const [APPS, IMAGES, SETTLE_MS, IDLE_MS] = isQuick ? [20, 1_000, 3_000, 5_000] : [1_000, 100_000, 40_000, 30_000];
const DISTINCT_IMAGES = 100;
const DEPLOYS_AT_ONCE = 10;

/** Measures an idle worker with one replica, before and after its member's catalog grows by 1,000 apps and 100,000 images. */
export async function measureWorkerIdle() {
  const cluster = await RealCluster.up({ purpose: 'w', hosts: 2, workers: ['h2'] });
  try {
    const [member, worker] = [cluster.host(1), cluster.host(2)];
    const constraints = [{ label: 'host', op: '==' as const, values: ['h2'] }];
    await waitFor(
      'the deploy',
      () => deployed(member, 'own/web', { spec: { allowWorkers: true, constraints } }),
      60_000,
    );
    const small = await measure(worker);
    for (let first = 0; first < APPS; first += DEPLOYS_AT_ONCE) {
      const names = Array.from({ length: DEPLOYS_AT_ONCE }, (_, index) => `other/app${first + index}`);
      await Promise.all(names.map((name) => deployed(member, name, { replicas: 0 })));
    }
    const { hostId } = (await member.api<{ hostId: HostId }>('GET', '/v1')).body;
    await member.stop('agent');
    await storeImages(cluster.dataDirOf(member), hostId, IMAGES, DISTINCT_IMAGES);
    await member.start('agent');
    return { apps: APPS, images: IMAGES, small, large: await measure(worker) };
  } finally {
    await cluster.down();
  }
}

async function measure(worker: RealHost) {
  const pid = agentPid(worker);
  await delay(SETTLE_MS);
  const [startBytes, startCpuMs] = [linkBytes(pid), cpuMs(pid)];
  await delay(IDLE_MS);
  return {
    bytesPerSecond: round((1_000 * (linkBytes(pid) - startBytes)) / IDLE_MS),
    cpuPercent: round((100 * (cpuMs(pid) - startCpuMs)) / IDLE_MS, 2),
    rssMiB: round(rssBytesOf(pid) / 1024 ** 2),
  };
}

/** Returns the bytes that a process's host has received and sent on its link. */
function linkBytes(pid: number | string): number {
  const fields =
    /^\s*eth0:(.*)$/m
      .exec(readFileSync(`/proc/${pid}/net/dev`, 'utf8'))?.[1]
      ?.trim()
      .split(/\s+/) ?? [];
  return Number(fields[0]) + Number(fields[8]);
}
