import { appNamesOf } from '../../../../protocol/workloads/app-names.ts';
import { MultiMap } from '../../../foundation/lib/core/multi-map.ts';
import { compareText } from '../../../foundation/lib/core/order.ts';
import { defaultHostname, replicaName } from '../../../workloads/runtime/core/hostname.ts';
import { byId, keyOf } from './network-model.ts';
import { type AppNetworkState, type NetworkApp, type NetworkContainer, reachableFrom } from './network-state.ts';

/** One meaning of a name. */
export interface NameEntry {
  /** In lower case. */
  readonly name: string;
  readonly app: NetworkApp;
  /** The name resolves for containers on one of these networks. */
  readonly networks: readonly string[];
  /** One of the three names of the app (see `appNamesOf`), one of its aliases, or the host name of one of its containers. */
  readonly form: 'short' | 'qualified' | 'internal' | 'alias' | 'hostname';
  /** The container that has this host name. */
  readonly container?: NetworkContainer;
}

/** Finds apps and containers by their names and addresses. It changes one app at a time. */
export class NameIndex {
  readonly #apps = new Map<string, AppNetworkState & { readonly entries: readonly NameEntry[] }>();
  // An address can reach its next owner one update before it leaves the former one.
  readonly #appsByAddress = new MultiMap<string, NetworkApp>();
  readonly #containersByAddress = new MultiMap<string, NetworkContainer>();
  readonly #entries = new MultiMap<string, NameEntry>();

  /** Replaces all names and addresses of the app with this key. */
  set(key: string, { app, containers }: AppNetworkState): void {
    this.#index(key, 'delete');
    const entries = app === undefined ? [] : entriesOf(app, containers);
    if (entries.length + containers.length === 0) this.#apps.delete(key);
    else this.#apps.set(key, { app, containers: containers.toSorted(bestReplicaFirst), entries });
    this.#index(key, 'add');
  }

  /** Lists all meanings of a name in lower case, regardless of who may see them. */
  entriesNamed(name: string): readonly NameEntry[] {
    return this.#entries.get(name);
  }

  appOf(container: NetworkContainer): NetworkApp | undefined {
    return this.#apps.get(keyOf(container))?.app;
  }

  /** Lists the containers of an app. Of those with the same replica number, the one to answer with comes first. */
  containersOf(app: NetworkApp): readonly NetworkContainer[] {
    return this.#apps.get(keyOf(app))?.containers ?? [];
  }

  appAt(address: string): NetworkApp | undefined {
    return this.#appsByAddress.get(address).toSorted((a, b) => compareText(keyOf(a), keyOf(b)))[0];
  }

  /** Returns the newest container with an address. Host-mode containers have none of their own. */
  containerAt(address: string): NetworkContainer | undefined {
    return this.#containersByAddress.get(address).toSorted(byId).at(-1);
  }

  #index(key: string, action: 'add' | 'delete'): void {
    const { app, containers = [], entries = [] } = this.#apps.get(key) ?? {};
    if (app?.address !== undefined) this.#appsByAddress[action](app.address, app);
    for (const each of containers) if (!each.isHostMode) this.#containersByAddress[action](each.address, each);
    for (const entry of entries) this.#entries[action](entry.name, entry);
  }
}

function entriesOf(app: NetworkApp, containers: readonly NetworkContainer[]): NameEntry[] {
  const names = appNamesOf(app);
  const ofHostMode = containers.filter(({ isHostMode }) => isHostMode).flatMap(reachableFrom);
  const networks = [...new Set([...app.networks.map(({ name }) => name), ...ofHostMode])];
  const entries: NameEntry[] = [];
  for (const form of ['short', 'qualified', 'internal'] as const)
    entries.push({ name: names[form].toLowerCase(), app, networks, form });
  for (const { name, aliases = [] } of app.networks)
    for (const alias of aliases) entries.push({ name: alias.toLowerCase(), app, networks: [name], form: 'alias' });
  for (const container of containers)
    for (const name of hostnamesOf(container))
      entries.push({ name, app, networks: container.networks, form: 'hostname', container });
  return entries;
}

/** Returns the names of one container, with the one to show first. */
export const hostnamesOf = (container: NetworkContainer): string[] => [
  ...new Set([container.hostname?.toLowerCase() ?? [], defaultHostname(container), replicaName(container)].flat()),
];

/** Container IDs sort by their time of creation. */
export const newestRunningFirst = (a: NetworkContainer, b: NetworkContainer): number =>
  Number(a.phase !== undefined) - Number(b.phase !== undefined) || compareText(b.id, a.id);

const bestReplicaFirst = (a: NetworkContainer, b: NetworkContainer): number =>
  compareText(a.cluster, b.cluster) || Number(b.isReady) - Number(a.isReady) || newestRunningFirst(a, b);
