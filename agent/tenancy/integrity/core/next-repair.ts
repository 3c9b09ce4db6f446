import { msg } from '../../../../protocol/messages/message.ts';
import type { App } from '../../../../protocol/schemas/workloads/app.ts';
import { isActive } from '../../../../protocol/workloads/run-state.ts';
import { deletedOf } from '../../../foundation/catalog/core/deleted-records.ts';
import { historyOf } from '../../../foundation/catalog/core/record-kind.ts';
import { readApp } from '../../../workloads/apps/core/apps.ts';
import { laterChoiceThan, withoutSuperseded } from '../../../workloads/apps/core/conflicts.ts';
import { appRecords, fileRecords, runRecords, versionRecords } from '../../../workloads/apps/records.ts';
import { missingRecords } from './references.ts';
import { deletedValue, NO_REPAIR, type Repair, type RepairView } from './repair.ts';
import { mergeVersions, pruneVersions, versionNumbersOf } from './versions.ts';

/** Limits the size of one change. The next round continues. */
const RESTORED_MAX = 8;

interface Observed extends Pick<App, 'stack' | 'name'> {
  /** The versions that the app's containers run. */
  readonly running: readonly number[];
  readonly nowMs: number;
}

/** Returns the next change to the records of an app. Merging comes first, because restoring a version may overwrite another. */
export function nextRepair(view: RepairView, { stack, name, running, nowMs }: Observed): Repair {
  const app = readApp(view, stack, name);
  if (app === undefined) return repairDeleted(view, stack, name);
  if (app.state !== 'active') return NO_REPAIR;
  // The app's controller is about to replace the numbers of its versions.
  if (laterChoiceThan(view, app) !== undefined) return NO_REPAIR;
  const stranded = strandedRuns(view, stack, name).filter(({ value }) => value.appUid !== app.uid && isActive(value));
  if (stranded.length > 0) return deleting(stranded);
  const merged = mergeVersions(view, app);
  if (merged.writes.length > 0) return merged;
  const deployedFirst = new Set([...app.deployments.map(({ version }) => version), ...versionNumbersOf(app)]);
  const missing = missingRecords(view, app, deployedFirst)
    .filter(({ writes }) => writes.length > 0)
    .slice(0, RESTORED_MAX);
  if (missing.length === 0) return pruneVersions(view, app, running, nowMs);
  const names = [...new Set(missing.map((each) => each.name))];
  const message = msg('integrity.event-restored', { app: `${stack}/${name}`, names });
  return { writes: missing.flatMap(({ writes }) => writes), events: [{ kind: 'app.restored', message }] };
}

/**
 * Restores an app that lost its name to a first deploy that then failed. If there is none, or a user deleted the app, this deletes the
 * versions, files and runs that the other side of a partition added.
 */
function repairDeleted(view: RepairView, stack: string, name: string): Repair {
  const key = appRecords.key(stack, name);
  const last = deletedValue(view, key);
  if (last === undefined) return NO_REPAIR;
  const deleted = view.list(deletedOf(key)).map(({ value }) => value);
  const wasDeleted = (app: App) =>
    deleted.some(
      ({ uid, state, updatedAt }) => uid === app.uid || (state === 'deleting' && updatedAt >= app.updatedAt),
    );
  const loser = view
    .list(historyOf(key))
    .flatMap(({ value }) => withoutSuperseded(view, value) ?? [])
    .findLast((app) => app.state === 'active' && !wasDeleted(app));
  if (last.state === 'active' && loser !== undefined) {
    const message = msg('integrity.event-app-restored', { app: `${stack}/${name}` });
    return { writes: [{ key, value: loser }], events: [{ kind: 'app.restored', message }] };
  }
  const left = [...view.list(versionRecords.prefix(stack, name)), ...view.list(fileRecords.prefix(stack, name))];
  return deleting([...left, ...strandedRuns(view, stack, name)]);
}

/** Returns the runs of the apps with this name that were deleted, or have lost a conflict. No controller would end them. */
function strandedRuns(view: RepairView, stack: string, name: string) {
  const key = appRecords.key(stack, name);
  const runs = view.list(runRecords.prefix(stack, name));
  const former = runs.length === 0 ? [] : [...view.list(deletedOf(key)), ...view.list(historyOf(key))];
  return runs.filter(({ value: run }) => former.some(({ value }) => value.uid === run.appUid));
}

const deleting = (records: readonly { readonly key: string }[]): Repair => ({
  writes: records.map(({ key }) => ({ key, value: undefined })),
  events: [],
});
