import { contains } from '../../../protocol/foundation/ipv4.ts';
import type { HostId } from '../../../protocol/ids.ts';
import { DEFAULT_NETWORK_RANGE } from '../../../protocol/schemas/traffic/network.ts';
import { hostInAddress } from './core/host-in-address.ts';

/** Where a host is in a fake network. */
export interface FakeSite {
  /** The address on its interface. */
  readonly address: string;
  /** The name of its private network. Without it, every host can dial `address`. */
  readonly lan?: string;
  /** The address from which hosts outside that network see it. */
  readonly routerAddress?: string;
  /** Whether the router forwards connections to it, as one-to-one NAT does. */
  readonly isForwarded?: boolean;
  /** Whether its firewall refuses all new inbound connections. */
  readonly isFirewalled?: boolean;
}

/** The routers of a fake network. Without sites, every host can dial every other. The tunnel always works. */
export class FakeNat {
  readonly sites = new Map<HostId, FakeSite>();
  readonly globalIpv6s = new Map<HostId, string>();

  /** Returns the host that answers when `from` dials a multiaddr outside the tunnel. */
  hostAt(from: HostId, multiaddr: string): HostId | undefined {
    const ip = hostInAddress(multiaddr);
    const lan = this.sites.get(from)?.lan;
    const answers = (site: FakeSite) =>
      site.address === ip ? site.lan === undefined || site.lan === lan : site.isForwarded && site.routerAddress === ip;
    return [...this.sites].find(([, site]) => !site.isFirewalled && answers(site))?.[0];
  }

  /** Dials the first multiaddr that leads to `to`. Returns the addresses at both ends, each as the other end sees it. */
  dial(from: HostId, to: HostId, multiaddrs: readonly string[]): { source?: string; target?: string } | undefined {
    const site = this.sites.get(from);
    const other = this.sites.get(to);
    if (site === undefined || other === undefined) return {};
    for (const multiaddr of multiaddrs) {
      const target = hostInAddress(multiaddr) ?? '';
      if (contains(DEFAULT_NETWORK_RANGE, target)) return {};
      if (this.hostAt(from, multiaddr) !== to) continue;
      const isLocal = site.lan === other.lan && target === other.address;
      return { source: isLocal ? site.address : (site.routerAddress ?? site.address), target };
    }
    return undefined;
  }
}
