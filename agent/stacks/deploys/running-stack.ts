import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { StackApp } from '../../../protocol/schemas/stacks/stack-document.ts';
import type { RouteRecord } from '../../../protocol/schemas/traffic/route.ts';
import type { App } from '../../../protocol/schemas/workloads/app.ts';
import type { ExtraSpec, VersionSpec } from '../../../protocol/schemas/workloads/version.ts';
import { extrasOf, mapExtras } from '../../../protocol/workloads/extra-containers.ts';
import type { CatalogView } from '../../foundation/catalog/core/verdict.ts';
import { readDatabase } from '../../storage/volumes/core/database-owners.ts';
import { liveRoutes } from '../../traffic/ingress/core/live-routes.ts';
import { readChunks } from '../../workloads/apps/core/file-chunks.ts';
import { appRecords } from '../../workloads/apps/records.ts';
import type { PinnedDocument } from './core/change-set.ts';
import { declaredDocumentOf, type PinnedApp } from './core/change-set.ts';
import { withoutAdopted } from './core/database-parts.ts';
import { currentDeployOf } from './core/history.ts';
import { inventoryOf } from './core/inventory.ts';
import { findOverrides } from './core/overrides/find-overrides.ts';
import { mergeApp } from './core/overrides/merge-app.ts';
import { isRouteKey } from './core/overrides/route-fields.ts';
import type { Recreation } from './core/plan-apps.ts';
import { asPinnedApp, recreation } from './core/plan-apps.ts';
import { restorationOf } from './core/route-changes.ts';
import type { StacksDeps } from './deps.ts';
import { reviewInputOf } from './overrides.ts';
import { sourceOf } from './source/stored-source.ts';
import { readChanges } from './stored-changes.ts';
import { existingStack, withImagesOf } from './stored-deploys.ts';

/** Reads a file of an app from any catalog, in base64. @throws ShoalError not-ready */
function readAppFile({ records }: Pick<StacksDeps, 'records'>, stack: string, app: string, sha256: string): string {
  const chunks = readChunks({ stack, app, sha256 }, (key) => records.get(key));
  if (chunks === undefined) throw new ShoalError('not-ready', msg('catalog.not-synced'));
  return Buffer.concat(chunks.map(({ value }) => Buffer.from(value.contentBase64, 'base64'))).toString('base64');
}

/** Returns the commands that deploy an app as any catalog has it. */
export const recreationIn = (records: CatalogView, stack: string, name: string): Recreation[] =>
  recreation(records, stack, name, (app, sha256) => readAppFile({ records }, stack, app, sha256));

/** Lists the apps of a stack, without its databases and the temporary servers of their imports and upgrades. */
export const ordinaryAppsOf = (records: CatalogView, stack: string): App[] =>
  records
    .list(appRecords.prefix(stack))
    .flatMap(({ value }) => (readDatabase(records, stack, value.name.replace(/-(old|new)-\w{8}$/, '')) ? [] : value));

/** Describes the apps of a stack that has no source as a document. */
function documentOfApps(records: CatalogView, stack: string): PinnedDocument {
  const apps = ordinaryAppsOf(records, stack).flatMap(({ name }) => recreationIn(records, stack, name).slice(0, 1));
  const routesOf = (app: string) => liveRoutes(records, stack, app).map((route) => asStackRoute(route));
  return { apps: apps.map((deploy) => ({ ...asPinnedApp(deploy), routes: routesOf(deploy.app) })) };
}

function asStackRoute(record: RouteRecord) {
  const { kind: _kind, stack: _stack, app: _app, ...route } = restorationOf(record);
  return route;
}

/** Gives an app the mounts that a plan has chosen for it. Which volume holds a nested path depends on the stack's history. */
function withMountsOf({ localMounts: _, ...app }: StackApp, planned: StackApp): StackApp {
  const copy = <T extends VersionSpec | ExtraSpec>(container: T, model: VersionSpec | ExtraSpec | undefined): T => ({
    ...container,
    ...(model?.volumes && { volumes: model.volumes }),
    ...(container.files && {
      files: container.files.filter(({ path }) => model?.files?.some((each) => each.path === path)),
    }),
  });
  const extras = extrasOf<ExtraSpec>(planned.spec);
  const spec = {
    ...copy(app.spec, planned.spec),
    ...mapExtras(app.spec, (extra) =>
      copy(
        extra,
        extras.find(({ name }) => name === extra.name),
      ),
    ),
  };
  return { ...app, spec };
}

/**
 * Reads the deploy that a stack runs, and what has changed since. `deps.records` may be another catalog than the current one.
 *
 * @param isEmpty reads it as if it had no source and no apps
 * @throws ShoalError not-found, not-ready
 */
export function readRunningStack(deps: StacksDeps, stack: string, isEmpty = false) {
  const { records } = deps;
  const deploy = isEmpty ? undefined : currentDeployOf(records, stack);
  const hasOwnApps = inventoryOf(records, stack).apps.length === 0 && records.list(appRecords.prefix(stack)).length > 0;
  if (!hasOwnApps && !isEmpty) existingStack(deps, stack);
  if (deploy === undefined && !hasOwnApps && !isEmpty)
    throw new ShoalError('not-found', msg('stacks.no-good-deploy', { stack }));
  const changes = deploy && readChanges(deps, stack, deploy.operationId);
  let document: PinnedDocument = { apps: [] };
  if (changes) document = withoutAdopted(records, stack, declaredDocumentOf(changes)).document;
  else if (!isEmpty) document = documentOfApps(records, stack);
  const input = {
    ...reviewInputOf(deps, stack),
    readFile: (app: string, sha256: string) => readAppFile(deps, stack, app, sha256),
  };
  const drifts = findOverrides(deps.records, input);
  const storedOf = ({ name }: StackApp) => document.apps.find((each) => each.name === name);
  return {
    deploy: deploy?.number,
    source: sourceOf(changes),
    acceptedNeeds: changes?.acceptedNeeds ?? [],
    /** As the source had it, without overrides. */
    document,
    /** By app: what a deploy that is running or has failed has changed in its routes. These are no overrides. */
    routeLeftovers: new Map(
      [...drifts].map(([name, { baseline, leftovers }]) => [
        name,
        [...baseline.implied, ...leftovers].filter(({ path }) => isRouteKey(path[0])),
      ]),
    ),
    /** Returns an app that was loaded again, with the mounts that it runs with. */
    withMounts: (app: StackApp) => withMountsOf(app, storedOf(app) ?? app),
    /** Returns an app with the images that it runs. */
    withImages: (app: StackApp): PinnedApp =>
      withImagesOf({ ...app, images: storedOf(app)?.images ?? {} }, drifts.get(app.name)?.live?.version),
    /** Returns an app with its overrides, and with its routes as they are now. */
    withOverrides(app: StackApp): StackApp {
      const drift = drifts.get(app.name);
      const { images: _, ...merged } = mergeApp(deps.records, input, { ...app, images: {} }, drift);
      const live = drift?.live?.routes;
      // The route of a published port 80 would be a second way in, without the policies of the named one.
      const isOfPort = ({ default: isDefault, host }: RouteRecord) =>
        isDefault && !host && live?.some((each) => each.host);
      const routes = live?.filter((record) => !isOfPort(record)).map(asStackRoute);
      return { ...merged, ...(routes && { routes }) };
    },
  };
}

export type RunningStack = ReturnType<typeof readRunningStack>;
