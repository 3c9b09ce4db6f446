import { msg } from '../../../protocol/messages/message.ts';
import { type Catalog, catalogViewOf } from '../../foundation/catalog/catalog.ts';
import { historyOf } from '../../foundation/catalog/core/record-kind.ts';
import type { Steward } from '../../foundation/catalog/steward.ts';
import { watchRecords } from '../../foundation/catalog/watch-records.ts';
import type { EventRecorder } from '../../foundation/events/event-recorder.ts';
import type { Controllers } from '../../foundation/lib/controllers/controller.ts';
import { repositoryIn } from './core/repository-contents.ts';
import { restoredTag } from './core/tags.ts';
import { repositoryRecords, tagRecords } from './records.ts';

interface TagConflictResolverDeps {
  readonly catalog: Catalog;
  readonly steward: Pick<Steward, 'change'>;
  readonly events: Pick<EventRecorder, 'writeOf'>;
  readonly controllers: Controllers;
}

/** Defines the controller that lets the first push of an immutable tag win after a partition. The catalog would keep the last. */
export function defineTagConflictResolver({ catalog, steward, events, controllers }: TagConflictResolverDeps): void {
  const records = catalogViewOf(catalog);
  const losersIn = (...repository: string[]) =>
    records.list(historyOf(tagRecords.prefix(...repository))).map(({ value }) => value);
  const ifConflicting = (repository: string) => (losersIn(repository).length > 0 ? [repository] : []);
  controllers.define({
    name: 'tag-conflicts',
    watches: [
      watchRecords(catalog, [tagRecords], (key) => ifConflicting(repositoryIn(key))),
      watchRecords(catalog, [repositoryRecords], (key) => ifConflicting(key.slice(repositoryRecords.prefix().length))),
    ],
    keys: () => losersIn().map(({ repository }) => repository),
    stewardKey: repositoryRecords.key,
    requires: ['synced'],
    debounceMs: 100,
    async reconcile(repository) {
      for (const loser of losersIn(repository)) {
        if (loser.repository !== repository || restoredTag(records, loser) === undefined) continue;
        const { tag, digest } = loser;
        const key = tagRecords.key(repository, tag);
        await steward.change(repositoryRecords.key(repository), () => {
          const value = restoredTag(records, loser);
          if (value === undefined) return [];
          if (records.get(key)?.digest === digest) return [{ key, value }];
          const message = msg('images.tag-restored', { repository, tag, digest });
          return [{ key, value }, events.writeOf({ kind: 'image.tag-restored', message })];
        });
      }
    },
  });
}
