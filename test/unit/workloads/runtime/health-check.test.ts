import { describe, expect, it } from 'vitest';
import type { Health } from '../../../../agent/workloads/runtime/core/container.ts';
import { afterCheck, firstCheck } from '../../../../agent/workloads/runtime/core/health-check.ts';
import type { HealthSpec } from '../../../../protocol/schemas/workloads/version.ts';

const spec: HealthSpec = { tcp: { port: 1 }, intervalMs: 1_000, retries: 3, startPeriodMs: 0 };
const rng = () => 0.5;

/** Feeds each result in when its check is due, and returns the health changes with their times since the start. */
function run(results: readonly (boolean | undefined)[], change: Partial<HealthSpec> = {}, first: Health = 'starting') {
  let health: Health = first;
  let state = firstCheck(spec, { nowMs: 0, rng });
  let nowMs = state.dueMs ?? 0;
  const seen: [number, Health][] = [];
  for (const isHealthy of results) {
    const next = afterCheck(state, isHealthy, { ...spec, ...change }, { health, sinceStartMs: nowMs }, { nowMs, rng });
    state = next.check;
    if (next.health !== undefined && next.health !== health) {
      health = next.health;
      seen.push([nowMs, health]);
    }
    nowMs = state.dueMs ?? nowMs;
  }
  return { seen, nextMs: nowMs };
}

describe('agent health checks', () => {
  it('run often during startup, so that the container is ready early', () => {
    expect(run([false, false, true])).toEqual({ seen: [[150, 'healthy']], nextMs: 1_150 });
  });

  it('count at most one failure per interval during startup', () => {
    const { seen } = run(Array(40).fill(false));
    expect(seen).toEqual([[3_007, 'unhealthy']]);
  });

  it('do not count failures in the start period', () => {
    const { seen } = run(Array(80).fill(false), { startPeriodMs: 10_000 });
    expect(seen[0]?.[0]).toBeGreaterThanOrEqual(12_000);
  });

  it('mark a healthy container unhealthy only after consecutive failures', () => {
    expect(run([true, false, false, true, false, false, false], {}, 'healthy').seen).toEqual([[6_050, 'unhealthy']]);
  });

  it('that are inconclusive count as neither a pass nor a failure', () => {
    const { seen } = run([undefined, undefined, undefined, false, false, undefined, false], {}, 'healthy');
    expect(seen).toEqual([[6_050, 'unhealthy']]);
  });

  it('are jittered, so that containers that started together drift apart', () => {
    const at = (random: number) =>
      afterCheck(
        firstCheck(spec, { nowMs: 0, rng }),
        true,
        spec,
        { health: 'healthy', sinceStartMs: 0 },
        { nowMs: 0, rng: () => random },
      );
    expect([at(0).check.dueMs, at(1).check.dueMs]).toEqual([900, 1_100]);
  });
});
