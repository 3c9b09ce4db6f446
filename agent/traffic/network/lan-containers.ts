import { ShoalError } from '../../../protocol/errors.ts';
import { gatewayOf } from '../../../protocol/foundation/ipv4.ts';
import type { ContainerId, HostId } from '../../../protocol/ids.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { DEFAULT_NETWORK, type Macvlan } from '../../../protocol/schemas/traffic/network.ts';
import { extraName, PAUSE } from '../../../protocol/workloads/extra-containers.ts';
import type { Catalog } from '../../foundation/catalog/catalog.ts';
import { watchRecords } from '../../foundation/catalog/watch-records.ts';
import type { Engine } from '../../foundation/docker/engine.ts';
import type { EventRecorder } from '../../foundation/events/event-recorder.ts';
import { outsidePauseOf } from '../../foundation/hosts/core/outside-pause.ts';
import type { HostChanges } from '../../foundation/hosts/host-changes.ts';
import type { MeshView } from '../../foundation/hosts/mesh-view.ts';
import { type Controller, type Controllers, type Result, watch } from '../../foundation/lib/controllers/controller.ts';
import { KeyedQueue } from '../../foundation/lib/keyed-queue.ts';
import type { ContainerAddresses, ContainerIdentity } from '../../workloads/runtime/core/container.ts';
import { lanGatewayOf } from './core/lan-addresses.ts';
import type { Dataplane } from './dataplane.ts';
import type { OutsideNetworks } from './extension-points.ts';
import type { LanLeases } from './lan-leases.ts';
import type { NetworkController } from './network-controller.ts';
import { lanLeaseRecords, networkRecords } from './records.ts';

/** Docker takes the default route from the network whose name sorts first, so this must sort before `shoal`. */
const DOCKER_PREFIX = 'lan.shoal.';
/** How long a create waits for the record of a network that was created a moment ago. */
const RECORD_WAIT_MS = 10_000;
const STARTING_CHECK_MS = 2_000;
/** Has a place for every container of the host, so a team's share of containers is also its share of this queue. */
const WAITING_MAX = 2_000;

export interface LanContainersDeps {
  readonly hostId: HostId;
  readonly engine: Pick<Engine, 'ensureNetwork' | 'pruneNetworks' | 'connect' | 'networkNamespaceOf'>;
  readonly dataplane: Pick<Dataplane, 'expectRoute' | 'routeToMesh'>;
  readonly controller: Pick<NetworkController, 'applied' | 'waitFor'>;
  readonly leases: LanLeases;
  readonly catalog: Catalog;
  readonly view: Pick<MeshView, 'recordOf'>;
  readonly events: Pick<EventRecorder, 'record'>;
  readonly removeLocalContainer: (containerId: ContainerId, why: string) => void;
  readonly hostChanges: HostChanges;
  readonly controllers: Controllers;
}

/** Connects this host's containers to macvlan networks, in addition to the container network. */
export class LanContainers {
  readonly #deps: LanContainersDeps;
  readonly #upkeep: Controller;
  /** Docker 20.10 creates duplicates of a network if it is asked twice at once. */
  readonly #engineChanges = new KeyedQueue(WAITING_MAX);
  /** The containers that hold a lease, or are asking for one. */
  readonly #holders = new Set<ContainerId>();
  /** The runs of containers that are known to have their route. */
  #routed = new Set<string>();
  /** The macvlan networks that existed when Docker's networks were last pruned. */
  #pruned: string | undefined;

  constructor(deps: LanContainersDeps) {
    this.#deps = deps;
    const { catalog, hostChanges } = deps;
    this.#upkeep = deps.controllers.define({
      name: 'macvlan',
      watches: [
        watchRecords(catalog, [lanLeaseRecords, networkRecords]),
        watch(hostChanges.members, () => ['leases']),
        watch(hostChanges.liveness, () => ['leases']),
        watch(hostChanges.record, ({ hostId }) => (hostId === deps.hostId && this.#holders.size > 0 ? 'all' : [])),
      ],
      keys: () => ['leases', 'networks', 'routes'],
      requires: ['synced'],
      reconcile: (part, signal) => this.#reconcile(part, signal),
    });
  }

  /** Leases an address if the container is on a macvlan network. @throws ShoalError create-failed */
  async attach(identity: ContainerIdentity, signal: AbortSignal): Promise<string | undefined> {
    const { controller, catalog, leases } = this.#deps;
    const missing = () =>
      identity.spec.networks?.find(({ name }) => name !== DEFAULT_NETWORK && !catalog.get(networkRecords.key(name)));
    await controller.waitFor(() => missing() === undefined, RECORD_WAIT_MS);
    const unknown = missing();
    if (unknown !== undefined) throw new ShoalError('create-failed', msg('network.not-found', { name: unknown.name }));
    const lan = this.#lanOf(identity);
    if (lan === undefined) return undefined;
    if (outsidePauseOf({ get: (key) => catalog.get(key)?.value }))
      throw new ShoalError('create-failed', msg('offsite-restore.lan-paused', { network: lan.name }));
    this.track(identity.containerId);
    return leases.acquire(lan.name, identity.containerId, signal);
  }

  track(containerId: ContainerId): void {
    this.#holders.add(containerId);
  }

  release(containerId: ContainerId): void {
    if (this.#holders.delete(containerId)) this.#upkeep.wakeAll();
  }

  /** Adds the LAN interface to a container that is about to start. Docker 20.10 accepts only one network in a create request. */
  async connect(
    identity: ContainerIdentity,
    engineId: string,
    { address, lanAddress }: Required<ContainerAddresses>,
    signal: AbortSignal,
  ): Promise<void> {
    const { engine, dataplane } = this.#deps;
    const lan = this.#lanOf(identity);
    if (lan === undefined) return;
    const name = DOCKER_PREFIX + lan.name;
    const { parent, subnet } = lan.macvlan;
    await this.#engineChanges.run('', () =>
      engine.ensureNetwork({ name, parent, subnet, gateway: lanGatewayOf(lan.macvlan) }, signal),
    );
    await engine.connect(engineId, { network: name, address: lanAddress }, signal);
    await dataplane.expectRoute(address, signal);
  }

  /** Adds a container that is about to start to those of Docker's own networks that still exist. */
  async connectOutside(
    engineId: string,
    address: string,
    networks: ReturnType<OutsideNetworks['networksOf']>,
    signal: AbortSignal,
  ): Promise<void> {
    const { engine, dataplane } = this.#deps;
    for (const { name: network, ...names } of networks)
      await engine.connect(engineId, { network, ...names }, signal).catch((error: unknown) => {
        if (!(error instanceof ShoalError) || error.code !== 'not-found') throw error;
      });
    if (networks.length > 0) await dataplane.expectRoute(address, signal);
  }

  /** Routes the mesh's range through the host, because the container's default route leads to another network. @throws ShoalError create-failed */
  async addRoute(engineId: string, address: string, signal: AbortSignal): Promise<void> {
    const { engine, dataplane, controller } = this.#deps;
    const namespacePath = await engine.networkNamespaceOf(engineId, signal);
    if (namespacePath === undefined) return;
    try {
      if (controller.applied === undefined) throw new ShoalError('not-ready', msg('network.starting'));
      const { range, subnet } = controller.applied.state;
      await dataplane.routeToMesh({ namespacePath, range, gateway: gatewayOf(subnet), address }, signal);
    } catch (error) {
      if (!(error instanceof ShoalError)) throw error;
      // A container that has already exited must report its own failure.
      if ((await engine.networkNamespaceOf(engineId, signal)) === undefined) return;
      throw new ShoalError('create-failed', msg('network.lan-route-failed', { reason: error.codedMessage }));
    }
  }

  #lanOf({ spec }: ContainerIdentity): { readonly name: string; readonly macvlan: Macvlan } | undefined {
    return spec.networks?.flatMap(({ name }) => {
      const macvlan = this.#deps.catalog.get(networkRecords.key(name))?.value.macvlan;
      return macvlan === undefined ? [] : { name, macvlan };
    })[0];
  }

  async #reconcile(part: string, signal: AbortSignal): Promise<Result> {
    const { hostId, view, leases, controller } = this.#deps;
    // Until the engine's containers have been listed, any of them may be using a lease.
    const isListed = view.recordOf(hostId)?.engine.state === 'ready';
    if (part === 'leases') await leases.releaseUnused((containerId) => !isListed || this.#holders.has(containerId));
    if (!isListed || (part === 'routes' && this.#holders.size > 0 && controller.applied === undefined))
      return { requeueAfterMs: STARTING_CHECK_MS };
    if (part === 'leases') return this.#removeConflicting();
    return part === 'networks' ? this.#prune(signal) : this.#repairRoutes(signal);
  }

  #removeConflicting(): void {
    const { hostId, view, leases, events, removeLocalContainer } = this.#deps;
    for (const { containerId, network, address } of leases.lost()) {
      const container = view.recordOf(hostId)?.containers.find(({ id }) => id === containerId);
      if (container === undefined || container.phase === 'removing') continue;
      const { stack, app, name } = container;
      const message = msg('network.lan-address-conflict', { container: name, network, address });
      events.record({ kind: 'network.address-conflict', stack, app, message });
      removeLocalContainer(containerId, 'address conflict');
    }
  }

  /** Removes the Docker networks of deleted macvlan networks. */
  async #prune(signal: AbortSignal): Promise<void> {
    const { catalog, engine } = this.#deps;
    const keep = catalog
      .list(networkRecords.prefix())
      .flatMap(({ value: { name, macvlan } }) => (macvlan === undefined ? [] : DOCKER_PREFIX + name));
    if (keep.join() === this.#pruned) return;
    await this.#engineChanges.run('', () => engine.pruneNetworks(DOCKER_PREFIX, keep, signal));
    this.#pruned = keep.join();
  }

  /** Covers containers that were started with `docker start`, or by an agent that crashed right afterwards. */
  async #repairRoutes(signal: AbortSignal): Promise<void> {
    const { hostId, view } = this.#deps;
    const routed = new Set<string>();
    for (const { engineId, name, extras, address, lanAddress, startedAt } of view.recordOf(hostId)?.containers ?? []) {
      if (engineId === undefined || address === undefined || lanAddress === undefined || startedAt === undefined)
        continue;
      const run = `${engineId} ${startedAt}`;
      const owner = extras === undefined ? engineId : extraName(name, PAUSE);
      if (!this.#routed.has(run)) await this.addRoute(owner, address, signal);
      routed.add(run);
    }
    this.#routed = routed;
  }
}
