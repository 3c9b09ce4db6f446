import type { PathTraffic } from '../../../../protocol/schemas/traffic/traffic.ts';
import type { PathCounts } from '../../../traffic/ingress/core/proxy-state.ts';

/** The paths of one route that are kept while counts are added up. */
export const ROUTE_PATHS_MAX = 100;
const PATHS_SHOWN_MAX = 10;

const rankings: readonly ((counts: PathCounts) => number)[] = [
  ([, , errors]) => errors,
  ([, requests, , sumMs]) => sumMs / requests,
  ([, , , sumMs]) => sumMs,
];

/** Orders paths by taking in turn the one with the most errors, the highest mean latency and the highest total latency. */
export function notablePaths(paths: readonly PathCounts[]): PathCounts[] {
  const lists = rankings.map((of) => paths.filter((counts) => of(counts) > 0).sort((a, b) => of(b) - of(a)));
  const ranked = paths.flatMap((_, rank) => lists.flatMap((list) => list.slice(rank, rank + 1)));
  return [...new Set([...ranked, ...paths])];
}

/** Adds up the counts of each path. If there are too many paths, it keeps the most notable ones. */
export function mergePaths(paths: readonly PathCounts[]): PathCounts[] {
  const merged = new Map<string, PathCounts>();
  for (const [path, requests, errors, sumMs, maxMs] of paths) {
    const known = merged.get(path) ?? [path, 0, 0, 0, 0];
    merged.set(path, [path, known[1] + requests, known[2] + errors, known[3] + sumMs, Math.max(known[4], maxMs)]);
  }
  const all = [...merged.values()];
  return all.length <= ROUTE_PATHS_MAX ? all : notablePaths(all).slice(0, ROUTE_PATHS_MAX);
}

/** Returns the paths with the highest mean latency, and those with the most errors. A route may occur once for each host. */
export function topPaths(routes: readonly { readonly routeId: string; readonly paths: readonly PathCounts[] }[]) {
  const all = [...Map.groupBy(routes, ({ routeId }) => routeId)].flatMap(([routeId, hosts]) =>
    mergePaths(hosts.flatMap(({ paths }) => paths)).map(
      ([path, requests, errors, sumMs, maxMs]): PathTraffic => ({
        routeId,
        path,
        requests,
        errors,
        meanMs: sumMs / requests,
        maxMs,
      }),
    ),
  );
  const top = (paths: readonly PathTraffic[], field: 'meanMs' | 'errors') =>
    paths.toSorted((a, b) => b[field] - a[field]).slice(0, PATHS_SHOWN_MAX);
  const failing = all.filter(({ errors }) => errors > 0);
  return { slowest: top(all, 'meanMs'), failing: top(failing, 'errors') };
}
