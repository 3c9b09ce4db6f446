// The record of a route outlasts its app for a while, because the other side of a partition may undo the deletion. Until it is deleted,
// it must not count, least of all for a later app with the same name. So every decision reads routes through these functions.

import type { RouteRecord } from '../../../../protocol/schemas/traffic/route.ts';
import { ifReadable } from '../../../foundation/catalog/core/reading.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import { appRecords, versionRecords } from '../../../workloads/apps/records.ts';
import { routeRecords } from '../records.ts';

/** While the record of an app is unreadable, its versions say which app has the name. */
function isLive(view: CatalogView, { stack, app, appUid }: RouteRecord): boolean {
  const uid = ifReadable(() => view.get(appRecords.key(stack, app))?.uid, null);
  if (uid !== null) return uid === appUid;
  return view.listReadable(versionRecords.prefix(stack, app)).at(-1)?.value.appUid === appUid;
}

/** Lists the routes of the apps that exist: in one stack, or of one app. */
export function liveRoutes(view: CatalogView, stack: string, app?: string): RouteRecord[] {
  const prefix = app === undefined ? routeRecords.prefix(stack) : routeRecords.prefix(stack, app);
  return view.list(prefix).flatMap(({ value }) => (isLive(view, value) ? value : []));
}

/** Lists the readable routes of all apps that exist. */
export const allLiveRoutes = (view: CatalogView): RouteRecord[] =>
  view.listReadable(routeRecords.prefix()).flatMap(({ value }) => (isLive(view, value) ? value : []));

/** Returns a route, unless its app no longer exists. */
export function liveRoute(view: CatalogView, stack: string, app: string, id: string): RouteRecord | undefined {
  const route = view.get(routeRecords.key(stack, app, id));
  return route && isLive(view, route) ? route : undefined;
}
