/**
 * Decides from the passes of a copy while its app runs whether to pause the app for the last one.
 *
 * 1. The latest pass predicts the last one: both walk the volume, and copy what has changed during one pass.
 * 2. The first pass copies everything, so it can prove that the last one fits, but never that it does not.
 * 3. A busy machine slows single passes down, so time is refused only after several slow ones that have stopped shrinking.
 */

/** What was measured of one pass over all volumes of a copy. */
export interface LivePass {
  readonly tookMs: number;
  /** The part of `tookMs` that the last pass needs too. It does not sync the disk or verify the copy. */
  readonly workMs: number;
  /** The free space afterwards, above what is reserved for the apps. */
  readonly spareBytes: number;
}

export type NextPass =
  | { readonly do: 'repeat' | 'finish' }
  | { readonly do: 'refuse'; readonly lacks: 'time'; readonly neededMs: number }
  | { readonly do: 'refuse'; readonly lacks: 'space' };

/** After a pass this short, another one gains nothing. */
export const SHORT_PASS_MS = 500;
const SHRINK_FACTOR = 0.75;
/** A copy that does not fit yet goes on for a smaller gain. */
const SLOW_SHRINK_FACTOR = 0.9;
const USUAL_PASSES_MAX = 5;
const PASSES_MAX = 10;
/** How many passes in a row, after the first, must not fit. */
const MISSES_MIN = 3;

/** @param limitMs how long the last pass may take */
export function nextPass(passes: readonly LivePass[], limitMs: number): NextPass {
  const last = passes.at(-1);
  const before = passes.at(-2);
  if (last === undefined) return { do: 'repeat' };
  if (before === undefined) return { do: last.tookMs <= SHORT_PASS_MS ? 'finish' : 'repeat' };
  const lackAt = (index: number) => lackOf(passes.at(index - 1), passes.at(index), limitMs);
  const lacks = lackAt(-1);
  if (lacks === undefined) {
    const isShrinking = last.tookMs > SHORT_PASS_MS && last.tookMs <= before.tookMs * SHRINK_FACTOR;
    return { do: isShrinking && passes.length < USUAL_PASSES_MAX ? 'repeat' : 'finish' };
  }
  // Another pass would use up the space that the apps need.
  if (lacks === 'space') return { do: 'refuse', lacks };
  const isCertain = Array.from({ length: MISSES_MIN }, (_, back) => lackAt(-1 - back)).every(Boolean);
  const isShrinking = last.workMs <= before.workMs * SLOW_SHRINK_FACTOR;
  if (passes.length < PASSES_MAX && (!isCertain || isShrinking)) return { do: 'repeat' };
  return { do: 'refuse', lacks, neededMs: last.workMs };
}

/** Returns what would run out if the last pass were like `pass`. */
function lackOf(before: LivePass | undefined, pass: LivePass | undefined, limitMs: number) {
  if (before === undefined || pass === undefined) return undefined;
  if (pass.workMs > limitMs) return 'time';
  return before.spareBytes - pass.spareBytes > pass.spareBytes ? 'space' : undefined;
}
