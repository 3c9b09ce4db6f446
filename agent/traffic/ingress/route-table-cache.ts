import { ownerRecords } from '../../foundation/access/records.ts';
import { type Catalog, catalogViewOf } from '../../foundation/catalog/catalog.ts';
import { ifReadable } from '../../foundation/catalog/core/reading.ts';
import { Emitter } from '../../foundation/lib/emitter.ts';
import { isInBin } from '../../workloads/apps/core/stopped-stacks.ts';
import { appRecords, stackRecords } from '../../workloads/apps/records.ts';
import { type RouteTable, readServedTable } from './core/route-table.ts';
import { ingressSettingsRecord, routeRecords, routesOfAppKey } from './records.ts';

/** Keeps the route table until it may have changed. Deploys and rollouts write app records often, but leave it as it is. */
export function routeTableCache(catalog: Catalog) {
  const tableChanged = new Emitter();
  let cached: RouteTable | undefined;
  let ids = new Set<string>();
  const hasCrossedBin = (stack: string) =>
    isInBin(catalogViewOf(catalog), stack) !== (cached?.binned.has(stack) ?? false);
  const affectsTable = (key: string): boolean =>
    appRecords.owns(key)
      ? catalog
          .list(routesOfAppKey(key))
          .some(({ value: { id, appUid } }) => ids.has(id) !== (catalog.get(key)?.value.uid === appUid))
      : [routeRecords, ingressSettingsRecord, ownerRecords].some((kind) => kind.owns(key)) ||
        (stackRecords.owns(key) &&
          (hasCrossedBin(key.slice(stackRecords.prefix().length)) ||
            cached?.all.some(({ isOfFork }) => isOfFork) === true));
  catalog.onChange((keys) => {
    if (!keys.some((key) => ifReadable(() => affectsTable(key), true))) return;
    cached = undefined;
    tableChanged.emit();
  });
  const table = (): RouteTable => {
    if (cached !== undefined) return cached;
    cached = readServedTable(catalogViewOf(catalog));
    ids = new Set(cached.all.map(({ id }) => id));
    return cached;
  };
  return { table, tableChanged };
}
