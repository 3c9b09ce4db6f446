import Type from 'typebox';
import { describe, expect, it, vi } from 'vitest';
import { Encrypted } from '../../../../agent/foundation/catalog/secret-cipher.ts';
import { pause } from '../../../../agent/foundation/lib/pause.ts';
import { validatorOf } from '../../../../agent/foundation/lib/validator-of.ts';
import { lockHolderOf } from '../../../../agent/foundation/operations/core/locks.ts';
import { mayRun, type Quorum } from '../../../../agent/foundation/operations/core/may-run.ts';
import { defineHostTask, type TaskContext } from '../../../../agent/foundation/operations/host-tasks.ts';
import type { Op } from '../../../../agent/foundation/operations/op.ts';
import type { StepScope } from '../../../../agent/foundation/operations/step-scope.ts';
import { failureOf } from '../../../../agent/foundation/operations/steps.ts';
import { ShoalError } from '../../../../protocol/errors.ts';
import type { OperationId } from '../../../../protocol/ids.ts';
import { verbatim } from '../../../../protocol/messages/message.ts';
import type { Liveness } from '../../../../protocol/schemas/foundation/host.ts';
import type { SequentialRecord } from '../../../../protocol/schemas/foundation/operation.ts';
import { hostA, hostB } from '../../../framework/model-world.ts';
import { EngineFixture, kindOf } from './engine-fixture.ts';

const MINUTE = 60_000;
const engineOf = (run: (op: Op<object>) => Promise<void>) => new EngineFixture(kindOf(run));
const fail = (): never => {
  throw new ShoalError('conflict', verbatim('refused'));
};
const sleep = (ms: number) => (step: StepScope) => step.sleep(verbatim('sleeping'), ms);
const forever = sleep(86_400_000);
/** Works without a wait and without progress until it is stopped. */
const hang = ({ signal }: Pick<StepScope, 'signal'>) =>
  new Promise<never>((_, reject) => signal.addEventListener('abort', () => reject(signal.reason)));

describe('a new steward', () => {
  it('skips finished steps, gets their results and errors, and repeats the interrupted one', async () => {
    const [first, second, third] = [vi.fn(() => ({ size: 1 })), vi.fn(fail), vi.fn(sleep(1_000))];
    const seen: unknown[] = [];
    const engine = engineOf(async (op) => {
      seen.push([await op.step('check a', first), (await failureOf(op.step('check b', second)))?.message]);
      await op.step('check c', third);
    });
    await engine.start();
    await engine.takeOver(2_000);
    expect([first, second, third].map(({ mock }) => mock.calls.length)).toEqual([1, 1, 2]);
    expect(seen).toEqual(Array(2).fill([{ size: 1 }, 'refused']));
    expect([engine.record.state, engine.leftovers]).toEqual(['succeeded', 0]);
  });

  it('stops the previous one with its first write', async () => {
    const engine = engineOf((op) => op.step('check a', sleep(1_000)));
    await engine.start();
    await engine.change({}, hostB);
    await engine.clock.advance(2_000);
    expect([engine.record.state, engine.leftovers]).toEqual(['running', 0]);
  });

  it('does not repeat a step with isOnce', async () => {
    const work = vi.fn(forever);
    const engine = engineOf((op) => op.step('check a', work, { isOnce: true }));
    await engine.start();
    await engine.takeOver();
    expect(work).toHaveBeenCalledOnce();
    expect(engine.record.problem?.detail).toContain('cannot be repeated');
  });

  it('is not held up by a run that cannot write', async () => {
    const engine = engineOf((op) => op.step('check a', forever));
    engine.writeError = new ShoalError('rate-limited', verbatim('the queue is full'));
    await engine.start();
    await engine.interrupt();
    expect(engine.leftovers).toBe(0);
  });
});

describe('undo steps', () => {
  function failing(undoOfB: (step: StepScope) => Promise<void>) {
    const undone: string[] = [];
    const engine = engineOf(async (op) => {
      op.undo('start a', () => void undone.push('a'));
      op.undo('start b', (step) => undoOfB(step).then(() => void undone.push('b')));
      op.undo('start c', () => void undone.push('c'));
      await op.step('stop all', fail);
    });
    return { engine, undone };
  }

  it('run in reverse order, and a new steward continues them', async () => {
    const { engine, undone } = failing(sleep(1_000));
    await engine.start();
    await engine.takeOver(2_000);
    expect(undone).toEqual(['c', 'b', 'a']);
    expect(engine.record).toMatchObject({ state: 'failed', problem: { code: 'conflict', detail: 'refused' } });
  });

  it.each([false, true])('give up only the current one when a user cancels (new steward: %s)', async (isTakenOver) => {
    const { engine, undone } = failing(forever);
    await engine.start();
    if (isTakenOver) await engine.interrupt();
    await engine.cancel();
    if (isTakenOver) await engine.takeOver();
    expect(undone).toEqual(['c', 'a']);
    expect(engine.record.state).toBe('failed');
    expect(engine.record.problem?.detail).toContain('Step "Start b" could not undo');
  });
});

describe('a cancellation', () => {
  it('wins if it is queued before the commit', async () => {
    const engine: EngineFixture = engineOf(async (op) => {
      op.undo('start a', sleep(10));
      void engine.change({ cancelRequested: true });
      await op.commit();
    });
    await engine.start(1_000);
    expect([engine.record.state, engine.record.isCommitted, engine.states]).toEqual([
      'cancelled',
      undefined,
      ['start a: done'],
    ]);
  });

  it('waits for a step with isUninterruptible, and starts no further one', async () => {
    const engine = engineOf(async (op) => {
      await op.step('check a', sleep(1_000), { isUninterruptible: true });
      await op.step('check b', forever);
    });
    await engine.start();
    await engine.cancel(2_000);
    expect([engine.record.state, engine.states]).toEqual(['cancelled', ['check a: done']]);
  });
});

describe('a step', () => {
  it('that fails after the commit undoes only what came later, also on a new steward', async () => {
    const engine = engineOf(async (op) => {
      op.undo('start a', () => {});
      await op.commit();
      op.undo('start b', sleep(1_000));
      await op.step('stop b', fail);
    });
    await engine.start();
    await engine.takeOver(2_000);
    expect(engine.states).toEqual(['stop b: failed', 'start b: done']);
  });

  it('times out when it makes no progress', async () => {
    let scope: StepScope | undefined;
    const work = (step: StepScope) => {
      scope = step;
      return hang(step);
    };
    const engine = engineOf((op) => op.step('check a', work, { timeoutMs: 1_000 }));
    await engine.start(900);
    scope?.progress({ bytes: 1 });
    await engine.clock.advance(900);
    scope?.progress({ bytes: 1 });
    expect(engine.record.state).toBe('running');
    await engine.clock.advance(200);
    expect([engine.record.problem?.code, engine.leftovers]).toEqual(['timeout', 0]);
  });

  it('shows a transfer that has finished as complete', async () => {
    const copy = async (step: StepScope) => step.progress({ bytes: 1, totalBytes: 9 });
    const engine = engineOf((op) => op.step('check a', copy));
    await engine.start(100);
    expect(engine.record.steps).toMatchObject([{ state: 'done', bytes: 9, totalBytes: 9 }]);
  });

  it('says what it waits for, under the time limit of the wait', async () => {
    const wait = (step: StepScope) => step.wait(verbatim('the tide'), () => false, { timeoutMs: 5_000 });
    const engine = engineOf(async (op) => void (await op.step('check a', wait, { timeoutMs: 1_000 })));
    await engine.start(4_000);
    expect(engine.shown.waiting).toMatchObject({
      detail: 'the tide',
      since: engine.record.createdAt,
      until: new Date(Date.parse(engine.record.createdAt) + 5_000).toISOString(),
    });
    await engine.clock.advance(2_000);
    expect(engine.record.problem?.detail).toMatch(/^Timed out .* the tide/);
  });

  it('withdraws the child that it cancels after a failure, because no user has asked for that', async () => {
    const engine = engineOf(async (op) => {
      op.undo('stop a', (step) => step.send({ kind: 'operation.cancel', operationId: op.record.id, stewardKey: 'a' }));
      await op.step('check a', fail);
    });
    await engine.start(1_000);
    expect(JSON.stringify(engine.sent)).toContain('"isWithdrawn":true');
  });

  it('sends its commands with new keys in each attempt, and with the same ones on a new steward', async () => {
    const work = async (step: StepScope) => {
      await step.run({ kind: 'stack.put', stack: 'shop' });
      await (step.attempt === 1 ? fail() : sleep(1_000)(step));
    };
    const engine = engineOf((op) => op.step('check a', work, { retry: () => 10 }));
    await engine.start();
    await engine.takeOver(2_000);
    const { commandKeys } = engine;
    expect(commandKeys.map((key) => commandKeys.indexOf(key))).toEqual([0, 1, 1]);
    expect(engine.record).toMatchObject({ state: 'succeeded', steps: [{ attempt: 2 }] });
  });

  it('keeps a secret result encrypted, and the API shows neither results nor encrypted inputs', async () => {
    const seen: string[] = [];
    const engine = engineOf(async (op) => {
      seen.push(await op.step('check a', () => 'hunter2', { isSecret: true }));
      await op.step('check b', forever);
    });
    const password = engine.cipher.encrypt('hunter2', 'test');
    expect([password, 'hunter2'].map((value) => validatorOf(Encrypted).Check(value))).toEqual([true, false]);
    await engine.change({ input: { user: 'ann', login: { password } } });
    await engine.start();
    await engine.takeOver();
    expect(seen).toEqual(['hunter2', 'hunter2']);
    expect(JSON.stringify(engine.record)).not.toContain('hunter2');
    expect(engine.shown.input).toEqual({ user: 'ann', login: {} });
    expect(engine.shown.steps[0]).not.toHaveProperty('result');
  });

  it('fails if its result does not fit in the record', async () => {
    const engine = engineOf(async (op) => void (await op.step('check a', () => 'x'.repeat(300_000))));
    await engine.start();
    expect(engine.record.problem?.code).toBe('internal');
  });
});

it.each([
  [false, 'interrupted'],
  [true, 'done'],
])('steps side by side fail with the cause (keepsGoing: %s)', async (keepsGoing, state) => {
  const engine = engineOf(async (op) => {
    op.undo('start c', () => {});
    await op.all(
      [
        ['check a', sleep(1_000)],
        ['check b', fail],
      ],
      { keepsGoing },
    );
  });
  await engine.start(2_000);
  expect(engine.states).toEqual([`check a: ${state}`, 'check b: failed', 'start c: done']);
  expect([engine.record.problem?.detail, engine.leftovers]).toEqual(['refused', 0]);
});

it('steps side by side share one write, even if they end at once', async () => {
  const engine = engineOf((op) => op.all(Array.from({ length: 50 }, (_, index) => [`check ${index}`, () => {}])));
  await engine.start();
  expect([engine.record.state, engine.writes]).toEqual(['succeeded', 2]);
});

describe('a host task', () => {
  async function started(options: { isOnce?: boolean; hostLostMs?: number } = {}, host = {}) {
    const task = defineHostTask('images.verify', { input: Type.Null(), result: Type.Null(), ...options });
    const engine = engineOf(async (op) => void (await op.step('check a', (step) => step.onHost(hostB, task, null))));
    const runs: TaskContext[] = [];
    const boot = () => {
      const agent = engine.startHost();
      agent.serve(task, async (_, context) => {
        runs.push(context);
        context.progress({ bytes: 5 });
        await pause(engine.clock, 10_000, context.signal);
        context.signal.throwIfAborted();
        return null;
      });
      return agent;
    };
    Object.assign(engine.host, host);
    const agent = boot();
    await engine.start(3_000);
    const restart = () => {
      agent.stop();
      boot();
    };
    return { engine, runs, restart };
  }

  it('reports its progress, and goes on while the steward changes', async () => {
    const { engine, runs } = await started({ isOnce: true });
    expect(engine.record.steps).toMatchObject([{ hostId: hostB, bytes: 5 }]);
    await engine.takeOver(10_000);
    expect([engine.record.state, runs.length, engine.leftovers]).toEqual(['succeeded', 1, 0]);
  });

  it('has stopped before a cancelled operation ends', async () => {
    const { engine, runs } = await started();
    await engine.cancel(1_100);
    expect([engine.record.state, runs[0]?.signal.aborted]).toEqual(['cancelled', true]);
  });

  it.each([
    [false, 'succeeded', 2],
    [true, 'failed', 1],
  ])('starts again after a restart of its agent, unless it has isOnce (%s)', async (isOnce, state, count) => {
    const { engine, runs, restart } = await started({ isOnce });
    restart();
    await engine.clock.advance(15_000);
    expect([engine.record.state, runs.length]).toEqual([state, count]);
  });

  it.each([15_000, MINUTE])('fails when its host has been down for %i ms', async (hostLostMs) => {
    const { engine } = await started({ hostLostMs });
    Object.assign(engine.host, { status: 'dead', isCutOff: true });
    await engine.clock.advance(hostLostMs - 2_000);
    expect(engine.shown.waiting?.detail).toBe('waiting for h2 to respond');
    await engine.clock.advance(4_000);
    expect(engine.record.problem?.code).toBe('host-unreachable');
  });

  it('does not start on a member that has not caught up', async () => {
    const { engine, runs } = await started({}, { isReady: false });
    expect(runs).toEqual([]);
    engine.host.isReady = true;
    await engine.clock.advance(12_000);
    expect(engine.record.state).toBe('succeeded');
  });

  it('with isOnce is not repeated after its lease has expired', async () => {
    const { engine, runs } = await started({ isOnce: true }, { hasRecord: false });
    void engine.interrupt();
    await engine.clock.advance(6 * MINUTE);
    await engine.takeOver();
    expect([engine.record.state, runs.length]).toEqual(['failed', 1]);
  });

  it('is not polled in a tight loop if its host responds at once', async () => {
    const { engine } = await started();
    engine.forgedResponse = { state: 'running', progress: {} };
    await engine.clock.advance(5_000);
    expect(engine.host.calls).toBeLessThan(20);
  });
});

it('a lock belongs to the operation that has begun, or else to the later one, and only within its stack', () => {
  const { record } = engineOf(async () => {});
  const locking = (id: string, fields: Partial<SequentialRecord> = {}) => ({
    ...record,
    id: id as OperationId,
    stack: 'shop',
    locks: ['data'],
    ...fields,
  });
  const holderOf = (...running: SequentialRecord[]) =>
    lockHolderOf(
      { get: () => undefined, list: () => [], listReadable: () => [], runningOperations: () => running },
      { stack: 'shop', name: 'data' },
    )?.id;
  const steps: SequentialRecord['steps'] = [{ path: ['check'], state: 'running', since: record.createdAt }];
  expect(holderOf(locking('1'), locking('2'))).toBe('2');
  expect(holderOf(locking('1', { steps }), locking('2'))).toBe('1');
  expect(holderOf(locking('1', { stack: 'blog' }), locking('2', { locks: ['logs'] }))).toBeUndefined();
});

it.each<[string, Quorum, Liveness[], { createdMs?: number; isIsolated?: boolean; isOnOwnHost?: boolean }, boolean]>([
  ['half of the members', 'half', ['alive', 'dead'], {}, true],
  ['half of the members, if it needs a majority', 'majority', ['alive', 'dead'], {}, false],
  ['half of the members, just after it lost the others', 'half', ['alive', 'dead'], { isIsolated: true }, false],
  ['a minority', 'half', ['alive', 'dead', 'dead'], {}, false],
  ['a minority that has started it', 'half', ['alive', 'dead', 'dead'], { createdMs: 2_000 }, true],
  ['a minority that reaches its host', 'half', ['alive', 'dead', 'dead'], { isOnOwnHost: true }, true],
  ['a minority, if it needs no quorum', 'none', ['alive', 'dead', 'dead'], {}, true],
])(
  'whether an operation runs on %s',
  (_, quorum, statuses, { createdMs = 0, isIsolated = false, isOnOwnHost }, expected) => {
    const members = statuses.map((status) => ({ status, sinceMs: 1_000 }));
    const record = { createdAt: new Date(createdMs).toISOString(), hostId: isOnOwnHost ? hostA : hostB };
    expect(mayRun(record, quorum, { hasMajority: false, isIsolated, members, isUp: (id) => id === hostA })).toBe(
      expected,
    );
  },
);
