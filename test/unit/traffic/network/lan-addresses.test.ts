import { describe, expect, it } from 'vitest';
import { chooseLanAddress } from '../../../../agent/traffic/network/core/lan-addresses.ts';

describe('chooseLanAddress', () => {
  it.each<[string, string, number[], number, boolean, number | undefined]>([
    ['starts in the own slice', '64/29', [], 1, true, 65],
    ['continues in the own slice', '64/29', [65], 1, true, 68],
    ['borrows from the far end', '64/29', [65, 68, 71], 1, true, 70],
    ['does not borrow during a partition', '64/29', [65, 68, 71], 1, false, undefined],
    ['skips the network address', '0/29', [], 0, false, 3],
    ['skips the default gateway', '0/29', [], 1, false, 4],
    ['skips the broadcast address', '254/31', [], 1, true, 254],
    ['borrows for a host whose slice is empty', '9/32', [], 2, true, 9],
    ['finds nothing in a full range', '9/32', [9], 0, true, undefined],
  ])('%s', (_name, range, leased, index, canBorrow, expected) => {
    const onLan = (last: number | string) => `192.0.2.${last}`;
    const macvlan = { parent: 'eth0', subnet: onLan('0/24'), range: onLan(range) };
    expect(chooseLanAddress(macvlan, new Set(leased.map(onLan)), { index, count: 3, canBorrow })).toBe(
      expected && onLan(expected),
    );
  });
});
