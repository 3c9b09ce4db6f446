import type { RouteRequest } from '../../../../protocol/schemas/traffic/route.ts';
import { type RouteEntry, readRouteEntry } from '../../../../protocol/traffic/route-settings.ts';
import { lines } from '../../../format/rules.ts';

const shortForm = (entry: RouteEntry): string => String(typeof entry === 'object' ? entry.route : entry);

/** Writes the short form of each route on its own line. */
export const writeRouteLines = (entries: readonly RouteEntry[] = []): string => entries.map(shortForm).join('\n');

/** Reads one route per line. Settings can only be written in YAML, and a route keeps them while its line is unchanged. */
export function parseRouteLines(text: string, before: readonly RouteEntry[] = []): RouteEntry[] {
  // A port can have both an internal and a public route, which have the same short form.
  const known = Map.groupBy(before, shortForm);
  return lines(text).map((line) => known.get(line)?.shift() ?? line);
}

/** Converts validated routes to requests of the API. */
export const routeRequestsOf = (entries: readonly RouteEntry[] = []): RouteRequest[] =>
  entries.map(readRouteEntry).flatMap((read) => (read.ok ? read.request : []));
