/** The time and randomness passed to a pure step function. A step has no other access to either, and does no I/O. */
export interface Context {
  /** This member's wall clock, in milliseconds since the Unix epoch. It may be off by minutes and may jump. */
  readonly nowMs: number;
  /** Returns a uniformly distributed number in [0, 1). Simulations use a fixed random seed. */
  readonly rng: () => number;
}

/** Checks that a `switch` is exhaustive. A missing case fails to compile, and an unexpected value throws. */
export function assertNever(value: never): never {
  throw new Error(`unexpected value ${JSON.stringify(value)}`);
}
