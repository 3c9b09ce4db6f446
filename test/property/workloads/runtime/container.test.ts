import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  deadlineOf,
  isCalling,
  type ManagedContainer,
  newContainer,
} from '../../../../agent/workloads/runtime/core/container.ts';
import type { ContainerEvent, Effect } from '../../../../agent/workloads/runtime/core/messages.ts';
import { report } from '../../../../agent/workloads/runtime/core/report.ts';
import { step } from '../../../../agent/workloads/runtime/core/step.ts';
import { verbatim } from '../../../../protocol/messages/message.ts';
import { identityWith } from '../../../unit/workloads/runtime/identity.ts';

const observed = fc.record({
  engineId: fc.constant('e1'),
  state: fc.constantFrom('created', 'up', 'down'),
  health: fc.constantFrom('none', 'starting', 'healthy', 'unhealthy'),
  exitCode: fc.integer({ min: 0, max: 255 }),
  isOomKilled: fc.boolean(),
  createdAtMs: fc.constant(0),
  startedAtMs: fc.nat(100_000),
});

/** Generates events in any order. Call results refer to the call in flight, as those of the executor do. */
const happening = fc.oneof(
  fc.record({ kind: fc.constant('result' as const), how: fc.constantFrom('done', 'refused', 'lost', 'pull-progress') }),
  fc.record({ kind: fc.constant('late' as const) }),
  fc.record({
    kind: fc.constant('event' as const),
    event: fc.oneof(
      fc.constant<ContainerEvent>({ type: 'run' }),
      fc.constant<ContainerEvent>({ type: 'tick' }),
      fc.constant<ContainerEvent>({ type: 'absent' }),
      fc.constant<ContainerEvent>({ type: 'engine-oom' }),
      fc.constant<ContainerEvent>({ type: 'engine-stop' }),
      fc.constant<ContainerEvent>({ type: 'engine-destroy' }),
      fc.record({ type: fc.constant('engine-start' as const), atMs: fc.nat(100_000) }),
      fc.record({ type: fc.constant('engine-die' as const), exitCode: fc.nat(255), atMs: fc.nat(100_000) }),
      fc.record({ type: fc.constant('engine-health' as const), health: fc.constantFrom('healthy', 'unhealthy') }),
      fc.record({ type: fc.constant('observed' as const), observed, isAfterLoss: fc.boolean() }),
      fc.record({ type: fc.constant('power' as const), action: fc.constantFrom('start', 'stop', 'restart', 'kill') }),
      fc.constant<ContainerEvent>({ type: 'remove', why: 'surplus' }),
    ) as fc.Arbitrary<ContainerEvent>,
  }),
);

function callResult(c: ManagedContainer, how: string): ContainerEvent {
  const call = 'call' in c.lifecycle ? c.lifecycle.call : 0;
  switch (how) {
    case 'refused':
      return { type: 'refused', call, code: 'create-failed', detail: verbatim('no') };
    case 'lost':
      return { type: 'lost', call };
    case 'pull-progress':
      return { type: 'pull-progress', call, progress: { bytes: 1, totalBytes: 2 } };
    default:
      return { type: 'done', call, engineId: 'e1' };
  }
}

const restart = fc.constantFrom('always', 'on-failure', 'never');

describe('a container, for any sequence of events', () => {
  it('frees its claim exactly once, makes one call at a time, and can always be reported', async () => {
    await fc.assert(
      fc.property(restart, fc.array(fc.tuple(happening, fc.nat(20_000)), { maxLength: 60 }), (policy, happenings) => {
        const c = newContainer(identityWith({ restart: policy }));
        let nowMs = 0;
        let freed = 0;
        let hasCompleted = false;
        let runs = 0;
        for (const [what, passedMs] of happenings) {
          nowMs += passedMs;
          const event =
            what.kind === 'event'
              ? what.event
              : what.kind === 'late'
                ? ({ type: 'done', call: c.lastCall + 1, engineId: 'e1' } as const)
                : callResult(c, what.how);
          const wasCalling = isCalling(c.lifecycle);
          const effects: Effect[] = step(c, event, { nowMs, rng: () => 0.5 });
          freed += effects.filter((effect) => effect.type === 'free').length;
          const calls = effects.filter((effect) => 'call' in effect && effect.call === c.lastCall && effect.call !== 0);
          expect(calls.length).toBeLessThanOrEqual(1);
          if (isCalling(c.lifecycle) && !wasCalling) expect(calls.length).toBe(1);
          hasCompleted ||= c.lifecycle.phase === 'completed';
          runs += effects.filter(
            (effect) => effect.type === 'timeline' && effect.kind.startsWith('container.started'),
          ).length;
          if (policy === 'never') expect(runs).toBeLessThanOrEqual(1);
          else expect(hasCompleted).toBe(false);
          const isOver = hasCompleted || c.lifecycle.phase === 'failed' || c.lifecycle.phase === 'removed';
          expect(freed).toBe(isOver ? 1 : 0);
          expect(report(c).ready && c.lifecycle.phase !== 'running').toBe(false);
          expect(deadlineOf(c) ?? nowMs).toBeLessThanOrEqual(nowMs + 300_000);
        }
      }),
      { numRuns: 2_000 },
    );
  });

  it('that is being removed is gone as soon as the engine responds', async () => {
    await fc.assert(
      fc.property(restart, fc.array(happening, { maxLength: 40 }), (policy, happenings) => {
        const c = newContainer(identityWith({ restart: policy }));
        const ctx = { nowMs: 50_000, rng: () => 0.5 };
        for (const what of happenings)
          if (what.kind === 'event') step(c, what.event, ctx);
          else if (what.kind === 'result') step(c, callResult(c, what.how), ctx);
        step(c, { type: 'remove', why: 'surplus' }, ctx);
        // At most two calls remain: the create in flight, then the removal.
        for (let results = 0; results < 2 && c.lifecycle.phase !== 'removed'; results++) {
          if (isCalling(c.lifecycle)) step(c, callResult(c, 'done'), ctx);
          else step(c, { type: 'absent' }, ctx);
        }
        expect(c.lifecycle.phase).toBe('removed');
      }),
      { numRuns: 2_000 },
    );
  });
});
