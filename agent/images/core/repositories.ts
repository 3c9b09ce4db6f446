import type { CommandOf } from '../../../protocol/schemas/commands.ts';
import type { RepositoryRecord } from '../../../protocol/schemas/image.ts';
import { type CatalogView, type DecideContext, refuse, timestamp, type Verdict } from '../../catalog/core/verdict.ts';
import { manifestRecords, repositoryRecords, tagRecords } from '../records.ts';
import { usersOf } from './image-use.ts';
import { manifestsOf, tagsOf } from './repository-contents.ts';

const REPOSITORIES_MAX = 10_000;
/** Keys of records that one command may delete: what is remembered of it names them all. Characters. */
const DELETED_CHARS_MAX = 192 * 1_024;

/** Says what people want of a repository; what is left out stays, null takes the retention rules away. */
export function putRepository(
  command: CommandOf<'repository.put'>,
  view: CatalogView,
  context: DecideContext,
): Verdict {
  const key = repositoryRecords.key(command.repository);
  const before = view.get(key);
  if (before === undefined && view.list(repositoryRecords.prefix()).length >= REPOSITORIES_MAX) {
    return refuse('conflict', `${REPOSITORIES_MAX} repositories have rules or a description, the most that may.`);
  }
  const retention = command.retention === undefined ? before?.retention : command.retention;
  const description = command.description ?? before?.description;
  const repository: RepositoryRecord = {
    name: command.repository,
    ...(description === undefined ? {} : { description }),
    ...(retention === undefined || retention === null ? {} : { retention }),
    updatedAt: timestamp(context),
  };
  return { ok: true, writes: [{ key, value: repository }], body: repository, primaryKey: key };
}

/** Deletes a repository with all its tags and manifests, unless an app version runs one of them; by force also then. */
export function deleteRepository(command: CommandOf<'repository.delete'>, view: CatalogView): Verdict {
  const { repository: name } = command;
  const key = repositoryRecords.key(name);
  const record = view.get(key);
  const manifests = manifestsOf(view, name);
  const found = [
    ...(record === undefined ? [] : [key]),
    ...tagsOf(view, name).map(({ tag }) => tagRecords.key(name, tag)),
    ...manifests.map(({ digest }) => manifestRecords.key(name, digest)),
  ];
  if (found.length === 0) {
    return refuse('not-found', `There is no repository "${name}".`, [
      { pointer: '/repository', detail: `no repository "${name}"` },
    ]);
  }
  if (found.reduce((chars, deleted) => chars + deleted.length, 0) > DELETED_CHARS_MAX) {
    const detail = `Repository "${name}" has ${found.length} tags and manifests, more than can go at once. Delete images first, or let a retention rule do it.`;
    return refuse('too-large', detail);
  }
  const users = command.force === true ? new Map() : usersOf(view, name);
  const used = manifests.find(({ digest }) => users.has(digest));
  if (used !== undefined) {
    const detail = `Repository "${name}" is needed by ${users.get(used.digest)}. Delete that first, or force it.`;
    return refuse('conflict', detail);
  }
  return { ok: true, writes: found.map((each) => ({ key: each, value: undefined })), body: { name }, primaryKey: key };
}
