/*
 * A blob's digest gives it a fixed time within each period. So the work is spread evenly, and a restart loses no progress.
 * A host that is off at that time verifies the blob in a later period.
 */
import type { Digest } from '../../../../protocol/digest.ts';

/** Just under a week, and no multiple of a day. So a host that is off each night or weekend does not always miss the same blobs. */
const SCRUB_PERIOD_MS = 153 * 3_600_000;

const offsetMsOf = (digest: Digest): number =>
  Math.floor((Number.parseInt(digest.slice(-8), 16) / 2 ** 32) * SCRUB_PERIOD_MS);

/** Lists the blobs whose time has come after `sinceMs` and until `nowMs`, each once, earliest first. */
export function dueForScrub(digests: Iterable<Digest>, sinceMs: number, nowMs: number) {
  const lastTimeOf = (digest: Digest) =>
    offsetMsOf(digest) + Math.floor((nowMs - offsetMsOf(digest)) / SCRUB_PERIOD_MS) * SCRUB_PERIOD_MS;
  return Array.from(digests, (digest) => ({ digest, atMs: lastTimeOf(digest) }))
    .filter(({ atMs }) => atMs > sinceMs)
    .sort((a, b) => a.atMs - b.atMs);
}
