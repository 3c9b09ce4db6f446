import type { Container, Host } from '../../../../protocol/schemas/foundation/host.ts';
import { isSameList } from '../../../format/same.ts';

/** A host and its containers, as one row of the placement map. */
export interface HostLanes {
  readonly host: Host;
  readonly containers: readonly Container[];
  /** The number of containers of each app. */
  readonly apps: ReadonlyMap<string, number>;
  /** The lowercase text that the search box matches. */
  readonly searchText: string;
}

const collator = new Intl.Collator('en', { numeric: true });

/**
 * Groups containers by host, sorted by host name. An unchanged host keeps its previous object, so that it is not rendered again.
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
    const own = byHost.get(host.id) ?? [];
    const before = known.get(host.id);
    if (before?.host === host && isSameList(before.containers, own)) return before;
    const apps = new Map([...Map.groupBy(own, appOf)].map(([app, { length }]) => [app, length]));
    return { host, containers: own, apps, searchText: searchTextOf(host, own) };
  });
  known.clear();
  for (const one of lanes) known.set(one.host.id, one);
  return lanes.toSorted((a, b) => collator.compare(a.host.name, b.host.name));
}

const searchTextOf = (host: Host, containers: readonly Container[]): string =>
  [host.name, host.zone, ...containers.map(({ stack, app, name }) => `${stack}/${app} ${name}`)]
    .join(' ')
    .toLowerCase();

/** Gives each app a colour. Hues advance by the golden angle, which keeps them far apart for any number of apps. */
export const coloursOf = (apps: readonly string[]): ReadonlyMap<string, string> =>
  new Map(apps.map((app, index) => [app, `oklch(${[74, 82, 68][index % 3]}% 0.12 ${(230 + index * 137.5) % 360})`]));

export const appOf = ({ stack, app }: Container): string => `${stack}/${app}`;
