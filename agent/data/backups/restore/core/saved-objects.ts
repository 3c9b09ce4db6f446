import { withoutUndefined } from '../../../../../protocol/foundation/setting-reader.ts';
import { msg } from '../../../../../protocol/messages/message.ts';
import type { Command } from '../../../../../protocol/schemas/commands.ts';
import type { RestoreTarget } from '../../../../../protocol/schemas/data/backups/restore-operation.ts';
import type { VolumeRecord } from '../../../../../protocol/schemas/storage/volume.ts';
import type { RouteRecord } from '../../../../../protocol/schemas/traffic/route.ts';
import type { VersionSpec } from '../../../../../protocol/schemas/workloads/version.ts';
import { isRemote } from '../../../../../protocol/storage/volume-mounts.ts';
import type { CatalogView } from '../../../../foundation/catalog/core/verdict.ts';
import { compareText } from '../../../../foundation/lib/core/order.ts';
import type { Draft } from '../../../../stacks/deploys/core/draft.ts';
import { restorationOf } from '../../../../stacks/deploys/core/route-changes.ts';
import { seedRecords } from '../../../../storage/archives/records.ts';
import { readVolume } from '../../../../storage/volumes/core/copies.ts';
import { canFailOverAutomatically } from '../../../../storage/volumes/core/standby-copies.ts';
import { liveRoute, liveRoutes } from '../../../../traffic/ingress/core/live-routes.ts';
import { conflictOf, readRouteTable } from '../../../../traffic/ingress/core/route-table.ts';
import { linksOf } from '../../../../traffic/network/core/database-links.ts';
import { networkRecords } from '../../../../traffic/network/records.ts';
import { readApp } from '../../../../workloads/apps/core/apps.ts';
import { isInBin } from '../../../../workloads/apps/core/stopped-stacks.ts';

/** Lists the saved routes of a stack whose address another stack has now. They must not keep a user from getting the data back. */
export function savedRoutesTaken(old: CatalogView, view: CatalogView, stack: string): RouteRecord[] {
  const table = readRouteTable(view);
  return liveRoutes(old, stack).filter((route) => {
    const conflict = conflictOf(route, table);
    return conflict !== undefined && conflict.holder.stack !== stack && conflict.field !== 'default';
  });
}

/** Returns the commands that put the routes of an app back as they were, except for those whose address is taken. */
export function savedRoutesOf(old: CatalogView, view: CatalogView, stack: string, app: string) {
  const taken = savedRoutesTaken(old, view, stack).map(({ id }) => id);
  return liveRoutes(old, stack, app)
    .filter(({ id }) => !taken.includes(id))
    .map((route) => restorationOf(route, liveRoute(view, stack, app, route.id)));
}

/** Returns the commands that link the stack as it was, to the databases that run by now. */
export const savedLinksOf = (old: CatalogView, view: CatalogView, stack: string): Command[] =>
  linksOf(old, stack)
    .filter(({ database }) => readApp(view, database.stack, database.name))
    .filter(({ database }) => database.stack === stack || !isInBin(view, database.stack))
    .map(({ app, env, database, forReads }) => ({
      kind: 'database.link',
      stack,
      ...(app && { app }),
      env,
      database,
      ...(forReads && { forReads }),
      replace: true,
    }));

/** Returns the commands that create the missing networks of some specs. */
export function savedNetworksOf(saved: CatalogView, view: CatalogView, specs: readonly VersionSpec[]): Command[] {
  const names = new Set(specs.flatMap(({ networks = [] }) => networks.map(({ name }) => name)));
  return [...names].flatMap((network) => {
    const record = saved.get(networkRecords.key(network));
    if (record === undefined || view.get(networkRecords.key(network)) !== undefined) return [];
    return {
      kind: 'network.create',
      network,
      ...withoutUndefined({ internal: record.internal, macvlan: record.macvlan }),
    };
  });
}

/** Returns the commands that give deleted volumes their settings again, which their data does not carry. */
export function savedVolumesOf(draft: Draft, volumes: readonly VolumeRecord[]): Command[] {
  // `data@1` inherits from `data`, which therefore comes first.
  return volumes
    .toSorted((a, b) => compareText(a.name, b.name))
    .flatMap((record): Command[] => {
      const {
        stack,
        name: volume,
        backup,
        backupMode,
        backupCommand,
        standbyIntervalMs,
        nfs,
        plugin,
        failover,
        multiWriter,
      } = record;
      const isFilled = readVolume(draft.view, stack, volume) !== undefined;
      if (readVolume(draft.before, stack, volume) || (!isFilled && record.image)) return [];
      const autoFailover = record.autoFailover && canFailOverAutomatically(draft.view);
      if (autoFailover !== record.autoFailover)
        draft.report('warning', msg('restores.manual-failover', { names: [`${stack}/${volume}`] }));
      const settings = withoutUndefined({
        backup,
        backupMode,
        backupCommand,
        standbyIntervalMs,
        autoFailover,
        failoverDelayMs: record.failoverDelayMs,
        failover,
        multiWriter,
      });
      if (Object.keys(settings).length === 0 && !isRemote(record)) return [];
      if (isFilled) return [{ kind: 'volume.update', stack, volume, ...settings }];
      return [{ kind: 'volume.create', stack, volume, ...settings, ...withoutUndefined({ nfs, plugin }) }];
    });
}

/** Forgets the mounted directories that were copied after a backup. The next deploy would otherwise think that the volumes have them. */
export const newerSeedDeletionsOf = (
  view: CatalogView,
  targets: readonly RestoreTarget[],
  takenAt: string,
): Command[] =>
  targets.flatMap(({ stack, volume }) =>
    view
      .list(seedRecords.prefix(stack))
      .filter(({ value }) => value.volume === volume && value.copied !== undefined && value.createdAt > takenAt)
      .map(({ value }): Command => ({ kind: 'seed.delete', stack, seed: value.id })),
  );
