import Type from 'typebox';
import { limits } from '../../limits.ts';
import { RECENT_HOURS } from '../../traffic/recent-traffic.ts';
import { AppName, Name } from '../foundation/common.ts';
import { orNull } from '../foundation/request.ts';
import { UsageHistory } from '../inspection/usage.ts';
import { RouteId } from './route.ts';

const Amount = Type.Number({ minimum: 0 });
const column = <Item extends Type.TSchema>(item: Item) => Type.Array(item, { maxItems: limits.usagePoints });
const latency = column(orNull(Amount));

/** The requests to one path. Paths with few, fast and successful requests may be missing, or counted too low. */
export const PathTraffic = Type.Object(
  {
    routeId: RouteId,
    path: Type.String({
      maxLength: 128,
      description: 'Without the query. `*` stands for an ID. `(not found)` and `(other)` combine many paths.',
    }),
    requests: Amount,
    errors: Amount,
    meanMs: Amount,
    maxMs: Amount,
  },
  { $id: 'PathTraffic' },
);
export type PathTraffic = Type.Static<typeof PathTraffic>;

/** The HTTP requests to an app or a route on all hosts, in columns, oldest first. A time that no host has measured has no point. */
export const TrafficHistory = Type.Object(
  {
    ...Type.Pick(UsageHistory, ['stepMs', 'atMs', 'availableFromMs']).properties,
    requestsPerS: column(Amount),
    /** Responses with a 5xx status. */
    errorsPerS: column(Amount),
    /** The time until the response headers. Null if there was no request. */
    p50Ms: latency,
    p95Ms: latency,
    p99Ms: latency,
    total: Type.Object({
      requests: Amount,
      errors: Amount,
      p50Ms: orNull(Amount),
      p95Ms: orNull(Amount),
      p99Ms: orNull(Amount),
    }),
    paths: Type.Object(
      { sinceMs: Amount, untilMs: Amount, slowest: Type.Array(PathTraffic), failing: Type.Array(PathTraffic) },
      { description: 'Paths are counted by the hour, so their range can be wider than the requested one.' },
    ),
    missing: Type.Array(Name, { description: 'The hosts that did not respond.' }),
    partial: Type.Array(Name, { description: 'The hosts that served requests, but have not measured all points.' }),
  },
  { $id: 'TrafficHistory' },
);
export type TrafficHistory = Type.Static<typeof TrafficHistory>;

const hours = Type.Array(Amount, { maxItems: RECENT_HOURS });

/** The requests, and the responses with a 5xx status, in each hour, oldest first. */
export const HourlyCounts = Type.Object({ requests: hours, errors: hours });
export type HourlyCounts = Type.Static<typeof HourlyCounts>;

/** The HTTP requests to several apps in the last 24 hours. */
export const RecentTraffic = Type.Object(
  {
    sinceMs: Type.Number({ description: 'The start of the first hour. The last hour is the current one.' }),
    items: Type.Array(Type.Object({ stack: Name, app: AppName, ...HourlyCounts.properties })),
    missing: TrafficHistory.properties.missing,
  },
  { $id: 'RecentTraffic' },
);
export type RecentTraffic = Type.Static<typeof RecentTraffic>;
