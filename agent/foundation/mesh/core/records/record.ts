import type { HostId } from '../../../../../protocol/ids.ts';

/**
 * A hybrid logical clock timestamp (Kulkarni et al. 2014) as a string that sorts in clock order. It has 12 hex digits
 * of milliseconds, 4 hex digits of counter and the author, joined by `-`. The author makes the order total.
 */
export type Hlc = string & { readonly __brand: 'Hlc' };

/**
 * One catalog record. The version with the greater `hlc` wins on every member, in any order of arrival. `value` is JSON
 * text, or empty in a tombstone. It is forwarded unchanged, which preserves fields from newer agent versions.
 */
export interface CatalogRecord {
  readonly key: string;
  readonly hlc: Hlc;
  readonly author: HostId;
  /** True for a tombstone, which is kept for `limits.tombstoneMs`. */
  readonly deleted: boolean;
  readonly value: string;
  /** The timestamps of up to 8 previous versions, newest first. They distinguish an update from a conflict. */
  readonly ancestors: readonly Hlc[];
  /**
   * When it was written, if `hlc` is much older, as in a follow-up of an old record. `hlc` decides the order of versions, and this
   * decides how long a tombstone or a history record is kept. Milliseconds since the Unix epoch.
   */
  readonly writtenAtMs?: number;
}

/** The key and time of a tombstone. */
export interface Deletion {
  readonly key: string;
  /** Milliseconds since the Unix epoch. */
  readonly ms: number;
}
