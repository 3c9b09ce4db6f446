import { addressToNumber, contains } from '../../../../protocol/foundation/ipv4.ts';
import type { Message } from '../../../../protocol/messages/message.ts';
import type { Link } from './link-changes.ts';
import { address, integer, interfaceName } from './literals.ts';
import type { Floating } from './network-state.ts';

/** Marks a floating address on its interface, so that it is never taken for one of the host's own. bin/shoal-floating has it too. */
export const FLOATING_LABEL = 'shoalvip';

/** What a host knows about its LANs and the floating addresses on them. */
export interface FloatingStatus {
  /** Its own IPv4 addresses, each with the prefix length of its subnet. */
  readonly addresses: readonly string[];
  readonly routers: readonly string[];
  readonly held: readonly string[];
  /** The addresses that it is configured to hold, each with the reason if it cannot. */
  readonly wanted: readonly { readonly address: string; readonly problem?: Message }[];
}

/** A floating address that this host competes for, with the interface and the own address that it has on that LAN. */
export type VrrpInstance = Floating & { readonly priority: number; readonly device: string; readonly source: string };

/**
 * Returns the multicast group for the VRRP adverts of an address. It is link-local, so switches flood it, and from the unassigned
 * part of 224.0.0.0/24, so other VRRP routers do not listen to it. With the last octet as the router id, no two addresses of a /18
 * share both, whichever meshes they belong to.
 */
export const vrrpGroupOf = (floating: string): string => `224.0.0.${160 + ((addressToNumber(floating) >>> 8) % 64)}`;

/** Lists the host's own addresses on interfaces that can lead to a LAN. */
export const lanAddressesOf = (links: readonly Link[]) =>
  links
    .filter(({ ifname, flags }) => flags.includes('BROADCAST') && !/^(shoal|docker\d|br-[0-9a-f]{12}$)/.test(ifname))
    .flatMap(({ ifname: device, addr_info = [] }) =>
      addr_info.flatMap(({ family, local, prefixlen, label }) =>
        family === 'inet' && local && label !== FLOATING_LABEL ? { device, local, cidr: `${local}/${prefixlen}` } : [],
      ),
    );

/** Returns the addresses that this host may hold and whose LAN it is on. */
export function vrrpInstancesOf(all: readonly Floating[], links: readonly Link[]): VrrpInstance[] {
  const own = lanAddressesOf(links);
  return all.flatMap(({ priority, ...floating }) => {
    const lan = own.find(({ cidr }) => contains(cidr, floating.address));
    return priority === undefined || lan === undefined || own.some(({ local }) => local === floating.address)
      ? []
      : { ...floating, priority, device: lan.device, source: lan.local };
  });
}

/** A backup takes over after three missed adverts and a skew of at most one more: 3 s. */
const ADVERT_S = 0.75;

/** A /32 is never chosen as the source of the host's own traffic. */
const instanceText = (instance: VrrpInstance): string => `vrrp_instance shoal_${address(instance.address)} {
  interface ${interfaceName(instance.device)}
  mcast_src_ip ${address(instance.source)}
  virtual_router_id ${integer(addressToNumber(instance.address) % 256, 1, 254)}
  priority ${integer(instance.priority, 1, 254)}
  advert_int ${ADVERT_S}
  state BACKUP
  nopreempt
  virtual_ipaddress {
    ${instance.address}/32 label ${FLOATING_LABEL}
  }${instance.proxyPorts ? '\n  track_script {\n    proxy\n  }' : ''}
}
`;

/** keepalived replaces `_PWD` by the directory of the configuration. A proxy that restarts within two seconds keeps the address. */
const PROXY_CHECK = `vrrp_script proxy {
  script "/bin/sh \${_PWD}/shoal-floating check"
  interval 1
  timeout 1
  fall 3
  rise 2
}
`;

/**
 * Renders keepalived's configuration, or nothing if there is no instance. When a partition heals, the holder that gives way sends
 * a last advert, which makes the other one correct the ARP caches of its neighbours.
 *
 * @throws ShoalError invalid-request if a value is malformed
 */
export function keepalivedConfig(instances: readonly VrrpInstance[]): string | undefined {
  if (instances[0] === undefined) return undefined;
  return `global_defs {
  router_id shoal
  vrrp_version 3
  vrrp_mcast_group4 ${vrrpGroupOf(address(instances[0].address))}
  vrrp_higher_prio_send_advert true
  vrrp_garp_master_delay 2
  vrrp_garp_lower_prio_delay 2
  vrrp_garp_master_refresh 30
  max_auto_priority -1
  script_user root
  enable_script_security
}
${instances.some(({ proxyPorts }) => proxyPorts) ? PROXY_CHECK : ''}${instances.map(instanceText).join('')}`;
}
