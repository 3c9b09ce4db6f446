// Some records belong to an app, but are stored apart from it, such as its routes. A later change on the other side of a partition undoes
// the deletion of the app, which then needs them again. So they are deleted only when every member has seen that deletion.

import type { Catalog } from '../../foundation/catalog/catalog.ts';
import type { RecordKind } from '../../foundation/catalog/core/record-kind.ts';
import type { CatalogServices } from '../../foundation/catalog/index.ts';
import type { Steward } from '../../foundation/catalog/steward.ts';
import { watchRecords } from '../../foundation/catalog/watch-records.ts';
import type { Clock } from '../../foundation/lib/clock.ts';
import type { Controllers } from '../../foundation/lib/controllers/controller.ts';
import { hlcMs } from '../../foundation/mesh/core/records/hlc.ts';
import { appRecords } from './records.ts';

/** The record of a recreated app can arrive before the app does. Until then, it looks like one of the deleted app. */
const ORPHAN_GRACE_MS = 10_000;

export interface OrphanDeps extends Pick<CatalogServices, 'hasSeenAllWrites'> {
  readonly catalog: Catalog;
  readonly steward: Pick<Steward, 'change'>;
  readonly controllers: Controllers;
  readonly clock: Clock;
}

interface OrphanKind<Id extends readonly unknown[]> {
  /** The name of the controller. */
  readonly name: string;
  readonly records: RecordKind<{ readonly stack?: string; readonly app?: string; readonly appUid?: string }, Id>;
  /** Takes the catalog key of an app. */
  readonly keysOfApp: (key: string) => readonly string[];
  readonly stewardKey: (key: string) => string;
  /** Whether another app has got the record's address. It is then deleted without waiting, or a returning app would take that back. */
  readonly isTaken?: (key: string) => boolean;
}

/** Defines the controller that deletes the records of one kind whose app has been deleted. */
export function deleteOrphans<Id extends readonly unknown[]>(
  { controllers, catalog, steward, clock, hasSeenAllWrites }: OrphanDeps,
  { name, records, keysOfApp, stewardKey, isTaken }: OrphanKind<Id>,
): void {
  const deadlinesMs = new Map<string, number>();
  const isOrphan = (key: string): boolean => {
    const owner = records.owns(key) ? catalog.get(key)?.value : undefined;
    if (owner?.stack === undefined || owner.app === undefined) return false;
    const appKey = appRecords.key(owner.stack, owner.app);
    const record = catalog.record(key);
    // An app that is merely unknown may not have arrived yet.
    const isDeleted =
      record !== undefined && catalog.isDeleted(appKey, { hostId: record.author, atMs: hlcMs(record.hlc) });
    return isDeleted || (catalog.get(appKey)?.value.uid ?? owner.appUid) !== owner.appUid;
  };
  const isAppRecreated = (key: string): boolean => {
    const { stack = '', app = '' } = (records.owns(key) && catalog.get(key)?.value) || {};
    return catalog.get(appRecords.key(stack, app)) !== undefined;
  };
  controllers.define({
    name,
    watches: [watchRecords(catalog, [records], (key) => [key]), watchRecords(catalog, [appRecords], keysOfApp)],
    keys: () => catalog.keys(records.prefix()),
    stewardKey,
    requires: ['synced'],
    // Users' commands wait in the same queue of the steward.
    concurrency: 1,
    async reconcile(key, signal) {
      if (!isOrphan(key)) return void deadlinesMs.delete(key);
      const deadlineMs = deadlinesMs.get(key) ?? clock.monotonicMs() + ORPHAN_GRACE_MS;
      deadlinesMs.set(key, deadlineMs);
      if (clock.monotonicMs() < deadlineMs) return { requeueAfterMs: deadlineMs - clock.monotonicMs() };
      // An app that was created again has chosen its versions later, so the old one does not come back.
      const isFinal = isAppRecreated(key) || isTaken?.(key) || (await hasSeenAllWrites(signal));
      if (!isFinal) return { requeueAfterMs: ORPHAN_GRACE_MS };
      await steward.change(stewardKey(key), () => (isOrphan(key) ? [{ key, value: undefined }] : []));
      return {};
    },
    forget: (key) => deadlinesMs.delete(key),
  });
}
