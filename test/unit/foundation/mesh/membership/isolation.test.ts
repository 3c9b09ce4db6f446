import { describe, expect, it } from 'vitest';
import { isMinority } from '../../../../../agent/foundation/mesh/core/membership/isolation.ts';
import type { HostId } from '../../../../../protocol/ids.ts';

describe('isMinority', () => {
  it.each([
    { name: 'alone from the start', self: 'a', here: [], gone: [], expected: false },
    { name: 'two of five reachable', self: 'a', here: ['b'], gone: ['c', 'd', 'e'], expected: true },
    { name: 'three of five reachable', self: 'c', here: ['d', 'e'], gone: ['a', 'b'], expected: false },
    { name: 'half, this member has the lowest id', self: 'a', here: ['d'], gone: ['b', 'c'], expected: false },
    { name: 'half, the other side has the lowest id', self: 'b', here: ['c'], gone: ['a', 'd'], expected: true },
    { name: 'half, a reachable member has the lowest id', self: 'c', here: ['a'], gone: ['b', 'd'], expected: false },
    { name: 'one of two, with the lower id', self: 'a', here: [], gone: ['b'], expected: false },
    { name: 'one of two, with the higher id', self: 'b', here: [], gone: ['a'], expected: true },
  ])('$name: $expected', ({ self, here, gone, expected }) => {
    const others = [
      ...here.map((id) => ({ hostId: id as HostId, isReachable: true })),
      ...gone.map((id) => ({ hostId: id as HostId, isReachable: false })),
    ];
    expect(isMinority(self as HostId, others)).toBe(expected);
  });
});
