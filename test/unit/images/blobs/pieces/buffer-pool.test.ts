import { describe, expect, it } from 'vitest';
import { FakeClock } from '../../../../../agent/foundation/lib/clock-fake.ts';
import { BufferPool } from '../../../../../agent/images/blobs/pieces/buffer-pool.ts';

const MiB = 1_048_576;

describe('BufferPool', () => {
  it('returns a buffer of the requested size and reuses released ones', () => {
    const pool = new BufferPool(new FakeClock());
    const first = pool.take(MiB - 1);
    expect(first.bytes).toHaveLength(MiB - 1);
    first.release();
    const again = pool.take(MiB);
    expect(again.bytes).toHaveLength(MiB);
    expect(again.bytes.buffer).toBe(first.bytes.buffer);
  });

  it('never hands out one buffer twice, even if it was released twice', () => {
    const pool = new BufferPool(new FakeClock());
    const first = pool.take(MiB);
    expect(pool.take(MiB).bytes.buffer).not.toBe(first.bytes.buffer);
    first.release();
    first.release();
    const [second, third] = [pool.take(MiB), pool.take(MiB)];
    expect(second.bytes.buffer).not.toBe(third.bytes.buffer);
  });

  it('keeps at most 16 MiB, and nothing after it has been idle', async () => {
    const clock = new FakeClock();
    const pool = new BufferPool(clock);
    for (const loan of Array.from({ length: 20 }, () => pool.take(MiB))) loan.release();
    expect(pool.freeBytes).toBe(16 * MiB);
    await clock.advance(15_000);
    pool.take(MiB).release();
    await clock.advance(10_000);
    expect(pool.freeBytes).toBe(16 * MiB);
    await clock.advance(20_000);
    expect(pool.freeBytes).toBe(0);
  });
});
