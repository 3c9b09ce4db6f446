import { isDeepStrictEqual } from 'node:util';
import type { HostId } from '../../protocol/ids.ts';
import { contains } from '../../protocol/ipv4.ts';
import { allowListRecords, ownerRecords, teamRecords } from '../access/records.ts';
import { appRecords, versionRecords } from '../apps/records.ts';
import { type Catalog, catalogViewOf } from '../catalog/catalog.ts';
import { watchRecords } from '../catalog/watch-records.ts';
import type { HostChanges } from '../hosts/host-changes.ts';
import type { MeshView } from '../hosts/mesh-view.ts';
import { type Controller, type Controllers, watch } from '../lib/controllers/controller.ts';
import { MultiMap } from '../lib/core/multi-map.ts';
import { Emitter } from '../lib/emitter.ts';
import {
  type AttachedContainer,
  type NetworkHost,
  networkContainerOf,
  networkServiceOf,
  serviceSpecOf,
} from './core/desired-state.ts';
import { byId, keyOf, NO_SERVICE, setService, splitState } from './core/network-model.ts';
import type {
  NetworkContainer,
  NetworkService,
  NetworkState,
  NetworkUpdate,
  ServiceState,
} from './core/network-state.ts';
import { exceptionRecords, networkRecords, serviceAddressRecords, serviceOfKey } from './records.ts';
import type { ServiceAddresses } from './service-addresses.ts';

export interface DesiredServicesDeps {
  readonly hostId: HostId;
  readonly catalog: Catalog;
  readonly view: Pick<MeshView, 'recordOf' | 'appsOn'>;
  readonly hostChanges: HostChanges;
  readonly controllers: Controllers;
  readonly addresses: Pick<ServiceAddresses, 'winnerFor' | 'rivalsOf'>;
  /** Returns this host's containers that have an address, including those that its host record does not show yet. */
  readonly attachedLocally: () => readonly AttachedContainer[];
}

/** Computes the containers and endpoints of each service when they may have changed. All keys are `group/app`. */
export class DesiredServices {
  readonly changed = new Emitter();
  readonly states = new Map<string, ServiceState>();
  readonly services = new Map<string, NetworkService>();
  /** Empty until this host has a subnet. Nothing is computed before that. */
  hosts: ReadonlyMap<HostId, NetworkHost> = new Map();
  readonly #deps: DesiredServicesDeps;
  /** The hosts that may have containers of each service. */
  readonly #hostsByService = new MultiMap<string, HostId>();
  /** The services whose versions have not changed since they were read. */
  readonly #withCurrentSpec = new Set<string>();
  /** The services whose address another one holds. They get it if that one's allocation is deleted. */
  readonly #displaced = new Set<string>();
  readonly #unsent = new Set<string>();
  #controller: Controller | undefined;

  constructor(deps: DesiredServicesDeps) {
    this.#deps = deps;
  }

  start(): void {
    const { hostId, catalog, hostChanges, controllers, addresses } = this.#deps;
    this.#controller = controllers.define({
      name: 'network-services',
      watches: [
        watch(hostChanges.record, (record, apps) => this.#index(record.hostId, [...apps])),
        watchRecords(catalog, [appRecords, versionRecords, exceptionRecords], (key) => {
          this.#withCurrentSpec.delete(serviceOfKey(key));
          return [serviceOfKey(key)];
        }),
        watchRecords(catalog, [serviceAddressRecords], (key) => [
          serviceOfKey(key),
          ...addresses.rivalsOf(key),
          ...this.#displaced,
        ]),
        watchRecords(catalog, [networkRecords], (key) => {
          const name = key.slice(networkRecords.prefix().length);
          return this.#keysWith(({ networks }) => networks.includes(name));
        }),
        watchRecords(catalog, [ownerRecords, teamRecords, allowListRecords], () =>
          this.#keysWith((each) => each.hostId === hostId),
        ),
      ],
      keys: () => {
        this.#withCurrentSpec.clear();
        return this.#allKeys();
      },
      // Runs do not wait for anything, so this only limits how long they block the event loop.
      concurrency: 256,
      reconcile: (key) => this.#compute(key),
    });
  }

  /** Starts from the state of the previous agent, which stands in for the hosts that have not reported yet. */
  resume(previous: Pick<NetworkState, 'containers' | 'services'>): void {
    for (const [key, state] of splitState(previous)) this.#store(key, state);
    for (const container of previous.containers) this.#index(container.hostId, [keyOf(container)]);
  }

  /** Call this when a local container has got or lost its address. */
  leaseChanged(key: string): void {
    this.#index(this.#deps.hostId, [key]);
    this.#controller?.wake(key);
  }

  /** Computes the services of the hosts that have changed at once, so that one update has both. */
  setHosts(hosts: ReadonlyMap<HostId, NetworkHost>): void {
    const before = this.hosts;
    this.hosts = hosts;
    const changed = new Set([...before.keys(), ...hosts.keys()].filter((id) => before.get(id) !== hosts.get(id)));
    for (const id of changed) this.#index(id, this.#deps.view.appsOn(id));
    const isAffected = (key: string) => this.#hostsByService.get(key).some((id) => changed.has(id));
    for (const key of before.size === 0 ? this.#allKeys() : this.#hostsByService.keys().filter(isAffected)) {
      try {
        this.#compute(key);
      } catch {
        // The service keeps its last state, and its own run reports the error.
        this.#controller?.wake(key);
      }
    }
  }

  /** Returns the services that have changed since the last call. */
  takeChanges(): NetworkUpdate['services'] {
    const keys = [...this.#unsent];
    this.#unsent.clear();
    return keys.map((key) => [key, this.states.get(key) ?? NO_SERVICE]);
  }

  /** Takes back the changes that could not be sent. */
  returnChanges(keys: readonly string[]): void {
    for (const key of keys) this.#unsent.add(key);
  }

  #keysWith(isWanted: (container: NetworkContainer) => boolean): string[] {
    return [...this.states].flatMap(([key, { containers }]) => (containers.some(isWanted) ? key : []));
  }

  #allKeys(): Set<string> {
    const apps = this.#deps.catalog.keys(appRecords.prefix()).map(serviceOfKey);
    return new Set([...this.states.keys(), ...apps, ...this.#hostsByService.keys()]);
  }

  #index(hostId: HostId, keys: readonly string[]): readonly string[] {
    for (const key of keys) if (!this.#hostsByService.get(key).includes(hostId)) this.#hostsByService.add(key, hostId);
    return keys;
  }

  #compute(key: string): void {
    if (this.hosts.size === 0) return;
    const [group = '', name = ''] = key.split('/');
    const catalog = catalogViewOf(this.#deps.catalog);
    const app = catalog.get(appRecords.key(group, name));
    const before = this.states.get(key) ?? NO_SERVICE;
    const containersOn = (hostId: HostId): readonly NetworkContainer[] => {
      const [allocation, listed] = [this.hosts.get(hostId)?.allocation, this.#listedOn(hostId, group, name)];
      if (listed === undefined ? allocation === undefined : listed.length === 0)
        this.#hostsByService.delete(key, hostId);
      if (allocation === undefined) return [];
      const context = { isLocal: hostId === this.#deps.hostId, appUid: app?.uid };
      const all =
        listed?.flatMap((each) => networkContainerOf(each, allocation, catalog, context) ?? []) ??
        before.containers.filter((each) => each.hostId === hostId);
      // After a host has lost its subnet to another, its old addresses belong to the other host's containers.
      return all.filter(({ address }) => contains(allocation.subnet, address));
    };
    const containers = this.#hostsByService.get(key).flatMap(containersOn).toSorted(byId);
    let service: NetworkService | undefined;
    this.#displaced.delete(key);
    if (app !== undefined) {
      const winner = this.#deps.addresses.winnerFor(app);
      const address = winner?.appUid === app.uid ? winner.address : undefined;
      if (address !== winner?.address) this.#displaced.add(key);
      const spec = (this.#withCurrentSpec.has(key) && before.service) || serviceSpecOf(catalog, app);
      service = networkServiceOf({ app, address, spec }, containers, this.hosts);
      this.#withCurrentSpec.add(key);
    }
    if (!isDeepStrictEqual([containers, service], [before.containers, before.service]))
      this.#store(key, { service, containers });
  }

  /** Returns undefined if the host has not reported. */
  #listedOn(hostId: HostId, group: string, app: string): readonly AttachedContainer[] | undefined {
    const isOwn = (each: AttachedContainer) => each.app === app && each.group === group;
    const reported = this.#deps.view.recordOf(hostId)?.containers.filter(isOwn);
    if (reported === undefined || hostId !== this.#deps.hostId) return reported;
    const listed = new Set(reported.flatMap(({ id, address }) => (address === undefined ? [] : id)));
    return [...reported, ...this.#deps.attachedLocally().filter((each) => isOwn(each) && !listed.has(each.id))];
  }

  #store(key: string, state: ServiceState): void {
    setService(this.states, key, state);
    if (state.service === undefined) this.services.delete(key);
    else this.services.set(key, state.service);
    this.#unsent.add(key);
    this.changed.emit();
  }
}
