import type { VolumeCopy } from '../../../protocol/schemas/storage/volume.ts';
import { watchRecords } from '../../foundation/catalog/watch-records.ts';
import { watch } from '../../foundation/lib/controllers/controller.ts';
import { elapsedMs } from '../../foundation/lib/elapsed.ts';
import type { VolumesContext } from './context.ts';
import { copyKey } from './core/copies.ts';
import { changeCopies } from './core/copy-writes.ts';
import { isObsolete } from './core/last-copies.ts';
import { copyRecords, stewardKeyOf } from './records.ts';

/**
 * Defines the controller that deletes the records of obsolete copies on removed hosts, such as those that a drain has replaced. Otherwise
 * only a copy's own host does that. Its keys are those of the records.
 */
export function forgetRemovedCopies(context: VolumesContext): void {
  const { controllers, catalog, records, steward, view, clock, hostChanges, stateOf } = context;
  const isRemoved = (copy: VolumeCopy | undefined) => copy !== undefined && view.isEvicted(copy.hostId);
  const read = (key: string) => (copyRecords.owns(key) ? records.get(key) : undefined);
  const stewardKey = (key: string) => stewardKeyOf(key.split('/')[1] ?? '');
  const expiry = { stateOf, isDiskShort: false, elapsedMs: (start: string | number) => elapsedMs(clock, start) };
  controllers.define({
    name: 'removed-copies',
    watches: [
      watchRecords(catalog, [copyRecords], (key) => (isRemoved(read(key)) ? [key] : [])),
      watch(hostChanges.members, (evicted) => (evicted.length > 0 ? 'all' : [])),
    ],
    keys: () =>
      records.listReadable(copyRecords.prefix()).flatMap(({ value }) => (isRemoved(value) ? copyKey(value) : [])),
    stewardKey,
    requires: ['synced'],
    reconcile: (key) =>
      steward.change(stewardKey(key), () => {
        const copy = read(key);
        return copy && isObsolete(records, copy, expiry) ? changeCopies(records, { do: 'forget', copy }) : [];
      }),
  });
}
