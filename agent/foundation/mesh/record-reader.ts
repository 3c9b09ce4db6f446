import { ShoalError } from '../../../protocol/errors.ts';
import type { Log } from '../lib/log.ts';
import { decodeRecord } from './core/records/codec.ts';
import type { ReadRecord } from './core/records/record-table.ts';
import type { Store } from './store.ts';

/** Creates the function that reads offloaded records, which are stored under `prefix`. */
export function createRecordReader(store: Store, prefix: string, log: Log): ReadRecord {
  return (key, hlc) => {
    try {
      const bytes = store.getSync(prefix + key) ?? new Uint8Array();
      const decoded = decodeRecord(bytes);
      return decoded.ok && decoded.record.hlc === hlc ? decoded.record : undefined;
    } catch (error) {
      if (!(error instanceof ShoalError)) throw error;
      log.debug({ key, error }, 'could not read a record from the disk');
      return undefined;
    }
  };
}
