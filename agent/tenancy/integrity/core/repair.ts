import type { Message } from '../../../../protocol/messages/message.ts';
import { deletedKey } from '../../../foundation/catalog/core/deleted-records.ts';
import type { RecordKey } from '../../../foundation/catalog/core/record-kind.ts';
import type { CatalogView, Write } from '../../../foundation/catalog/core/verdict.ts';
import type { CatalogRecord } from '../../../foundation/mesh/core/records/record.ts';

/** A view of the catalog that also shows tombstones. */
export interface RepairView extends CatalogView {
  record(key: string): CatalogRecord | undefined;
}

/** Writes, with the events that explain them. */
export interface Repair {
  readonly writes: readonly Write[];
  readonly events: readonly { readonly kind: string; readonly message: Message }[];
}

export const NO_REPAIR: Repair = { writes: [], events: [] };

/** Returns the value of a deleted record, if the catalog has kept it. */
export function deletedValue<T>(view: RepairView, key: RecordKey<T>): T | undefined {
  const record = view.record(key);
  return record?.deleted === true ? view.get(deletedKey<T>({ key, hlc: record.hlc })) : undefined;
}
