import { describe, expect, it } from 'vitest';
import { MemoCache } from '../../../../agent/images/blobs/memo-cache.ts';

const MINUTE_MS = 60_000;

function world(max = 100) {
  const state = { nowMs: 0, computed: [] as string[] };
  const cache = new MemoCache<string, string>(() => state.nowMs, max);
  const read = (key: string) =>
    cache.get(key, () => {
      state.computed.push(key);
      return key.toUpperCase();
    });
  return { state, cache, read };
}

describe('MemoCache', () => {
  it('keeps entries while they are read, and drops them afterwards', () => {
    const { state, read } = world();
    read('gone');
    for (; state.nowMs < 60 * MINUTE_MS; state.nowMs += MINUTE_MS) expect(read('used')).toBe('USED');
    expect(state.computed).toEqual(['gone', 'used']);
    read('gone');
    expect(state.computed).toEqual(['gone', 'used', 'gone']);
  });

  it('drops the least recently read entries when it is full', () => {
    const { state, read } = world(2);
    for (const key of ['a', 'b', 'c', 'd', 'e']) read(key);
    state.computed.length = 0;
    for (const key of ['e', 'a']) read(key);
    expect(state.computed).toEqual(['a']);
  });

  it('recomputes all entries after it is cleared', () => {
    const { state, cache, read } = world();
    read('a');
    cache.clear();
    read('a');
    expect(state.computed).toEqual(['a', 'a']);
  });
});
