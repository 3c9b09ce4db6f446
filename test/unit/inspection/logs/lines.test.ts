import { describe, expect, it } from 'vitest';
import { LineJoiner } from '../../../../agent/inspection/logs/core/line-joiner.ts';
import { TailBuffer } from '../../../../agent/inspection/logs/core/tail-buffer.ts';
import { limits } from '../../../../protocol/limits.ts';

const message = (text: string | Uint8Array, isLineEnd = true, stream: 'stdout' | 'stderr' = 'stdout') => ({
  stream,
  at: '2026-01-01T00:00:00.000000001Z',
  bytes: Buffer.from(text),
  isLineEnd,
});

describe('lines of a log', () => {
  it('are joined from parts, separately for stdout and stderr', () => {
    const joiner = new LineJoiner();
    expect(joiner.push(message('a', false))).toBeUndefined();
    expect(joiner.push(message('x', true, 'stderr'))).toMatchObject({ stream: 'stderr', text: 'x' });
    expect(joiner.push(message('b'))).toMatchObject({ stream: 'stdout', text: 'ab', isCut: false });
  });

  it.each([
    ['in one message', 1],
    ['in many', 100],
  ])('are truncated and marked if they are too long: %s', (_, parts) => {
    const joiner = new LineJoiner();
    const part = 'x'.repeat((2 * limits.logLineBytes) / parts);
    for (let at = 1; at < parts; at++) joiner.push(message(part, false));
    const line = joiner.push(message(part));
    expect([line?.text.length, line?.isCut]).toEqual([limits.logLineBytes, true]);
    expect(joiner.push(message('next'))).toMatchObject({ text: 'next', isCut: false });
  });

  it('have invalid UTF-8 replaced and carriage returns removed, and are flushed at the end of the log', () => {
    const joiner = new LineJoiner();
    expect(joiner.push(message(Uint8Array.of(0xff, 0x41, 0x0d)))?.text).toBe('\ufffdA');
    joiner.push(message('rest', false));
    expect(joiner.flush().map(({ text }) => text)).toEqual(['rest']);
    expect(joiner.flush()).toEqual([]);
  });

  it('are kept in a tail buffer up to a maximum count and size', () => {
    const byCount = new TailBuffer<string>(3, 100, (text) => text.length);
    for (let at = 0; at < 5_000; at++) byCount.add(String(at));
    expect(byCount.items).toEqual(['4997', '4998', '4999']);
    const bySize = new TailBuffer<string>(100, 8, (text) => text.length);
    for (const text of ['aaaa', 'bbbb', 'cccc']) bySize.add(text);
    expect(bySize.items).toEqual(['bbbb', 'cccc']);
  });
});
