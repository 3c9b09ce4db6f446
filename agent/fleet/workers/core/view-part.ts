import type { DatabaseLinkRecord } from '../../../../protocol/schemas/data/database-link.ts';
import type { HostRecord } from '../../../../protocol/schemas/foundation/host.ts';
import type { RecordKey } from '../../../foundation/catalog/core/record-kind.ts';
import type { CatalogView, Write } from '../../../foundation/catalog/core/verdict.ts';
import { linkRecords } from '../../../traffic/network/records.ts';
import type { WorkerScope } from './scope.ts';

/** Stands in for a required field that the worker must not learn. */
export const HIDDEN = 'hidden';

/** Decrypts a value with the mesh key, and encrypts it with the worker's key for the same purpose. */
type Reencrypt = (encrypted: string, purpose: string) => string;

/** A catalog record as a worker gets it. */
export interface ViewRecord {
  readonly key: string;
  /** The stored value, or a redacted copy that still matches the kind's schema. */
  readonly value: object;
  /** Returns the value to send instead, if it has secrets. It is called only when `value` has changed. */
  readonly seal?: (reencrypt: Reencrypt) => object;
}

/** What one area of the product lets a worker read and change. */
export interface ViewPart {
  records?(scope: WorkerScope): readonly ViewRecord[];
  /** Returns redacted records of other hosts. */
  hosts?(scope: WorkerScope): readonly HostRecord[];
  /** Checks a write of the worker. Its value has passed the gate, which knows only the kinds in `serve-changes.ts`. */
  mayWrite?(scope: WorkerScope, write: Write): boolean;
}

/** Returns the records at these keys unchanged, and skips those that do not exist. */
export const recordsAt = (catalog: CatalogView, keys: readonly RecordKey<unknown>[]): ViewRecord[] =>
  keys.flatMap((key) => {
    const value = catalog.get(key);
    return typeof value === 'object' && value !== null ? { key, value } : [];
  });

/** Returns a database link without its author. */
export const redactedLink = (link: DatabaseLinkRecord): ViewRecord => ({
  key: linkRecords.key(link),
  value: { ...link, createdBy: HIDDEN },
});
