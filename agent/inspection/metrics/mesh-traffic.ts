import Type from 'typebox';
import { limits } from '../../../protocol/limits.ts';
import { RouteId } from '../../../protocol/schemas/traffic/route.ts';
import type { TrafficHistory } from '../../../protocol/schemas/traffic/traffic.ts';
import type { MeshView } from '../../foundation/hosts/mesh-view.ts';
import { membersOf, queryAllHosts } from '../../foundation/hosts/query-all-hosts.ts';
import type { Clock } from '../../foundation/lib/clock.ts';
import type { Calls } from '../../foundation/mesh/calls.ts';
import { defineCall } from '../../foundation/mesh/define-call.ts';
import { PathCountsSchema } from '../../traffic/ingress/nginx-responses.ts';
import { measuredFormat, type Numbers, pathsFormat, requestsFormat } from './core/formats.ts';
import { mergePaths, ROUTE_PATHS_MAX } from './core/paths.ts';
import { fitRange, HOUR_MS } from './core/range.ts';
import { type HostTraffic, mergeTraffic } from './core/traffic-history.ts';
import type { HistoryStore } from './history-store.ts';

const TrafficRequest = Type.Object({
  appUid: Type.String({ maxLength: 64 }),
  routeId: Type.Optional(RouteId),
  sinceMs: Type.Number(),
  untilMs: Type.Number(),
  stepMs: Type.Integer({ minimum: 1 }),
});
export type TrafficRequest = Type.Static<typeof TrafficRequest>;

const trafficCall = defineCall('usage.traffic', {
  request: TrafficRequest,
  response: Type.Unsafe<HostTraffic>(
    Type.Object({
      points: Type.Array(Type.Array(Type.Number({ minimum: 0 }), { maxItems: 32 }), { maxItems: limits.usagePoints }),
      routes: Type.Array(
        Type.Object({ routeId: RouteId, paths: Type.Array(PathCountsSchema, { maxItems: ROUTE_PATHS_MAX }) }),
        { maxItems: limits.metricsFiles },
      ),
    }),
  ),
  timeoutMs: 5_000,
});

export interface MeshTrafficDeps {
  readonly calls: Calls;
  readonly store: Pick<HistoryStore, 'read' | 'routesOf'>;
  /** Runs a read of an app's files when it is its team's turn. */
  readonly inTurn: <T>(appUid: string | undefined, read: () => Promise<T>) => Promise<T>;
  readonly view: Pick<MeshView, 'hosts' | 'members' | 'hasRun'>;
  readonly clock: Clock;
}

/** Serves this host's history of requests, and returns the function that combines that of all hosts. */
export function createMeshTraffic({ calls, store, inTurn, view, clock }: MeshTrafficDeps) {
  async function readOwn({ appUid, routeId: only, ...request }: TrafficRequest): Promise<HostTraffic> {
    const range = fitRange(request, clock.nowMs());
    const counts = new Map<number, Numbers>();
    const routes: HostTraffic['routes'][number][] = [];
    for (const routeId of store.routesOf(appUid).filter((id) => id === (only ?? id))) {
      for (const [atMs, value] of await store.read(requestsFormat, { appUid, routeId }, range))
        counts.set(atMs, requestsFormat.merge(value, counts.get(atMs) ?? []));
      const hours = await store.read(pathsFormat, { appUid, routeId }, { ...range, stepMs: HOUR_MS });
      if (hours.size > 0) routes.push({ routeId, paths: mergePaths([...hours.values()].flat()) });
    }
    const measured = await store.read(measuredFormat, {}, range);
    const times = [...new Set([...measured.keys(), ...counts.keys()])];
    const pointAt = (atMs: number) => [atMs, Math.round(measured.get(atMs)?.[0] ?? 0), ...(counts.get(atMs) ?? [])];
    return { points: times.map(pointAt), routes };
  }
  calls.serve(trafficCall, (request) => inTurn(request.appUid, () => readOwn(request)));

  return async (request: TrafficRequest): Promise<TrafficHistory> => {
    const { responses, missing } = await queryAllHosts(membersOf(view), async (hostId, name) => ({
      ...(await calls.call(hostId, trafficCall, request)),
      name,
    }));
    const hosts = responses.map(({ response }) => response);
    return { ...mergeTraffic(hosts, request), missing: missing.map(({ hostName }) => hostName).sort() };
  };
}
