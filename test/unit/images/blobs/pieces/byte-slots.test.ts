import { describe, expect, it } from 'vitest';
import { ByteSlots } from '../../../../../agent/images/blobs/pieces/byte-slots.ts';

const never = new AbortController().signal;
const settle = () => new Promise<void>((resolve) => setImmediate(resolve));

/** Reserves capacity and records the name in `started` once it is granted. */
function transfer(slots: ByteSlots, started: string[], name: string, bytes: number, signal = never) {
  return slots.take(name.slice(0, 1), bytes, signal).then((release) => {
    if (release !== undefined) started.push(name);
    return release;
  });
}

describe('ByteSlots', () => {
  it('keeps all transfers within the total limit and serves them in order', async () => {
    const slots = new ByteSlots({ bytes: 10, bytesPerPeer: 10, waiting: 10 });
    const started: string[] = [];
    const a = await transfer(slots, started, 'a', 8);
    const b = transfer(slots, started, 'b', 8);
    const c = transfer(slots, started, 'c', 1);
    await settle();
    expect(started).toEqual(['a']);
    a?.();
    await Promise.all([b, c]);
    expect(started).toEqual(['a', 'b', 'c']);
  });

  it('does not let one peer use all capacity', async () => {
    const slots = new ByteSlots({ bytes: 10, bytesPerPeer: 4, waiting: 10 });
    const started: string[] = [];
    const first = await transfer(slots, started, 'a1', 4);
    const second = transfer(slots, started, 'a2', 4);
    await transfer(slots, started, 'b1', 4);
    expect(started).toEqual(['a1', 'b1']);
    first?.();
    await second;
    expect(started).toEqual(['a1', 'b1', 'a2']);
  });

  it('allows a transfer over the limit if it is the only one', async () => {
    const slots = new ByteSlots({ bytes: 10, bytesPerPeer: 4, waiting: 10 });
    expect(await slots.take('a', 100, never)).toBeDefined();
  });

  it('rejects a transfer when the queue is full, and removes one that is aborted', async () => {
    const slots = new ByteSlots({ bytes: 1, bytesPerPeer: 1, waiting: 1 });
    const release = await slots.take('a', 1, never);
    const gone = new AbortController();
    const waiting = slots.take('b', 1, gone.signal);
    expect(await slots.take('c', 1, never)).toBeUndefined();
    gone.abort(new Error('enough'));
    await expect(waiting).rejects.toThrow('enough');
    const next = slots.take('c', 1, never);
    release?.();
    expect(await next).toBeDefined();
  });
});
