/** Thrown when a simulation violates an invariant. */
class InvariantViolation extends Error {
  constructor(rule: string, detail: string) {
    super(`${rule}: ${detail}`);
    this.name = 'InvariantViolation';
  }
}

/** Throws if an invariant does not hold. `detail` is only called in that case. */
export function invariant(holds: boolean, rule: string, detail: () => string): void {
  if (!holds) throw new InvariantViolation(rule, detail());
}

/** Checks that each named value never decreases. */
export class NeverDecreases {
  readonly #rule: string;
  readonly #seen = new Map<string, number>();

  constructor(rule: string) {
    this.#rule = rule;
  }

  see(name: string, value: number): void {
    const before = this.#seen.get(name) ?? Number.NEGATIVE_INFINITY;
    invariant(value >= before, this.#rule, () => `${name} fell from ${before} to ${value}`);
    this.#seen.set(name, value);
  }
}
