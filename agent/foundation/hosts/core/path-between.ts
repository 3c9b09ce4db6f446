import type { HostId } from '../../../../protocol/ids.ts';
import { type PathReport, shortIdOf } from '../../../../protocol/schemas/traffic/nat-paths.ts';
import { stewardOf } from '../../mesh/core/rendezvous.ts';

/** How the traffic between two hosts behind NAT travels. */
export type Path =
  | { readonly kind: 'direct' | 'none'; readonly relay?: undefined }
  | { readonly kind: 'relayed'; readonly relay: HostId };

/** What a path depends on. `MeshView` provides it. */
export interface PathFacts {
  memberIds(): readonly HostId[];
  host(hostId: HostId):
    | {
        readonly labels: Readonly<Record<string, string>>;
        readonly record: { readonly paths?: PathReport } | undefined;
      }
    | undefined;
}

/**
 * Returns the path between two hosts, or undefined unless both are behind NAT and have reported. WireGuard accepts a subnet from only
 * one peer, so both ends must get the same result: it is symmetric, and does not depend on which hosts the caller sees alive.
 * A relay in the zone of either end is preferred, and pairs are spread over the relays by hash.
 */
export function pathBetween(view: PathFacts, a: HostId, b: HostId): Path | undefined {
  const ofA = view.host(a)?.record?.paths;
  const ofB = view.host(b)?.record?.paths;
  if (a === b || ofA === undefined || ofB === undefined) return undefined;
  if (ofA.direct.includes(shortIdOf(b)) && ofB.direct.includes(shortIdOf(a))) return { kind: 'direct' };
  const shared = new Set(ofA.relays).intersection(new Set(ofB.relays));
  const relays = view.memberIds().filter((hostId) => shared.has(shortIdOf(hostId)));
  const zoneOf = (hostId: HostId) => view.host(hostId)?.labels.zone;
  const near = relays.filter((hostId) => [zoneOf(a), zoneOf(b)].includes(zoneOf(hostId)));
  const relay = stewardOf([a, b].sort().join(), near.length > 0 ? near : relays);
  return relay === undefined ? { kind: 'none' } : { kind: 'relayed', relay };
}
