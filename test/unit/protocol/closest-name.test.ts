import { expect, it } from 'vitest';
import { closestName } from '../../../protocol/foundation/closest-name.ts';

it.each([
  ['shop/wbe', 'shop/web'],
  ['shop/bd', 'shop/db'],
  ['SHP/web', 'shop/web'],
  ['shop/worker', undefined],
])('corrects %s to %s', (typed, expected) => {
  expect(closestName(typed, ['shop/db', 'shop/web'])).toBe(expected);
});
