import { expect } from 'vitest';
import { verbatim } from '../../../../protocol/messages/message.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { deployed, deployOf } from '../../framework/agent-scenario.ts';

const CATCH_UP_MS = 8_000;

/** Deploys three replicas with volumes. Each is healthy some time after its start, and the one that has run longest is the primary. */
export async function electedApp(mesh: MemoryMesh) {
  const sinceMs = new Map<string, number>();
  const containers = () => mesh.running[0]?.platform.containers({ stack: 'team', app: 'db' }) ?? [];
  const healthy = () => [...sinceMs].flatMap(([host, ms]) => (mesh.clock.nowMs() - ms >= CATCH_UP_MS ? host : []));
  let fewest = 0;
  mesh.clock.every(20, () => {
    for (const { name, engine } of mesh.hosts)
      if (!engine.containers.some(({ state }) => state === 'running')) sinceMs.delete(name);
    fewest = Math.min(fewest, healthy().length);
  });
  for (const { name, engine } of mesh.hosts) {
    const start = engine.start.bind(engine);
    engine.start = async (...args) => {
      await start(...args);
      sinceMs.delete(name);
      sinceMs.set(name, mesh.clock.nowMs());
    };
  }
  mesh.prober.probe = async ({ address, port }) => {
    const rank = healthy().indexOf(containers().find((each) => each.address === address)?.hostName ?? '');
    return { isHealthy: port === 8008 ? rank === 0 : rank >= 0, detail: verbatim('') };
  };
  await deployed(
    mesh,
    1,
    deployOf('db', 3, {
      maxPerHost: 1,
      restartRules: { whenUnhealthy: false },
      roles: [{ name: 'primary', http: { port: 8008 } }],
      health: { tcp: { port: 5432 }, intervalMs: 1_000, startPeriodMs: 60_000 },
      volumes: [{ name: 'data', target: '/data', sharing: 'per-replica' }],
    }),
  );
  await mesh.advance(2_000);
  fewest = 3;
  return {
    /** The numbers of the hosts with a healthy replica, starting with the primary's. */
    hosts: () => healthy().map((name) => Number(name.slice(1))),
    expectOneAtATime: () => expect(fewest).toBe(2),
  };
}
