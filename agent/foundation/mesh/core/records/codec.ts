import type { HostId } from '../../../../../protocol/ids.ts';
import { type CatalogState, markStored } from './catalog.ts';
import { isKey } from './keys.ts';
import { merge } from './merge.ts';
import type { CatalogRecord, Hlc } from './record.ts';

/** The version of the on-disk format. */
const FORMAT_VERSION = 1;
const encoder = new TextEncoder();
const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

/** Encodes a record for the disk as a JSON array whose first element is the format version. */
export const encodeRecord = (record: CatalogRecord): Uint8Array => {
  const { key, hlc, author, deleted, value, ancestors, writtenAtMs } = record;
  const fields = [FORMAT_VERSION, key, hlc, author, deleted, value, ancestors];
  return encoder.encode(JSON.stringify(writtenAtMs === undefined ? fields : [...fields, writtenAtMs]));
};

/** Decodes a stored record. It checks only the structure, and `merge` validates the content. */
export function decodeRecord(
  bytes: Uint8Array,
): { readonly ok: true; readonly record: CatalogRecord } | { readonly ok: false; readonly reason: 'undecodable' } {
  const undecodable = { ok: false, reason: 'undecodable' } as const;
  try {
    const fields: unknown = JSON.parse(decoder.decode(bytes));
    if (!Array.isArray(fields) || ![7, 8].includes(fields.length) || fields[0] !== FORMAT_VERSION) return undecodable;
    const [, key, hlc, author, deleted, value, ancestors, writtenAtMs] = fields as unknown[];
    if (typeof key !== 'string' || typeof hlc !== 'string' || typeof author !== 'string') return undecodable;
    if (typeof deleted !== 'boolean' || typeof value !== 'string') return undecodable;
    if (!Array.isArray(ancestors) || !ancestors.every((stamp) => typeof stamp === 'string')) return undecodable;
    const stamps = ancestors as Hlc[];
    const record = { key, hlc: hlc as Hlc, author: author as HostId, deleted, value, ancestors: stamps };
    if (writtenAtMs === undefined) return { ok: true, record };
    return typeof writtenAtMs === 'number' ? { ok: true, record: { ...record, writtenAtMs } } : undecodable;
  } catch {
    return undecodable;
  }
}

/**
 * Loads one stored record at startup, in any order. A damaged record is quarantined and stays on disk.
 *
 * @returns the keys to delete from the disk, or undefined if the record is damaged
 */
export function loadRecord(
  state: CatalogState,
  name: string,
  bytes: Uint8Array,
  nowMs: number,
): readonly string[] | undefined {
  const decoded = decodeRecord(bytes);
  if (decoded.ok) {
    // A copy, so that the results of `decodeRecord` are always short-lived. If they were kept here, V8 would allocate them in
    // the old generation from then on, and every later read from the disk would stay in memory until a full collection.
    const { removed, quarantined } = merge(state, [{ ...decoded.record }], nowMs, 'disk');
    if (decoded.record.key === name) markStored(state, decoded.record);
    if (quarantined.length === 0) return removed;
  } else state.quarantine.add(name, decoded.reason, nowMs);
  if (isKey(name) && !state.records.has(name)) state.damaged.add(name);
  return undefined;
}
