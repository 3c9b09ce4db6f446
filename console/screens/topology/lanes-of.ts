import type { Container, Host } from '../../../protocol/schemas/host.ts';

/** A host and its containers, as one row of the placement map. */
export interface HostLanes {
  readonly host: Host;
  readonly containers: readonly Container[];
  /** The lowercase text that the search box matches. */
  readonly searchText: string;
}

/**
 * Groups containers by host, both sorted by name. An unchanged host keeps its previous object, so that it is not rendered again.
 *
 * @param known the previous result by host id, which is updated in place
 */
export function lanesOf(
  hosts: readonly Host[],
  containers: readonly Container[],
  known: Map<string, HostLanes>,
): readonly HostLanes[] {
  const byHost = Map.groupBy(containers, ({ hostId }) => hostId);
  const lanes = hosts.map((host) => {
    const own = (byHost.get(host.id) ?? []).toSorted((a, b) => (a.name < b.name ? -1 : 1));
    const before = known.get(host.id);
    const isSame =
      before?.host === host &&
      before.containers.length === own.length &&
      before.containers.every((container, index) => container === own[index]);
    return isSame && before !== undefined ? before : { host, containers: own, searchText: searchTextOf(host, own) };
  });
  known.clear();
  for (const one of lanes) known.set(one.host.id, one);
  return lanes.toSorted((a, b) => a.host.name.localeCompare(b.host.name, 'en', { numeric: true }));
}

const searchTextOf = (host: Host, containers: readonly Container[]): string =>
  [host.name, host.zone, ...containers.map(({ group, app, name }) => `${group}/${app} ${name}`)]
    .join(' ')
    .toLowerCase();

/** Returns a stable colour from 1 to 6 for an app, from the FNV-1a hash of its name. */
export function colourOf(app: string): number {
  let hash = 0x811c9dc5;
  for (let index = 0; index < app.length; index++) hash = Math.imul(hash ^ app.charCodeAt(index), 0x01000193);
  return (((hash ^ (hash >>> 15)) >>> 0) % 6) + 1;
}
