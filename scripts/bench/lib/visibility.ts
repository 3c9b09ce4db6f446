import { setTimeout as delay } from 'node:timers/promises';
import type { Host } from '../../../protocol/schemas/foundation/host.ts';
import type { RealCluster } from '../../../test/framework/real-cluster.ts';
import type { RealHost } from '../../../test/framework/real-host.ts';
import { COMMAND, IMAGE } from './contender.ts';
import { EngineWatch } from './engine-watch.ts';
import { everywhere, Observer } from './observer.ts';
import { spread, waitForIdle } from './results.ts';

/** Pause between changes. It keeps the changes on one engine further apart than the agent's minimum interval between listings. */
const APART_MS = 400;
const PERIODS = 50;

/**
 * Measures how long a change takes to appear in every host's API. `engineMs` starts at the Docker event for an unmanaged container
 * that starts or exits. `catalogMs` starts at the response to a request that creates a stack.
 */
export async function measureVisibility(cluster: RealCluster, changes: number) {
  const observers = await Observer.all(cluster.hosts);
  using watch = await EngineWatch.open(cluster);
  try {
    await waitForIdle();
    const periods = await Promise.all(observers.map((observer) => observer.period('/v1/hosts', PERIODS)));
    const engineMs = await engineChanges(cluster, observers, watch, changes);
    const catalogMs = await catalogChanges(cluster, observers, changes);
    return { pollEveryMs: spread(periods.flat(), 1), engineMs: spread(engineMs), catalogMs: spread(catalogMs) };
  } finally {
    for (const observer of observers) observer.close();
  }
}

/** Goes through the hosts in turn, starting a container in one round and killing it in the next. */
async function engineChanges(
  { hosts }: RealCluster,
  observers: readonly Observer[],
  watch: EngineWatch,
  changes: number,
): Promise<number[]> {
  const made = await Promise.all(
    hosts.map(async ({ docker, name: host }) => {
      const name = `unmanaged-${host}`;
      return {
        name,
        container: await docker.createContainer({ name, Image: IMAGE, Cmd: COMMAND, HostConfig: { Init: true } }),
      };
    }),
  );
  const times: number[] = [];
  for (let change = 0; change < changes; change++) {
    await delay(APART_MS);
    const { name, container } = made[change % made.length] ?? {};
    if (name === undefined || container === undefined) break;
    const isStart = Math.floor(change / made.length) % 2 === 0;
    const happened = isStart ? watch.until(name, 1) : watch.nextEnd(name);
    const seen = everywhere(observers, '/v1/hosts', ({ text }) =>
      (JSON.parse(text) as { items: Host[] }).items.some(({ unmanaged }) =>
        unmanaged.some((c) => c.name === name && c.running === isStart),
      ),
    );
    await (isStart ? container.start() : container.kill());
    times.push((await seen) - (await happened));
  }
  await Promise.all(made.map(({ container }) => container.remove({ force: true })));
  return times;
}

async function catalogChanges(
  { hosts }: RealCluster,
  observers: readonly Observer[],
  changes: number,
): Promise<number[]> {
  const times: number[] = [];
  for (let change = 0; change < changes; change++) {
    await delay(APART_MS);
    times.push(await writeSeenMs(hosts[change % hosts.length], observers, `seen${change}`));
  }
  return times;
}

/** Creates a stack through one host, and returns the milliseconds from the response until every host shows the stack. */
export async function writeSeenMs(
  writer: RealHost | undefined,
  observers: readonly Observer[],
  stack: string,
): Promise<number> {
  const path = `/v1/stacks/${stack}`;
  const seen = everywhere(observers, path, ({ status }) => status === 200);
  const response = await writer?.api('PATCH', path, { body: {} });
  const respondedMs = performance.now();
  if (response?.status !== 201) throw new Error(`PATCH ${path} returned ${response?.status}`);
  // The stack can be visible everywhere before the response arrives.
  return Math.max(0, (await seen) - respondedMs);
}
