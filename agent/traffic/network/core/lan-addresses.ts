import { gatewayOf, numberToAddress, parseCidr } from '../../../../protocol/foundation/ipv4.ts';
import type { Macvlan } from '../../../../protocol/schemas/traffic/network.ts';

/** A member's part of a range: every `count`-th address, starting with the one at `index`. */
export interface Slice {
  readonly index: number;
  readonly count: number;
  /** True if all members are reachable, so that no other steward can be assigning addresses. */
  readonly canBorrow: boolean;
}

/** Returns the gateway of a macvlan network. The default is the subnet's first address, as in Docker. */
export const lanGatewayOf = ({ subnet, gateway }: Macvlan): string => gateway ?? gatewayOf(subnet);

/**
 * Chooses a free address of a macvlan network, from the host's own slice if possible. Borrowing starts at the far end of the
 * range, which the other hosts reach last, because a partition is noticed only after some seconds.
 */
export function chooseLanAddress(macvlan: Macvlan, leased: ReadonlySet<string>, slice: Slice): string | undefined {
  const subnet = parseCidr(macvlan.subnet);
  const reserved = [lanGatewayOf(macvlan), ...[subnet.first, subnet.first + subnet.size - 1].map(numberToAddress)];
  const { first, size } = parseCidr(macvlan.range);
  const search = (start: number, step: number): string | undefined => {
    for (let offset = start; offset >= 0 && offset < size; offset += step) {
      const address = numberToAddress(first + offset);
      if (!leased.has(address) && !reserved.includes(address)) return address;
    }
    return undefined;
  };
  return search(slice.index, slice.count) ?? (slice.canBorrow ? search(size - 1, -1) : undefined);
}
