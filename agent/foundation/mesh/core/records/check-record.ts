import { limits } from '../../../../../protocol/limits.ts';
import { isHlc, parseHlc } from './hlc.ts';
import { EVICTION_PREFIX, HISTORY_PREFIX, isKey, parseHistoryKey } from './keys.ts';
import type { CatalogRecord } from './record.ts';

/** The maximum length of `CatalogRecord.ancestors`. */
export const ANCESTORS_MAX = 8;

/** The reasons for rejecting a record. */
export type RejectReason =
  | 'bad-key'
  | 'bad-stamp'
  | 'wrong-author'
  | 'bad-ancestors'
  | 'too-large'
  | 'bad-value'
  | 'eviction-deleted'
  | 'from-the-future'
  | 'full';

/** Validates a record on its own. Returns the first problem found, or undefined if it is valid. Never throws. */
export function validateRecord(record: CatalogRecord): RejectReason | undefined {
  if (!isKey(record.key)) return 'bad-key';
  const stamp = parseHlc(record.hlc);
  if (stamp === undefined) return 'bad-stamp';
  if (!Number.isSafeInteger(record.writtenAtMs ?? 0)) return 'bad-stamp';
  if (stamp.author !== record.author) return 'wrong-author';
  if (!areAncestors(record)) return 'bad-ancestors';
  const history = parseHistoryKey(record.key);
  if (history === undefined && record.key.startsWith(HISTORY_PREFIX)) return 'bad-key';
  if (
    history !== undefined &&
    (history.loser !== record.hlc || history.of.startsWith(HISTORY_PREFIX) || !isKey(history.of))
  ) {
    return 'bad-key';
  }
  if (record.deleted) {
    if (record.key.startsWith(EVICTION_PREFIX)) return 'eviction-deleted';
    return record.value === '' ? undefined : 'bad-value';
  }
  if (utf8Length(record.value) > limits.recordBytes) return 'too-large';
  return isJsonObject(record.value) ? undefined : 'bad-value';
}

/** Checks that the ancestors are valid timestamps, sorted newest first and older than the record. */
function areAncestors({ hlc, ancestors }: CatalogRecord): boolean {
  if (ancestors.length > ANCESTORS_MAX) return false;
  let newer = hlc;
  for (const ancestor of ancestors) {
    if (!isHlc(ancestor) || ancestor >= newer) return false;
    newer = ancestor;
  }
  return true;
}

function isJsonObject(text: string): boolean {
  try {
    const value: unknown = JSON.parse(text);
    return typeof value === 'object' && value !== null && !Array.isArray(value);
  } catch {
    return false;
  }
}

/** Returns the size of a string in UTF-8 bytes. */
export function utf8Length(text: string): number {
  if (!/[\u0080-\uffff]/.test(text)) return text.length;
  let bytes = text.length;
  for (let i = 0; i < text.length; i++) {
    const unit = text.charCodeAt(i);
    if (unit < 0x80) continue;
    // A surrogate pair is two units and four bytes; every other unit from U+0800 takes three.
    bytes += unit < 0x800 || (unit >= 0xd800 && unit <= 0xdfff) ? 1 : 2;
  }
  return bytes;
}
