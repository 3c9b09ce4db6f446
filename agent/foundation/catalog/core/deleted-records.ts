import { limits } from '../../../../protocol/limits.ts';
import type { CatalogRecord } from '../../mesh/core/records/record.ts';
import { type AnyRecordKind, defineRecordKind, type KeyPrefix, type RecordKey } from './record-kind.ts';

const PREFIX = 'deleted/';
/** The length of a timestamp without its author. */
const STAMP_LENGTH = 17;

/**
 * Declares that the catalog keeps the last value of each deleted record of a kind, so that it can be restored. List the result in the
 * `records` of a module. The newest `maxCount` values are kept for as long as tombstones.
 */
export const keepDeleted = ({ name, schema }: AnyRecordKind, maxCount: number): AnyRecordKind =>
  defineRecordKind({
    name: `${PREFIX}${name}`,
    schema,
    path: (rest: string) => rest,
    retention: { maxAgeMs: limits.tombstoneMs, maxCount, isBulk: true },
  });

/** Returns the key of the value that a tombstone replaced. */
export const deletedKey = <T>({ key, hlc }: Pick<CatalogRecord, 'key' | 'hlc'>): RecordKey<T> =>
  `${PREFIX}${key}/${hlc.slice(0, STAMP_LENGTH)}` as RecordKey<T>;

/** Returns the prefix of the deleted values of one key, or of any key with a prefix. */
export const deletedOf = <T>(of: RecordKey<T> | KeyPrefix<T>): KeyPrefix<T> =>
  `${PREFIX}${of}${of.endsWith('/') ? '' : '/'}` as KeyPrefix<T>;

/** Returns the key that a deleted value had, or undefined if this is not the key of a deleted value. */
export const keyBeforeDeletion = (key: string): string | undefined =>
  key.startsWith(PREFIX) ? key.slice(PREFIX.length, key.lastIndexOf('/')) : undefined;
