import { ShoalError } from '../../../protocol/errors.ts';
import { extrasOf, mapExtras } from '../../../protocol/extra-containers.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { Version } from '../../../protocol/schemas/workloads/version.ts';
import { withoutUndefined } from '../../../protocol/setting-reader.ts';
import { declaredDocumentOf, type PinnedService } from './core/change-set.ts';
import { extraImagesOf } from './core/overrides/merge-service.ts';
import type { StacksDeps } from './deps.ts';
import { stackRecords } from './records.ts';
import { deployedVersion } from './resolve-document.ts';
import { readableSource, reportRestored, sourceAfterRollback } from './source/stored-source.ts';
import { readChanges } from './stored-changes.ts';

/** @throws ShoalError not-found */
export function existingStack({ records }: StacksDeps, stack: string) {
  const record = records.get(stackRecords.key(stack));
  if (record === undefined || record.isRemoved) throw new ShoalError('not-found', msg('stacks.not-found', { stack }));
  return record;
}

/** Reads what a rollback deploys. The overrides of that time are left out, because today's apply. @throws ShoalError not-found */
export function revisionToRestore(deps: StacksDeps, group: string, to: number | undefined) {
  const { revisions, isIncomplete } = existingStack(deps, group);
  const revision =
    to === undefined ? revisions.at(isIncomplete ? -1 : -2) : revisions.find(({ number }) => number === to);
  if (revision === undefined) throw new ShoalError('not-found', msg('stacks.no-revision', { stack: group }));
  const changes = readChanges(deps, group, revision.operationId);
  const document = declaredDocumentOf(changes);
  // That revision has run before, so it needs no canary.
  const services = document.services.map(({ canary: _canary, traffic: _traffic, ...service }) => service);
  const current = readableSource(deps, group);
  const source = sourceAfterRollback(changes.source, current);
  return {
    document: { ...document, services },
    source,
    facts: { revision: revision.number },
    notices: reportRestored(source, current),
  };
}

/** Gives a service the images of a version. */
export function withImagesOf(service: PinnedService, running: Version | undefined): PinnedService {
  if (running === undefined) return service;
  const { spec, imageInFile = spec.image } = service;
  const {
    resolvedImage,
    platforms,
    spec: { image },
  } = running;
  const twinOf = (name: string) => extrasOf(running.spec).find((extra) => extra.name === name);
  return {
    ...service,
    ...(image !== imageInFile && { imageInFile }),
    spec: { ...spec, image, ...mapExtras(spec, (extra) => ({ ...extra, image: (twinOf(extra.name) ?? extra).image })) },
    images: {
      ...withoutUndefined({ resolvedImage, platforms }),
      ...extraImagesOf(spec, (name) => (twinOf(name) ? running : service.images)),
    },
  };
}

/** Reads what a reset of overrides deploys: the latest revision, with the images that run. @throws ShoalError not-found, conflict */
export function revisionToReset(deps: StacksDeps, group: string) {
  const { revisions, isIncomplete } = existingStack(deps, group);
  if (isIncomplete) throw new ShoalError('conflict', msg('overrides.incomplete', { stack: group }));
  const { document, ...rest } = revisionToRestore(deps, group, revisions.at(-1)?.number);
  const services = document.services.map((each) => withImagesOf(each, deployedVersion(deps, group, each.name)));
  return { ...rest, source: readableSource(deps, group), document: { ...document, services } };
}
