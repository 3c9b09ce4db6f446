import { upstreamOf } from '../../../../protocol/images/image-reference.ts';
import { limits } from '../../../../protocol/limits.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import type { RepositoryRecord } from '../../../../protocol/schemas/images/image.ts';
import {
  type CatalogView,
  type DecideContext,
  refuse,
  timestamp,
  type Verdict,
} from '../../../foundation/catalog/core/verdict.ts';
import { manifestRecords, replicationRecords, repositoryRecords, tagRecords } from '../records.ts';
import { versionsUsing } from './image-use.ts';
import { refuseImmutable } from './immutable-tags.ts';
import { manifestsOf, tagsOf } from './repository-contents.ts';

/** The maximum total length of the keys that one command deletes. The command's idempotency record lists them all. */
const DELETED_CHARS_MAX = 192 * 1_024;

/** Updates the settings of a repository. Omitted fields are unchanged, and a null `retention` removes the retention rules. */
export function putRepository(
  command: CommandOf<'repository.put'>,
  view: CatalogView,
  context: DecideContext,
): Verdict {
  const key = repositoryRecords.key(command.repository);
  const before = view.get(key);
  if (before === undefined && view.listReadable(repositoryRecords.prefix()).length >= limits.repositories) {
    return refuse('conflict', msg('images.too-many-repositories', { max: limits.repositories }));
  }
  const immutableTags = command.immutableTags ?? before?.immutableTags ?? [];
  if (immutableTags.length > 0 && upstreamOf(command.repository) !== undefined) {
    const detail = msg('images.upstream-immutable', { repository: command.repository });
    return refuse('invalid-request', detail, [{ pointer: '/immutableTags', detail }]);
  }
  const keptSince = before?.immutableTags?.join() === immutableTags.join() ? before.immutableSince : undefined;
  const retention = command.retention === undefined ? before?.retention : command.retention;
  const description = command.description ?? before?.description;
  const repository: RepositoryRecord = {
    name: command.repository,
    ...(description === undefined ? {} : { description }),
    ...((command.isBase ?? before?.isBase) && { isBase: true }),
    ...(retention === undefined || retention === null ? {} : { retention }),
    ...(immutableTags.length > 0 && { immutableTags, immutableSince: keptSince ?? timestamp(context) }),
    updatedAt: timestamp(context),
  };
  return { ok: true, writes: [{ key, value: repository }], body: repository, primaryKey: key };
}

/** Deletes a repository with all its tags and manifests. Refuses if an app version uses one of them, unless `force` is set. */
export function deleteRepository(command: CommandOf<'repository.delete'>, view: CatalogView): Verdict {
  const { repository: name } = command;
  const key = repositoryRecords.key(name);
  const record = view.get(key);
  const manifests = manifestsOf(view, name);
  const tags = tagsOf(view, name);
  const refusal = refuseImmutable(view, name, tags);
  if (refusal !== undefined) return refusal;
  const found = [
    ...(record === undefined ? [] : [key]),
    ...(view.get(replicationRecords.key(name)) === undefined ? [] : [replicationRecords.key(name)]),
    ...tags.map(({ tag }) => tagRecords.key(name, tag)),
    ...manifests.map(({ digest }) => manifestRecords.key(name, digest)),
  ];
  if (found.length === 0) {
    return refuse('not-found', msg('images.repository-not-found', { repository: name }), [
      { pointer: '/repository', detail: msg('images.field-repository-not-found') },
    ]);
  }
  if (found.reduce((chars, deleted) => chars + deleted.length, 0) > DELETED_CHARS_MAX) {
    return refuse('too-large', msg('images.repository-too-large', { repository: name, count: found.length }));
  }
  const users = command.force === true ? undefined : versionsUsing(view, name);
  const [dependent] = manifests.flatMap(({ digest }) => users?.get(digest) ?? []);
  if (dependent !== undefined)
    return refuse('conflict', msg('images.repository-in-use', { repository: name, dependent }));
  const writes = found.map((each) => ({ key: each, value: undefined, ...(command.force && { isFinal: true }) }));
  return { ok: true, writes, body: { name }, primaryKey: key };
}
