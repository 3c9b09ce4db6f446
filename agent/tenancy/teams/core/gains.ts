/**
 * Finds what a batch of writes adds, starts, restarts or scales up. It reads only records, so it covers every command.
 *
 * - A version counts for as many replicas as it could have afterwards, also if a failure or a cancellation returned to it.
 * - A stack that gets another team, or that leaves the bin, gains everything that it has.
 * - Whatever reduces, stops or removes is no gain. Nor is what controllers do, such as replacing a lost replica.
 */

import { isRestore } from '../../../../protocol/schemas/data/backups/restore-operation.ts';
import {
  type AppOperationRecord,
  isSequential,
  type OperationRecord,
  type SequentialRecord,
} from '../../../../protocol/schemas/foundation/operation.ts';
import type { AutoscalePolicy } from '../../../../protocol/schemas/stacks/autoscale.ts';
import type { VolumeRecord } from '../../../../protocol/schemas/storage/volume.ts';
import type { RouteRecord } from '../../../../protocol/schemas/traffic/route.ts';
import type { App, Deployment } from '../../../../protocol/schemas/workloads/app.ts';
import type { Version } from '../../../../protocol/schemas/workloads/version.ts';
import { isActive, isJob } from '../../../../protocol/workloads/run-state.ts';
import { ownerOf } from '../../../foundation/access/core/access.ts';
import { ownerRecords } from '../../../foundation/access/records.ts';
import type { RecordKey } from '../../../foundation/catalog/core/record-kind.ts';
import type { CatalogView, Write } from '../../../foundation/catalog/core/verdict.ts';
import { operationRecords } from '../../../foundation/catalog/records.ts';
import { canonicalJson } from '../../../foundation/lib/core/canonical-json.ts';
import { adoptedProjectRecords } from '../../../stacks/deploys/records.ts';
import { volumeCreation } from '../../../storage/volumes/core/operations.ts';
import { volumeRecords } from '../../../storage/volumes/records.ts';
import { liveRoutes } from '../../../traffic/ingress/core/live-routes.ts';
import { routeRecords } from '../../../traffic/ingress/records.ts';
import { readApp } from '../../../workloads/apps/core/apps.ts';
import { runningOperation } from '../../../workloads/apps/core/operations.ts';
import { runsOf } from '../../../workloads/apps/core/runs.ts';
import { previewParentOf, readStack } from '../../../workloads/apps/core/stacks.ts';
import { isInBin } from '../../../workloads/apps/core/stopped-stacks.ts';
import { readVersion } from '../../../workloads/apps/core/versions.ts';
import { appRecords, runRecords, stackRecords, versionRecords } from '../../../workloads/apps/records.ts';
import { valuesOf } from './stack-uses.ts';

/** The catalog before and after a batch of writes. */
export interface Change {
  readonly before: CatalogView;
  readonly after: CatalogView;
}

type Gained =
  /** Without a cluster, the version is only stored. It `isFallback` if it starts only after a failure or a cancellation. */
  | { readonly is: 'version'; readonly version: Version; readonly cluster?: string; readonly isFallback?: true }
  /** `replaces` is the same route before the write. */
  | { readonly is: 'route'; readonly route: RouteRecord; readonly replaces?: RouteRecord }
  | { readonly is: 'volume'; readonly volume: VolumeRecord }
  | { readonly is: 'docker-volume'; readonly hostName: string; readonly name: string }
  | { readonly is: 'adopted-app'; readonly app: string };

/** Something that a stack gets. It `isExisting` if the request does not name it, as when a whole stack starts again. */
export type Gain = Gained & { readonly stack: string; readonly isExisting?: true };

/** These operations of a database do not start its server again. */
const KEEPS_SERVER: readonly string[] = ['database-remove', 'database-rotate'];

export const gainsOf = (change: Change, writes: readonly Write[]): Gain[] =>
  writes.flatMap(({ key, value }) => (value === undefined ? [] : gainsAt(change, key)));

function gainsAt(change: Change, key: string): Gain[] {
  const { before, after } = change;
  const read = <T>(records: { owns(key: string): boolean; key(...id: never): RecordKey<T> }) =>
    records.owns(key) ? { was: before.get(key as RecordKey<T>), now: after.get(key as RecordKey<T>) } : {};
  const app = read(appRecords).now;
  if (app) return gainsOfApp(change, app.stack, app.name);
  const version = read(versionRecords);
  if (version.now) return version.was ? [] : [{ is: 'version', stack: version.now.stack, version: version.now }];
  const run = read(runRecords);
  if (run.now) return isActive(run.now) && !run.was ? startOf(after, run.now, run.now) : [];
  const route = read(routeRecords);
  if (route.now) return [gainOfRoute(route.now, route.was)];
  const volume = read(volumeRecords);
  if (volume.now) return gainsOfVolume(volume.now, volume.was);
  const operation = read(operationRecords);
  if (operation.now) return gainsOfOperation(change, operation.now, operation.was === undefined);
  const stack = read(stackRecords).now;
  if (stack) return gainsOfStop(change, stack.name);
  const owner = read(ownerRecords).now;
  if (owner) return owner.kind === 'stack' ? gainsOfOwner(change, owner.name) : [];
  const adoption = read(adoptedProjectRecords);
  if (adoption.now === undefined || adoption.was) return [];
  const { stack: name, sharedNetworks } = adoption.now;
  return sharedNetworks.map(({ app }) => ({ is: 'adopted-app', stack: name, app }));
}

const gainOfRoute = (route: RouteRecord, was: RouteRecord | undefined): Gain => ({
  is: 'route',
  stack: route.stack,
  route,
  ...(was?.appUid === route.appUid && { replaces: was }),
});

function gainsOfVolume(volume: VolumeRecord, was: VolumeRecord | undefined): Gain[] {
  const placeOf = ({ nfs, plugin }: Partial<VolumeRecord> = {}) => canonicalJson([nfs ?? null, plugin ?? null]);
  return placeOf(volume) === placeOf(was) ? [] : [{ is: 'volume', stack: volume.stack, volume }];
}

type Target = Pick<Deployment, 'cluster' | 'version' | 'replicas'>;

/** Returns the gain of starting one version of an app. */
export function startOf(
  view: CatalogView,
  { stack, app: name }: { readonly stack: string; readonly app: string },
  { cluster, version: number }: Omit<Target, 'replicas'>,
): Gain[] {
  const app = readApp(view, stack, name);
  const version = app && readVersion(view, app, number);
  return version ? [{ is: 'version', stack, version, cluster }] : [];
}

function gainsOfApp({ before, after }: Change, stack: string, name: string): Gain[] {
  const app = readApp(after, stack, name);
  const was = readApp(before, stack, name);
  if (app === undefined) return [];
  const allowed = was?.uid === app.uid ? targetsOf(before, was) : [];
  const isMore = ({ cluster, version, replicas }: Target) =>
    !allowed.some((old) => old.cluster === cluster && old.version === version && old.replicas >= replicas);
  const renewed = app.deployments.filter((deployment) => was && isRenewed(was, app, deployment));
  // The controller adds replicas of every version in the cluster, such as the old one during a canary.
  const widened = app.deployments.filter((deployment) => was && isWidened(was, app, deployment));
  const grown = targetsOf(after, app).filter(
    (target) =>
      isMore(target) ||
      renewed.some((each) => isSameVersion(each, target)) ||
      widened.some(({ cluster }) => cluster === target.cluster),
  );
  // Choosing a version counts even without replicas, whatever may add some later.
  const known = [...allowed, ...(was?.deployments ?? []), ...grown];
  const chosen = app.deployments.filter((deployment) => !known.some((each) => isSameVersion(each, deployment)));
  return [...grown, ...chosen].flatMap((target) => {
    const isWanted = app.deployments.some((each) => isSameVersion(each, target));
    const gains = startOf(after, { stack, app: name }, target);
    return isWanted ? gains : gains.map((gain) => ({ ...gain, isExisting: true, isFallback: true }) as const);
  });
}

const isSameVersion = (a: Target, b: Target): boolean => a.cluster === b.cluster && a.version === b.version;

/** Lists the versions that an app runs, and those to which it could return, each with its highest number of replicas. */
function targetsOf(view: CatalogView, app: App): Target[] {
  if (app.state !== 'active') return [];
  if (isJob(app)) return app.cron?.suspended === false ? app.deployments.map((each) => ({ ...each, replicas: 1 })) : [];
  return app.deployments.flatMap((deployment) => {
    const operation = runningOperation(view, deployment);
    const fallback = fallbackOf(deployment, operation);
    const own = operation?.kind === 'undeploy' ? [] : [deployment];
    const targets = fallback ? [...own, { ...fallback, cluster: deployment.cluster }] : own;
    // The controller sets the count of a global app from its hosts, so 0 does not keep it from starting.
    if (app.mode === 'global') return targets.map((target) => ({ ...target, replicas: 1 }));
    return targets.filter(({ replicas }) => replicas > 0);
  });
}

/** An operation that only reduces does not fail, so it returns to the earlier state only if a user cancels it. */
function fallbackOf({ rollout, version, replicas }: Deployment, operation: AppOperationRecord | undefined) {
  if (rollout) return rollout.reverting ? undefined : rollout.from;
  const { previous, kind, cancelRequested } = operation ?? {};
  const isReducing = kind === 'undeploy' || (previous?.version === version && replicas < previous.replicas);
  return isReducing && !cancelRequested ? undefined : previous;
}

/** Checks whether a deployment gets new containers, although its version and its count have not grown. */
function isRenewed(was: App, app: App, deployment: Deployment): boolean {
  const old = was.deployments.find(({ cluster }) => cluster === deployment.cluster);
  if (old === undefined) return true;
  const { rollout, operationId, replicas, version } = deployment;
  const isReduced = version === old.version && replicas < old.replicas;
  const isContinued =
    rollout !== undefined &&
    rollout.reverting === undefined &&
    ((old.rollout?.holdAt !== undefined && rollout.holdAt === undefined) ||
      (old.rollout?.paused !== undefined && rollout.paused === undefined));
  return (
    (operationId !== old.operationId && !isReduced) ||
    isContinued ||
    canonicalJson(app.cron ?? null) !== canonicalJson(was.cron ?? null)
  );
}

/** Another mode could add replicas. So could any change of an autoscaling policy, except a lower minimum or maximum. */
function isWidened(was: App, app: App, { cluster, autoscale: policy }: Deployment): boolean {
  if (app.mode !== was.mode) return true;
  const old = was.deployments.find((each) => each.cluster === cluster)?.autoscale;
  if (policy === undefined || old === undefined) return policy !== undefined;
  const rulesOf = ({ min: _min, max: _max, ...rules }: AutoscalePolicy) => canonicalJson(rules);
  return policy.max > old.max || (policy.min ?? 1) > (old.min ?? 1) || rulesOf(policy) !== rulesOf(old);
}

/** Long work that stops an app and starts it again counts at its start, because a refusal would leave the app stopped. */
function gainsOfOperation(change: Change, operation: OperationRecord, isNew: boolean): Gain[] {
  const { after } = change;
  if (!isSequential(operation)) return 'app' in operation ? gainsOfApp(change, operation.stack, operation.app) : [];
  if (!isNew) return [];
  const restarted = (operation.restartedApps ?? []).flatMap(({ stack, name }) => restartOf(after, stack, name));
  return [...gainsOfSubject(after, operation), ...restarted];
}

function gainsOfSubject(after: CatalogView, operation: SequentialRecord): Gain[] {
  const { stack, subject, kind } = operation;
  if (stack === undefined) return [];
  if (subject.type === 'database' && subject.name !== undefined)
    return KEEPS_SERVER.includes(kind) ? [] : restartOf(after, stack, subject.name);
  if (volumeCreation.is(operation)) {
    const { adopt: name, hostName } = operation.input;
    return name === undefined ? [] : [{ is: 'docker-volume', stack, hostName, name }];
  }
  if (!isRestore(operation) || operation.input.inPlace === undefined) return [];
  const { apps, replacedApps } = operation.input.inPlace;
  // A restore takes the whole stack out of the bin.
  const isBinned = isInBin(after, stack);
  const kept = [...apps, ...(isBinned ? valuesOf(after, appRecords.prefix(stack)) : [])].filter(
    (app) => !replacedApps.some((each) => each.stack === app.stack && each.name === app.name),
  );
  return [...kept.flatMap((app) => restartOf(after, app.stack, app.name)), ...(isBinned ? routesOf(after, stack) : [])];
}

/** A rename stops a stack and starts it again. */
function gainsOfStop({ before, after }: Change, stack: string): Gain[] {
  if (isInBin(before, stack) && !isInBin(after, stack)) return [...appsOf(after, stack), ...routesOf(after, stack)];
  const isRenaming = (view: CatalogView) => readStack(view, stack)?.stop?.reason === 'rename';
  return isRenaming(after) && !isRenaming(before) ? appsOf(after, stack) : [];
}

/** A preview has no needs of its own, and follows its parent. */
function gainsOfOwner({ before, after }: Change, stack: string): Gain[] {
  if (ownerOf(before, 'stack', stack) === ownerOf(after, 'stack', stack) || previewParentOf(after, stack)) return [];
  return contentsOf(after, stack);
}

/** Lists everything that a stack runs, serves and stores. */
export const contentsOf = (view: CatalogView, stack: string): Gain[] => [
  ...appsOf(view, stack),
  ...routesOf(view, stack),
  ...valuesOf(view, volumeRecords.prefix(stack)).map(
    (volume): Gain => ({ is: 'volume', stack, volume, isExisting: true }),
  ),
];

const appsOf = (view: CatalogView, stack: string): Gain[] =>
  valuesOf(view, appRecords.prefix(stack)).flatMap(({ name }) => restartOf(view, stack, name));

function restartOf(view: CatalogView, stack: string, name: string): Gain[] {
  const app = readApp(view, stack, name);
  if (app === undefined) return [];
  return [...targetsOf(view, app), ...runsOf(view, app).filter(isActive)]
    .flatMap((target) => startOf(view, { stack, app: name }, target))
    .map((gain) => ({ ...gain, isExisting: true }));
}

const routesOf = (view: CatalogView, stack: string): Gain[] =>
  liveRoutes(view, stack).map((route) => ({ is: 'route', stack, route, isExisting: true }));
