import type { AppEndpoint } from '../../../../protocol/schemas/traffic/network.ts';

/** Local weights are this much finer than weights, so that a part of a replica's share can go to another zone. */
const PRECISION = 100;
/** The clients of one zone send a replica at most this many times its even share of the traffic, as the loss of one of two zones does. */
const OVERLOAD_FACTOR = 2;

/** Where an app's traffic comes from, as one host sees it. */
export interface Locality {
  /** This host's zone. Hosts without the label form the zone with the empty name. */
  readonly zone: string;
  /** The number of hosts that send traffic, by zone. Each is assumed to send the same amount. */
  readonly senders: ReadonlyMap<string, number>;
  /** This zone's part of the hosts that run possible clients of the app, from 0 to 1. Absent if they are not known. */
  readonly clientShare?: number;
}

type Endpoint = Pick<AppEndpoint, 'version' | 'weight' | 'isCanary' | 'zone'>;

const sum = (values: Iterable<number>): number => [...values].reduce((total, value) => total + value, 0);

/** Counts the sending hosts by zone. Returns undefined unless they are in several zones, and one of them is this host's. */
export function localityOf(zone: string | undefined, senderZones: Iterable<string | undefined>): Locality | undefined {
  const senders = new Map<string, number>();
  for (const each of senderZones) if (each !== undefined) senders.set(each, (senders.get(each) ?? 0) + 1);
  return zone !== undefined && senders.size > 1 && senders.has(zone) ? { zone, senders } : undefined;
}

/**
 * Gives each endpoint a `localWeight`, its share of this host's traffic. Endpoints without zones are returned as they are.
 *
 * A zone keeps all its traffic if its part of the weights is at least its part of the senders. Otherwise it keeps what its replicas
 * can take, and divides the rest among the other zones by their spare capacity, as Envoy's zone-aware routing does. Summed over all
 * senders, every replica then gets what `weight` gives it. Each version is divided separately, so that a rollout keeps its shares.
 * If most clients are in this zone, the result is mixed with the even split until it respects `OVERLOAD_FACTOR`.
 */
export function preferZone<T extends Endpoint>(
  endpoints: readonly T[],
  locality: Locality | undefined,
): readonly (T & { readonly localWeight?: number })[] {
  if (locality === undefined || endpoints.every(({ zone }) => zone === undefined)) return endpoints;
  const localWeights = new Map<T, number>();
  for (const peers of Map.groupBy(endpoints, ({ version, isCanary }) => `${version} ${isCanary}`).values()) {
    const factorOf = factorsOf(peers, locality);
    // Rounding the running total keeps the version's total exact.
    let total = 0;
    for (const endpoint of peers) {
      const before = Math.round(total);
      total += endpoint.weight * factorOf(endpoint.zone) * PRECISION;
      localWeights.set(endpoint, Math.round(total) - before);
    }
  }
  return endpoints.map((endpoint) => ({ ...endpoint, localWeight: localWeights.get(endpoint) ?? 0 }));
}

/** Returns a function that gives the factor by which this host multiplies the weights in a zone. */
function factorsOf(endpoints: readonly Endpoint[], { zone: own, senders, clientShare = 0 }: Locality) {
  const weightOf = (list: readonly Endpoint[]) => sum(list.map(({ weight }) => weight));
  const totalWeight = weightOf(endpoints);
  const totalSenders = sum(senders.values());
  const byZone = Map.groupBy(endpoints, ({ zone }) => zone);
  const weights = new Map([...byZone].map(([zone, list]) => [zone, weightOf(list)]));
  // Both are fractions of `totalWeight * totalSenders`, so that they compare exactly.
  const supplyOf = (zone: string | undefined) => (weights.get(zone) ?? 0) * totalSenders;
  const demandOf = (zone: string | undefined) => (zone === undefined ? 0 : (senders.get(zone) ?? 0) * totalWeight);
  const spareOf = (zone: string | undefined) => Math.max(0, supplyOf(zone) - demandOf(zone));
  const totalSpare = sum([...weights.keys()].map(spareOf));
  const kept = Math.min(1, supplyOf(own) / demandOf(own));
  const shareOf = (zone: string | undefined): number => {
    if (zone === own) return kept;
    // What the own zone cannot take goes to the others, in proportion to their spare capacity.
    return kept === 1 ? 0 : ((1 - kept) * spareOf(zone)) / totalSpare;
  };
  const nearestOf = (zone: string | undefined): number => {
    const weight = weights.get(zone) ?? 0;
    if (weight === 0) return 0;
    return (shareOf(zone) * totalWeight) / weight;
  };
  const highest = Math.max(...[...weights.keys()].map(nearestOf));
  const allowed = OVERLOAD_FACTOR / clientShare;
  if (highest <= allowed) return nearestOf;
  return (zone: string | undefined) => 1 + ((nearestOf(zone) - 1) * (allowed - 1)) / (highest - 1);
}
