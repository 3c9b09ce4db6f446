import { describe, expect, it } from 'vitest';
import { RecentAnswers } from '../../../agent/images/recent-answers.ts';

const MINUTE_MS = 60_000;

function world(max = 100) {
  const state = { nowMs: 0, asked: [] as string[] };
  const answers = new RecentAnswers<string, string>(() => state.nowMs, max);
  const ask = (key: string) =>
    answers.of(key, () => {
      state.asked.push(key);
      return key.toUpperCase();
    });
  return { state, answers, ask };
}

describe('MemoCache', () => {
  it('keeps entries while they are read, and drops them afterwards', () => {
    const { state, ask } = world();
    ask('gone');
    for (; state.nowMs < 60 * MINUTE_MS; state.nowMs += MINUTE_MS) expect(ask('used')).toBe('USED');
    expect(state.asked).toEqual(['gone', 'used']);
    ask('gone');
    expect(state.asked).toEqual(['gone', 'used', 'gone']);
  });

  it('drops the least recently read entries when it is full', () => {
    const { state, ask } = world(2);
    for (const key of ['a', 'b', 'c', 'd', 'e']) ask(key);
    state.asked.length = 0;
    for (const key of ['e', 'a']) ask(key);
    expect(state.asked).toEqual(['a']);
  });

  it('recomputes all entries after it is cleared', () => {
    const { state, answers, ask } = world();
    ask('a');
    answers.clear();
    ask('a');
    expect(state.asked).toEqual(['a', 'a']);
  });
});
