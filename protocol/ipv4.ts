/** IPv4 address arithmetic. The functions expect addresses and ranges that have been validated. */

/** A range of addresses, as unsigned integers. */
export interface Range {
  readonly first: number;
  readonly size: number;
  readonly prefixLength: number;
}

/** Converts `10.0.0.1` to an unsigned integer. */
export const addressToNumber = (address: string): number =>
  address.split('.').reduce((sum, octet) => sum * 256 + Number(octet), 0);

/** Converts an unsigned integer to `10.0.0.1`. */
export const numberToAddress = (value: number): string =>
  [24, 16, 8, 0].map((shift) => (value >>> shift) & 255).join('.');

/** Parses `10.0.0.0/24`. Host bits are cleared. */
export function parseCidr(cidr: string): Range {
  const [address = '', length = '32'] = cidr.split('/');
  const size = 2 ** (32 - Number(length));
  return { first: Math.floor(addressToNumber(address) / size) * size, size, prefixLength: Number(length) };
}

/** Formats a range as `10.0.0.0/24`. */
export const formatCidr = (first: number, prefixLength: number): string => `${numberToAddress(first)}/${prefixLength}`;

/** Checks whether a range contains an address, or all of another range. */
export function contains(cidr: string, inner: string): boolean {
  const [outer, { first, size }] = [parseCidr(cidr), parseCidr(inner)];
  return first >= outer.first && first + size <= outer.first + outer.size;
}

/** Checks whether two ranges have an address in common. */
export const overlaps = (a: string, b: string): boolean => contains(a, b) || contains(b, a);

/** Returns the first usable address of a subnet, which its host uses as the gateway. */
export const gatewayOf = (subnet: string): string => numberToAddress(parseCidr(subnet).first + 1);
