import { expect, it } from 'vitest';
import { type LivePass, nextPass } from '../../../../agent/storage/volumes/core/live-passes.ts';

/** Runs passes until there is a decision. The last value repeats. Returns the decision and the number of passes. */
function decide(seconds: readonly number[], spares: readonly number[] = [1_000]): string {
  const passes: LivePass[] = [];
  for (;;) {
    const next = nextPass(passes, 8_000);
    if (next.do !== 'repeat') return `${next.do === 'refuse' ? next.lacks : next.do} after ${passes.length}`;
    const valueIn = (values: readonly number[]) => values[Math.min(passes.length, values.length - 1)] ?? 0;
    passes.push({ tookMs: valueIn(seconds) * 1_000, workMs: valueIn(seconds) * 1_000, spareBytes: valueIn(spares) });
  }
}

it.each([
  ['a small volume', [0.2], 'finish after 1'],
  ['a large volume that rarely changes', [900, 3, 2.9], 'finish after 3'],
  ['two passes on a busy machine', [60, 20, 25, 2, 2], 'finish after 5'],
  ['a slow pass after a fast one', [60, 2, 30, 2, 2], 'finish after 5'],
  ['passes that shrink slowly', [60, 16, 14, 12, 10, 8.5, 7], 'finish after 7'],
  ['a large file that always changes', [20], 'time after 4'],
  ['passes that shrink, but not enough', [900, 800, 700, 600, 500, 400, 300, 200, 100, 50], 'time after 10'],
])('decides on %s', (_name, seconds, expected) => expect(decide(seconds)).toBe(expected));

it('refuses only if the growth of the latest pass would not fit again', () => {
  expect([decide([5], [100, 60]), decide([5], [100, 40])]).toEqual(['finish after 2', 'space after 2']);
});
