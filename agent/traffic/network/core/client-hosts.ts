import type { NetworkContainer } from './network-state.ts';

type Place = readonly [network: string, hostId: string];

/** Finds the hosts that may send to an app: those that run a container of another app on one of its networks. Keys are `stack/app`. */
export class ClientHosts {
  /** The apps with a running container, by network and host. */
  readonly #apps = new Map<string, Map<string, Set<string>>>();
  readonly #places = new Map<string, ReadonlyMap<string, Place>>();

  /** Records where an app runs, and returns the other apps whose client hosts may have changed. */
  set(key: string, containers: readonly Pick<NetworkContainer, 'hostId' | 'networks' | 'phase'>[]): Set<string> {
    const before = this.#places.get(key) ?? new Map<string, Place>();
    const after = new Map(
      containers
        .flatMap(({ hostId, networks, phase }) => (phase ? [] : networks.map((name): Place => [name, hostId])))
        .map((place) => [place.join(' '), place]),
    );
    if (after.size === 0) this.#places.delete(key);
    else this.#places.set(key, after);
    const affected = new Set<string>();
    for (const [id, [network, hostId]] of new Map([...before, ...after])) {
      if (before.has(id) && after.has(id)) continue;
      const byHost = this.#apps.get(network) ?? new Map<string, Set<string>>();
      const keys = byHost.get(hostId) ?? new Set<string>();
      keys.delete(key);
      // Two other apps make the host a client host of all apps, with or without this one.
      if (keys.size < 2) for (const each of byHost.values()) for (const other of each) affected.add(other);
      if (after.has(id)) keys.add(key);
      if (keys.size === 0) byHost.delete(hostId);
      else byHost.set(hostId, keys);
      if (byHost.size === 0) this.#apps.delete(network);
      else this.#apps.set(network, byHost);
    }
    affected.delete(key);
    return affected;
  }

  of(key: string): Set<string> {
    const networks = new Set(
      this.#places
        .get(key)
        ?.values()
        .map(([network]) => network),
    );
    return new Set(
      [...networks]
        .flatMap((network) => [...(this.#apps.get(network) ?? [])])
        .flatMap(([hostId, keys]) => (keys.size > 1 || !keys.has(key) ? hostId : [])),
    );
  }
}
