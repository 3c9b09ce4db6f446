import { addressToNumber, contains, numberToAddress, parseCidr } from '../../../../../protocol/foundation/ipv4.ts';
import { type Message, msg } from '../../../../../protocol/messages/message.ts';
import type { FloatingRange } from '../../../../../protocol/schemas/traffic/floating.ts';
import type { FloatingStatus } from '../../../network/core/floating.ts';
import { isAddress } from '../../../network/core/literals.ts';

type Range = Pick<FloatingRange, 'first' | 'last'>;

/** Parses `FIRST-LAST` or one address. The last octet is the VRRP router id, so it must be unique and from 1 to 254. */
export function parseRange(text: string): Range | undefined {
  const [first = '', last = first, ...rest] = text.split('-').map((part) => part.trim());
  if (rest.length > 0 || !isAddress(first) || !isAddress(last)) return undefined;
  const from = addressToNumber(first);
  const to = addressToNumber(last);
  return from <= to && contains(`${first}/24`, last) && from % 256 > 0 && to % 256 < 255 ? { first, last } : undefined;
}

export function addressesOfRange(range: Range | undefined): string[] {
  if (range === undefined || parseRange(`${range.first}-${range.last}`) === undefined) return [];
  const first = addressToNumber(range.first);
  return Array.from({ length: addressToNumber(range.last) - first + 1 }, (_, index) => numberToAddress(first + index));
}

/** Returns why a range cannot be used together with these container addresses, if they overlap. */
export const whyOverlapping = (range: Range | undefined, cidr: string): Message | undefined =>
  addressesOfRange(range).some((address) => contains(cidr, address))
    ? msg('floating.range-overlaps', { range: cidr })
    : undefined;

/** Returns why a range does not fit the LANs of the hosts, if it does not. */
export function whyUnfit(
  { first, last }: Range,
  hosts: readonly (Pick<FloatingStatus, 'addresses' | 'routers'> & { name: string; isSelected: boolean })[],
): Message | undefined {
  const range = new Set(addressesOfRange({ first, last }));
  for (const { name: host, addresses, routers } of hosts) {
    const address = [...addresses.map((each) => each.replace(/\/.*/, '')), ...routers].find((each) => range.has(each));
    if (address !== undefined) return msg('floating.range-has-host', { address, host });
  }
  const subnet = hosts
    .flatMap(({ isSelected, addresses }) => (isSelected ? addresses : []))
    .find((each) => contains(each, first) && contains(each, last));
  if (subnet === undefined) return msg('floating.range-off-lan', { range: `${first}-${last}` });
  const { first: network, size } = parseCidr(subnet);
  const hasReserved = [network, network + size - 1].some((each) => range.has(numberToAddress(each)));
  return hasReserved ? msg('floating.range-has-reserved', { subnet }) : undefined;
}
