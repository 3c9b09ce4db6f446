import { describe, expect, it } from 'vitest';
import { changedLines } from '../../../console/format/line-diff.ts';

const shown = (before: string, after: string): string[] =>
  changedLines(before, after).map(({ sign, number, text }) => `${sign}${number} ${text}`);

describe('line diff', () => {
  it.each([
    ['the same', 'a\nb\n', 'a\nb\n', []],
    ['one changed', 'a\nb\nc\n', 'a\nB\nc\n', ['−2 b', '+2 B']],
    ['changes in two places', 'a\nb\nc\nd\ne\n', 'A\nb\nc\nd\nE\n', ['−1 a', '+1 A', '−5 e', '+5 E']],
    ['one line added', 'a\nc\n', 'a\nb\nc\n', ['+2 b']],
    ['one of two equal lines removed', 'a\na\nb\n', 'a\nb\n', ['−2 a']],
    ['a new file', '', 'a\n', ['+1 a']],
    ['a removed file', 'a\n', '', ['−1 a']],
    ['the final newline removed', 'a\n', 'a', ['−2 ']],
  ])('%s', (_name, before, after, lines) => expect(shown(before, after)).toEqual(lines));

  it('reports the whole changed region when the texts are too large to compare', () => {
    const lines = (of: string): string => `begin\n${`${of}\n`.repeat(3_000)}end`;
    const changed = changedLines(lines('a'), lines('b'));
    expect(changed.length).toBe(6_000);
    expect(changed.at(0)).toEqual({ sign: '−', number: 2, text: 'a' });
    expect(changed.at(-1)).toEqual({ sign: '+', number: 3_001, text: 'b' });
  });
});
