import { isRestore, type RestoreRecord } from '../../../../protocol/schemas/data/backups/restore-operation.ts';
import {
  isSequential,
  type OperationRecord,
  type SequentialRecord,
} from '../../../../protocol/schemas/foundation/operation.ts';
import type { VolumeRecord } from '../../../../protocol/schemas/storage/volume.ts';
import type { RouteRecord } from '../../../../protocol/schemas/traffic/route.ts';
import type { Version } from '../../../../protocol/schemas/workloads/version.ts';
import { isActive } from '../../../../protocol/workloads/run-state.ts';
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
import { runsOf } from '../../../workloads/apps/core/runs.ts';
import { previewParentOf, readStack } from '../../../workloads/apps/core/stacks.ts';
import { isInBin } from '../../../workloads/apps/core/stopped-stacks.ts';
import { readVersion } from '../../../workloads/apps/core/versions.ts';
import { appRecords, runRecords, stackRecords, versionRecords } from '../../../workloads/apps/records.ts';
import { appGrowthOf, isSameVersion, type Target, targetsOf } from './app-growth.ts';
import { valuesOf } from './stack-uses.ts';

/*
 * Finds what a batch of writes adds, starts, restarts or scales up. The team of each such *gain* must have the rights for it.
 * This file reads only records, so it covers every command.
 *
 * - An app gains each version of which it could start new containers. See `app-growth.ts`.
 * - An operation that stops an app and starts it again gains that app when it begins, because a later refusal would leave the app stopped.
 * - A stack that gets another team gains everything that it has. One that leaves the bin gains its apps and routes.
 * - Whatever reduces, stops or removes is no gain. Nor is what controllers do, such as replacing a lost replica.
 */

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

/** Lists the gains of some writes. A deletion has none. */
export const gainsOf = (change: Change, writes: readonly Write[]): Gain[] =>
  writes.flatMap(({ key, value }) => (value === undefined ? [] : gainsAt(change, key)));

/** Returns the gains of one written record. Each line is the rule for one kind, and gets the record after and before the write. */
function gainsAt(change: Change, key: string): Gain[] {
  const { before, after } = change;
  function ofKind<T>(
    records: { owns(key: string): boolean; key(...id: never): RecordKey<T> },
    rule: (now: T, was: T | undefined) => Gain[],
  ): Gain[] {
    const now = records.owns(key) ? after.get(key as RecordKey<T>) : undefined;
    return now === undefined ? [] : rule(now, before.get(key as RecordKey<T>));
  }
  return [
    ...ofKind(appRecords, (app) => gainsOfApp(change, app.stack, app.name)),
    ...ofKind(versionRecords, (version, was) => (was ? [] : [{ is: 'version', stack: version.stack, version }])),
    ...ofKind(runRecords, (run, was) => (isActive(run) && !was ? startOf(after, run, run) : [])),
    ...ofKind(routeRecords, (route, was) => [gainOfRoute(route, was)]),
    ...ofKind(volumeRecords, gainsOfVolume),
    ...ofKind(operationRecords, (operation, was) => gainsOfOperation(change, operation, was === undefined)),
    ...ofKind(stackRecords, (stack) => gainsOfStack(change, stack.name)),
    ...ofKind(ownerRecords, (owner) => (owner.kind === 'stack' ? gainsOfOwner(change, owner.name) : [])),
    ...ofKind(adoptedProjectRecords, ({ stack, sharedNetworks }, was) =>
      was ? [] : sharedNetworks.map(({ app }) => ({ is: 'adopted-app', stack, app })),
    ),
  ];
}

/** A version that grows, but that no deployment asks for, is one to which a failure or a cancellation would return. */
function gainsOfApp({ before, after }: Change, stack: string, name: string): Gain[] {
  const app = readApp(after, stack, name);
  if (app === undefined) return [];
  const grown = appGrowthOf({ view: before, app: readApp(before, stack, name) }, { view: after, app });
  return grown.flatMap((target) => {
    const isWanted = app.deployments.some((deployment) => isSameVersion(deployment, target));
    const gains = startOf(after, { stack, app: name }, target);
    return isWanted ? gains : gains.map((gain) => ({ ...gain, isExisting: true, isFallback: true }) as const);
  });
}

const gainOfRoute = (route: RouteRecord, was: RouteRecord | undefined): Gain => ({
  is: 'route',
  stack: route.stack,
  route,
  ...(was?.appUid === route.appUid && { replaces: was }),
});

/** Only the place of a volume's data needs rights: an NFS export or a plugin. */
function gainsOfVolume(volume: VolumeRecord, was: VolumeRecord | undefined): Gain[] {
  const placeOf = ({ nfs, plugin }: Partial<VolumeRecord> = {}) => canonicalJson([nfs ?? null, plugin ?? null]);
  return placeOf(volume) === placeOf(was) ? [] : [{ is: 'volume', stack: volume.stack, volume }];
}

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

/** The operation of an app can change what that app returns to, so every write of it counts. A sequential one counts only at its start. */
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
  return isRestore(operation) ? gainsOfRestore(after, operation) : [];
}

/**
 * A restore in place restarts the apps that keep their version, and takes the whole stack out of the bin. The apps that it replaces are
 * checked when it deploys them.
 */
function gainsOfRestore(after: CatalogView, { stack, input: { inPlace } }: RestoreRecord): Gain[] {
  if (inPlace === undefined) return [];
  const leavesBin = isInBin(after, stack);
  const started = [...inPlace.apps, ...(leavesBin ? valuesOf(after, appRecords.prefix(stack)) : [])];
  const kept = started.filter(
    (app) => !inPlace.replacedApps.some((each) => each.stack === app.stack && each.name === app.name),
  );
  const routes = leavesBin ? routesOf(after, stack) : [];
  return [...kept.flatMap((app) => restartOf(after, app.stack, app.name)), ...routes];
}

/** A stack starts its apps again when it leaves the bin, and at the end of a rename. */
function gainsOfStack({ before, after }: Change, stack: string): Gain[] {
  const leavesBin = isInBin(before, stack) && !isInBin(after, stack);
  if (leavesBin) return [...appsOf(after, stack), ...routesOf(after, stack)];
  const isRenaming = (view: CatalogView) => readStack(view, stack)?.stop?.reason === 'rename';
  const beginsRename = isRenaming(after) && !isRenaming(before);
  return beginsRename ? appsOf(after, stack) : [];
}

/** A stack with a new team gains its contents. A preview does not, because it has no needs of its own and follows its parent. */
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

/** Returns the gains of starting an app again as it is, with its active runs. */
function restartOf(view: CatalogView, stack: string, name: string): Gain[] {
  const app = readApp(view, stack, name);
  if (app === undefined) return [];
  return [...targetsOf(view, app), ...runsOf(view, app).filter(isActive)]
    .flatMap((target) => startOf(view, { stack, app: name }, target))
    .map((gain) => ({ ...gain, isExisting: true }));
}

const routesOf = (view: CatalogView, stack: string): Gain[] =>
  liveRoutes(view, stack).map((route) => ({ is: 'route', stack, route, isExisting: true }));
