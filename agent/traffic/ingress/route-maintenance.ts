import { msg } from '../../../protocol/messages/message.ts';
import { formatRoute } from '../../../protocol/traffic/route-syntax.ts';
import type { Catalog } from '../../foundation/catalog/catalog.ts';
import { catalogViewOf } from '../../foundation/catalog/catalog.ts';
import type { CatalogView } from '../../foundation/catalog/core/verdict.ts';
import type { CatalogServices } from '../../foundation/catalog/index.ts';
import type { Steward } from '../../foundation/catalog/steward.ts';
import type { EventRecorder } from '../../foundation/events/event-recorder.ts';
import type { Clock } from '../../foundation/lib/clock.ts';
import { type Controllers, watch } from '../../foundation/lib/controllers/controller.ts';
import type { Emitter } from '../../foundation/lib/emitter.ts';
import { deleteOrphans } from '../../workloads/apps/delete-orphans.ts';
import {
  appKeyOf,
  assignAddress,
  type Conflict,
  conflictOf,
  describeConflict,
  type RouteTable,
} from './core/route-table.ts';
import { ingressSettingsRecord, routeRecords, routesOfAppKey } from './records.ts';

/** Limit on the records written in one round. The writes trigger another round. */
const WRITES_MAX = 256;

export interface RouteMaintenanceDeps extends Pick<CatalogServices, 'hasSeenAllWrites'> {
  readonly catalog: Catalog;
  readonly steward: Pick<Steward, 'change' | 'changeRows'>;
  readonly table: () => RouteTable;
  readonly tableChanged: Emitter;
  readonly controllers: Controllers;
  readonly events: Pick<EventRecorder, 'record'>;
  readonly clock: Clock;
}

/** On the steward of the routes: reports conflicts, assigns missing subdomains and ports, and deletes the routes of deleted apps. */
export function maintainRoutes(deps: RouteMaintenanceDeps): void {
  const isTaken = (key: string) => {
    const route = routeRecords.owns(key) ? deps.catalog.get(key)?.value : undefined;
    return route !== undefined && conflictOf(route, deps.table()) !== undefined;
  };
  assignAddresses(deps);
  deleteOrphans(deps, {
    name: 'orphan-routes',
    records: routeRecords,
    keysOfApp: (key) => deps.catalog.keys(routesOfAppKey(key)),
    stewardKey: () => ingressSettingsRecord.key(),
    isTaken,
  });
}

/** All routes compete for the same names and ports, so they share one key. */
function assignAddresses({ catalog, controllers, steward, table, tableChanged, events }: RouteMaintenanceDeps): void {
  let reported: RouteTable['conflicts'] = new Map();
  // If two routes are given the same free port here, the next run settles that like any other conflict.
  const assignments = () => {
    const writes = table().all.flatMap((route) => {
      const { stack, app, id } = route;
      const value = assignAddress(route, table()) ?? route;
      const isMoved = value.subdomain !== route.subdomain || value.assignedPort !== route.assignedPort;
      const conflict = table().conflicts.get(id);
      if (conflict !== undefined && !reported.has(id))
        events.record({
          kind: 'route.conflict',
          stack,
          app,
          message: conflictMessage(catalogViewOf(catalog), conflict, isMoved),
        });
      return isMoved ? { key: routeRecords.key(stack, app, id), value } : [];
    });
    reported = table().conflicts;
    return writes.slice(0, WRITES_MAX);
  };
  controllers.define({
    name: 'route-addresses',
    watches: [watch(tableChanged)],
    stewardKey: () => ingressSettingsRecord.key(),
    requires: ['synced'],
    debounceMs: 20,
    reconcile: async () => void (await steward.changeRows(ingressSettingsRecord.key(), assignments)),
  });
}

function conflictMessage(view: CatalogView, conflict: Conflict, isMoved: boolean) {
  const params = { route: formatRoute(conflict.route), app: appKeyOf(conflict.route) };
  return isMoved
    ? msg('ingress.conflict-moved', { ...params, what: conflict.what })
    : msg('ingress.conflict-lost', { ...params, reason: describeConflict(view, conflict) });
}
