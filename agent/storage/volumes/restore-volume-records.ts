import { watchRecords } from '../../foundation/catalog/watch-records.ts';
import type { VolumesContext } from './context.ts';
import { restoreRecordOfCopy } from './core/deletions.ts';
import { copyRecords, stewardKeyOf, volumeRecords } from './records.ts';

/** The records of one change arrive within this time. */
const SETTLE_MS = 5_000;

/**
 * Defines the controller that lists a volume again if a partition has left it with data, but without its record. It runs on the steward
 * of the stack's volumes, and its keys are `STACK/VOLUME`.
 */
export function restoreVolumeRecords({ controllers, catalog, records, steward }: VolumesContext): void {
  const volumeOf = (key: string) => key.split('/').slice(1, 3).join('/');
  const isUnlisted = (volume: string) => {
    const [stack = '', name = ''] = volume.split('/');
    return restoreRecordOfCopy(records, stack, name).length > 0;
  };
  controllers.define({
    name: 'volume-repairs',
    watches: [watchRecords(catalog, [copyRecords, volumeRecords], (key) => [volumeOf(key)].filter(isUnlisted))],
    keys: () => catalog.keys(copyRecords.prefix()).map(volumeOf).filter(isUnlisted),
    stewardKey: (key) => stewardKeyOf(key.split('/')[0] ?? ''),
    requires: ['synced'],
    debounceMs: SETTLE_MS,
    async reconcile(key) {
      const [stack = '', name = ''] = key.split('/');
      await steward.change(stewardKeyOf(stack), () => restoreRecordOfCopy(records, stack, name));
    },
  });
}
