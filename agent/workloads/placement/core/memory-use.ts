const STEP_MIN_BYTES = 16 * 1024 ** 2;
/** The steps between two powers of two. Rounding up to a step adds at most 12.5 % to a large container. */
const STEPS_PER_DOUBLING = 8;
/** The share of the counted memory below which use must fall, by one more step, before less is counted. */
const FALL_SHARE = 0.75;

/**
 * Returns the memory to count for a container: the greater of its reservation and its measured use.
 *
 * The result is gossiped, so it must not follow every sample. It is rounded up to a step, rises at once, and falls only when
 * the use is well below it.
 *
 * @param beforeBytes the previous result
 */
export function countedBytes(reservedBytes: number, usedBytes: number, beforeBytes = reservedBytes): number {
  const isSteady = usedBytes <= beforeBytes && usedBytes >= beforeBytes * FALL_SHARE - STEP_MIN_BYTES;
  if (isSteady) return Math.max(reservedBytes, beforeBytes);
  if (usedBytes <= reservedBytes) return reservedBytes;
  const stepBytes = Math.max(STEP_MIN_BYTES, 2 ** Math.floor(Math.log2(usedBytes)) / STEPS_PER_DOUBLING);
  return Math.ceil(usedBytes / stepBytes) * stepBytes;
}
