import { msg } from '../../../../protocol/messages/message.ts';
import type { RepositoryRecord, TagRecord } from '../../../../protocol/schemas/images/image.ts';
import { type CatalogView, type Refused, refuse } from '../../../foundation/catalog/core/verdict.ts';
import { repositoryRecords } from '../records.ts';
import { matchesGlob, subjectOf } from './retention.ts';

/** Whether a tag cannot be moved or deleted. Tags of attached artifacts always can, because cosign moves them for each signature. */
export const isImmutable = (settings: RepositoryRecord | undefined, tag: string): boolean =>
  (settings?.immutableTags ?? []).some((glob) => matchesGlob(tag, glob)) && subjectOf(tag) === undefined;

/** Refuses a deletion that affects these tags, if one of them is immutable. */
export function refuseImmutable(
  view: CatalogView,
  repository: string,
  tags: readonly Pick<TagRecord, 'tag'>[],
): Refused | undefined {
  const settings = view.get(repositoryRecords.key(repository));
  const found = tags.find(({ tag }) => isImmutable(settings, tag));
  return found && refuse('forbidden', msg('images.delete-immutable', { repository, tag: found.tag }));
}
