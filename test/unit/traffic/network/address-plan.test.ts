import { describe, expect, it } from 'vitest';
import {
  appAddressRangeOf,
  chooseAppAddress,
  chooseSubnet,
  nextContainerAddress,
  subnetPrefixLengthOf,
  winningAllocations,
} from '../../../../agent/traffic/network/core/address-plan.ts';
import { contains, gatewayOf, overlaps } from '../../../../protocol/foundation/ipv4.ts';

/** Takes values until none is left. */
function exhaust(choose: (id: string, taken: ReadonlySet<string>) => string | undefined): string[] {
  const taken = new Set<string>();
  for (let next = choose('0', taken); next !== undefined; next = choose(String(taken.size), taken)) {
    expect(taken).not.toContain(next);
    taken.add(next);
  }
  return [...taken];
}

describe('IPv4 ranges', () => {
  it.each([
    ['10.208.0.0/12', '10.223.255.255', true],
    ['10.208.0.0/12', '10.224.0.0', false],
    ['192.168.0.0/16', '192.168.4.0/24', true],
    ['192.168.4.0/24', '192.168.0.0/16', false],
    ['0.0.0.0/0', '255.255.255.255', true],
  ])('%s contains %s: %s', (range, inner, expected) => {
    expect(contains(range, inner)).toBe(expected);
  });

  it('overlap when either contains the other', () => {
    expect(overlaps('10.208.0.0/12', '10.0.0.0/8')).toBe(true);
    expect(overlaps('10.208.0.0/12', '10.192.0.0/12')).toBe(false);
  });
});

describe('the address plan', () => {
  it.each([
    ['10.208.0.0/12', 23, '10.216.0.0/13'],
    ['172.30.0.0/16', 24, '172.30.128.0/17'],
    ['10.9.9.0/24', 29, '10.9.9.128/25'],
  ])('divides %s into /%i subnets and the app range %s', (range, prefixLength, appAddressRange) => {
    expect(subnetPrefixLengthOf(range)).toBe(prefixLength);
    expect(appAddressRangeOf(range)).toBe(appAddressRange);
  });

  it('hands out every subnet of the first half once, and then none', () => {
    const subnets = exhaust((id, taken) => chooseSubnet('10.9.9.0/24', id, taken));
    expect(subnets).toHaveLength(16);
    expect(subnets.filter((subnet) => !contains('10.9.9.0/25', subnet))).toEqual([]);
  });

  it('hands out every app address once, and then none', () => {
    const addresses = exhaust((id, taken) => chooseAppAddress('10.9.9.0/24', id, taken));
    expect(addresses).toHaveLength(126);
    expect(addresses.filter((address) => !contains('10.9.9.128/25', address))).toEqual([]);
  });

  it('reuses a container address last, and never assigns the gateway', () => {
    const subnet = '10.9.9.8/29';
    expect(gatewayOf(subnet)).toBe('10.9.9.9');
    expect(nextContainerAddress(subnet, '10.9.9.10', new Set())).toBe('10.9.9.11');
    expect(nextContainerAddress(subnet, '10.9.9.14', new Set(['10.9.9.10']))).toBe('10.9.9.11');
    expect(exhaust((_id, taken) => nextContainerAddress(subnet, '1.2.3.4', taken)).sort()).toEqual(
      [10, 11, 12, 13, 14].map((last) => `10.9.9.${last}`),
    );
  });

  it('gives a contested value to the oldest allocation, then to the lowest id, in any order', () => {
    const allocations = [
      { id: 'a', value: 'x', claimedAt: '2030-01-02' },
      { id: 'c', value: 'x', claimedAt: '2030-01-01' },
      { id: 'b', value: 'x', claimedAt: '2030-01-01' },
    ];
    for (const order of [allocations, allocations.toReversed()]) {
      expect(
        winningAllocations(
          order,
          ({ value }) => value,
          ({ id }) => id,
        ).get('x')?.id,
      ).toBe('b');
    }
  });
});
