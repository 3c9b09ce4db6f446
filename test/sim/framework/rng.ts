import { pickSome } from '../../../agent/foundation/lib/core/order.ts';

/** Returns a uniform number in [0, 1). This is the only source of randomness in a simulation. */
export type Rng = () => number;

/** Creates a Mulberry32 generator. It has 32 bits of state, so a 32-bit seed determines a whole run. */
export function makeRng(seed: number): Rng {
  let state = seed >>> 0;
  return () => {
    state = (state + 0x6d2b79f5) >>> 0;
    let mixed = Math.imul(state ^ (state >>> 15), 1 | state);
    mixed = (mixed + Math.imul(mixed ^ (mixed >>> 7), 61 | mixed)) ^ mixed;
    return ((mixed ^ (mixed >>> 14)) >>> 0) / 0x1_0000_0000;
  };
}

/** Creates an independent generator, so that one actor's draws do not affect another's. */
export const forkRng = (rng: Rng): Rng => makeRng(Math.floor(rng() * 0x1_0000_0000));

/** Returns an integer in [min, max], inclusive. */
export const intBetween = (rng: Rng, min: number, max: number): number => min + Math.floor(rng() * (max - min + 1));

/** Returns an exponentially distributed value with this mean. Used for network delays. */
export const exponential = (rng: Rng, mean: number): number => -Math.log(1 - rng()) * mean;

/** Returns up to `count` distinct items in random order, without modifying `items`. */
export const sample = <T>(rng: Rng, items: readonly T[], count: number): T[] => pickSome(items, count, rng);
