import { ShoalError } from '../../../protocol/errors.ts';
import { extrasOf, mapExtras } from '../../../protocol/extra-containers.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { Version } from '../../../protocol/schemas/workloads/version.ts';
import { withoutUndefined } from '../../../protocol/setting-reader.ts';
import { deployStateOf, noDeploysOf } from '../../workloads/apps/core/stacks.ts';
import { declaredDocumentOf, type PinnedApp } from './core/change-set.ts';
import type { StackRun } from './core/operation-types.ts';
import { extraImagesOf } from './core/overrides/merge-app.ts';
import type { StacksDeps } from './deps.ts';
import { gitStackRecords } from './git-records.ts';
import { deployedVersion } from './resolve-document.ts';
import { readableSource, reportRestored, sourceAfterRollback } from './source/stored-source.ts';
import { readChanges } from './stored-changes.ts';

/** @throws ShoalError not-found */
export function existingStack({ records }: StacksDeps, stack: string) {
  const record = deployStateOf(records, stack);
  if (record === undefined || record.isRemoved) throw new ShoalError('not-found', noDeploysOf(records, stack));
  return record;
}

/** Reads what a rollback deploys. The overrides of that time are left out, because today's apply. @throws ShoalError not-found */
export function revisionToRestore(deps: StacksDeps, stack: string, to: number | undefined) {
  const { revisions, isIncomplete } = existingStack(deps, stack);
  const revision =
    to === undefined ? revisions.at(isIncomplete ? -1 : -2) : revisions.find(({ number }) => number === to);
  if (revision === undefined) throw new ShoalError('not-found', msg('stacks.no-revision', { stack }));
  const changes = readChanges(deps, stack, revision.operationId);
  const document = declaredDocumentOf(changes);
  // That revision has run before, so it needs no canary.
  const apps = document.apps.map(({ canary: _canary, traffic: _traffic, ...app }) => app);
  const current = readableSource(deps, stack);
  const source = sourceAfterRollback(changes.source, current);
  return {
    document: { ...document, apps },
    source,
    facts: { revision: revision.number },
    notices: reportRestored(source, current),
  };
}

/** Gives an app the images of a version. */
export function withImagesOf(app: PinnedApp, running: Version | undefined): PinnedApp {
  if (running === undefined) return app;
  const { spec, imageInFile = spec.image } = app;
  const {
    resolvedImage,
    platforms,
    spec: { image },
  } = running;
  const twinOf = (name: string) => extrasOf(running.spec).find((extra) => extra.name === name);
  return {
    ...app,
    ...(image !== imageInFile && { imageInFile }),
    spec: { ...spec, image, ...mapExtras(spec, (extra) => ({ ...extra, image: (twinOf(extra.name) ?? extra).image })) },
    images: {
      ...withoutUndefined({ resolvedImage, platforms }),
      ...extraImagesOf(spec, (name) => (twinOf(name) ? running : app.images)),
    },
  };
}

/** Reads what a reset of overrides deploys: the latest revision, with the images that run. @throws ShoalError not-found, conflict */
export function revisionToReset(deps: StacksDeps, stack: string) {
  const { revisions, isIncomplete } = existingStack(deps, stack);
  if (isIncomplete) throw new ShoalError('conflict', msg('overrides.incomplete', { stack }));
  const { document, ...rest } = revisionToRestore(deps, stack, revisions.at(-1)?.number);
  const apps = document.apps.map((each) => withImagesOf(each, deployedVersion(deps, stack, each.name)));
  return { ...rest, source: readableSource(deps, stack), document: { ...document, apps } };
}

/** Reads what the retry of a stack's latest operation deploys. @throws ShoalError conflict */
export function attemptToRetry(deps: StacksDeps, { id, kind, stack, input }: StackRun) {
  const { operationId, isRemoved } = deployStateOf(deps.records, stack) ?? {};
  const changes = operationId === id && !isRemoved && !input.copiesData ? readChanges(deps, stack, id) : undefined;
  const isRollback = kind === 'stack-rollback';
  // The directories that a failed deploy had uploaded are deleted, and a repository is deployed by its pushes.
  const needsFiles =
    changes?.document.volumes?.some(({ seed }) => seed?.snapshot) || deps.records.get(gitStackRecords.key(stack));
  if (changes?.source === undefined || (needsFiles && !isRollback))
    throw new ShoalError('conflict', msg('stacks.cannot-retry', { stack }));
  return {
    document: declaredDocumentOf(changes),
    source: changes.source,
    notices: [],
    options: { ...changes.options, isRollback },
  };
}
