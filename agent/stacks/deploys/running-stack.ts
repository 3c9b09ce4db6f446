import { ShoalError } from '../../../protocol/errors.ts';
import { extrasOf, mapExtras } from '../../../protocol/extra-containers.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { StackApp } from '../../../protocol/schemas/stacks/stack-document.ts';
import type { RouteRecord } from '../../../protocol/schemas/traffic/route.ts';
import type { ExtraSpec, VersionSpec } from '../../../protocol/schemas/workloads/version.ts';
import { readChunks } from '../../workloads/apps/core/file-chunks.ts';
import { declaredDocumentOf, type PinnedApp } from './core/change-set.ts';
import { findOverrides } from './core/overrides/find-overrides.ts';
import { mergeApp } from './core/overrides/merge-app.ts';
import { restorationOf } from './core/route-changes.ts';
import type { StacksDeps } from './deps.ts';
import { reviewInputOf } from './overrides.ts';
import { sourceOf } from './source/stored-source.ts';
import { readChanges } from './stored-changes.ts';
import { existingStack, withImagesOf } from './stored-revisions.ts';

/** Reads a file of an app from any catalog, in base64. @throws ShoalError not-ready */
export function readAppFile(
  { records }: Pick<StacksDeps, 'records'>,
  stack: string,
  app: string,
  sha256: string,
): string {
  const chunks = readChunks({ stack, app, sha256 }, (key) => records.get(key));
  if (chunks === undefined) throw new ShoalError('not-ready', msg('catalog.not-synced'));
  return Buffer.concat(chunks.map(({ value }) => Buffer.from(value.contentBase64, 'base64'))).toString('base64');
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
 * Reads a stack's latest revision, and what has changed since. `deps.records` may be another catalog than the current one.
 *
 * @throws ShoalError not-found, not-ready
 */
export function readRunningStack(deps: StacksDeps, stack: string) {
  const revision = existingStack(deps, stack).revisions.at(-1);
  if (revision === undefined) throw new ShoalError('not-found', msg('stacks.no-revision', { stack }));
  const changes = readChanges(deps, stack, revision.operationId);
  const document = declaredDocumentOf(changes);
  const input = {
    ...reviewInputOf(deps, stack),
    readFile: (app: string, sha256: string) => readAppFile(deps, stack, app, sha256),
  };
  const drifts = findOverrides(deps.records, input);
  const storedOf = ({ name }: StackApp) => document.apps.find((each) => each.name === name);
  return {
    revision: revision.number,
    source: sourceOf(changes),
    acceptedNeeds: changes.acceptedNeeds ?? [],
    /** As the source had it, without overrides. */
    document,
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
      const routes = live
        ?.filter((record) => !isOfPort(record))
        .map((record) => {
          const { kind: _kind, stack: _stack, app: _app, ...route } = restorationOf(record);
          return route;
        });
      return { ...merged, ...(routes && { routes }) };
    },
  };
}

export type RunningStack = ReturnType<typeof readRunningStack>;
