/** IPv4 address arithmetic. The functions expect addresses and ranges that have been validated. */

/** A range of addresses, as unsigned integers. */
export interface Range {
  readonly first: number;
  readonly size: number;
  readonly prefixLength: number;
}

const DOT = '.'.charCodeAt(0);
const ZERO = '0'.charCodeAt(0);

/** Converts `10.0.0.1` to an unsigned integer. It allocates nothing, because every host calls it for every container in the mesh. */
export function addressToNumber(address: string): number {
  let sum = 0;
  let octet = 0;
  for (let index = 0; index < address.length; index++) {
    const code = address.charCodeAt(index);
    if (code === DOT) sum = (sum + octet) * 256;
    else if (code < ZERO || code > ZERO + 9) return Number.NaN;
    octet = code === DOT ? 0 : octet * 10 + code - ZERO;
  }
  return sum + octet;
}

/** Converts an unsigned integer to `10.0.0.1`. */
export const numberToAddress = (value: number): string =>
  [24, 16, 8, 0].map((shift) => (value >>> shift) & 255).join('.');

/** Parses `10.0.0.0/24`. Host bits are cleared. */
export function parseCidr(cidr: string): Range {
  const slash = cidr.indexOf('/');
  if (slash < 0) return { first: addressToNumber(cidr), size: 1, prefixLength: 32 };
  const prefixLength = Number(cidr.slice(slash + 1));
  const size = 2 ** (32 - prefixLength);
  return { first: Math.floor(addressToNumber(cidr.slice(0, slash)) / size) * size, size, prefixLength };
}

/** Formats a range as `10.0.0.0/24`. */
export const formatCidr = (first: number, prefixLength: number): string => `${numberToAddress(first)}/${prefixLength}`;

/** Checks whether a range contains an address, or all of another range. */
export function contains(cidr: string, inner: string): boolean {
  const outer = parseCidr(cidr);
  const { first, size } = parseCidr(inner);
  return first >= outer.first && first + size <= outer.first + outer.size;
}

/** Checks whether two ranges have an address in common. */
export const overlaps = (a: string, b: string): boolean => contains(a, b) || contains(b, a);

/** Returns the first usable address of a subnet, which its host uses as the gateway. */
export const gatewayOf = (subnet: string): string => numberToAddress(parseCidr(subnet).first + 1);
