import { contains } from './ipv4.ts';

/** Link-local addresses (RFC 3927), where most clouds serve metadata, and the metadata services of Alibaba, Azure and Oracle. */
export const METADATA_IPV4 = ['169.254.0.0/16', '100.100.100.200/32', '168.63.129.16/32', '192.0.0.192/32'];
/** Link-local addresses (RFC 4291), and the metadata services of AWS, Google, Oracle, Akamai and Scaleway. */
export const METADATA_IPV6 = [
  'fe80::/10',
  'fd00:ec2::/32',
  'fd20:ce::254/128',
  'fd00:c1::a9fe:a9fe/128',
  'fd00:a9fe:a9fe::1/128',
  'fd00:42::42/128',
];

/** Checks whether a valid IPv4 address, or all of a range, is link-local or a metadata service. */
export const isMetadata = (address: string): boolean => METADATA_IPV4.some((range) => contains(range, address));

/** Destinations, each written as `ADDRESS[/BITS][:PORT[-PORT]][/tcp|/udp]`. An empty list allows nothing. */
export type AllowList = readonly string[];

/** One entry of an allow-list. */
export interface Destination {
  readonly range: string;
  /** Without a protocol, they apply to TCP and UDP. */
  readonly ports?: readonly [first: number, last: number];
  readonly protocol?: string;
}

const OCTET = '(?:25[0-5]|2[0-4]\\d|1\\d\\d|[1-9]?\\d)';
const IPV4 = `${OCTET}(?:\\.${OCTET}){3}`;
const PORT = '([1-9]\\d{0,4})';
const ADDRESS = new RegExp(`^${IPV4}$`);
const DESTINATION = new RegExp(`^(${IPV4})(?:/(3[0-2]|[12]?\\d))?(?::${PORT}(?:-${PORT})?)?(?:/(tcp|udp))?$`);

/** Parses an entry of an allow-list. Returns undefined if it is malformed. */
export function parseDestination(text: string): Destination | undefined {
  const [, address, bits = '32', first, last = first, protocol] = DESTINATION.exec(text) ?? [];
  if (address === undefined || Number(first) > Number(last) || Number(last) > 65_535) return undefined;
  return {
    range: `${address}/${bits}`,
    ...(first && { ports: [Number(first), Number(last)] as const }),
    ...(protocol && { protocol }),
  };
}

/** Checks whether a list allows a connection. Without a list, all are allowed. No list allows an IPv6 address. */
export function allowsDestination(
  list: AllowList | undefined,
  address: string,
  port: number,
  protocol = 'tcp',
): boolean {
  if (list === undefined) return true;
  const matches = ({ range, ports: [first, last] = [port, port], protocol: only = protocol }: Destination) =>
    contains(range, address) && port >= first && port <= last && only === protocol;
  return ADDRESS.test(address) && list.flatMap((text) => parseDestination(text) ?? []).some(matches);
}
