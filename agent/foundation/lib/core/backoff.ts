/** Returns the delay after this many consecutive failures, from 1. It starts at `firstMs` and doubles up to `maxMs`. */
export const backoffMs = (failures: number, firstMs: number, maxMs: number): number =>
  Math.min(maxMs, firstMs * 2 ** (failures - 1));
