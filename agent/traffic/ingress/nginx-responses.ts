import Type from 'typebox';
import type { AccessLogChunk, PathCounts } from './core/proxy-state.ts';

const Count = Type.Integer({ minimum: 0 });
const Breaker = { routeId: Type.String(), address: Type.String(), state: Type.Enum(['closed', 'open', 'half-open']) };
const RouteStats = Type.Object({
  id: Type.String(),
  requests: Count,
  errors: Count,
  failures: Type.Optional(Type.Record(Type.String(), Count)),
  fallbacks: Count,
  abandoned: Type.Optional(Count),
  latencySumMs: Count,
  latencyBuckets: Type.Array(Count),
});
export const PathCountsSchema = Type.Unsafe<PathCounts>(
  Type.Tuple([Type.String({ pattern: '^[ -~]{1,128}$' }), Type.Integer({ minimum: 1 }), Count, Count, Count]),
);
export const UnitActivitySchema = Type.Object({ idleMs: Type.Optional(Count), isHeld: Type.Optional(Type.Boolean()) });
/** The responses of nginx/control.lua. */
export const responses = {
  status: Type.Object({
    digest: Type.String(),
    listeners: Type.String(),
    stream: Type.String(),
    isReloading: Type.Optional(Type.Boolean()),
  }),
  state: Type.Object({}),
  stats: Type.Object({
    bootId: Type.String(),
    version: Type.String(),
    routes: Type.Array(RouteStats),
    breakers: Type.Array(Type.Object(Breaker)),
    transitions: Type.Array(Type.Object({ sequence: Count, ...Breaker })),
    skipped: Type.Optional(
      Type.Array(
        Type.Object({
          kind: Type.Enum(['route', 'endpoint', 'certificate']),
          id: Type.String(),
          address: Type.Optional(Type.String()),
          reason: Type.String(),
        }),
      ),
    ),
  }),
  paths: Type.Array(Type.Object({ routeId: Type.String(), atMs: Count, paths: Type.Array(PathCountsSchema) })),
  activity: UnitActivitySchema,
  wanted: Type.Array(Type.String()),
  inFlight: Type.Record(Type.String(), Count),
};

/** Parses what `take` in nginx/access-log.lua returns. */
export function parseAccessLog(body: Buffer): AccessLogChunk {
  const batches: AccessLogChunk['batches'][number][] = [];
  const dropped: AccessLogChunk['dropped'][number][] = [];
  let hasMore = false;
  let isFirst = false;
  for (let start = 0, end = body.indexOf('\n'); end >= 0; end = body.indexOf('\n', start)) {
    const [first = '', second = '', count] = body.toString('latin1', start, end).split(' ');
    start = end + 1;
    if (first === 'more') hasMore = true;
    else if (first === 'first') isFirst = true;
    else if (first === 'dropped') dropped.push({ routeId: second, count: Number(count) });
    else {
      batches.push({ routeId: first, lines: body.subarray(start, start + Number(second)) });
      start += Number(second);
    }
  }
  return { batches, dropped, hasMore, isFirst };
}
