import { expect, test } from 'vitest';
import { shareOf } from '../../../../agent/foundation/lib/core/share.ts';

test.each([
  ['team', 2, 0, 45],
  ['team', 500, 0, 45],
  ['team', 2, 45, 23],
  ['team', 2, 89, 1],
  ['team', 2, 95, 0],
  ['user', 2, 0, 30],
  ['admin', 2, 90, 10],
  ['team', 1, 0, 100],
  ['user', 1, 30, 70],
] as const)('a %s among %i teams, if others use %i of 100, gets %i', (holder, teamCount, usedByOthers, share) => {
  expect(shareOf({ capacity: 100, usedByOthers, holder, teamCount })).toBe(share);
});
