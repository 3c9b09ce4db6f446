import { expect, it, vi } from 'vitest';
import { FakeClock } from '../../../../agent/foundation/lib/clock-fake.ts';
import { type ControllerDefinition, watch } from '../../../../agent/foundation/lib/controllers/controller.ts';
import { ControllerRuntime } from '../../../../agent/foundation/lib/controllers/controller-runtime.ts';
import { Emitter } from '../../../../agent/foundation/lib/emitter.ts';
import { silentLog } from '../../../../agent/foundation/lib/log.ts';
import { pause } from '../../../../agent/foundation/lib/pause.ts';

/** Starts a controller with the keys a and b, whose runs take `runMs`. */
async function started(fields: Partial<ControllerDefinition> = {}, runMs = 0) {
  const clock = new FakeClock();
  const mesh = { foreign: '', isConnected: true };
  const [logged, onLasting, forget] = [vi.fn(), vi.fn(), vi.fn()];
  const runtime = new ControllerRuntime({
    clock,
    log: { ...silentLog, warn: logged, error: logged },
    onLasting,
    isSteward: (key) => key !== mesh.foreign,
    holds: () => mesh.isConnected,
  });
  const runs: string[] = [];
  const controller = runtime.define({
    name: 'test',
    keys: () => ['a', 'b'],
    stewardKey: (key) => key,
    requires: ['connected'],
    forget,
    ...fields,
    async reconcile(key, signal) {
      runs.push(key);
      if (!(await pause(clock, runMs, signal))) runs.push(`${key} cancelled`);
      return fields.reconcile?.(key, signal);
    },
  });
  runtime.start();
  /** Advances time, and returns the runs that began or were cancelled meanwhile. */
  const after = (ms: number) => clock.advance(ms).then(() => runs.splice(0));
  const change = (next: Partial<typeof mesh>) => {
    Object.assign(mesh, next);
    runtime.membersChanged();
  };
  return {
    clock,
    runtime,
    controller,
    after,
    change,
    logged,
    onLasting,
    forget,
    first: await after(fields.debounceMs ?? 0),
  };
}

it('runs every key at the start, and then only at each resync', async () => {
  const { first, after } = await started();
  expect([first, await after(530_000), await after(70_000), await after(600_000)]).toEqual([
    ['a', 'b'],
    [],
    ['a', 'b'],
    ['a', 'b'],
  ]);
});

it('merges the wake-ups of a running key into one more run', async () => {
  const { controller, after } = await started({}, 100);
  for (const key of 'aaa') controller.wake(key);
  expect([await after(99), await after(1_000)]).toEqual([[], ['a']]);
});

it('limits the keys that run at once', async () => {
  const { first, after } = await started({ concurrency: 1 }, 100);
  expect([first, await after(100)]).toEqual([['a'], ['b']]);
});

it('does not let a stream of changes postpone a run', async () => {
  const changes = new Emitter<[string]>();
  const { clock, after } = await started({ debounceMs: 100, watches: [watch(changes, (key) => [key])] });
  clock.every(30, () => changes.emit('b'));
  expect(await after(130)).toEqual(['b']);
});

it('requeues a key, and runs all keys after a step of the clock', async () => {
  const { clock, after } = await started({ reconcile: (key) => (key === 'a' ? { requeueAfterMs: 60_000 } : {}) });
  expect(await after(60_000)).toEqual(['a']);
  vi.spyOn(clock, 'nowMs').mockImplementation(() => clock.monotonicMs());
  expect(await after(10_000)).toEqual(['a', 'b']);
});

it('retries only the failing key, logs it once, and reports it after a minute', async () => {
  let broken = 'a';
  const { runtime, after, logged, onLasting } = await started({
    reconcile(key) {
      if (key === broken) throw new TypeError('a bug');
    },
  });
  expect((await after(59_999)).join('')).toMatch(/^a{5,6}$/);
  expect(onLasting).not.toHaveBeenCalled();
  await after(1);
  expect(runtime.queues()[0]?.failures.list()).toMatchObject([{ key: 'a', isLasting: true }]);
  await after(100_000);
  broken = '';
  await after(30_000);
  expect(onLasting.mock.calls).toMatchObject([
    [{ key: 'a' }, false],
    [{ key: 'a' }, true],
  ]);
  expect(logged).toHaveBeenCalledOnce();
});

it('does not let a failing run wake itself in a busy loop', async () => {
  const changes = new Emitter<[string]>();
  const { after } = await started(
    {
      keys: () => ['a'],
      watches: [watch(changes, (key) => [key])],
      reconcile(key) {
        changes.emit(key);
        throw new Error('the disk is full');
      },
    },
    10,
  );
  expect((await after(10_000)).join('')).toMatch(/^a{9,11}$/);
});

it('runs all keys if a watch fails, because its change would be lost', async () => {
  const changes = new Emitter();
  const { after, logged } = await started({ watches: [watch(changes, () => JSON.parse(''))] });
  changes.emit();
  expect(await after(1_000)).toEqual(['a', 'b']);
  expect(logged).toHaveBeenCalledOnce();
});

it('cancels and forgets a key that gets another steward, and takes over only that key again', async () => {
  const { after, change, forget } = await started({}, 1_000);
  change({ foreign: 'a' });
  expect(await after(5_000)).toEqual(['a cancelled']);
  expect(forget.mock.calls).toEqual([['a']]);
  change({ foreign: '' });
  expect(await after(5_000)).toEqual(['a']);
});

it('cancels runs when a condition ends, and repeats them once it holds', async () => {
  const { after, change } = await started({}, 1_000);
  change({ isConnected: false });
  expect(await after(5_000)).toEqual(['a cancelled', 'b cancelled']);
  change({ isConnected: true });
  expect(await after(5_000)).toEqual(['a', 'b']);
});

it('waits for its runs when it stops, and leaves no timer', async () => {
  const cleanup = Promise.withResolvers<void>();
  const { clock, runtime, after } = await started({ reconcile: () => cleanup.promise }, 1_000);
  const onStopped = vi.fn();
  const stopping = runtime.stop().then(onStopped);
  expect(await after(100)).toEqual(['a cancelled', 'b cancelled']);
  expect(onStopped).not.toHaveBeenCalled();
  cleanup.resolve();
  await stopping;
  expect(clock.pending).toBe(0);
});
