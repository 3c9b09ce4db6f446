import type { Digest } from '../../../../protocol/digest.ts';
import { compareText } from '../../../foundation/lib/core/order.ts';

/** A write that would fill the store above this fraction of its quota triggers eviction. */
const HIGH_WATER = 0.9;
/** Eviction frees space down to this fraction of the quota. */
const LOW_WATER = 0.7;
/** A partial blob that was used within this time counts as still downloading. */
const PARTIAL_WANTED_MS = 60_000;

/** Returns the space that the store leaves free on a disk of this size. */
export const keptFreeBytesOf = (diskBytes: number): number => Math.min(8 * 1024 ** 3, diskBytes * 0.05);

/** Checks whether blobs can join the cache without bringing an eviction closer than it is after the last one. */
export const fitsCache = (usedBytes: number, addedBytes: number, quotaBytes: number): boolean =>
  usedBytes + addedBytes <= quotaBytes * LOW_WATER;

/** A candidate for eviction. */
export interface Evictable {
  readonly digest: Digest;
  /** The disk space that evicting the blob would free. */
  readonly bytes: number;
  readonly isComplete: boolean;
  readonly isPinned: boolean;
  readonly isBeingRead: boolean;
  readonly usedAtMs: number;
}

/** The space that must be freed for a write to fit, and the space to free to reach the low watermark. */
export interface Shortage {
  readonly mustFreeBytes: number;
  readonly shouldFreeBytes: number;
}

/** Returns how much space to free before writing `neededBytes`. Both amounts are 0 up to the high watermark. */
export function quotaShortage(usedBytes: number, neededBytes: number, quotaBytes: number): Shortage {
  const afterBytes = usedBytes + neededBytes;
  if (afterBytes <= quotaBytes * HIGH_WATER) return { mustFreeBytes: 0, shouldFreeBytes: 0 };
  return {
    mustFreeBytes: Math.max(0, afterBytes - quotaBytes),
    shouldFreeBytes: afterBytes - Math.floor(quotaBytes * LOW_WATER),
  };
}

/**
 * Chooses blobs to evict: complete blobs first, then abandoned partial ones, each in least-recently-used order. Blobs that are
 * pinned or being read are never chosen. Returns undefined if the write would not fit even after evicting all candidates.
 */
export function chooseEvictions(
  blobs: Iterable<Evictable>,
  shortage: Shortage,
  nowMs: number,
): readonly Digest[] | undefined {
  if (shortage.shouldFreeBytes <= 0) return [];
  const candidates = [...blobs].filter((blob) => canEvict(blob, nowMs)).sort(byEvictionOrder);
  const chosen: Digest[] = [];
  let freedBytes = 0;
  for (const blob of candidates) {
    const isRecent = nowMs - blob.usedAtMs <= RECENT_MS;
    if (freedBytes >= (isRecent ? shortage.mustFreeBytes : shortage.shouldFreeBytes)) break;
    chosen.push(blob.digest);
    freedBytes += blob.bytes;
  }
  return freedBytes >= shortage.mustFreeBytes ? chosen : undefined;
}

/** Whether enough space can be freed once the current reads and downloads have finished. */
export const willBeFree = (blobs: Iterable<Evictable>, shortage: Shortage, nowMs: number): boolean =>
  chooseEvictions(
    [...blobs].map((blob) => ({ ...blob, isBeingRead: false, isComplete: true })),
    shortage,
    nowMs,
  ) !== undefined;

/** A blob that was used within this time is evicted only if the write would not fit otherwise. It may have just been created. */
const RECENT_MS = 60_000;

const canEvict = (blob: Evictable, nowMs: number): boolean =>
  !blob.isPinned && !blob.isBeingRead && (blob.isComplete || nowMs - blob.usedAtMs > PARTIAL_WANTED_MS);

const byEvictionOrder = (a: Evictable, b: Evictable): number =>
  Number(b.isComplete) - Number(a.isComplete) || a.usedAtMs - b.usedAtMs || compareText(a.digest, b.digest);
