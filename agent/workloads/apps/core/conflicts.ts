/*
 * Settles a conflict over an app's record, in which the later write has an earlier choice of versions. For example, one side of a
 * partition deploys v2, and then the other side restarts v1.
 *
 * - The later choice wins, with its deployments and its version numbers. `integrity` renumbers the versions of the other side.
 * - What a user changed on the other side after that choice is applied on top of it: settings, replica counts and autoscaling.
 * - A replica count is applied only if both versions mount the same volumes, so the merge waits for their records.
 * - The result has the time of the later choice, so it is not merged again.
 */

import { withoutUndefined } from '../../../../protocol/foundation/setting-reader.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { ContainerState } from '../../../../protocol/schemas/foundation/host.ts';
import { type App, appSettings, type Deployment } from '../../../../protocol/schemas/workloads/app.ts';
import { fromAllContainers } from '../../../../protocol/workloads/extra-containers.ts';
import { isActive } from '../../../../protocol/workloads/run-state.ts';
import { deletedOf } from '../../../foundation/catalog/core/deleted-records.ts';
import { historyOf } from '../../../foundation/catalog/core/record-kind.ts';
import type { CatalogView, Write } from '../../../foundation/catalog/core/verdict.ts';
import { canonicalJson } from '../../../foundation/lib/core/canonical-json.ts';
import { readOperation, supersedeOperation } from '../../../foundation/operations/core/lifecycle.ts';
import { appRecords, chosenMsOf, runRecords } from '../records.ts';
import { startMsOf } from './change-times.ts';
import { restoreDeployments } from './deployments.ts';
import { modeOf } from './modes.ts';
import { readAppOperation, runningOperation } from './operations.ts';
import { isRolling, rescale } from './rollout/rollout.ts';
import { readVersion } from './versions.ts';

/** Returns the record with the latest choice of versions, if that has lost a conflict against this one. */
export function laterChoiceThan(view: CatalogView, kept: App): App | undefined {
  if (kept.state !== 'active') return undefined;
  const key = appRecords.key(kept.stack, kept.name);
  const lost = view.list(historyOf(key)).map(({ value }) => value);
  const deleted = view.list(deletedOf(key)).map(({ value }) => value);
  // Both sides may have created an app of this name. Only one that was deployed successfully, and still exists, replaces the other.
  const isWorking = ({ uid, state, deployments }: App) =>
    state === 'active' &&
    deployments.length > 0 &&
    deleted.every((each) => each.uid !== uid) &&
    deployments.every(({ operationId, reached }) => reached ?? readOperation(view, operationId)?.state === 'succeeded');
  return [...lost, ...deleted.filter(({ state }) => state === 'deleting')]
    .filter((other) => chosenMsOf(other) > chosenMsOf(kept) && (other.uid === kept.uid || isWorking(other)))
    .sort((a, b) => chosenMsOf(a) - chosenMsOf(b))
    .at(-1);
}

/** Checks whether a container runs a version that was chosen later than those of this record. The record of that choice is on its way. */
export function isOfLaterChoice(
  view: CatalogView,
  app: App,
  { operationId, cluster, specHash }: Pick<ContainerState, 'operationId' | 'cluster' | 'specHash'>,
): boolean {
  if (startMsOf(operationId) <= chosenMsOf(app)) return false;
  const deployment = app.deployments.find((each) => each.cluster === cluster);
  if (deployment?.operationId === operationId) return false;
  if (deployment !== undefined && readVersion(view, app, deployment.version)?.specHash === specHash) return false;
  return startMsOf(readAppOperation(view, operationId)?.stackOperationId ?? operationId) > chosenMsOf(app);
}

/**
 * Checks whether the merge of a conflict has to compare a version whose record is missing. After a partition, the records of an app
 * can arrive before those of its versions.
 */
export function lacksVersionToMerge(view: CatalogView, stack: string, name: string): boolean {
  const kept = view.get(appRecords.key(stack, name));
  const chosen = kept && laterChoiceThan(view, kept);
  if (kept === undefined || chosen === undefined || !takesScaling(kept, chosen)) return false;
  return [kept, chosen].some((app) => app.deployments.some(({ version }) => !readVersion(view, app, version)));
}

/** Returns the writes that give an app the versions that were chosen last, and that end the operations which no longer apply. */
export function settleConflict(view: CatalogView, stack: string, name: string, nowMs: number): Write[] {
  const key = appRecords.key(stack, name);
  const kept = view.get(key);
  const chosen = kept && laterChoiceThan(view, kept);
  if (kept === undefined || chosen === undefined) return [];
  const merged = merge(view, kept, chosen);
  const continued = chosen.state === 'active' ? chosen.deployments : [];
  const ended = new Set([...kept.deployments, ...chosen.deployments].map(({ operationId }) => operationId));
  for (const { operationId } of continued) ended.delete(operationId);
  const endings = [...ended]
    .flatMap((operationId) => runningOperation(view, { operationId }) ?? [])
    .map((operation) => supersedeOperation(operation, msg('apps.superseded-by-other-side'), nowMs));
  // No controller would end the runs of the app that loses its name.
  const stranded = view
    .list(runRecords.prefix(stack, name))
    .filter(({ value: run }) => run.appUid === kept.uid && run.appUid !== chosen.uid && isActive(run));
  return [{ key, value: merged }, ...endings, ...stranded.map((run) => ({ key: run.key, value: undefined }))];
}

/**
 * Returns a record that has lost a conflict, without what its superseded operations had asked for. No operation would prove or undo
 * that if the record came back. Returns undefined if the app was created by such an operation, and has never run.
 */
export function withoutSuperseded(view: CatalogView, lost: App): App | undefined {
  const superseded = lost.deployments.flatMap(({ operationId, reached }) => {
    const operation = readAppOperation(view, operationId);
    // A first deploy can have succeeded on its own side, while the other side has superseded it.
    const hasSucceeded = operation?.previous === undefined && reached !== undefined;
    return operation?.state === 'superseded' && !hasSucceeded ? operation : [];
  });
  let { deployments } = lost;
  for (const operation of superseded) deployments = restoreDeployments({ ...lost, deployments }, operation);
  const hasNeverRun = deployments.length === 0 && superseded.some(({ created }) => created?.app);
  return hasNeverRun ? undefined : { ...lost, deployments };
}

/** Lists the parts of the kept record that a user changed after the other side's changes, with their times. */
const laterTimesOf = (kept: App, chosen: App) =>
  Object.entries(kept.changedMs ?? {}).filter(
    ([part, atMs]) => atMs > Math.max(chosenMsOf(chosen), Reflect.get(chosen.changedMs ?? {}, part) ?? 0),
  );

const isChangedLater = (kept: App, chosen: App, part: string): boolean =>
  modeOf(kept) === modeOf(chosen) && laterTimesOf(kept, chosen).some(([later]) => later === part);

/** Checks whether the replica counts come from the kept record. A deletion sets the count to 0, which no user has asked for. */
const takesScaling = (kept: App, chosen: App): boolean =>
  isChangedLater(kept, chosen, 'scaling') || chosen.state !== 'active';

function merge(view: CatalogView, kept: App, chosen: App): App {
  const isLater = (part: string) => isChangedLater(kept, chosen, part);
  const settings = Object.fromEntries(appSettings.filter(isLater).map((setting) => [setting, kept[setting]]));
  const deployments = chosen.deployments.map((deployment) => {
    const other = kept.deployments.find(({ cluster }) => cluster === deployment.cluster);
    if (other === undefined || !takesScaling(kept, chosen)) return deployment;
    // The count was checked against the other version. More replicas must not write to a volume that only this one mounts.
    if (mountsOf(view, kept, other) === mountsOf(view, chosen, deployment)) return withScalingOf(other, deployment);
    return chosen.state === 'active' ? deployment : { ...deployment, replicas: Math.min(1, other.replicas) };
  });
  return withoutUndefined({
    ...chosen,
    ...settings,
    state: 'active',
    deletedBy: undefined,
    latestVersion: Math.max(kept.latestVersion, chosen.latestVersion),
    deployments,
    changedMs: { ...chosen.changedMs, ...Object.fromEntries(laterTimesOf(kept, chosen)) },
    updatedAt: kept.updatedAt,
  }) as App;
}

function mountsOf(view: CatalogView, app: App, { version }: Deployment): string {
  const spec = readVersion(view, app, version)?.spec;
  return canonicalJson(spec === undefined ? null : fromAllContainers(spec, ({ volumes }) => volumes));
}

function withScalingOf({ replicas, autoscale }: Deployment, deployment: Deployment): Deployment {
  const scaled = isRolling(deployment) ? rescale(deployment, replicas) : { ...deployment, replicas };
  const { autoscale: _old, ...rest } = scaled;
  return { ...rest, ...(autoscale && { autoscale }) };
}
