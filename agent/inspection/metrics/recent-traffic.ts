import Type from 'typebox';
import { HourlyCounts, type RecentTraffic } from '../../../protocol/schemas/traffic/traffic.ts';
import type { App } from '../../../protocol/schemas/workloads/app.ts';
import { RECENT_APPS_MAX, RECENT_HOURS } from '../../../protocol/traffic/recent-traffic.ts';
import { membersOf, queryAllHosts } from '../../foundation/hosts/query-all-hosts.ts';
import { defineCall } from '../../foundation/mesh/define-call.ts';
import { requestsFormat } from './core/formats.ts';
import { HOUR_MS } from './core/range.ts';
import type { MeshTrafficDeps } from './mesh-traffic.ts';

const AppUid = Type.String({ maxLength: 64 });
const AppCounts = Type.Object({ appUid: AppUid, ...HourlyCounts.properties });
type AppCounts = Type.Static<typeof AppCounts>;

const recentCall = defineCall('usage.recent-traffic', {
  request: Type.Object({
    appUids: Type.Array(AppUid, { maxItems: RECENT_APPS_MAX }),
    sinceMs: Type.Integer({ minimum: 0 }),
  }),
  response: Type.Object({ apps: Type.Array(AppCounts, { maxItems: RECENT_APPS_MAX }) }),
  timeoutMs: 5_000,
});

const hourly = (countAt: (hour: number) => number): number[] =>
  Array.from({ length: RECENT_HOURS }, (_, hour) => countAt(hour));
const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0);

/** Serves this host's hourly requests, and returns the function that adds up those of all hosts, with one call to each host. */
export function createRecentTraffic({ calls, store, inTurn, view, clock }: MeshTrafficDeps) {
  async function readOwn(appUid: string, routeIds: readonly string[], sinceMs: number): Promise<AppCounts> {
    const range = { sinceMs, untilMs: sinceMs + RECENT_HOURS * HOUR_MS, stepMs: HOUR_MS };
    const routes: ReadonlyMap<number, readonly number[]>[] = [];
    for (const routeId of routeIds) routes.push(await store.read(requestsFormat, { appUid, routeId }, range));
    const valuesAt = (hour: number) => routes.map((hours) => hours.get(sinceMs + hour * HOUR_MS) ?? []);
    return {
      appUid,
      requests: hourly((hour) => sum(valuesAt(hour).flatMap(([, ...buckets]) => buckets))),
      errors: hourly((hour) => sum(valuesAt(hour).map(([errors = 0]) => errors))),
    };
  }
  calls.serve(recentCall, async ({ appUids, sinceMs }) => {
    const apps: AppCounts[] = [];
    for (const appUid of appUids) {
      const routeIds = store.routesOf(appUid);
      if (routeIds.length > 0) apps.push(await inTurn(appUid, () => readOwn(appUid, routeIds, sinceMs)));
    }
    return { apps };
  });

  return async (apps: readonly Pick<App, 'uid' | 'stack' | 'name'>[]): Promise<RecentTraffic> => {
    const sinceMs = Math.max(0, Math.floor(clock.nowMs() / HOUR_MS) - RECENT_HOURS + 1) * HOUR_MS;
    if (apps.length === 0) return { sinceMs, items: [], missing: [] };
    const request = { appUids: apps.map(({ uid }) => uid), sinceMs };
    const { responses, missing } = await queryAllHosts(membersOf(view), (id) => calls.call(id, recentCall, request));
    const byApp = Map.groupBy(
      responses.flatMap(({ response }) => response.apps),
      ({ appUid }) => appUid,
    );
    const items = apps.map(({ uid, stack, name }) => {
      const total = (field: 'requests' | 'errors') =>
        hourly((hour) => sum((byApp.get(uid) ?? []).map((host) => host[field][hour] ?? 0)));
      return { stack, app: name, requests: total('requests'), errors: total('errors') };
    });
    return { sinceMs, items, missing: missing.map(({ hostName }) => hostName).sort() };
  };
}
