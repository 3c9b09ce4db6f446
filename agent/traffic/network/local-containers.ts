import { ShoalError } from '../../../protocol/errors.ts';
import { contains, gatewayOf, numberToAddress } from '../../../protocol/foundation/ipv4.ts';
import type { ContainerId } from '../../../protocol/ids.ts';
import { type Message, msg } from '../../../protocol/messages/message.ts';
import type { Catalog } from '../../foundation/catalog/catalog.ts';
import type { Engine } from '../../foundation/docker/engine.ts';
import type { Clock } from '../../foundation/lib/clock.ts';
import { compareText } from '../../foundation/lib/core/order.ts';
import type { WithExtensions } from '../../foundation/lib/extensions.ts';
import { pause } from '../../foundation/lib/pause.ts';
import { stackRecords } from '../../workloads/apps/records.ts';
import type { ContainerNetwork, NetworkSetup } from '../../workloads/runtime/container-network.ts';
import { type ContainerAddresses, type ContainerIdentity, runsOnce } from '../../workloads/runtime/core/container.ts';
import { capacityOf, nextContainerAddress } from './core/address-plan.ts';
import { type AttachedContainer, attachmentsOf, qualifiedName } from './core/desired-state.ts';
import { REPLICA_TTL_S } from './core/name-resolver.ts';
import { keyOf } from './core/network-model.ts';
import { BRIDGE, type DnsClient, DOCKER_NETWORK } from './core/network-state.ts';
import { ownResolvConfPath } from './core/resolv-conf.ts';
import type { DesiredApps } from './desired-apps.ts';
import { outsideNetworks } from './extension-points.ts';
import type { LanContainers } from './lan-containers.ts';
import type { Applied, NetworkController } from './network-controller.ts';
import type { PortBinder } from './port-binder.ts';
import type { Withdrawals } from './withdrawals.ts';

/** How long a create or start waits for the network service, which may be restarting. */
const NETWORK_WAIT_MS = 30_000;

/** How long a start waits for the names of its app. A container whose version is no longer deployed may never get them. */
const NAMES_WAIT_MS = 5_000;

const DEFAULT_POLL_MS = 50;
/** How long the last replica of a version still gets the requests that got 404 from another. LEAVING_S in balancer.lua is the same. */
const LEAVING_MS = 1_000;

/** How long an app's last replica may finish its HTTP requests. New ones wait meanwhile, so an endless response must not take longer. */
const LAST_DRAIN_MS = 10_000;

const NOT_STARTED = { phase: 'creating', wanted: 'running', ready: false } as const;

const findIn = (applied: Applied | undefined, identity: ContainerIdentity) =>
  applied?.apps.get(keyOf(identity))?.containers.find(({ id }) => id === identity.containerId);

/** Checks whether the names of a container's app resolve on all networks of that container. */
function hasNames(applied: Applied, { stack, app, spec }: ContainerIdentity): boolean {
  const networks = applied.apps.get(keyOf({ stack, app }))?.app?.networks.map(({ name }) => name) ?? [];
  return attachmentsOf(spec).every(({ name }) => networks.includes(qualifiedName(stack, name)));
}

const exhausted = (subnet: string): Message =>
  msg('network.container-addresses-exhausted', { subnet, count: capacityOf(subnet) });

const hasDnsSettings = ({ dns, dnsSearch, dnsOptions }: ContainerIdentity['spec']): boolean =>
  [dns, dnsSearch, dnsOptions].some((list) => list !== undefined && list.length > 0);

export interface LocalContainersDeps extends WithExtensions {
  readonly catalog: Pick<Catalog, 'get'>;
  readonly engine: Pick<Engine, 'ensureNetwork'>;
  readonly controller: Pick<
    NetworkController,
    'applied' | 'problem' | 'isFailing' | 'wake' | 'waitFor' | 'apps' | 'mayHaveRoute'
  >;
  readonly desired: Pick<DesiredApps, 'leaseChanged'>;
  readonly lan: Pick<LanContainers, 'attach' | 'track' | 'release' | 'connect' | 'connectOutside' | 'addRoute'>;
  readonly ports: Pick<PortBinder, 'add' | 'remove' | 'guardStart'>;
  readonly withdrawals: Pick<Withdrawals, 'withdraw'>;
  readonly clock: Clock;
  readonly bypassDockerResolver: (engineId: string, address: string, signal: AbortSignal) => void;
}

/** Gives this host's containers their addresses, and ties their starts and stops to the network's configuration. */
export class LocalContainers implements ContainerNetwork {
  readonly #deps: LocalContainersDeps;
  readonly #leases = new Map<ContainerId, ContainerAddresses & { readonly identity: ContainerIdentity }>();
  #lastAddress: string;
  /** Docker 20.10 creates duplicates if it is asked twice at once, so concurrent creates share one call. */
  #ensuring: Promise<void> | undefined;
  /** The subnet and the MTU with which the network was last created ahead of time. */
  #prepared = '';

  constructor(deps: LocalContainersDeps) {
    this.#deps = deps;
    // A random start makes it unlikely that a restarted agent reuses an address that was just freed.
    this.#lastAddress = numberToAddress(Math.floor(deps.clock.random() * 2 ** 32));
  }

  /** Returns the containers that have an address. Only the host record says whether they run. */
  attached(): readonly AttachedContainer[] {
    return [...this.#leases.values()].flatMap(({ address, identity }) => {
      const { containerId: id, stack, app, appUid, cluster, replica, version, spec } = identity;
      const { networks, hostname } = spec;
      if (address === undefined) return [];
      const names = { ...(networks && { networks }), ...(hostname && { hostname }) };
      return { id, stack, app, appUid, cluster, replica, version, address, ...names, ...NOT_STARTED };
    });
  }

  /** Returns the containers that have DNS settings of their own, sorted by address. */
  dnsClients(): readonly DnsClient[] {
    return [...this.#leases.values()]
      .flatMap(({ address, identity }) => {
        const { dns = [], dnsSearch, dnsOptions = [] } = identity.spec;
        const outside = this.#deps.extensions
          .all(outsideNetworks)
          .flatMap((each) => Object.entries(each.namesFor(identity)));
        if (address === undefined || (!hasDnsSettings(identity.spec) && outside.length === 0)) return [];
        const names = outside.length > 0 && { outsideNames: Object.fromEntries(outside) };
        return { address, dns, dnsOptions, ...(dnsSearch === undefined ? {} : { dnsSearch }), ...names };
      })
      .sort((a, b) => compareText(a.address, b.address));
  }

  /** Returns the containers whose address is outside this host's subnet, because the host has lost its earlier subnet to another. */
  stranded(subnet: string): readonly ContainerId[] {
    return [...this.#leases].flatMap(([id, { address }]) =>
      address === undefined || contains(subnet, address) ? [] : id,
    );
  }

  problem(): Message | undefined {
    const { isFailing, problem, applied } = this.#deps.controller;
    if (isFailing) return msg('network.not-ready', { reason: problem });
    const subnet = applied?.state.subnet;
    return subnet !== undefined && this.#leases.size >= capacityOf(subnet) ? exhausted(subnet) : undefined;
  }

  addressCount(): number | undefined {
    const subnet = this.#deps.controller.applied?.state.subnet;
    return subnet === undefined ? undefined : capacityOf(subnet);
  }

  async attach(identity: ContainerIdentity, signal: AbortSignal): Promise<NetworkSetup> {
    if (identity.spec.networkMode === 'none') return {};
    await this.#awaitStack(identity.stack, signal);
    const { state, status } = await this.#waitFor(({ state }) => this.stranded(state.subnet).length === 0);
    const { subnet } = state;
    const gateway = gatewayOf(subnet);
    const resolver = { address: gateway, resolvConfPath: status.resolvConfPath };
    if (identity.spec.networkMode === 'host') {
      if (!hasDnsSettings(identity.spec)) return { resolver };
      // In host mode, Docker writes the settings to the container's resolv.conf as they are.
      return identity.spec.dns?.length ? {} : { resolver: { address: gateway } };
    }
    const address = this.#leases.get(identity.containerId)?.address ?? this.#assign(identity, subnet);
    await this.#ensureNetwork(subnet, status.mtu, signal);
    const lanAddress = await this.#deps.lan.attach(identity, signal);
    if (lanAddress !== undefined) this.track(identity, { address, lanAddress });
    const network = { network: DOCKER_NETWORK, address };
    if (!hasDnsSettings(identity.spec)) return { network, resolver };
    // Docker refuses to create a container with a mount whose source does not exist yet.
    await this.#waitFor(({ state: { dnsClients = [] } }) => dnsClients.some((client) => client.address === address));
    return { network, resolver: { ...resolver, resolvConfPath: ownResolvConfPath(status.resolvConfPath, address) } };
  }

  /** Creates the Docker network of a host without containers, so that its first deploy need not. That deploy reports any failure. */
  prepareNetwork({ state: { subnet }, status: { mtu } }: Applied, signal: AbortSignal): void {
    if (this.#leases.size > 0 || this.#prepared === `${subnet} ${mtu}`) return;
    this.#prepared = `${subnet} ${mtu}`;
    this.#ensureNetwork(subnet, mtu, signal).catch(() => undefined);
  }

  #ensureNetwork(subnet: string, mtu: number, signal: AbortSignal): Promise<void> {
    this.#ensuring ??= this.#deps.engine
      .ensureNetwork({ name: DOCKER_NETWORK, bridge: BRIDGE, subnet, gateway: gatewayOf(subnet), mtu }, signal)
      .finally(() => {
        this.#ensuring = undefined;
      });
    return this.#ensuring;
  }

  track(identity: ContainerIdentity, addresses: ContainerAddresses): void {
    if (addresses.address === undefined) return;
    this.#leases.set(identity.containerId, { ...addresses, identity });
    this.#deps.ports.add(identity, addresses.address);
    if (addresses.lanAddress !== undefined) this.#deps.lan.track(identity.containerId);
    this.#leaseChanged(identity);
  }

  addressesOf(containerId: ContainerId): ContainerAddresses {
    const { identity: _identity, ...addresses } = this.#leases.get(containerId) ?? {};
    return addresses;
  }

  async beforeStart(identity: ContainerIdentity, engineId: string, signal: AbortSignal): Promise<void> {
    const { containerId } = identity;
    const { address, lanAddress } = this.addressesOf(containerId);
    if (address !== undefined && lanAddress !== undefined)
      await this.#deps.lan.connect(identity, engineId, { address, lanAddress }, signal);
    if (address === undefined) return;
    await this.#deps.lan.connectOutside(engineId, address, this.#outsideNetworksOf(identity), signal);
    await this.#waitFor((applied) => findIn(applied, identity) !== undefined);
    // An award can arrive before the records of its deploy, and many programs look up their own name at once.
    if (!runsOnce({ identity })) await this.#deps.controller.waitFor((now) => hasNames(now, identity), NAMES_WAIT_MS);
  }

  guardStart(identity: ContainerIdentity, start: () => Promise<void>): Promise<void> {
    return this.#deps.ports.guardStart(identity, start);
  }

  async afterStart(identity: ContainerIdentity, engineId: string, signal: AbortSignal): Promise<void> {
    const { address, lanAddress } = this.addressesOf(identity.containerId);
    if (address === undefined) return;
    this.#deps.bypassDockerResolver(engineId, address, signal);
    if (lanAddress !== undefined || this.#outsideNetworksOf(identity).length > 0)
      await this.#deps.lan.addRoute(engineId, address, signal);
  }

  #outsideNetworksOf(identity: ContainerIdentity) {
    return this.#deps.extensions.all(outsideNetworks).flatMap((each) => each.networksOf(identity));
  }

  async beforeStop(identity: ContainerIdentity, graceMs: number): Promise<void> {
    const { controller, withdrawals, clock } = this.#deps;
    const container = findIn(controller.applied, identity);
    if (container === undefined) return;
    const app = controller.apps().get(keyOf(identity));
    const hasOthers = app?.endpoints.some((endpoint) => endpoint.containerId !== container.id);
    if (hasOthers && app?.isDnsrr) {
      // Clients may use an answer until it expires.
      await withdrawals.withdraw({ container, drainMs: 0 });
      await new Promise<void>((resolve) => clock.after(REPLICA_TTL_S * 1_000, resolve));
    }
    const drainMs = hasOthers ? graceMs : Math.min(graceMs, LAST_DRAIN_MS);
    // Containers in host mode share one address, so their requests cannot be counted separately.
    // Without another replica, waiting for idle pooled connections would only lengthen the outage.
    const withdrawal = { container, drainMs: container.isHostMode ? 0 : drainMs, ignoresConnections: !hasOthers };
    await withdrawals.withdraw(withdrawal);
    const { mixedVersions, endpoints = [] } = controller.apps().get(keyOf(identity)) ?? {};
    const isLastOfVersion =
      mixedVersions?.leaving.some(({ containerId }) => containerId === container.id) &&
      endpoints.every(({ version }) => version !== container.version);
    if (!isLastOfVersion || !controller.mayHaveRoute(keyOf(identity))) return;
    // Browsers have yet to ask for the assets of the pages that it has just served.
    await new Promise<void>((resolve) => clock.after(LEAVING_MS, resolve));
    await withdrawals.withdraw(withdrawal);
  }

  release(containerId: ContainerId): void {
    this.#deps.ports.remove(containerId);
    this.#deps.lan.release(containerId);
    const lease = this.#leases.get(containerId);
    this.#leases.delete(containerId);
    if (lease !== undefined) this.#leaseChanged(lease.identity);
  }

  #leaseChanged(identity: ContainerIdentity): void {
    this.#deps.desired.leaseChanged(keyOf(identity));
    this.#deps.controller.wake();
  }

  #assign(identity: ContainerIdentity, subnet: string): string {
    const taken = new Set(this.attached().flatMap(({ address }) => address ?? []));
    const address = nextContainerAddress(subnet, this.#lastAddress, taken);
    if (address === undefined) throw new ShoalError('create-failed', exhausted(subnet));
    this.#lastAddress = address;
    this.track(identity, { address });
    return address;
  }

  /** A host that was away can win an auction before it has the stack's record, which may confine a fork. @throws ShoalError create-failed */
  async #awaitStack(stack: string, signal: AbortSignal): Promise<void> {
    const { catalog, clock } = this.#deps;
    const deadlineMs = clock.monotonicMs() + NETWORK_WAIT_MS;
    while (catalog.get(stackRecords.key(stack)) === undefined) {
      if (signal.aborted || clock.monotonicMs() >= deadlineMs)
        throw new ShoalError('create-failed', msg('catalog.not-synced'));
      await pause(clock, DEFAULT_POLL_MS, signal);
    }
  }

  async #waitFor(condition: (applied: Applied) => boolean): Promise<Applied> {
    const { controller } = this.#deps;
    const applied = await controller.waitFor(condition, NETWORK_WAIT_MS);
    if (applied !== undefined) return applied;
    throw new ShoalError('create-failed', msg('network.not-ready', { reason: controller.problem }));
  }
}
