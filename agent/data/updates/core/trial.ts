import { fromDetail, type Message, msg } from '../../../../protocol/messages/message.ts';
import type { BackupRecord } from '../../../../protocol/schemas/data/backups/backup.ts';
import type { RestoreRequest } from '../../../../protocol/schemas/data/backups/restore.ts';
import { IN_MESH } from '../../../../protocol/schemas/data/backups/stored-data.ts';
import type { Actor } from '../../../foundation/catalog/core/permission.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import { isObserved, type PlacedContainer } from '../../../foundation/hosts/core/placed-container.ts';
import { canonicalJson } from '../../../foundation/lib/core/canonical-json.ts';
import { hashHex } from '../../../foundation/lib/core/hash.ts';
import { readOperation } from '../../../foundation/operations/core/lifecycle.ts';
import { isServing } from '../../../stacks/deploys/core/dependencies.ts';
import { currentDeployOf } from '../../../stacks/deploys/core/history.ts';
import { containerImagesOf } from '../../../stacks/deploys/core/image-pins.ts';
import { UPDATE_ACTOR_ID } from '../../../stacks/deploys/core/stack-actor.ts';
import { runsOf } from '../../../workloads/apps/core/runs.ts';
import { appRecords } from '../../../workloads/apps/records.ts';
import { backupsOf } from '../../backups/core/backups.ts';
import { withoutLostData } from '../../backups/core/lost-data.ts';
import { forkActorOf } from '../../forks/core/forks.ts';
import type { Target } from './choose-images.ts';
import { DAY_MS } from './settings.ts';
import { type RunningApp, runningAppsOf } from './stack-images.ts';

/** A daily backup is never older. */
const BACKUP_AGE_MAX_MS = 2 * DAY_MS;

/** An update has the rights of a developer of the stack's team, whoever has opted in. So that team's quotas, grants and logins apply. */
export const updateActorOf = (view: CatalogView, stack: string): Actor => ({
  ...forkActorOf(view, stack),
  id: UPDATE_ACTOR_ID,
});

/** Identifies what a stack will run after an update, so that a trial of anything else does not count. */
export function fingerprintOf(view: CatalogView, stack: string, targets: readonly Target[]): string {
  const apps = runningAppsOf(view, stack).map(({ app: { name }, version }) => {
    const digests = containerImagesOf(name, version).map(({ container, digest = '' }) => {
      const target = targets.find((each) => each.app === name && each.container === container);
      return target?.from === digest ? target.to : digest;
    });
    return [name, version.spec, digests];
  });
  return hashHex(canonicalJson(apps));
}

/** Checks whether a backup has all data, and the apps as they run now. */
function isFitForTrial(view: CatalogView, backup: BackupRecord, allowMissing: boolean, nowMs: number): boolean {
  const { stack, takenAt, deploy, volumes, leftOut, failed } = withoutLostData(backup);
  const changedAts = runningAppsOf(view, stack)
    .flatMap(({ app }) => app.deployments)
    .map(({ operationId }) => readOperation(view, operationId)?.createdAt ?? '');
  return (
    nowMs - Date.parse(takenAt) <= BACKUP_AGE_MAX_MS &&
    deploy?.operationId === currentDeployOf(view, stack)?.operationId &&
    changedAts.every((at) => at <= takenAt) &&
    failed.length === 0 &&
    (allowMissing || leftOut.every(({ reason }) => reason === 'opted-out')) &&
    volumes.some(({ isEmpty }) => !isEmpty) &&
    volumes.every(({ isEmpty, database }) => !isEmpty || database === undefined)
  );
}

/** Chooses the data of a trial: the latest backup, or a new copy if that backup is old, partial or of other versions. */
export function trialDataOf(
  view: CatalogView,
  stack: string,
  allowMissing: boolean,
  nowMs: number,
): Pick<RestoreRequest, 'at' | 'backup' | 'place'> {
  const backup = backupsOf(view, stack, updateActorOf(view, stack)).find(
    ({ cause, only }) => !only && !['restore', 'fork', 'upload'].includes(cause),
  );
  if (backup === undefined || !isFitForTrial(view, backup, allowMissing, nowMs)) return { at: 'now' };
  return { backup: backup.id, ...(backup.places.includes(IN_MESH) && { place: IN_MESH }) };
}

export const crashKeyOf = ({ id, lastCrash }: PlacedContainer): string => `${id} ${lastCrash?.at}`;

/** What is wrong with an app of a trial. */
export interface Fault {
  readonly code: 'container-exited' | 'container-unhealthy';
  readonly reason: Message;
}

/**
 * Finds a crash or a failed health check in the version that an app of a trial runs.
 *
 * @param known the crashes from before the app had to stay healthy
 * @param mustServe true at the end of that time
 */
export function faultOf(
  view: CatalogView,
  { app, version }: RunningApp,
  containers: readonly PlacedContainer[],
  { known, mustServe }: { readonly known: ReadonlySet<string>; readonly mustServe: boolean },
): Fault | undefined {
  if (app.mode === 'cron') return undefined;
  if (app.mode === 'job') {
    const { state, detail = '', codedDetail } = runsOf(view, app).at(-1) ?? {};
    return state === 'failed' ? { code: 'container-exited', reason: fromDetail({ detail, codedDetail }) } : undefined;
  }
  const own = containers.filter((each) => each.appUid === app.uid && each.version === version.number);
  for (const container of own) {
    const { name, lastCrash, phase, health } = container;
    if (lastCrash && !known.has(crashKeyOf(container)))
      return { code: 'container-exited', reason: msg('common.labelled', { label: name, text: fromDetail(lastCrash) }) };
    if (phase === 'running' && health === 'unhealthy')
      return { code: 'container-unhealthy', reason: msg('updates.unhealthy', { name }) };
  }
  if (!mustServe || isServing(app, own)) return undefined;
  return { code: 'container-unhealthy', reason: msg('updates.not-ready') };
}

/** Checks whether something other than its images can have failed a trial: a lost host, or a job that did not get to run. */
export function isDisturbed(
  view: CatalogView,
  copy: string,
  containersOf: (app: string) => readonly PlacedContainer[],
) {
  return view.list(appRecords.prefix(copy)).some(({ value: app }) => {
    const { outcome, startedAt, isDisplaced } = runsOf(view, app).at(-1)?.attempts.at(-1) ?? {};
    const isJobLost = outcome === 'unknown' || isDisplaced || (outcome === 'failed' && startedAt === undefined);
    return isJobLost || !containersOf(app.name).every(isObserved);
  });
}
