import { limits } from '../../../../protocol/limits.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { App } from '../../../../protocol/schemas/workloads/app.ts';
import type { CatalogView, Write } from '../../../foundation/catalog/core/verdict.ts';
import { runningOperationOf } from '../../../stacks/deploys/core/stacks.ts';
import { databaseOperationOf, readDatabase } from '../../../storage/volumes/core/database-owners.ts';
import { dropVersions, versionsInUse } from '../../../workloads/apps/core/delete-versions.ts';
import { knownVersions, versionIdOf } from '../../../workloads/apps/core/versions.ts';
import { appRecords, versionRecords } from '../../../workloads/apps/records.ts';
import { NO_REPAIR, type Repair } from './repair.ts';

/** Limits the size of one change. The next round continues. */
const MERGED_MAX = 8;

/** Returns the numbers of an app's versions, in ascending order. */
export const versionNumbersOf = ({ versionIds = {} }: App): number[] => Object.keys(versionIds).map(Number);

/**
 * Adds the versions that the losing side of a partition created to an app. Each keeps its number if that is free, and otherwise gets
 * the next one. A stored version that the app lists under another number, or that was deleted before, is removed.
 */
export function mergeVersions(view: CatalogView, app: App): Repair {
  const { stack, name, uid: appUid } = app;
  const { stored, lost, deleted } = knownVersions(view, app);
  const versionIds = { ...app.versionIds };
  const handled = new Set([...Object.values(versionIds), ...deleted.map(versionIdOf)]);
  let latestVersion = Math.max(app.latestVersion, stored.at(-1)?.number ?? 0);
  const writes: Write[] = [];
  const events = [];
  for (const version of [...stored, ...lost]) {
    if (writes.length === MERGED_MAX) break;
    const id = versionIdOf(version);
    const isFree = versionIds[version.number] === undefined && stored.includes(version);
    if (handled.has(id) && !(isFree && isDeployed(app, version.number))) {
      if (isFree) writes.push({ key: versionRecords.key(stack, name, version.number), value: undefined });
      continue;
    }
    const number = isFree ? version.number : ++latestVersion;
    handled.add(id);
    versionIds[number] = id;
    writes.push({ key: versionRecords.key(stack, name, number), value: { ...version, id, number, appUid } });
    const message = msg('integrity.event-renumbered', { app: `${stack}/${name}`, from: version.number, to: number });
    if (!isFree) events.push({ kind: 'version.renumbered', message });
  }
  if (writes.length === 0) return NO_REPAIR;
  return {
    writes: [{ key: appRecords.key(stack, name), value: { ...app, versionIds, latestVersion } }, ...writes],
    events,
  };
}

const isDeployed = ({ deployments }: App, number: number): boolean =>
  deployments.some(({ version }) => version === number);

/** Checks whether a stack operation is running, which may revert the stack's apps to the versions that they had before. */
export const isStackBusy = (view: CatalogView, stack: string): boolean => runningOperationOf(view, stack) !== undefined;

/** Deletes all but the newest versions, those in use, those that containers still run, and each deployment's default rollback target. */
export function pruneVersions(view: CatalogView, app: App, running: readonly number[], nowMs: number): Repair {
  const old = versionNumbersOf(app).slice(0, -(app.keepVersions ?? limits.keptVersions));
  if (old.length === 0 || isStackBusy(view, app.stack)) return NO_REPAIR;
  // An import or upgrade of a database may return to a version that is not deployed.
  if (databaseOperationOf(view, readDatabase(view, app.stack, app.name)) !== undefined) return NO_REPAIR;
  const targets = app.deployments.flatMap(
    ({ version, reached = [] }) => reached.findLast((number) => number !== version) ?? [],
  );
  const kept = new Set([...versionsInUse(view, app, nowMs), ...running, ...targets]);
  const surplus = old.filter((number) => !kept.has(number));
  return surplus.length === 0 ? NO_REPAIR : { writes: dropVersions(view, app, surplus), events: [] };
}
