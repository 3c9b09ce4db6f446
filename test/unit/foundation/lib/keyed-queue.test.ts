import { describe, expect, it } from 'vitest';
import { KeyedQueue } from '../../../../agent/foundation/lib/keyed-queue.ts';

/** Creates a task that the test finishes by hand. */
function gate() {
  const { promise, resolve, reject } = Promise.withResolvers<string>();
  return { run: () => promise, open: resolve, fail: reject };
}

const turn = () => new Promise((resolve) => setImmediate(resolve));

describe('KeyedQueue', () => {
  it('runs tasks with the same key in order and other tasks concurrently', async () => {
    const queue = new KeyedQueue(8);
    const [first, other] = [gate(), gate()];
    const order: string[] = [];
    const note = (name: string) => async () => void order.push(name);
    const runs = [queue.run('a', first.run), queue.run('a', note('second')), queue.run('b', other.run)];
    runs.push(queue.run('c', note('c')));
    await turn();
    expect(order).toEqual(['c']);
    first.open('done');
    other.open('done');
    await Promise.all(runs);
    expect(order).toEqual(['c', 'second']);
  });

  it('continues after a failed task and reports the error only to its caller', async () => {
    const queue = new KeyedQueue(8);
    const failing = gate();
    const first = queue.run('a', failing.run);
    const second = queue.run('a', async () => 'fine');
    failing.fail(new Error('no'));
    await expect(first).rejects.toThrow('no');
    await expect(second).resolves.toBe('fine');
  });

  it('rejects a task when the queue for its key is full, and accepts it later', async () => {
    const queue = new KeyedQueue(2);
    const first = gate();
    const waiting = [queue.run('a', first.run), queue.run('a', async () => 'second')];
    await expect(queue.run('a', async () => 'third')).rejects.toMatchObject({ code: 'rate-limited' });
    await expect(queue.run('b', async () => 'other')).resolves.toBe('other');
    first.open('first');
    await expect(Promise.all(waiting)).resolves.toEqual(['first', 'second']);
    await expect(queue.run('a', async () => 'third')).resolves.toBe('third');
  });
});
