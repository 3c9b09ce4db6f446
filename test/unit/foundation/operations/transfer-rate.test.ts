import { expect, it } from 'vitest';
import { rateOf, type Sample, withSample } from '../../../../agent/foundation/operations/core/transfer-rate.ts';

const rateAfter = (bytesBySecond: readonly number[]) =>
  rateOf(bytesBySecond.reduce<readonly Sample[]>((all, bytes, at) => withSample(all, { atMs: at * 1_000, bytes }), []));

it.each([
  ['a steady transfer', [0, 100, 200, 300], 100],
  ['one that continues an earlier one', [0, 9_000, 9_100], 100],
  ['one that has just begun again', [100, 200, 50], undefined],
  ['one that has stalled', [100, ...Array.from({ length: 25 }, () => 200)], 0],
])('finds the rate of %s', (_name, bytes, expected) => expect(rateAfter(bytes)).toBe(expected));
