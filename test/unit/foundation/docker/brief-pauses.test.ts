import { expect, it, vi } from 'vitest';
import { BriefPauses } from '../../../../agent/foundation/docker/brief-pauses.ts';
import { FakeEngine } from '../../../../agent/foundation/docker/engine-fake.ts';
import { FakeClock } from '../../../../agent/foundation/lib/clock-fake.ts';

const { signal } = new AbortController();
const db = { engineId: '1', name: 'db', labels: {} };

it.each([
  ['repeats a failed check after the pause that interrupted it', db, ['check', 'resumed', 'check']],
  ["counts a check that failed during another container's pause", { ...db, name: 'web' }, ['check', 'resumed']],
])('%s', async (_, paused, expected) => {
  const clock = new FakeClock({ randomSeed: 1 });
  const pauses = new BriefPauses(new FakeEngine({ clock }), clock);
  const steps: string[] = [];
  const check = () => {
    steps.push('check');
    return new Promise<boolean>((resolve) => clock.after(1_000, () => resolve(false)));
  };
  const result = pauses.undisturbed(({ name }) => name === 'db', check, Boolean);
  {
    using _hidden = pauses.hide([paused]);
    await clock.advance(5_000);
    steps.push('resumed');
  }
  await clock.advance(5_000);
  expect([await result, steps]).toEqual([false, expected]);
});

async function withContainer(check: string) {
  const clock = new FakeClock({ randomSeed: 1 });
  const real = new FakeEngine({ clock, images: ['db'], createMs: 0, startMs: 0 });
  const health = { command: [check], intervalMs: 25_000, timeoutMs: 1_000, retries: 2, startPeriodMs: 0 };
  const limits = { memoryLimitBytes: 0, cpuMilli: 0, stopGraceMs: 0, logMaxBytes: 0 };
  const empty = { env: {}, labels: {}, ports: [], volumes: [], files: [] };
  const engineId = await real.create({ name: 'db', image: 'db', health, ...limits, ...empty }, signal);
  await real.start(engineId, signal);
  return { clock, real, pauses: new BriefPauses(real, clock), container: { ...db, engineId } };
}

it.each([
  ['true', ['healthy', 'healthy']],
  ['false', ['starting', 'unhealthy']],
])('runs the health check `%s` although pauses keep Docker from running it', async (check, expected) => {
  const { clock, real, pauses, container } = await withContainer(check);
  const reported: unknown[] = [];
  void (async () => {
    for await (const { health } of pauses.engine.events(signal)) if (health) reported.push(health);
  })();
  for (let count = 0; count < 7; count++) {
    await clock.advance(10_000);
    using _hidden = pauses.hide([container]);
    await pauses.pause(container.engineId, signal);
    await real.unpause(container.engineId, signal);
  }
  expect(reported).toEqual(expected);
  expect(await real.inspect('db', signal)).toMatchObject({ health: 'starting' });
  expect(await pauses.engine.inspect('db', signal)).toMatchObject({ health: expected.at(-1) });
});

it.each([
  ['until an exec runs', 1_000, 1_000],
  ['at most 5 s for an exec', 60_000, 5_000],
])('waits %s before a pause', async (_, startsAfterMs, expectedMs) => {
  const { clock, real, pauses, container } = await withContainer('true');
  const startMs = clock.monotonicMs();
  vi.spyOn(real, 'isExecStarting').mockImplementation(async () => clock.monotonicMs() - startMs < startsAfterMs);
  await pauses.engine.exec('db', { command: ['sh'], tty: false, cols: 0, rows: 0 }, signal);
  const waitedMs = pauses.awaitExecs([container]).then(() => clock.monotonicMs() - startMs);
  await clock.advance(10_000);
  expect(await waitedMs).toBe(expectedMs);
});

it.each([
  ['for a health check that is about to start', 24_800, 200],
  ['not for a health check that is still far off', 20_000, 0],
])('waits %s before a pause', async (_, afterMs, expectedMs) => {
  const { clock, real, pauses, container } = await withContainer('true');
  const waitedMs = async () => {
    await clock.advance(afterMs);
    const startMs = clock.monotonicMs();
    const endMs = pauses.awaitExecs([container]).then(() => clock.monotonicMs());
    await clock.advance(1_000);
    return (await endMs) - startMs;
  };
  expect(await waitedMs()).toBe(expectedMs);
  {
    using _hidden = pauses.hide([container]);
    await pauses.pause(container.engineId, signal);
    await real.unpause(container.engineId, signal);
  }
  expect(await waitedMs(), 'a pause restarts the interval').toBe(expectedMs);
});

it('waits for a process that someone else is starting', async () => {
  const { clock, real, pauses, container } = await withContainer('true');
  const startMs = clock.monotonicMs();
  vi.spyOn(real, 'hasStartingExec').mockImplementation(async () => clock.monotonicMs() - startMs < 1_000);
  const waitedMs = pauses.awaitExecs([container]).then(() => clock.monotonicMs() - startMs);
  await clock.advance(10_000);
  expect(await waitedMs).toBe(1_000);
});
