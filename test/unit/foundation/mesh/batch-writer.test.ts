import { describe, expect, it } from 'vitest';
import { FakeClock } from '../../../../agent/foundation/lib/clock-fake.ts';
import { silentLog } from '../../../../agent/foundation/lib/log.ts';
import { BatchWriter } from '../../../../agent/foundation/mesh/batch-writer.ts';
import type { StoreOp } from '../../../../agent/foundation/mesh/store.ts';
import { FakeStore } from '../../../../agent/foundation/mesh/store-fake.ts';

const put = (key: string, value = key): StoreOp => ({ type: 'put', key, value: new TextEncoder().encode(value) });

/** A store that records each batch and fails a given number of times. */
class Disk extends FakeStore {
  readonly writes: string[][] = [];
  failures = 0;

  override async write(ops: readonly StoreOp[]): Promise<void> {
    this.writes.push(ops.map(({ key }) => key));
    if (this.failures > 0) {
      this.failures -= 1;
      throw new Error('no space left');
    }
    await super.write(ops);
  }

  async text(key: string): Promise<string | undefined> {
    const bytes = await this.get(key);
    return bytes === undefined ? undefined : new TextDecoder().decode(bytes);
  }
}

describe('BatchWriter', () => {
  it('batches changes added together, and puts changes added during a write into the next batch', async () => {
    const disk = new Disk();
    const writer = new BatchWriter(disk, new FakeClock(), silentLog);
    writer.add([put('a')]);
    writer.add([put('b')]);
    const first = writer.flushed();
    await Promise.resolve();
    writer.add([put('c')]);
    await first;
    await writer.flushed();
    expect(disk.writes).toEqual([['a', 'b'], ['c']]);
  });

  it('writes changes in one delayed batch if flushed is not called', async () => {
    const disk = new Disk();
    const clock = new FakeClock();
    const writer = new BatchWriter(disk, clock, silentLog);
    for (const key of ['a', 'b', 'c']) {
      writer.add([put(key)]);
      await clock.advance(50);
    }
    expect(disk.writes).toEqual([]);
    await clock.advance(1_000);
    expect(disk.writes).toEqual([['a', 'b', 'c']]);
  });

  it('writes only the last of several changes to a key', async () => {
    const disk = new Disk();
    const writer = new BatchWriter(disk, new FakeClock(), silentLog);
    writer.add([put('a', 'old'), { type: 'del', key: 'a' }, put('a', 'new')]);
    await writer.flushed();
    expect(disk.writes).toEqual([['a']]);
    expect(await disk.text('a')).toBe('new');
  });

  it('resolves at once when nothing was added', async () => {
    await expect(new BatchWriter(new Disk(), new FakeClock(), silentLog).flushed()).resolves.toBeUndefined();
  });

  it('reports a failed write and retries its changes with the next batch', async () => {
    const disk = new Disk();
    const writer = new BatchWriter(disk, new FakeClock(), silentLog);
    disk.failures = 1;
    writer.add([put('a')]);
    await expect(writer.flushed()).rejects.toThrow('no space');
    writer.add([put('b')]);
    await writer.flushed();
    expect([await disk.text('a'), await disk.text('b')]).toEqual(['a', 'b']);
  });

  it('keeps rejecting flushed while changes are unwritten, even if nothing was added since', async () => {
    const disk = new Disk();
    const writer = new BatchWriter(disk, new FakeClock(), silentLog);
    disk.failures = 2;
    writer.add([put('a')]);
    await expect(writer.flushed()).rejects.toThrow('no space');
    await expect(writer.flushed()).rejects.toThrow('no space');
    await writer.flushed();
    expect(await disk.text('a')).toBe('a');
  });

  it('retries automatically and reports isFailing until a write succeeds', async () => {
    const disk = new Disk();
    const clock = new FakeClock();
    const writer = new BatchWriter(disk, clock, silentLog);
    disk.failures = 3;
    writer.add([put('a')]);
    await expect(writer.flushed()).rejects.toThrow('no space');
    expect(writer.isFailing).toBe(true);
    await clock.advance(60_000);
    expect(writer.isFailing).toBe(false);
    expect(await disk.text('a')).toBe('a');
    expect(disk.writes).toHaveLength(4);
  });

  it('does not overwrite a newer change when it retries', async () => {
    const disk = new Disk();
    const writer = new BatchWriter(disk, new FakeClock(), silentLog);
    disk.failures = 1;
    writer.add([put('a', 'old'), put('b')]);
    const failed = writer.flushed();
    await Promise.resolve();
    writer.add([put('a', 'new')]);
    await expect(failed).rejects.toThrow('no space');
    await writer.flushed();
    expect([await disk.text('a'), await disk.text('b')]).toEqual(['new', 'b']);
  });
});
