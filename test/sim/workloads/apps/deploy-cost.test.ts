import { expect, it } from 'vitest';
import type { Command } from '../../../../protocol/schemas/commands.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { deployed, deployOf, onMesh } from '../../framework/agent-scenario.ts';

const REPLICAS = 10;
/** Long enough for the work that follows an operation, such as writing its events. */
const WINDOW_MS = 6_000;
/** Timers send these, so their number depends on the time that passes. */
const PERIODIC = ['ping', 'ack', 'summary', 'host-versions', 'ihave'];

/** The limits for each replica. Raise one only for work that a deploy cannot do without. */
const BUDGETS = {
  deploy: { 'Docker calls': 4.9, 'mesh messages': 13.5 },
  remove: { 'Docker calls': 3.4, 'mesh messages': 11.5 },
};

/** Counts by kind what all hosts do for a command. */
async function costOf(mesh: MemoryMesh, command: Command) {
  for (const { engine, traffic } of mesh.hosts) for (const counts of [engine.calls, traffic]) counts.clear();
  await deployed(mesh, 1, command);
  await mesh.advance(WINDOW_MS);
  const sum = (all: readonly ReadonlyMap<string, number>[]) => {
    const total = new Map<string, number>();
    for (const [kind, count] of all.flatMap((counts) => [...counts]))
      if (!PERIODIC.includes(kind)) total.set(kind, (total.get(kind) ?? 0) + count);
    return [...total].sort(([, a], [, b]) => b - a);
  };
  return {
    'Docker calls': sum(mesh.hosts.map(({ engine }) => engine.calls)),
    'mesh messages': sum(mesh.hosts.map(({ traffic }) => traffic)),
  };
}

it('deploying and removing 10 replicas on 5 hosts stays within its budget of Docker calls and mesh messages', async () => {
  await onMesh({ hosts: 5, latencyMs: 2 }, async (mesh) => {
    await mesh.advance(WINDOW_MS / 2);
    const costs = {
      deploy: await costOf(mesh, deployOf('web', REPLICAS)),
      remove: await costOf(mesh, { kind: 'app.delete', stack: 'team', app: 'web' }),
    };
    for (const action of ['deploy', 'remove'] as const)
      for (const what of ['Docker calls', 'mesh messages'] as const) {
        const counts = costs[action][what];
        const perReplica = counts.reduce((sum, [, count]) => sum + count, 0) / REPLICAS;
        const list = counts.map(([kind, count]) => `  ${kind}: ${count / REPLICAS}`).join('\n');
        expect
          .soft(perReplica, `${what} per replica to ${action}:\n${list}\n`)
          .toBeLessThanOrEqual(BUDGETS[action][what]);
      }
  });
});
