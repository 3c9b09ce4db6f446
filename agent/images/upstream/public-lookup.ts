import { lookup } from 'node:dns';
import { BlockList, isIP, isIPv6, type LookupFunction } from 'node:net';
import { networkInterfaces } from 'node:os';
import { msg } from '../../../protocol/messages/message.ts';
import { invalidResponse } from './failures.ts';

/** Loopback, private, link-local and reserved ranges (RFC 6890). IPv4 ranges also match IPv4-mapped addresses. */
const PRIVATE_RANGES = [
  '0.0.0.0/8',
  '10.0.0.0/8',
  '100.64.0.0/10',
  '127.0.0.0/8',
  '169.254.0.0/16',
  '172.16.0.0/12',
  '192.0.0.0/24',
  '192.168.0.0/16',
  '198.18.0.0/15',
  '224.0.0.0/3',
  '::/96',
  'fc00::/6',
];

const familyOf = (address: string) => (isIPv6(address) ? 'ipv6' : 'ipv4');

function isPrivate(address: string): boolean {
  const blocked = new BlockList();
  for (const [network = '', bits] of PRIVATE_RANGES.map((range) => range.split('/')))
    blocked.addSubnet(network, Number(bits), familyOf(network));
  for (const own of Object.values(networkInterfaces()).flatMap((list) => list ?? []))
    blocked.addAddress(own.address, familyOf(own.address));
  return blocked.check(address, familyOf(address));
}

/**
 * Returns the DNS lookup for a request that must not reach this host or a private network. It checks the addresses that the socket
 * connects to, so DNS rebinding has no effect. A proxy may have a private address.
 *
 * @throws ShoalError upstream-unavailable if the URL itself has a private address
 */
export function publicLookup({ hostname }: URL, resource: string): LookupFunction {
  const refusal = () => invalidResponse(msg('image-access.private-address', { resource }));
  const literal = hostname.replace(/^\[|\]$/g, '');
  if (isIP(literal) !== 0 && isPrivate(literal)) throw refusal();
  return (name, options, done) =>
    lookup(name, options, (error, found, family) => {
      if (error !== null || name !== hostname) return done(error, found, family);
      const addresses = typeof found === 'string' ? [found] : found.map(({ address }) => address);
      return done(addresses.some(isPrivate) ? refusal() : null, found, family);
    });
}
