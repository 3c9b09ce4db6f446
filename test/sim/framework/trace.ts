/** A ring buffer of the most recent simulation events, printed when a test fails. */
export class Trace {
  readonly #lines: (() => string)[] = [];
  readonly #size: number;
  #next = 0;

  constructor(size = 200) {
    this.#size = size;
  }

  /** Adds a line. It is only formatted if the trace is read. */
  add(line: () => string): void {
    this.#lines[this.#next % this.#size] = line;
    this.#next += 1;
  }

  lines(): string[] {
    const from = Math.max(0, this.#next - this.#size);
    return Array.from({ length: this.#next - from }, (_, index) => this.#lines[(from + index) % this.#size]?.() ?? '');
  }
}
