import { readFileSync } from 'node:fs';
import { SocketAddress } from 'node:net';
import { type NetworkInterfaceInfo, networkInterfaces } from 'node:os';

/** Interfaces of this host's own containers and VMs. Other hosts cannot reach their addresses. `shoalvip` labels floating ones. */
const LOCAL_INTERFACES =
  /^(docker\d|docker_gwbridge$|br-[0-9a-f]{12}$|veth|virbr|podman|cni|flannel|shoal0$|shoalwg$|shoalvx$|shoalvip$|lo:shoal$)/;

/** This host's network interfaces by name, as returned by `os.networkInterfaces`. */
export type Interfaces = Readonly<Record<string, readonly NetworkInterfaceInfo[] | undefined>>;

/**
 * Converts listen addresses to addresses that other hosts can dial. A wildcard address expands to every address of the
 * host. Loopback addresses are returned only if there are no others.
 */
export function reachableAddresses(
  listening: readonly string[],
  interfaces: Interfaces = networkInterfaces(),
): readonly string[] {
  const expanded = listening.flatMap((address) => {
    const [, family, host, rest] = /^\/(ip4|ip6)\/([^/]+)(\/.*)$/.exec(address) ?? [];
    if (host !== '0.0.0.0' && host !== '::') return [{ address, isLoopback: host === '127.0.0.1' || host === '::1' }];
    return hostAddresses(interfaces, family === 'ip4' ? 'IPv4' : 'IPv6').map(({ address: ip, internal }) => ({
      address: `/${family}/${ip}${rest}`,
      isLoopback: internal,
    }));
  });
  const outer = expanded.filter(({ isLoopback }) => !isLoopback);
  return [...new Set((outer.length > 0 ? outer : expanded).map(({ address }) => address))];
}

/**
 * Replaces port 0 in a listen address with the assigned port, taken from the `bound` address of the same IP version.
 */
export function withPort(listen: string, bound: readonly string[]): string {
  const [, family] = /^\/(ip[46])\/[^/]+\/tcp\/0$/.exec(listen) ?? [];
  if (family === undefined) return listen;
  const port = bound.map((address) => new RegExp(`^/${family}/[^/]+/tcp/(\\d+)`).exec(address)?.[1]).find(Boolean);
  return listen.replace(/0$/, port ?? '0');
}

/** Returns whether other hosts can reach this host by IPv6, but not by IPv4. */
export function isIpv6Only(interfaces: Interfaces = networkInterfaces()): boolean {
  const has = (family: 'IPv4' | 'IPv6') =>
    hostAddresses(interfaces, family).some(({ internal, address }) => !internal && !address.startsWith('169.254.'));
  return has('IPv6') && !has('IPv4');
}

/** Returns all IP addresses of this host. */
export const interfaceAddresses = (): string[] =>
  Object.values(networkInterfaces()).flatMap((list = []) => list.map(({ address }) => address));

/** The flags of IPv6 addresses that are temporary (RFC 8981), duplicate, deprecated or tentative. See linux/if_addr.h. */
const UNSTABLE_FLAGS = 0x01 | 0x08 | 0x20 | 0x40;

/**
 * Returns the lowest IPv6 address in 2000::/3 that visitors can keep using.
 *
 * @param table the content of /proc/net/if_inet6
 */
export function globalIpv6(table = readIpv6Table()): string | undefined {
  const [hex] = table
    .split('\n')
    .map((line) => line.split(/\s+/))
    .filter(
      ([, , , , flags = '', name = '']) =>
        !(Number.parseInt(flags, 16) & UNSTABLE_FLAGS) && !LOCAL_INTERFACES.test(name),
    )
    .flatMap(([address = '']) => (/^[23][0-9a-f]{31}$/.test(address) ? address : []))
    .sort();
  return hex && new SocketAddress({ family: 'ipv6', address: hex.replace(/.{4}(?!$)/g, '$&:') }).address;
}

function readIpv6Table(): string {
  try {
    return readFileSync('/proc/net/if_inet6', 'utf8');
  } catch {
    // The kernel has no IPv6.
    return '';
  }
}

/** Skips IPv6 link-local addresses: dialling one requires an interface name, so other hosts cannot use them. */
function hostAddresses(interfaces: Interfaces, family: 'IPv4' | 'IPv6'): NetworkInterfaceInfo[] {
  return Object.entries(interfaces)
    .filter(([name]) => !LOCAL_INTERFACES.test(name))
    .flatMap(([, addresses]) => addresses ?? [])
    .filter((address) => address.family === family && !address.address.startsWith('fe80:'));
}
