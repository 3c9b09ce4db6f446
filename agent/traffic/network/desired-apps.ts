import { isDeepStrictEqual } from 'node:util';
import { contains } from '../../../protocol/foundation/ipv4.ts';
import type { HostId } from '../../../protocol/ids.ts';
import type { DatabaseLinkRecord } from '../../../protocol/schemas/data/database-link.ts';
import type { VolumeCopy } from '../../../protocol/schemas/storage/volume.ts';
import type { App } from '../../../protocol/schemas/workloads/app.ts';
import { allowListRecords, ownerRecords, teamRecords } from '../../foundation/access/records.ts';
import { type Catalog, catalogViewOf } from '../../foundation/catalog/catalog.ts';
import { isUnreadableError } from '../../foundation/catalog/core/reading.ts';
import type { AnyRecordKind } from '../../foundation/catalog/core/record-kind.ts';
import { RecordIndex } from '../../foundation/catalog/record-index.ts';
import { watchRecords } from '../../foundation/catalog/watch-records.ts';
import type { HostChanges } from '../../foundation/hosts/host-changes.ts';
import type { MeshView } from '../../foundation/hosts/mesh-view.ts';
import type { Clock } from '../../foundation/lib/clock.ts';
import { type Controller, type Controllers, watch } from '../../foundation/lib/controllers/controller.ts';
import { MultiMap } from '../../foundation/lib/core/multi-map.ts';
import { Emitter } from '../../foundation/lib/emitter.ts';
import { isOnReplacedCopy } from '../../storage/volumes/core/standby-copies.ts';
import { copyRecords } from '../../storage/volumes/records.ts';
import { isStackStopped } from '../../workloads/apps/core/stopped-stacks.ts';
import { appRecords, stackRecords, versionRecords } from '../../workloads/apps/records.ts';
import type { AppAddresses } from './app-addresses.ts';
import { ClientHosts } from './core/client-hosts.ts';
import { appsOf, databaseKeyOf, linkNetworksOf, storedLinksOf } from './core/database-links.ts';
import {
  type AttachedContainer,
  type NetworkAppSpec,
  type NetworkHost,
  networkAppOf,
  networkAppSpecOf,
  networkContainerOf,
} from './core/desired-state.ts';
import { gapStartOf } from './core/gap.ts';
import { hasOnlyMoreEndpoints } from './core/has-only-more-endpoints.ts';
import { byId, keepContainers, keyOf, NO_APP, setAppState, splitState } from './core/network-model.ts';
import type {
  AppNetworkState,
  NetworkApp,
  NetworkContainer,
  NetworkState,
  NetworkUpdate,
} from './core/network-state.ts';
import { type Locality, localityOf } from './core/prefer-zone.ts';
import { appAddressRecords, appOfKey, exceptionRecords, linkRecords, networkRecords } from './records.ts';

/** How often an app in a gap is computed again, because time alone can end that. */
const GAP_CHECK_MS = 1_000;

export interface DesiredAppsDeps {
  readonly hostId: HostId;
  readonly catalog: Catalog;
  readonly view: Pick<MeshView, 'recordOf' | 'appsOn' | 'containersOf'>;
  readonly clock: Pick<Clock, 'nowMs'>;
  readonly hostChanges: HostChanges;
  readonly controllers: Controllers;
  readonly addresses: Pick<AppAddresses, 'winnerFor' | 'rivalsOf'>;
  /** Returns this host's containers that have an address, including those that its host record does not show yet. */
  readonly attachedLocally: () => readonly AttachedContainer[];
}

/** Computes the containers and endpoints of each app when they may have changed. All keys are `stack/app`. */
export class DesiredApps {
  /** `canWait` is true if an app has only gained further endpoints. */
  readonly changed = new Emitter<[canWait: boolean]>();
  readonly states = new Map<string, AppNetworkState>();
  readonly apps = new Map<string, NetworkApp>();
  /** Empty until this host has a subnet. Nothing is computed before that. */
  hosts: ReadonlyMap<HostId, NetworkHost> = new Map();
  /** Undefined in a mesh with one zone. */
  #locality: Locality | undefined;
  /** Filled only while there is a locality. */
  #clients = new ClientHosts();
  /** The apps that a floating address leads to. Its holder sends all that traffic, so they ignore zones. */
  #behindFloating: ReadonlySet<string> = new Set();
  readonly #deps: DesiredAppsDeps;
  /** The apps that may have containers on each host. */
  readonly #appsByHost = new MultiMap<HostId, string>();
  /** The hosts whose containers of each app must be read again. */
  readonly #staleHosts = new Map<string, Set<HostId>>();
  /** The apps for which the catalog has not changed since it was read. */
  readonly #current = new Set<string>();
  readonly #reported = new Set<HostId>();
  /** The apps whose address another one holds. They get it if that one's allocation is deleted. */
  readonly #displaced = new Set<string>();
  readonly #unsent = new Set<string>();
  readonly #linksByDatabase: RecordIndex<DatabaseLinkRecord>;
  /** The apps to which database links have added a network. */
  readonly #linked = new Set<string>();
  /** The copies of volumes that a failover has replaced, by stack. */
  readonly #failedOver: RecordIndex<VolumeCopy>;
  #controller: Controller | undefined;

  constructor(deps: DesiredAppsDeps) {
    this.#deps = deps;
    this.#failedOver = new RecordIndex(deps.catalog, copyRecords.prefix(), (copy) =>
      copy.failedOverAt ? [copy.stack] : [],
    );
    this.#linksByDatabase = new RecordIndex(deps.catalog, linkRecords.prefix(), (link) => [databaseKeyOf(link)]);
  }

  start(): void {
    const { hostId, catalog, hostChanges, controllers, addresses } = this.#deps;
    const watchCatalog = (kinds: readonly AnyRecordKind[], keysOf: (key: string) => string[]) =>
      watchRecords(catalog, kinds, (key) => {
        const apps = keysOf(key);
        for (const appKey of apps) this.#current.delete(appKey);
        return apps;
      });
    this.#controller = controllers.define({
      name: 'network-apps',
      watches: [
        watch(hostChanges.record, (record, apps) => {
          // The first record also ends the containers that only the previous agent knew.
          const keys = this.#reported.has(record.hostId) ? [...apps] : this.#keysOn(record.hostId);
          this.#reported.add(record.hostId);
          return this.#markStale(record.hostId, keys);
        }),
        watchCatalog([appRecords, versionRecords, exceptionRecords], (key) => [appOfKey(key)]),
        watchCatalog([appAddressRecords], (key) => [appOfKey(key), ...addresses.rivalsOf(key), ...this.#displaced]),
        watchCatalog([networkRecords], (key) => {
          const name = key.slice(networkRecords.prefix().length);
          const isAttached = ({ networks }: NetworkContainer) => networks.includes(name);
          return [...this.states].flatMap(([appKey, { containers }]) => (containers.some(isAttached) ? appKey : []));
        }),
        // The limits of a fork are in its stack record.
        watchCatalog([stackRecords], (key) =>
          catalog.keys(appRecords.prefix(key.slice(stackRecords.prefix().length))).map(appOfKey),
        ),
        watchRecords(catalog, [copyRecords], (key) =>
          this.#failedOver.get(key.split('/')[1] ?? '').flatMap(({ value: { stack, hostId: old } }) =>
            this.#markStale(
              old,
              this.#keysOn(old).filter((appKey) => appKey.startsWith(`${stack}/`)),
            ),
          ),
        ),
        watchCatalog([ownerRecords, teamRecords, allowListRecords], () => this.#keysOn(hostId)),
        watchCatalog([linkRecords, ownerRecords, stackRecords], () => [
          ...this.#linked,
          ...this.#endsOf(catalog.listReadable(linkRecords.prefix()).map(({ value }) => value)),
        ]),
        watchCatalog([appRecords], (key) => [
          ...storedLinksOf(catalogViewOf(catalog), key.split('/')[1] ?? '').map(databaseKeyOf),
          ...this.#endsOf(this.#linksTo(appOfKey(key))),
        ]),
      ],
      keys: () => this.#markAllStale(),
      // Runs do not wait for anything, so this only limits how long they block the event loop.
      concurrency: 256,
      reconcile: (key) => {
        if (this.#isInGap(key)) this.#markStale(hostId, [key]);
        this.#compute(key);
        return this.#isInGap(key) ? { requeueAfterMs: GAP_CHECK_MS } : undefined;
      },
    });
  }

  /** Starts from the state of the previous agent, which stands in for the hosts that have not reported yet. */
  resume(previous: Pick<NetworkState, 'containers' | 'apps'>): void {
    for (const [key, state] of splitState(previous)) this.#store(key, state);
    for (const container of previous.containers) this.#markStale(container.hostId, [keyOf(container)]);
  }

  /** Call this when a local container has got or lost its address. */
  leaseChanged(key: string): void {
    this.#markStale(this.#deps.hostId, [key]);
    this.#controller?.wake(key);
  }

  /** Computes the apps on the hosts that have changed at once, so that one update has both. */
  setHosts(hosts: ReadonlyMap<HostId, NetworkHost>): void {
    const before = this.hosts;
    this.hosts = hosts;
    const changed = [...new Set([...before.keys(), ...hosts.keys()])].filter((id) => before.get(id) !== hosts.get(id));
    const locality = this.#locality;
    this.#locality = this.#localityAmong(() => true);
    if (this.#locality === undefined) this.#clients = new ClientHosts();
    const isAllStale = before.size === 0 || !isDeepStrictEqual(locality, this.#locality);
    const keys = isAllStale ? this.#markAllStale() : new Set(changed.flatMap((id) => this.#markStale(id)));
    for (const key of keys) {
      try {
        this.#compute(key);
      } catch {
        // The app keeps its last state, and its own run reports the error.
        this.#controller?.wake(key);
      }
    }
  }

  setBehindFloating(keys: ReadonlySet<string>): void {
    this.#reweigh(keys.symmetricDifference(this.#behindFloating));
    this.#behindFloating = keys;
  }

  /** Returns the zones of the hosts that send some kind of traffic. It is undefined if there is no zone to prefer. */
  localityOf(isSender: (hostId: HostId) => boolean): Locality | undefined {
    return this.#locality && this.#localityAmong(isSender);
  }

  /** Returns the apps that have changed since the last call. */
  takeChanges(): NetworkUpdate['apps'] {
    const keys = [...this.#unsent];
    this.#unsent.clear();
    return keys.map((key) => [key, this.states.get(key) ?? NO_APP]);
  }

  /** Takes back the changes that could not be sent. */
  returnChanges(keys: readonly string[]): void {
    for (const key of keys) this.#unsent.add(key);
  }

  #localityAmong(isSender: (hostId: HostId) => boolean): Locality | undefined {
    const zones = [...this.hosts].map(([id, { condition, zone }]) =>
      condition !== 'lost' && isSender(id) ? zone : undefined,
    );
    return localityOf(this.hosts.get(this.#deps.hostId)?.zone, zones);
  }

  #localityFor(key: string, containers: readonly NetworkContainer[]): Locality | undefined {
    const locality = this.#locality;
    if (locality === undefined) return undefined;
    this.#reweigh(this.#clients.set(key, containers));
    if (this.#behindFloating.has(key)) return undefined;
    const hosts = [...this.#clients.of(key)].flatMap((id) => this.hosts.get(id as HostId) ?? []);
    const zones = hosts.flatMap(({ zone, condition }) => (condition === 'lost' ? [] : (zone ?? [])));
    return { ...locality, clientShare: zones.filter((zone) => zone === locality.zone).length / (zones.length || 1) };
  }

  /** Computes the weights of these apps again, without reading their containers. */
  #reweigh(keys: Iterable<string>): void {
    for (const key of keys) {
      if (!this.#staleHosts.has(key)) this.#staleHosts.set(key, new Set());
      this.#controller?.wake(key);
    }
  }

  #linksTo(database: string): DatabaseLinkRecord[] {
    return this.#linksByDatabase.get(database).map(({ value }) => value);
  }

  /** Returns the databases and the clients of some links. */
  #endsOf(links: readonly DatabaseLinkRecord[]): string[] {
    const catalog = catalogViewOf(this.#deps.catalog);
    return links.flatMap((link) => [
      databaseKeyOf(link),
      ...appsOf(catalog, link).map(({ stack, name }) => `${stack}/${name}`),
    ]);
  }

  #keysOn(hostId: HostId): string[] {
    return [...this.#appsByHost.get(hostId), ...this.#deps.view.appsOn(hostId)];
  }

  #markAllStale(): Set<string> {
    this.#current.clear();
    for (const hostId of this.hosts.keys()) this.#markStale(hostId);
    const apps = this.#deps.catalog.keys(appRecords.prefix()).map(appOfKey);
    return new Set([...this.states.keys(), ...apps, ...this.#staleHosts.keys()]);
  }

  #markStale(hostId: HostId, keys = this.#keysOn(hostId)): readonly string[] {
    for (const key of keys) {
      if (!this.#appsByHost.get(hostId).includes(key)) this.#appsByHost.add(hostId, key);
      this.#staleHosts.set(key, (this.#staleHosts.get(key) ?? new Set<HostId>()).add(hostId));
    }
    return keys;
  }

  #compute(key: string): void {
    try {
      this.#computeFromCatalog(key);
    } catch (error) {
      if (isUnreadableError(error)) this.#dropGoneContainers(key);
      throw error;
    }
  }

  /** An app keeps its state while it waits for a record, except for the addresses that another container may get. */
  #dropGoneContainers(key: string): void {
    const before = this.states.get(key) ?? NO_APP;
    const after = keepContainers(
      before,
      ({ id, hostId, stack, app, address, isHostMode }) =>
        this.#listedOn(hostId, stack, app)?.some(
          (each) => each.id === id && (isHostMode || each.address === address),
        ) ?? true,
    );
    if (after !== before) this.#store(key, after);
  }

  #computeFromCatalog(key: string): void {
    const isCurrent = this.#current.has(key);
    const stale = this.#staleHosts.get(key) ?? new Set<HostId>();
    if (this.hosts.size === 0 || (isCurrent && !this.#staleHosts.has(key))) return;
    const [stack = '', name = ''] = key.split('/');
    const catalog = catalogViewOf(this.#deps.catalog);
    const app = catalog.get(appRecords.key(stack, name));
    const before = this.states.get(key) ?? NO_APP;
    const linkNetworks = app ? linkNetworksOf(catalog, app, this.#linksTo(key)) : [];
    this.#linked[linkNetworks.length > 0 ? 'add' : 'delete'](key);
    if (!isCurrent) for (const { hostId } of before.containers) stale.add(hostId);
    const found = before.containers.filter(({ hostId }) => !stale.has(hostId));
    for (const hostId of stale) {
      const allocation = this.hosts.get(hostId)?.allocation;
      const listed = this.#listedOn(hostId, stack, name);
      if (listed === undefined ? allocation === undefined : listed.length === 0) this.#appsByHost.delete(hostId, key);
      if (allocation === undefined) continue;
      const context = { isLocal: hostId === this.#deps.hostId, appUid: app?.uid, sibling: found[0], linkNetworks };
      const all =
        listed?.flatMap((each) => networkContainerOf(each, allocation, catalog, context) ?? []) ??
        before.containers.filter((each) => each.hostId === hostId);
      // The host may not know of the failover, and report its old writer as ready.
      const failedOver = this.#failedOver.get(stack).map(({ value }) => value);
      const isReplaced = (each: NetworkContainer) => failedOver.some((copy) => isOnReplacedCopy(catalog, copy, each));
      // After a host has lost its subnet to another, its old addresses belong to the other host's containers.
      found.push(...all.filter((each) => contains(allocation.subnet, each.address) && !isReplaced(each)));
    }
    if (!isCurrent) this.#displaced.delete(key);
    let spec: NetworkAppSpec | undefined = isCurrent ? before.app : undefined;
    if (app !== undefined && spec === undefined) {
      const addressOf = (role?: string) => {
        const winner = this.#deps.addresses.winnerFor(app, role);
        if (winner === undefined || (winner.appUid === app.uid && winner.role === role)) return winner?.address;
        this.#displaced.add(key);
        return undefined;
      };
      spec = networkAppSpecOf(catalog, app, addressOf, before.app, linkNetworks);
    }
    const containers = found.toSorted(byId);
    const locality = this.#localityFor(key, containers);
    const networkApp =
      app &&
      spec &&
      this.#withGap(app, networkAppOf(app, spec, containers, this.hosts, locality, before.app), before.app);
    this.#current.add(key);
    this.#staleHosts.delete(key);
    if (!isDeepStrictEqual(containers, before.containers) || !isDeepStrictEqual(networkApp, before.app))
      this.#store(key, { app: networkApp, containers });
  }

  #isInGap(key: string): boolean {
    return this.apps.get(key)?.gapSinceMs !== undefined;
  }

  #withGap(app: App, computed: NetworkApp, before: NetworkApp | undefined): NetworkApp {
    const { catalog, view, clock } = this.#deps;
    const gapSinceMs = gapStartOf(computed, before, () => ({
      app,
      isStackStopped: isStackStopped(catalogViewOf(catalog), app.stack),
      containers: view.containersOf(app.stack, app.name).filter(({ appUid }) => appUid === app.uid),
      nowMs: clock.nowMs(),
    }));
    return gapSinceMs === undefined ? computed : { ...computed, gapSinceMs };
  }

  /** Returns undefined if the host has not reported. */
  #listedOn(hostId: HostId, stack: string, app: string): readonly AttachedContainer[] | undefined {
    const isOwn = (each: AttachedContainer) => each.app === app && each.stack === stack;
    const reported = this.#deps.view.recordOf(hostId)?.containers.filter(isOwn);
    if (reported === undefined || hostId !== this.#deps.hostId) return reported;
    const listed = new Set(reported.flatMap(({ id, address }) => (address === undefined ? [] : id)));
    return [...reported, ...this.#deps.attachedLocally().filter((each) => isOwn(each) && !listed.has(each.id))];
  }

  #store(key: string, state: AppNetworkState): void {
    const canWait = hasOnlyMoreEndpoints(this.states.get(key) ?? NO_APP, state);
    setAppState(this.states, key, state);
    if (state.app === undefined) this.apps.delete(key);
    else this.apps.set(key, state.app);
    this.#unsent.add(key);
    this.changed.emit(canWait);
  }
}
