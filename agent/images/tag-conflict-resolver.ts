import { msg } from '../../protocol/messages/message.ts';
import type { TagRecord } from '../../protocol/schemas/image.ts';
import { type Catalog, catalogViewOf } from '../catalog/catalog.ts';
import { historyOf } from '../catalog/core/record-kind.ts';
import type { Steward } from '../catalog/steward.ts';
import type { EventRecorder } from '../events/event-recorder.ts';
import type { HostsServices } from '../hosts/index.ts';
import type { Clock } from '../lib/clock.ts';
import type { Log } from '../lib/log.ts';
import { ReconcileLoop } from '../lib/reconcile-loop.ts';
import type { Identity } from '../mesh/identity.ts';
import { restoredTag } from './core/tags.ts';
import { repositoryRecords, tagRecords } from './records.ts';

export interface TagConflictResolverDeps extends Pick<HostsServices, 'view' | 'hostChanges'> {
  readonly identity: Identity;
  readonly catalog: Catalog;
  readonly steward: Pick<Steward, 'change'>;
  readonly events: Pick<EventRecorder, 'record'>;
  readonly clock: Clock;
  readonly log: Log;
}

/** Creates the controller that lets the first push of an immutable tag win after a partition. The catalog would keep the last. */
export function createTagConflictResolver(deps: TagConflictResolverDeps): ReconcileLoop {
  const { catalog, steward, events, view, identity, clock, log } = deps;
  const records = catalogViewOf(catalog);
  const losers = historyOf(tagRecords.prefix());
  const resolve = async (loser: TagRecord) => {
    const { repository, tag, digest } = loser;
    const [stewardKey, key] = [repositoryRecords.key(repository), tagRecords.key(repository, tag)];
    if (restoredTag(records, loser) === undefined || view.stewardOf(stewardKey) !== identity.hostId) return;
    const before = records.get(key)?.digest;
    await steward.change(stewardKey, () => {
      const value = restoredTag(records, loser);
      return value === undefined ? [] : [{ key, value }];
    });
    if (before !== digest && records.get(key)?.digest === digest)
      events.record({ kind: 'image.tag-restored', message: msg('images.tag-restored', { repository, tag, digest }) });
  };
  const loop = new ReconcileLoop({
    clock,
    log,
    what: 'resolving conflicts of immutable tags',
    soonMs: 100,
    everyMs: Number.POSITIVE_INFINITY,
    retryMs: 1_000,
    async round() {
      for (const { value } of records.list(losers)) await resolve(value);
    },
  });
  const wake = () => {
    if (catalog.keys(losers).length > 0) loop.wake();
  };
  catalog.onChange((keys) => {
    if (keys.some((key) => key.startsWith(losers) || tagRecords.owns(key) || repositoryRecords.owns(key))) wake();
  });
  deps.hostChanges.liveness.on(wake);
  return loop;
}
