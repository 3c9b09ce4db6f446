import { hasBodyLimits } from './listeners.ts';
import { failureReasons, LATENCY_BUCKETS_MS, type ProxyRoute, type ProxyState } from './proxy-state.ts';

/** A surrogate that `JSON.stringify` has escaped, because it has no partner. nginx's JSON parser refuses a whole text for one. */
const LONE_SURROGATE = /\\ud[89a-f]/;

const utf8 = new TextEncoder();
const sizeOf = (value: unknown): number => utf8.encode(JSON.stringify(value)).length;

/** Returns a route that keeps its address and responds with 503, so that no wider route gets its requests. */
function skipRoute(route: ProxyRoute, skipReason: string): ProxyRoute {
  const { policies: _, defaultPolicies: ___, fallback: __, ...address } = route;
  return { ...address, backend: { port: route.backend.port, endpoints: [] }, skipReason };
}

/** Skips the largest routes until the others fit. */
function shrink(routes: readonly ProxyRoute[], excessBytes: number): ProxyRoute[] {
  const skipped = new Map<ProxyRoute, ProxyRoute>();
  const largestFirst = routes
    .map((route) => ({ route, sizeBytes: sizeOf(route) }))
    .sort((a, b) => b.sizeBytes - a.sizeBytes);
  for (const { route, sizeBytes } of largestFirst) {
    if (excessBytes <= 0) break;
    skipped.set(route, skipRoute(route, 'the routes of the mesh are too large, and this is one of the largest'));
    excessBytes -= sizeBytes - sizeOf(skipped.get(route));
  }
  return routes.map((route) => skipped.get(route) ?? route);
}

/** Returns the JSON text that nginx/state.lua loads. It exceeds `limitBytes` only if the certificates do. */
export function encodeState(state: ProxyState, limitBytes: number): string {
  const encode = (routes: readonly ProxyRoute[]) => {
    const content = { ...state, routes, latencyBucketsMs: LATENCY_BUCKETS_MS, failureReasons };
    const text = JSON.stringify(content);
    if (!LONE_SURROGATE.test(text)) return text;
    return JSON.stringify(content, (_key, value) => (typeof value === 'string' ? value.toWellFormed() : value));
  };
  const text = encode(state.routes);
  const excessBytes = utf8.encode(text).length - limitBytes;
  return excessBytes > 0 ? encode(shrink(state.routes, excessBytes)) : text;
}

const addressOf = ({ id, host, pathPrefix, isDefault, listen }: ProxyRoute): string =>
  JSON.stringify([id, host, pathPrefix, isDefault, listen]);

/** Returns the routes that are other objects than before, or undefined if their addresses or anything else in the state may differ. */
export function replacedRoutes(before: ProxyState, after: ProxyState): ProxyRoute[] | undefined {
  const names = Object.keys({ ...before, ...after }) as (keyof ProxyState)[];
  if (names.some((name) => name !== 'routes' && before[name] !== after[name])) return undefined;
  if (hasBodyLimits(after) && !hasBodyLimits(before)) return undefined;
  const old = before.routes.filter((route, position) => route !== after.routes[position]);
  const routes = after.routes.filter((route, position) => route !== before.routes[position]);
  return old.map(addressOf).join() === routes.map(addressOf).join() ? routes : undefined;
}
