import type { HostId } from '../../../../protocol/ids.ts';
import type { Reachability } from '../../../../protocol/schemas/foundation/reachability.ts';
import { shortIdOf } from '../../../../protocol/schemas/traffic/nat-paths.ts';
import { isPrivateIp } from '../../lib/core/is-private-ip.ts';
import { hostInAddress } from '../../mesh/core/host-in-address.ts';

/** The IP addresses at which visitors reach a host. They are private addresses if the host has no others. */
export interface PublicAddresses {
  readonly ipv4: string | undefined;
  readonly ipv6: string | undefined;
}

/** Returns the IP addresses and names in multiaddrs. */
export const hostsIn = (multiaddrs: readonly string[]): string[] => [
  ...new Set(multiaddrs.flatMap((address) => hostInAddress(address) ?? [])),
];

/** Chooses an address for each IP version: the one that the host names, else the one that members see, else its own, public ones first. */
export function publicAddresses(reachability: Reachability, own: readonly string[]): PublicAddresses {
  const choose = (version: RegExp) => {
    const ips = hostsIn(own).filter((each) => version.test(each));
    const told = [...(reachability.publicAddresses ?? []), reachability.observedAddress ?? ''];
    return told.find((each) => version.test(each)) ?? ips.find((each) => !isPrivateIp(each)) ?? ips[0];
  };
  return { ipv4: choose(/^\d+(\.\d+){3}$/), ipv6: choose(/:/) };
}

/** Returns the multiaddr of a host's agent at another IP address. The list is empty if the address or the agent's port is unknown. */
export function agentAt(ip: string | undefined, own: readonly string[]): string[] {
  const port = /\/tcp\/\d+/.exec(own[0] ?? '')?.[0];
  return ip === undefined || port === undefined ? [] : [`/ip${ip.includes(':') ? 6 : 4}/${ip}${port}`];
}

/**
 * Returns the multiaddrs at which a host is dialled outside the tunnel, best first.
 *
 * @param from the dialling member, or undefined for a machine on an unknown network
 */
export function directAddresses(
  { isBehindNat, observedAddress, lanPeers }: Reachability,
  own: readonly string[],
  from: HostId | undefined,
): readonly string[] {
  const isOnLan = from !== undefined && lanPeers?.includes(shortIdOf(from)) === true;
  if (isBehindNat) return isOnLan ? own : [];
  const observed = agentAt(observedAddress, own);
  return [...new Set(isOnLan ? [...own, ...observed] : [...observed, ...own])];
}
