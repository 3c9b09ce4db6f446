import { hash } from 'node:crypto';
import { ShoalError } from '../../../../protocol/errors.ts';
import { backupIdOf } from '../../../../protocol/ids.ts';
import { parseImageReference, parseResolvedImage, resolvedImage } from '../../../../protocol/images/image-reference.ts';
import { parseCachedName } from '../../../../protocol/images/upstream-cache.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { StackRecord } from '../../../../protocol/schemas/workloads/stack.ts';
import { extrasOf, pinnedImageOf } from '../../../../protocol/workloads/extra-containers.ts';
import { EMPTY_VIEW, overlay } from '../../../foundation/catalog/core/overlay.ts';
import { projectOfStack, stackIdOf } from '../../../foundation/catalog/core/stack-id.ts';
import type { CatalogView, Write } from '../../../foundation/catalog/core/verdict.ts';
import { actingIn, mayPull, mayUseLocalImage, repositoryFor } from '../../../images/registry/core/image-access.ts';
import { baselineOf } from '../../../stacks/deploys/core/overrides/baselines.ts';
import { readRoute } from '../../../stacks/deploys/core/plan-routes.ts';
import { splitContent } from '../../../stacks/deploys/core/stacks.ts';
import { stackNeeds } from '../../../stacks/deploys/extension-points.ts';
import { chunkRecords } from '../../../stacks/deploys/records.ts';
import { encodeChanges } from '../../../stacks/deploys/stored-changes.ts';
import { changeCopies } from '../../../storage/volumes/core/copy-writes.ts';
import { databaseWrite } from '../../../storage/volumes/core/database-owners.ts';
import { volumeRecords } from '../../../storage/volumes/records.ts';
import { routeRecords } from '../../../traffic/ingress/records.ts';
import { linkRecords } from '../../../traffic/network/records.ts';
import { readApp } from '../../../workloads/apps/core/apps.ts';
import { localContext } from '../../../workloads/apps/local-decisions.ts';
import { appRecords, fileRecords, stackRecords, versionRecords } from '../../../workloads/apps/records.ts';
import { secretRecords, secretVersionRecords } from '../../../workloads/secrets/records.ts';
import { damaged } from '../archive.ts';
import type { Upload } from './api.ts';
import { type ConfinedDefinition, confineDefinition } from './core/confine-definition.ts';
import type { PortableDefinition, PortableStack } from './core/portable-stack.ts';
import type { TransferDeps } from './deps.ts';

/**
 * Turns an uploaded definition into the records that a backup of this mesh would have. Only a restore reads them.
 *
 * @throws ShoalError forbidden if the uploader may not use one of its images, conflict if two of its parts have one name
 */
export function importDefinition(deps: TransferDeps, upload: Upload, from: PortableStack, given: PortableDefinition) {
  const { records, view, hostId, secretValues } = deps;
  const { stack, id, createdAt } = upload;
  const ulid = id.slice('op_'.length);
  const actor = actingIn(upload.actor, stack, records);
  const definition = confineDefinition(given, {
    from,
    to: { stack, project: projectOfStack(records, stack) },
    hostNames: view.hosts().map(({ hostId }) => view.nameOf(hostId)),
    repin(image) {
      const pinned = parseResolvedImage(image);
      if (pinned === undefined) throw damaged();
      const repository = repositoryFor(actor, parseCachedName(pinned.repository)?.source ?? pinned.repository, records);
      if (!mayPull(actor, repository, records)) throw imageDenied(image);
      return resolvedImage(repository, pinned.digest);
    },
  });
  for (const image of unpinnedImagesOf(definition))
    if (!mayUseLocalImage(actor, parseImageReference(image)?.name ?? 'sha256', records)) throw imageDenied(image);
  const writes: Write[] = [
    ...definition.apps.map((value) => ({ key: appRecords.key(stack, value.name), value })),
    ...definition.versions.map((value) => ({ key: versionRecords.key(stack, value.app, value.number), value })),
    ...definition.routes.map((value) => ({ key: routeRecords.key(stack, value.app, value.id), value })),
    ...definition.links.map((value) => ({ key: linkRecords.key(value), value })),
    ...definition.databases.map(databaseWrite),
    ...definition.volumes.map((value) => ({ key: volumeRecords.key(stack, value.name), value })),
    ...definition.filled.flatMap((volume) => {
      const copy = { stack, volume, id: ulid, hostId, hostName: view.nameOf(hostId), dockerName: 'uploaded' };
      return changeCopies(EMPTY_VIEW, { do: 'activate', copy });
    }),
    ...definition.files.map((value) => {
      const sha256 = value.chunk?.sha256 ?? hash('sha256', Buffer.from(value.contentBase64, 'base64'));
      return { key: fileRecords.key(stack, value.app, sha256, value.chunk?.index), value };
    }),
    ...definition.secrets.flatMap(({ name, valueBase64 = '' }) => {
      const encrypted = secretValues.encrypt(stack, name, Buffer.from(valueBase64, 'base64'));
      const value = { stack, name, id: ulid, number: 1, createdAt, createdBy: actor.id, encrypted };
      return [
        { key: secretRecords.key(stack, name), value: { stack, name, createdAt } },
        { key: secretVersionRecords.key(stack, name, value.id), value },
      ];
    }),
  ];
  checkUnique(writes.map(({ key }) => key));
  return [...writes, ...stackWrites(deps, upload, definition, overlay(EMPTY_VIEW, writes))];
}

/** @throws ShoalError conflict */
export function checkUnique(names: readonly string[]): void {
  const name = names.toSorted().find((each, index, sorted) => each === sorted[index + 1]);
  if (name !== undefined) throw new ShoalError('conflict', msg('backups.duplicate', { name }));
}

const imageDenied = (image: string) => new ShoalError('forbidden', msg('backups.image-denied', { image }));

/** Lists the images that would come from the Docker engine of a host. */
const unpinnedImagesOf = ({ versions, deploy }: ConfinedDefinition): string[] =>
  [...versions, ...(deploy?.document.apps ?? []).map(({ spec, images }) => ({ ...images, spec }))].flatMap((each) => [
    ...(each.resolvedImage ? [] : [each.spec.image]),
    ...extrasOf<{ name: string; image: string }>(each.spec).flatMap(({ name, image }) =>
      pinnedImageOf(each, name) ? [] : image,
    ),
  ]);

/** Returns the record of the stack, with one deploy of a foreign source. Its overrides follow from how the saved apps differ. */
function stackWrites(deps: TransferDeps, upload: Upload, { settings, deploy }: ConfinedDefinition, saved: CatalogView) {
  const { stack, id, createdAt, actor } = upload;
  const key = stackRecords.key(stack);
  const plain = { ...settings, id: stackIdOf(deps.records, stack), name: stack, createdAt };
  if (deploy === undefined) return [{ key, value: plain }];
  const { document, source, inventory } = deploy;
  const scope = { stack, context: localContext(deps, actor) };
  const content = encodeChanges(deps, stack, {
    document,
    source: { ...source, foreign: { type: 'upload', name: backupIdOf(id) } },
    // The restore of an upload asks its user to accept each of them.
    acceptedNeeds: deps.extensions.one(stackNeeds).ofDocument(deps.records, stack, document, actor),
    baselines: document.apps.map((app) => ({
      ...baselineOf(deps.records, scope, app, (put) => readRoute(saved, put) !== undefined),
      version: readApp(saved, stack, app.name)?.deployments[0]?.version ?? 0,
    })),
    setup: [],
    apps: [],
    rollsBack: false,
    undoFirst: [],
    undoLast: [],
    before: inventory,
    existingVolumes: [],
  });
  const value: StackRecord = {
    ...plain,
    deploys: { retained: [id], operationId: id, createdAt, inventory },
    history: [
      { number: 1, id, operationId: id, cause: 'restore', state: 'succeeded', createdAt, notices: [], builds: [] },
    ],
  };
  const chunks = splitContent(content).map((chunk, index) => ({
    key: chunkRecords.key(stack, id, index),
    value: chunk,
  }));
  return [{ key, value }, ...chunks];
}
