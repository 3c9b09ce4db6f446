import { lookup } from 'node:dns/promises';
import { BlockList, isIPv6 } from 'node:net';
import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { HostRoute } from '../../network/core/address-range.ts';
import { BRIDGE, TUNNEL } from '../../network/core/network-state.ts';
import { readHostRoutes } from '../../network/host-routes.ts';

/** Loopback, link-local and multicast (RFC 6890). Private ranges are allowed, because many forges run there. */
const LOCAL_RANGES = ['0.0.0.0/8', '127.0.0.0/8', '169.254.0.0/16', '224.0.0.0/3', '::/96', 'fe80::/10', 'ff00::/8'];
/** The metadata services of Alibaba, Azure, Oracle, AWS and Google that are not link-local. */
const METADATA = ['100.100.100.200', '168.63.129.16', '192.0.0.192', 'fd00:ec2::/32', 'fd20:ce::254'];
/** The host can reach every team's containers through these devices. */
const CONTAINER_DEVICE = new RegExp(`^(${BRIDGE}|${TUNNEL}|docker0|br-[0-9a-f]{12})$`);

const familyOf = (address: string) => (isIPv6(address) ? 'ipv6' : 'ipv4');

/** Returns the addresses of a forge, IPv4 first, or none if its name is unknown. @throws ShoalError invalid-request */
export async function resolveForge(
  host: string,
  readRoutes: () => Promise<readonly HostRoute[]> = readHostRoutes,
): Promise<string[]> {
  const [found, routes] = await Promise.all([
    lookup(host.replace(/^\[|\]$/g, ''), { all: true, order: 'ipv4first' }).catch(() => []),
    readRoutes(),
  ]);
  const containers = routes.filter(({ device }) => CONTAINER_DEVICE.test(device)).map(({ destination }) => destination);
  const blocked = new BlockList();
  for (const [network = '', bits] of [...LOCAL_RANGES, ...METADATA, ...containers].map((range) => range.split('/'))) {
    if (bits === undefined) blocked.addAddress(network, familyOf(network));
    else blocked.addSubnet(network, Number(bits), familyOf(network));
  }
  const addresses = found.map(({ address }) => address);
  const address = addresses.find((each) => blocked.check(each, familyOf(each)));
  if (address !== undefined)
    throw new ShoalError('invalid-request', msg('build-source.blocked-address', { host, address }));
  return addresses;
}
