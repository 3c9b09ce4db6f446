import { expect, it } from 'vitest';
import { routeRequest } from '../../../agent/cli/parse/route.ts';
import { assemble } from '../../../agent/daemon/assemble.ts';
import type { Clock } from '../../../agent/foundation/lib/clock.ts';
import type { AgentBuild } from '../../framework/memory-mesh.ts';
import { deployed, deployOf, onMesh } from '../framework/agent-scenario.ts';

const HOSTS = 5;
/** What one host may do in an idle minute. docs/decisions/0037-idle-work.md says what it is for. */
const budgets = { timer: 650, controller: 165, message: 220, engine: 4, proxy: 80, dataplane: 52, blobs: 20 };

/** By `KIND SOURCE`, the sum over all hosts. */
type Counts = Map<string, number>;

const add = (counts: Counts, key: string, count = 1) => counts.set(key, (counts.get(key) ?? 0) + count);

/** Builds agents that count their timers by the file that has set them, and their calls to other processes and threads. */
function countingBuild(counts: Counts): AgentBuild {
  const counted = <T extends object>(kind: string, adapter: T): T =>
    new Proxy(adapter, {
      get(target, name) {
        const member: unknown = Reflect.get(target, name);
        if (typeof member !== 'function') return member;
        return (...args: unknown[]) => {
          add(counts, `${kind} ${String(name)}`);
          return member.apply(target, args);
        };
      },
    });
  const timed =
    (set: Clock['after']): Clock['after'] =>
    (delayMs, callback) => {
      const [, file] = /\/agent\/(?!\S*\/pause\.ts)(\S+\.ts):/.exec(new Error().stack ?? '') ?? [];
      return set(delayMs, () => {
        add(counts, `timer ${file}`);
        callback();
      });
    };
  return ({ clock, engine, proxy, dataplane, blobs, ...others }) =>
    assemble({
      ...others,
      clock: { ...clock, after: timed(clock.after), every: timed(clock.every) },
      engine: counted('engine', engine),
      proxy: counted('proxy', proxy),
      dataplane: counted('dataplane', dataplane),
      blobs: counted('blobs', blobs),
    });
}

it('an idle host stays within its budget of wake-ups', async () => {
  const counts: Counts = new Map();
  await onMesh({ hosts: HOSTS, hasDiskMeters: true, build: countingBuild(counts) }, async (mesh) => {
    // With little room, the disk guard would check more often.
    for (const { diskMeter } of mesh.hosts) diskMeter.total.inodes *= 100;
    await deployed(mesh, 1, deployOf('web', 10));
    await mesh.run(1, { kind: 'route.put', stack: 'team', app: 'web', ...routeRequest('shop.test:80') });
    await mesh.advance(60_000);
    const queues = mesh.hosts.flatMap(({ services }) => services.controllers.queues());
    for (const queue of queues) queue.runs = 0;
    for (const { traffic } of mesh.hosts) traffic.clear();
    counts.clear();

    await mesh.advance(60_000);
    for (const { definition, runs } of queues) if (runs > 0) add(counts, `controller ${definition.name}`, runs);
    for (const { traffic } of mesh.hosts) for (const [type, count] of traffic) add(counts, `message ${type}`, count);
  });

  for (const [kind, budget] of Object.entries(budgets)) {
    const sources = [...counts].filter(([key]) => key.startsWith(`${kind} `)).sort(([, a], [, b]) => b - a);
    const total = sources.reduce((sum, [, count]) => sum + count, 0) / HOSTS;
    const list = sources.map(([key, count]) => `${count / HOSTS} ${key}\n`).join('');
    expect.soft(total, `in an idle minute, a host has\n${list}`).toBeLessThanOrEqual(budget);
    expect.soft(total, `the budget "${kind}" is out of date. Lower it:\n${list}`).toBeGreaterThan(budget / 2);
  }
});
