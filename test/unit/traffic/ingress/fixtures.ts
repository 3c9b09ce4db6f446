import { routeRequest } from '../../../../agent/cli/parse/route.ts';
import type { RouteRecord, RouteRequest } from '../../../../protocol/schemas/traffic/route.ts';
import { newWorld, type World } from '../../../framework/model-world.ts';

/** Creates a catalog with the apps `web/shop` and `web/blog`. */
export function worldWithApps(): World {
  const world = newWorld();
  for (const app of ['shop', 'blog']) world.do({ kind: 'app.put', stack: 'web', app });
  return world;
}

/** Builds the command that adds a route, given in its short form, to an app of the stack `web`. */
export const put = (app: string, text: string, more: Partial<RouteRequest> = {}) =>
  ({ kind: 'route.put', stack: 'web', app, ...routeRequest(text), ...more }) as const;

/** Adds a route and returns its record. */
export const add = (world: World, ...args: Parameters<typeof put>) => world.do(put(...args)).body as RouteRecord;
