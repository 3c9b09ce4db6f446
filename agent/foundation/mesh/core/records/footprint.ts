import { type RecordTable, sizeOf } from './record-table.ts';
import { type RetentionState, retentionOf } from './retention.ts';

/** The space that a live record takes. */
export interface Footprint {
  readonly key: string;
  readonly sizeBytes: number;
  readonly isOnDisk: boolean;
  /** The JSON text, unless the record's kind stays on disk. */
  readonly value: string | undefined;
}

/** A change of one key. A side is undefined if the key has no live record there. */
export interface FootprintChange {
  readonly key: string;
  readonly before?: Footprint | undefined;
  readonly after?: Footprint | undefined;
  /** Set if the change leaves a tombstone. */
  readonly deletedAtMs?: number | undefined;
}

type State = RetentionState & { readonly records: RecordTable };

/** Returns the change that writing a value would make, without reading the disk. An undefined value removes the record. */
export function footprintChange(state: State, key: string, value: string | undefined): FootprintChange {
  const isOnDisk = retentionOf(state, key)?.isOnDisk === true;
  const footprint = (sizeBytes: number, read: () => string | undefined) =>
    sizeBytes === 0 ? undefined : { key, sizeBytes, isOnDisk, value: isOnDisk ? undefined : read() };
  return {
    key,
    before: footprint(state.records.sizeOf(key), () => state.records.live(key)?.value),
    after: footprint(value === undefined ? 0 : sizeOf({ key, value }), () => value),
  };
}
