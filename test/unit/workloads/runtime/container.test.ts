import { describe, expect, it } from 'vitest';
import { BACKOFF_CAP_MS, restartDelayMs } from '../../../../agent/workloads/runtime/core/backoff.ts';
import {
  type DesiredState,
  deadlineOf,
  type Lifecycle,
  type ManagedContainer,
  newContainer,
} from '../../../../agent/workloads/runtime/core/container.ts';
import type { ContainerEvent, ObservedState } from '../../../../agent/workloads/runtime/core/messages.ts';
import { recover } from '../../../../agent/workloads/runtime/core/recover.ts';
import { report } from '../../../../agent/workloads/runtime/core/report.ts';
import { step } from '../../../../agent/workloads/runtime/core/step.ts';
import { verbatim } from '../../../../protocol/messages/message.ts';
import type { ResolvedSpec } from '../../../../protocol/schemas/workloads/version.ts';
import { identityWith } from './identity.ts';

const T = 1_000_000;
const ctx = { nowMs: T, rng: () => 0.5 };
const engineId = 'e1';

const lives = {
  claimed: { phase: 'claimed', call: 1 },
  pulling: { phase: 'pulling', call: 1, progress: { bytes: 5, totalBytes: 9 } },
  creating: { phase: 'creating', call: 1 },
  starting: { phase: 'starting', call: 1, engineId, issuedAtMs: T },
  running: { phase: 'running', engineId, issuedAtMs: T - 60, startedAtMs: T - 50, health: 'none', isReady: false },
  checking: {
    phase: 'running',
    engineId,
    issuedAtMs: 0,
    startedAtMs: 0,
    health: 'starting',
    isReady: false,
    startupEndMs: T,
  },
  stopping: { phase: 'stopping', call: 1, engineId, next: 'stopped' },
  restarting: { phase: 'stopping', call: 1, engineId, next: 'starting' },
  stopped: { phase: 'stopped', engineId },
  backoff: { phase: 'backoff', engineId, untilMs: T + 100 },
  completed: { phase: 'completed', engineId },
  discarding: {
    phase: 'discarding',
    call: 1,
    engineId,
    reason: { code: 'container-exited', detail: verbatim('exited') },
  },
  failed: { phase: 'failed', reason: { code: 'container-exited', detail: verbatim('exited') }, untilMs: T + 1 },
  removing: { phase: 'removing', call: 1, engineId, why: 'surplus' },
  removingUncreated: { phase: 'removing', call: 1, engineId: undefined, why: 'surplus' },
} as const satisfies Record<string, Lifecycle>;
type Name = keyof typeof lives;

const lost = (name: Name): Lifecycle => ({ ...lives[name], call: 0 }) as Lifecycle;

function at(
  lifecycle: Lifecycle,
  { spec = {}, ...over }: Partial<ManagedContainer> & { spec?: Partial<ResolvedSpec> } = {},
) {
  return Object.assign(newContainer(identityWith(spec)), { lifecycle, lastCall: 1, ...over });
}

/** Applies one event, and returns the new phase and the effects other than timeline events. */
function outcome(c: ManagedContainer, event: ContainerEvent) {
  const effects = step(c, event, ctx);
  return { phase: c.lifecycle.phase, does: effects.filter((e) => e.type !== 'timeline').map((e) => e.type) };
}

const observed = (state: ObservedState['state'], extra: Partial<ObservedState> = {}): ContainerEvent => ({
  type: 'observed',
  observed: {
    engineId,
    state,
    health: 'none',
    exitCode: 0,
    isOomKilled: false,
    hasHealthcheck: false,
    createdAtMs: 0,
    startedAtMs: 5,
    finishedAtMs: 0,
    ...extra,
  },
  isAfterLoss: false,
});
const power = (action: 'start' | 'stop' | 'restart' | 'kill'): ContainerEvent => ({ type: 'power', action });
const done: ContainerEvent = { type: 'done', call: 1 };
const created: ContainerEvent = { type: 'done', call: 1, engineId };
const refused: ContainerEvent = { type: 'refused', call: 1, code: 'create-failed', detail: verbatim('no') };
const remove: ContainerEvent = { type: 'remove', why: 'surplus' };
const die: ContainerEvent = { type: 'engine-die', exitCode: 1, atMs: T };

describe('container state transitions', () => {
  it.each<[Name, string, ContainerEvent, string, string[]]>([
    // [from, why, event, to, effects]
    ['claimed', 'the image is there', done, 'creating', ['create']],
    [
      'claimed',
      'it is not there',
      { type: 'pull-progress', call: 1, progress: { bytes: 0, totalBytes: 0 } },
      'pulling',
      [],
    ],
    ['pulling', 'it is there now', done, 'creating', ['create']],
    ['pulling', 'the image does not exist', refused, 'failed', ['free']],
    ['creating', 'it is created', created, 'starting', ['start']],
    ['creating', 'the engine refuses', refused, 'failed', ['free']],
    ['starting', 'it runs', done, 'running', []],
    ['starting', 'the event is earlier than the response', { type: 'engine-start', atMs: T }, 'running', []],
    ['starting', 'an event of an earlier run', { type: 'engine-start', atMs: T - 1 }, 'starting', []],
    ['starting', 'an exit of an earlier run', die, 'starting', []],
    ['starting', 'the engine refuses', refused, 'discarding', ['discard']],
    [
      'starting',
      'it is gone',
      { type: 'refused', call: 1, code: 'not-found', detail: verbatim('') },
      'removed',
      ['free'],
    ],
    ['running', 'it exits', die, 'backoff', []],
    ['running', 'an exit of an earlier run', { type: 'engine-die', exitCode: 1, atMs: T - 61 }, 'running', []],
    ['checking', 'unhealthy while it starts', { type: 'engine-health', health: 'unhealthy' }, 'running', []],
    ['checking', 'its health deadline has come', { type: 'tick' }, 'discarding', ['discard']],
    ['running', 'disconnected from its network', observed('up', { isDisconnected: true }), 'removing', ['remove']],
    ['running', 'removed outside Shoal', { type: 'engine-destroy' }, 'removed', ['free']],
    ['running', 'stop', power('stop'), 'stopping', ['stop']],
    ['running', 'restart', power('restart'), 'stopping', ['stop']],
    ['running', 'kill', power('kill'), 'running', ['kill']],
    ['running', 'start', power('start'), 'running', []],
    ['running', 'remove', remove, 'removing', ['remove']],
    ['stopping', 'stopped', done, 'stopped', []],
    ['stopping', 'its exit is reported', die, 'stopping', []],
    ['restarting', 'stopped', done, 'starting', ['start']],
    ['stopped', 'start', power('start'), 'starting', ['start']],
    ['stopped', 'stop', power('stop'), 'stopped', []],
    ['stopped', 'kill', power('kill'), 'stopped', []],
    ['stopped', 'started outside Shoal', { type: 'engine-start', atMs: T }, 'running', ['after-start']],
    ['backoff', 'its deadline has come', { type: 'tick' }, 'starting', ['start']],
    ['backoff', 'start', power('start'), 'starting', ['start']],
    ['backoff', 'stop', power('stop'), 'stopped', []],
    ['backoff', 'remove', remove, 'removing', ['remove']],
    ['completed', 'restart', power('restart'), 'completed', []],
    ['discarding', 'buried', { type: 'done', call: 1, output: 'oh' }, 'failed', ['free']],
    ['discarding', 'destroyed by us', { type: 'engine-destroy' }, 'discarding', []],
    ['discarding', 'remove', remove, 'removing', []],
    ['failed', 'remove', remove, 'removed', []],
    ['claimed', 'remove', remove, 'removed', ['abandon', 'free']],
    ['pulling', 'remove', remove, 'removed', ['abandon', 'free']],
    ['creating', 'remove waits for the create', remove, 'removing', []],
    ['removingUncreated', 'the create comes through', created, 'removing', ['remove']],
    ['removingUncreated', 'the create was refused', refused, 'removed', ['free']],
    ['removing', 'removed', done, 'removed', ['free']],
    ['removing', 'remove again', remove, 'removing', []],
  ])('%s, %s', (from, _why, event, to, effects) => {
    expect(outcome(at(lives[from], { isFreed: from === 'failed' }), event)).toEqual({ phase: to, does: effects });
  });

  it.each<[Name, ContainerEvent]>([
    ['claimed', { type: 'done', call: 7 }],
    ['starting', { type: 'refused', call: 7, code: 'x', detail: verbatim('') }],
    ['removing', { type: 'done', call: 7 }],
  ])('%s ignores the result of another call', (from, event) => {
    expect(outcome(at(lives[from]), event)).toEqual({ phase: lives[from].phase, does: [] });
  });

  it.each<[Name, ContainerEvent]>([
    ['starting', observed('down')],
    ['creating', { type: 'absent' }],
    ['stopping', observed('up')],
  ])('%s ignores a list while its call is in flight', (from, event) => {
    expect(outcome(at(lives[from]), event)).toEqual({ phase: lives[from].phase, does: [] });
  });
});

describe('after a lost response, the next list decides', () => {
  it.each<[Name, ContainerEvent, string, string[]]>([
    ['claimed', { type: 'absent' }, 'claimed', ['fetch']],
    ['creating', { type: 'absent' }, 'claimed', ['fetch']],
    ['creating', observed('created'), 'starting', ['start']],
    ['creating', observed('up'), 'running', []],
    ['starting', observed('created'), 'starting', ['start']],
    ['starting', observed('up'), 'running', []],
    ['starting', { type: 'absent' }, 'removed', ['free']],
    ['stopping', observed('up'), 'stopping', ['stop']],
    ['stopping', observed('down'), 'stopped', []],
    ['restarting', observed('down'), 'starting', ['start']],
    ['discarding', observed('down'), 'discarding', ['discard']],
    ['discarding', { type: 'absent' }, 'failed', ['free']],
    ['removing', observed('up'), 'removing', ['remove']],
    ['removing', { type: 'absent' }, 'removed', ['free']],
    ['removingUncreated', observed('created'), 'removing', ['remove']],
  ])('%s', (from, event, to, effects) => {
    expect(outcome(at(lost(from)), event)).toEqual({ phase: to, does: effects });
  });

  it('a failed container that appears on the engine is removed, because its memory was released', () => {
    expect(outcome(at(lives.failed), observed('created'))).toEqual({ phase: 'failed', does: ['remove'] });
  });
});

describe('requests made while a container is starting', () => {
  it.each<[Name, ContainerEvent, string, string[]]>([
    ['creating', created, 'stopped', []],
    ['starting', done, 'stopping', ['stop']],
    ['starting', { type: 'engine-start', atMs: T }, 'stopping', ['stop']],
    ['running', die, 'stopped', []],
  ])('stopped: %s', (from, event, to, effects) => {
    expect(outcome(at(lives[from], { wanted: 'stopped' }), event)).toEqual({ phase: to, does: effects });
  });
});

describe('exits', () => {
  it.each([
    ['always', 0, 'backoff'],
    ['on-failure', 0, 'backoff'],
    ['on-failure', 137, 'backoff'],
    ['never', 0, 'completed'],
    ['never', 1, 'completed'],
  ] as const)('with policy %s and code %i lead to %s', (restart, exitCode, phase) => {
    const c = { ...at(lives.running), identity: identityWith({ restart }) };
    step(c, { type: 'engine-die', exitCode, atMs: T }, ctx);
    expect(c.lifecycle.phase).toBe(phase);
  });

  it('fail a container after three in a row, but only if it was never ready', () => {
    const never = at(lives.running, { failures: 2 });
    expect(outcome(never, die)).toEqual({ phase: 'discarding', does: ['discard'] });
    const proven = at(lives.running, { failures: 2, hasBeenReady: true });
    expect(outcome(proven, die)).toEqual({ phase: 'backoff', does: [] });
  });

  it('count even if the clock was set back since the start', () => {
    const nowMs = T - 3_600_000;
    const c = at(lives.running, { hasBeenReady: true });
    step(c, { type: 'engine-die', exitCode: 1, atMs: nowMs }, { ...ctx, nowMs });
    expect(c.lifecycle.phase).toBe('backoff');
  });

  it('are reported as out of memory only after an OOM event with exit code 137', () => {
    const oom: ContainerEvent = { type: 'engine-oom' };
    const killed = at(lives.running);
    expect(step(killed, oom, ctx)).toMatchObject([{ kind: 'container.process-oom' }]);
    expect(step(killed, oom, ctx)).toEqual([]);
    const events = step(killed, { type: 'engine-die', exitCode: 137, atMs: T }, ctx);
    expect(events).toContainEqual(expect.objectContaining({ kind: 'container.oom' }));
    const late = at(lives.running);
    for (let run = 0; run < 3; run++) {
      late.lifecycle = lives.running;
      late.isOomSeen = false;
      step(late, { type: 'engine-die', exitCode: 137, atMs: T }, ctx);
    }
    step(late, oom, ctx);
    expect(late.lifecycle.phase).toBe('discarding');
    expect(report(late).reason?.detail).toMatch(/more than its/);
    const childOnly = at(lives.running);
    step(childOnly, oom, ctx);
    expect(step(childOnly, { type: 'engine-die', exitCode: 0, atMs: T }, ctx)).toContainEqual(
      expect.objectContaining({ kind: 'container.exited' }),
    );
  });

  it('double the restart delay until the container fails, and a 10 s run resets it', () => {
    const c = at(lives.running, { hasBeenReady: true });
    const delays = Array.from({ length: 7 }, () => {
      c.lifecycle = { ...lives.running, startedAtMs: T - 1 };
      step(c, die, ctx);
      return (deadlineOf(c) ?? 0) - T;
    });
    expect(delays).toEqual([100, 200, 400, 800, 1_600, 3_200, 6_400]);
    const last = at(lives.running, { hasBeenReady: true, failuresAfterReady: c.failuresAfterReady });
    expect(outcome(last, die)).toEqual({ phase: 'discarding', does: ['discard'] });
    c.lifecycle = { ...lives.running, startedAtMs: T - 10_000 };
    step(c, die, ctx);
    expect((deadlineOf(c) ?? 0) - T).toBe(100);
  });

  it.each([0, 3, 9, 1_000])('the delay after %i restarts has 20 percent jitter and is capped', (steps) => {
    const full = Math.min(BACKOFF_CAP_MS, 100 * 2 ** steps);
    expect(restartDelayMs(steps, () => 0)).toBe(Math.round(full * 0.8));
    expect(restartDelayMs(steps, () => 0.999_999)).toBeLessThanOrEqual(full * 1.2);
  });
});

describe('readiness', () => {
  it('begins at the deadline, after one second of running without a health check', () => {
    const c = at(lives.running);
    expect(deadlineOf(c)).toBe(lives.running.startedAtMs + 1_000);
    expect(report(c).ready).toBe(false);
    step(c, { type: 'tick' }, ctx);
    expect(report(c).ready).toBe(true);
    expect(deadlineOf(c)).toBeUndefined();
  });

  it('follows the health status', () => {
    const c = at(lives.running, { spec: { health: { command: ['true'] } } });
    step(c, { type: 'engine-health', health: 'healthy' }, ctx);
    expect(report(c)).toMatchObject({ ready: true, health: 'healthy' });
    expect(outcome(c, { type: 'engine-health', health: 'unhealthy' })).toEqual({ phase: 'stopping', does: ['stop'] });
    expect(report(c)).toMatchObject({ ready: false, reason: { code: 'container-unhealthy' } });
    step(c, { type: 'done', call: c.lastCall }, ctx);
    expect(report(c)).toMatchObject({ ready: false, phase: 'backoff', reason: { code: 'container-unhealthy' } });
    // Docker sends the stop event after the exit event.
    expect(step(c, { type: 'engine-stop' }, ctx)).toEqual([]);
  });
});

describe('recovery', () => {
  const M = 60_000;
  it.each<
    [
      string,
      Partial<ObservedState> & Pick<ObservedState, 'state'>,
      DesiredState,
      Partial<ResolvedSpec>,
      string,
      string[],
    ]
  >([
    ['created and never started', { state: 'created', startedAtMs: 0 }, 'running', {}, 'starting', ['start']],
    ['created, and stopped by a user', { state: 'created', startedAtMs: 0 }, 'stopped', {}, 'stopped', []],
    ['up', { state: 'up', startedAtMs: T - M }, 'running', {}, 'running', []],
    ['stopped by a host crash', { state: 'down', exitCode: 255 }, 'running', {}, 'starting', ['start']],
    ['exited, and stopped by a user', { state: 'down', exitCode: 255 }, 'stopped', {}, 'stopped', []],
    ['ended well, policy on-failure', { state: 'down' }, 'running', { restart: 'on-failure' }, 'starting', ['start']],
    [
      'ended badly, policy never',
      { state: 'down', exitCode: 2 },
      'running',
      { restart: 'never' },
      'completed',
      ['free'],
    ],
  ])('of one %s', (_what, seen, wanted, spec, phase, does) => {
    const observed = {
      engineId,
      health: 'none',
      exitCode: 0,
      isOomKilled: false,
      hasHealthcheck: false,
      createdAtMs: T - 2 * M,
      startedAtMs: T - M,
      finishedAtMs: 0,
      ...seen,
    } as const;
    const { container, effects } = recover(identityWith(spec), observed, wanted, ctx);
    expect(container.lifecycle.phase).toBe(phase);
    expect(effects.filter((e) => e.type !== 'timeline').map((e) => e.type)).toEqual(does);
  });

  it('of one whose start time is in the future takes no longer than usual', () => {
    const seen = { engineId, health: 'none', exitCode: 0, isOomKilled: false, state: 'up' } as const;
    const times = { hasHealthcheck: false, createdAtMs: T + 60 * M, startedAtMs: T + 60 * M, finishedAtMs: 0 };
    const { container } = recover(identityWith(), { ...seen, ...times }, 'running', ctx);
    expect(deadlineOf(container)).toBe(T + 1_000);
  });

  it('treats one that has run for a minute as having been ready', () => {
    const seen = { engineId, health: 'starting', exitCode: 0, isOomKilled: false, state: 'up' } as const;
    const observed = { ...seen, hasHealthcheck: true, finishedAtMs: 0 };
    const proven = recover(identityWith(), { ...observed, createdAtMs: T - 2 * M, startedAtMs: T - M }, 'running', ctx);
    const young = recover(identityWith(), { ...observed, createdAtMs: T - 500, startedAtMs: T - 400 }, 'running', ctx);
    expect([proven.container.hasBeenReady, young.container.hasBeenReady]).toEqual([true, false]);
  });

  it('treats one that exited after a single long run as having been ready', () => {
    const seen = { engineId, health: 'none', exitCode: 255, isOomKilled: false, state: 'down' } as const;
    const times = { hasHealthcheck: false, createdAtMs: T - 9 * M, startedAtMs: T - 9 * M, finishedAtMs: T - 1 };
    expect(recover(identityWith(), { ...seen, ...times }, 'running', ctx).container.hasBeenReady).toBe(true);
  });
});
