import { noticeOf } from '../../../protocol/compose/notices.ts';
import { ShoalError } from '../../../protocol/errors.ts';
import { withoutUndefined } from '../../../protocol/foundation/setting-reader.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { OverrideSelector } from '../../../protocol/schemas/stacks/stack-review.ts';
import type { Version } from '../../../protocol/schemas/workloads/version.ts';
import { extrasOf, mapExtras } from '../../../protocol/workloads/extra-containers.ts';
import { deployStateOf, noDeploysOf } from '../../workloads/apps/core/stacks.ts';
import { declaredDocumentOf, type NewImages, type PinnedApp } from './core/change-set.ts';
import {
  currentDeployOf,
  lastGoodDeployOf,
  originOf,
  type RetainedDeploy,
  retainedDeploysOf,
  storedDeploysOf,
} from './core/history.ts';
import type { StackRun } from './core/operation-types.ts';
import { isSelected } from './core/overrides/find-overrides.ts';
import { extraImagesOf } from './core/overrides/merge-app.ts';
import type { StacksDeps } from './deps.ts';
import { gitStackRecords } from './git-records.ts';
import { deployedVersion, withDependencyLabels } from './resolve-document.ts';
import { keepPasswords } from './source/keep-passwords.ts';
import { readableSource, reportRestored, sourceAfterRollback } from './source/stored-source.ts';
import { readChanges } from './stored-changes.ts';

/** @throws ShoalError not-found */
export function existingStack({ records }: StacksDeps, stack: string) {
  const record = deployStateOf(records, stack);
  if (record === undefined || record.isRemoved) throw new ShoalError('not-found', noDeploysOf(records, stack));
  return record;
}

/** Finds a retained deploy. One that has changed nothing stands for the deploy before it. @throws ShoalError not-found */
export function retainedDeploy({ records }: StacksDeps, stack: string, number: number): RetainedDeploy {
  const retained = retainedDeploysOf(records, stack);
  const { state, apps, previous } = storedDeploysOf(records, stack).find((each) => each.number === number) ?? {};
  const numbers = state === 'succeeded' && apps?.length === 0 ? [number, previous] : [number];
  const deploy = retained.findLast((each) => numbers.includes(each.number));
  if (deploy === undefined) throw new ShoalError('not-found', msg('stacks.deploy-not-stored', { stack, number }));
  return deploy;
}

/** Reads a deploy that is repeated. The overrides of that time are left out, because today's apply. */
function readRepeated(deps: StacksDeps, stack: string, { operationId, number }: RetainedDeploy) {
  const changes = readChanges(deps, stack, operationId);
  const document = declaredDocumentOf(changes);
  // It has run before, so it needs no canary.
  const apps = document.apps.map(({ canary: _canary, traffic: _traffic, ...app }) => app);
  return { document: { ...document, apps }, source: changes.source, facts: { deploy: number } };
}

/** Reads what a rollback deploys. @throws ShoalError not-found, conflict */
export async function deployToRestore(deps: StacksDeps, stack: string, to: number | undefined) {
  existingStack(deps, stack);
  const history = storedDeploysOf(deps.records, stack);
  if (history.some(({ number, state }) => number === to && state === 'failed'))
    throw new ShoalError('conflict', msg('stacks.deploy-has-failed', { stack, number: to ?? 0 }));
  const target = to === undefined ? lastGoodDeployOf(deps.records, stack) : retainedDeploy(deps, stack, to);
  if (target === undefined) throw new ShoalError('not-found', msg('stacks.no-good-deploy', { stack }));
  const { document, source: old, facts } = readRepeated(deps, stack, target);
  const current = readableSource(deps, stack);
  const restored = await keepPasswords(deps, stack, { document, source: sourceAfterRollback(old, current) });
  const origin = originOf(history, target.number);
  const migrated = history.filter(({ number, hasRunReleaseCommand }) => hasRunReleaseCommand && number > origin);
  const numbers = migrated.map(({ number }) => `#${number}`);
  const notices = [
    ...noticeOf('warning', numbers, (names) => msg('stacks.release-command-stays', { names })),
    ...restored.notices,
    ...reportRestored(restored.source, current),
  ];
  return { ...restored, facts, notices };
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

/** Reads what a reset of overrides deploys: the current deploy. An app keeps its images unless its version is reset. @throws ShoalError not-found, conflict */
export function deployToReset(deps: StacksDeps, stack: string, reset: OverrideSelector) {
  const { isIncomplete } = existingStack(deps, stack);
  const current = currentDeployOf(deps.records, stack);
  if (isIncomplete || current === undefined) throw new ShoalError('conflict', msg('overrides.incomplete', { stack }));
  const { document, facts } = readRepeated(deps, stack, current);
  const isReset = (name: string) => isSelected(reset, name, { path: ['version'] });
  const apps = document.apps.map((each) =>
    isReset(each.name) ? each : withImagesOf(each, deployedVersion(deps, stack, each.name)),
  );
  return { facts, notices: [], source: readableSource(deps, stack), document: { ...document, apps } };
}

/**
 * Reads what an image update deploys: the current deploy, with the images that run except for the new ones. Saved settings wait for
 * the next deploy, because no trial has had them. @throws ShoalError not-found, conflict
 */
export function deployToUpdate(deps: StacksDeps, stack: string, images: NewImages) {
  const { isIncomplete } = existingStack(deps, stack);
  const current = currentDeployOf(deps.records, stack);
  if (isIncomplete || current === undefined) throw new ShoalError('conflict', msg('updates.incomplete', { stack }));
  const { document, facts } = readRepeated(deps, stack, current);
  const apps = document.apps.map((declared) => {
    const app = withImagesOf(declared, deployedVersion(deps, stack, declared.name));
    return { ...app, images: images.get(app.name) ?? app.images };
  });
  const source = readableSource(deps, stack);
  return { facts, notices: [], source, document: { ...document, apps: withDependencyLabels(deps, apps) } };
}

/** Reads what the retry of a stack's latest operation deploys. @throws ShoalError conflict */
export function attemptToRetry(deps: StacksDeps, { id, kind, stack, input }: StackRun) {
  const { operationId, isRemoved } = deployStateOf(deps.records, stack) ?? {};
  const changes = operationId === id && !isRemoved && !input.copiesData ? readChanges(deps, stack, id) : undefined;
  const isRollback = kind === 'stack-rollback';
  const { rollbackTo } = storedDeploysOf(deps.records, stack).find((each) => each.id === id) ?? {};
  // The directories that a failed deploy had uploaded are deleted, and a repository is deployed by its pushes.
  const needsFiles =
    changes?.document.volumes?.some(({ seed }) => seed?.id) || deps.records.get(gitStackRecords.key(stack));
  if (changes?.source === undefined || (needsFiles && !isRollback))
    throw new ShoalError('conflict', msg('stacks.cannot-retry', { stack }));
  return {
    document: declaredDocumentOf(changes),
    source: changes.source,
    notices: [],
    options: { ...changes.options, isRollback, ...(rollbackTo && ({ cause: 'rollback', rollbackTo } as const)) },
  };
}
