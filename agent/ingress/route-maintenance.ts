import type { HostId } from '../../protocol/ids.ts';
import { msg } from '../../protocol/messages/message.ts';
import { formatRoute } from '../../protocol/route-syntax.ts';
import type { RouteRecord } from '../../protocol/schemas/route.ts';
import { appRecords } from '../apps/records.ts';
import type { Catalog } from '../catalog/catalog.ts';
import type { Write } from '../catalog/core/verdict.ts';
import type { Steward } from '../catalog/steward.ts';
import type { EventRecorder } from '../events/event-recorder.ts';
import type { MeshView } from '../hosts/mesh-view.ts';
import type { Clock } from '../lib/clock.ts';
import { assignAddress, describeConflict, type RouteTable, serviceOf } from './core/route-table.ts';
import { ingressSettingsRecord, routeRecords } from './records.ts';

/** The route of a recreated app can arrive before the app does. Until then, it looks like a route of the deleted app. */
const ORPHAN_GRACE_MS = 10_000;
/** Limit on the records written in one round. The writes trigger another round. */
const WRITES_MAX = 256;

export interface RouteMaintenanceDeps {
  readonly hostId: HostId;
  readonly catalog: Catalog;
  readonly steward: Pick<Steward, 'change'>;
  readonly table: () => RouteTable;
  readonly view: Pick<MeshView, 'stewardOf'>;
  readonly isReady: () => boolean;
  readonly events: Pick<EventRecorder, 'record'>;
  readonly clock: Clock;
}

/** On the steward of the routes: reports conflicts, assigns missing subdomains and ports, and deletes the routes of deleted apps. */
export class RouteMaintenance {
  readonly #deps: RouteMaintenanceDeps;
  /** When each route was first seen without its app, by key. */
  #orphans: ReadonlyMap<string, number> = new Map();
  /** The ids of the routes whose conflict has been reported. */
  #reported: ReadonlySet<string> = new Set();

  constructor(deps: RouteMaintenanceDeps) {
    this.#deps = deps;
  }

  async reconcile(): Promise<void> {
    const { hostId, view, isReady, steward } = this.#deps;
    const key = ingressSettingsRecord.key();
    if (!isReady() || view.stewardOf(key) !== hostId) {
      this.#orphans = new Map();
      return;
    }
    await steward.change(key, () => [...this.#assignments(), ...this.#deletions()].slice(0, WRITES_MAX));
  }

  /** If two routes are given the same free port here, the next round settles that like any other conflict. */
  #assignments(): Write[] {
    const table = this.#deps.table();
    const writes = table.all.flatMap((route) => {
      const value = assignAddress(route, table) ?? route;
      const isMoved = value.subdomain !== route.subdomain || value.assignedPort !== route.assignedPort;
      this.#report(route, table, isMoved);
      return isMoved ? { key: routeRecords.key(route.group, route.app, route.id), value } : [];
    });
    this.#reported = new Set(table.conflicts.keys());
    return writes;
  }

  #report(route: RouteRecord, { conflicts }: RouteTable, isMoved: boolean): void {
    const conflict = conflicts.get(route.id);
    if (conflict === undefined || this.#reported.has(route.id)) return;
    const params = { route: formatRoute(route), app: serviceOf(route) };
    const message = isMoved
      ? msg('ingress.conflict-moved', { ...params, what: conflict.what, winner: serviceOf(conflict.holder) })
      : msg('ingress.conflict-lost', { ...params, reason: describeConflict(conflict) });
    this.#deps.events.record({ kind: 'route.conflict', group: route.group, app: route.app, message });
  }

  #deletions(): Write[] {
    const { catalog, clock } = this.#deps;
    const nowMs = clock.monotonicMs();
    const orphans = catalog.list(routeRecords.prefix()).filter(({ value: { group, app, appUid } }) => {
      const key = appRecords.key(group, app);
      // An app that is merely unknown may not have arrived yet.
      return catalog.record(key)?.deleted === true || (catalog.get(key)?.value.uid ?? appUid) !== appUid;
    });
    this.#orphans = new Map(orphans.map(({ key }) => [key, this.#orphans.get(key) ?? nowMs]));
    return [...this.#orphans].flatMap(([key, sinceMs]) =>
      nowMs - sinceMs >= ORPHAN_GRACE_MS ? { key, value: undefined } : [],
    );
  }
}
