import { expect, it } from 'vitest';
import { hasFirstEveryCommit, withSize } from '../../../../agent/data/databases/ha/core/first-copy.ts';

it('does not count a copy that starts again as progress until it is larger than before', () => {
  const progress = withSize({ advancedMs: 0, mostBytes: new Map() }, 1, 500, 10);
  const advancedMs = (replica: number, sizeBytes: number) => withSize(progress, replica, sizeBytes, 20).advancedMs;
  expect([advancedMs(1, 400), advancedMs(1, 600), advancedMs(2, 400)]).toEqual([10, 20, 20]);
});

it.each([
  [['1 90', '', ''], false, true],
  [['1 90', '1 95', 'empty'], false, true],
  [['', 'empty', 'empty'], false, true],
  [['1 90', 'empty', 'lost'], false, true],
  [['1 90', '', 'lost'], false, false],
  [['1 90', '2 95', 'empty'], false, false],
  [['lost', '1 90', 'empty'], false, false],
  [['1 90', '', ''], true, false],
])('with the positions %j and a failover %s, the first replica has every commit: %s', (texts, hasFailedOver, has) => {
  const positions = texts.map((text, replica) => ({ replica, text, isReporting: text !== 'lost' }));
  expect(hasFirstEveryCommit(positions, hasFailedOver)).toBe(has);
});
