import type { HostId } from '../../../protocol/ids.ts';
import type { HostRecord } from '../../../protocol/schemas/foundation/host.ts';
import type { Reachability } from '../../../protocol/schemas/foundation/reachability.ts';
import type { Catalog } from '../catalog/catalog.ts';
import { AdmissionView, type AdmissionViewDeps } from './admission-view.ts';
import { agentAt, directAddresses, hostsIn, type PublicAddresses, publicAddresses } from './core/host-addresses.ts';
import { memberRecords, reachabilityRecords } from './records.ts';

export interface AddressViewDeps extends AdmissionViewDeps {
  readonly tunnelAddressOf?: AddressView['tunnelAddressOf'];
}

/** The part of `MeshView` that says at which addresses members and visitors reach a host. */
export abstract class AddressView extends AdmissionView {
  /** Returns a host's own address in the container network, once it has one. */
  readonly tunnelAddressOf: (hostId: HostId) => string | undefined;
  readonly #self: HostId | undefined;
  readonly #catalog: Catalog;

  constructor(deps: AddressViewDeps) {
    super(deps);
    this.#self = deps.hostId;
    this.tunnelAddressOf = deps.tunnelAddressOf ?? (() => undefined);
    this.#catalog = deps.catalog;
  }

  abstract recordOf(hostId: HostId): HostRecord | undefined;

  /** Returns a member's multiaddrs, without the peer id. Those in its host record come before those that it joined with. */
  addressesOf(hostId: HostId): readonly string[] {
    const admitted = this.#catalog.get(memberRecords.key(hostId))?.value.addresses ?? [];
    return [...new Set([...(this.recordOf(hostId)?.addresses ?? []), ...admitted])];
  }

  /** Returns what a host has published about its NAT and public addresses. `HostChanges.status` and `.record` announce changes. */
  reachabilityOf(hostId: HostId): Reachability {
    return this.#catalog.get(reachabilityRecords.key(hostId))?.value ?? {};
  }

  /** Checks whether a host can only connect outwards. */
  isBehindNat(hostId: HostId): boolean {
    return this.reachabilityOf(hostId).isBehindNat === true;
  }

  /** Returns the IP addresses at which visitors reach a host. Behind NAT, that is its router's. A worker has none. */
  publicAddressesOf(hostId: HostId): PublicAddresses {
    if (!this.abilitiesOf(hostId).isReachedDirectly) return { ipv4: undefined, ipv6: undefined };
    return publicAddresses(this.reachabilityOf(hostId), this.addressesOf(hostId));
  }

  /** Returns the IP address or name of a host to print for visitors. */
  visitorAddressOf(hostId: HostId): string | undefined {
    const { publicAddresses = [], observedAddress } = this.reachabilityOf(hostId);
    const ipv4 = publicAddresses.find((each) => !each.includes(':'));
    return ipv4 ?? observedAddress ?? this.addressesOf(hostId)[0]?.split('/')[2];
  }

  /** Returns the `ADDRESS:PORT` of a host's API. With one-to-one NAT, the public address replaces the private one. */
  apiAddressOf(hostId: HostId): string | undefined {
    const { isBehindNat, observedAddress } = this.reachabilityOf(hostId);
    const api = this.recordOf(hostId)?.api;
    const [host = '', port] = api?.split(':') ?? [];
    const isPrivate = observedAddress !== undefined && hostsIn(this.addressesOf(hostId)).includes(host);
    return isPrivate && !isBehindNat ? `${observedAddress}:${port}` : api;
  }

  /**
   * Returns the IP address or name at which this host can send to another one outside the tunnel, for example as its WireGuard
   * endpoint. Returns undefined if there is none, as for a host behind NAT on another LAN.
   */
  directAddressOf(hostId: HostId): string | undefined {
    const own = this.addressesOf(hostId);
    const addresses = hostId === this.#self ? own : this.#directAddresses(hostId, own);
    return addresses[0]?.split('/')[2];
  }

  /** Returns the IP addresses and names at which this host reaches the servers of another, best first. The tunnel leads behind NAT. */
  serverAddressesOf(hostId: HostId): readonly string[] {
    const direct = hostsIn(this.#directAddresses(hostId, this.addressesOf(hostId)));
    const tunnel = this.isBehindNat(hostId) ? this.tunnelAddressOf(hostId) : undefined;
    return tunnel === undefined ? direct : [...direct, tunnel];
  }

  /**
   * Returns the multiaddrs at which this agent dials another, given that host's own. Only two hosts behind NAT use the tunnel. Its keys
   * travel in the catalog, so a reachable member instead waits for the connection that such a host opens.
   */
  dialAddressesOf(hostId: HostId, own: readonly string[]): readonly string[] {
    const usesTunnel = this.#self !== undefined && this.isBehindNat(this.#self) && this.isBehindNat(hostId);
    const tunnel = usesTunnel ? agentAt(this.tunnelAddressOf(hostId), own) : [];
    return [...this.#directAddresses(hostId, own), ...tunnel];
  }

  /** A worker chooses the addresses in its record, which could name a loopback or internal service. So no host dials them. */
  #directAddresses(hostId: HostId, own: readonly string[]): readonly string[] {
    if (!this.abilitiesOf(hostId).isReachedDirectly) return [];
    return directAddresses(this.reachabilityOf(hostId), own, this.#self);
  }
}
