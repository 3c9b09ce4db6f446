import { addressToNumber, formatCidr, numberToAddress, parseCidr } from '../../../../protocol/foundation/ipv4.ts';
import type { SubnetRecord } from '../../../../protocol/schemas/traffic/network.ts';
import { hashHex } from '../../../foundation/lib/core/hash.ts';
import { compareText } from '../../../foundation/lib/core/order.ts';

/** How many hashed positions are tried before the search continues one by one. */
const HASHED_ATTEMPTS = 32;

/** Returns the second half of the mesh's range, which holds the app addresses. */
export function appAddressRangeOf(range: string): string {
  const { first, size, prefixLength } = parseCidr(range);
  return formatCidr(first + size / 2, prefixLength + 1);
}

/** Returns the prefix length of a host's subnet. A /12 gives 1,024 hosts a /23 each, and even a small range has 16 subnets. */
export function subnetPrefixLengthOf(range: string): number {
  const { prefixLength } = parseCidr(range);
  return prefixLength <= 13 ? 23 : Math.max(24, prefixLength + 5);
}

/**
 * Chooses a free position by hashing. Taking the lowest free one would collide whenever both sides of a partition allocate.
 *
 * @returns undefined if all `count` positions are taken
 */
function chooseByHash(
  id: string,
  count: number,
  valueAt: (index: number) => string,
  taken: Pick<ReadonlySet<string>, 'has'>,
): string | undefined {
  let index = 0;
  for (let attempt = 0; attempt < HASHED_ATTEMPTS + count; attempt++) {
    index = (attempt < HASHED_ATTEMPTS ? Number.parseInt(hashHex(id, attempt).slice(0, 8), 16) : index + 1) % count;
    if (!taken.has(valueAt(index))) return valueAt(index);
  }
  return undefined;
}

/** Chooses a subnet for a host from the first half of the range. Returns undefined if none is free. */
export function chooseSubnet(range: string, hostId: string, taken: ReadonlySet<string>): string | undefined {
  const { first, size } = parseCidr(range);
  const prefixLength = subnetPrefixLengthOf(range);
  const subnetSize = 2 ** (32 - prefixLength);
  return chooseByHash(
    hostId,
    size / 2 / subnetSize,
    (index) => formatCidr(first + index * subnetSize, prefixLength),
    taken,
  );
}

/** Returns how many app addresses a range has. */
export const appAddressCountOf = (range: string): number => parseCidr(appAddressRangeOf(range)).size - 2;

/** Chooses an app address for an app. Returns undefined if none is free. */
export function chooseAppAddress(
  range: string,
  appUid: string,
  taken: Pick<ReadonlySet<string>, 'has'>,
): string | undefined {
  const { first } = parseCidr(appAddressRangeOf(range));
  return chooseByHash(appUid, appAddressCountOf(range), (index) => numberToAddress(first + 1 + index), taken);
}

/** Returns how many containers fit into a subnet, which also has a network, a gateway and a broadcast address. */
export const capacityOf = (subnet: string): number => parseCidr(subnet).size - 3;

/**
 * Chooses a container address round-robin, so that a freed address rests as long as possible. Other hosts may still think that it
 * belongs to the previous container, and would apply that container's isolation rules.
 *
 * @param after the address that was assigned last
 */
export function nextContainerAddress(subnet: string, after: string, taken: ReadonlySet<string>): string | undefined {
  const lowest = parseCidr(subnet).first + 2;
  const count = capacityOf(subnet);
  const start = (((addressToNumber(after) - lowest) % count) + count) % count;
  for (let step = 1; step <= count; step++) {
    const address = numberToAddress(lowest + ((start + step) % count));
    if (!taken.has(address)) return address;
  }
  return undefined;
}

/** Settles conflicting allocations, which arise in a partition. Returns the winner of each allocated value: the oldest allocation, then the lowest id. */
export function winningAllocations<C extends { readonly claimedAt: string }>(
  allocations: readonly C[],
  allocated: (allocation: C) => string,
  idOf: (allocation: C) => string,
): ReadonlyMap<string, C> {
  const winners = new Map<string, C>();
  for (const allocation of allocations) {
    const other = winners.get(allocated(allocation));
    const isOlder =
      other === undefined ||
      (compareText(allocation.claimedAt, other.claimedAt) || compareText(idOf(allocation), idOf(other))) < 0;
    if (isOlder) winners.set(allocated(allocation), allocation);
  }
  return winners;
}

/**
 * Leaves out the workers that have the WireGuard key of a member or of an older worker, because WireGuard keeps one peer per key.
 * A member refuses such a key, unless it has not received the other allocation yet.
 */
export function withoutCopiedKeys(
  all: readonly SubnetRecord[],
  isTrusted: (hostId: string) => boolean,
): SubnetRecord[] {
  const { members = [], workers = [] } = Object.groupBy(all, ({ hostId }) =>
    isTrusted(hostId) ? 'members' : 'workers',
  );
  const taken = new Set(members.map(({ publicKey }) => publicKey));
  const oldest = winningAllocations(
    workers,
    ({ publicKey }) => publicKey,
    ({ hostId }) => hostId,
  );
  return [...members, ...oldest.values().filter(({ publicKey }) => !taken.has(publicKey))];
}
