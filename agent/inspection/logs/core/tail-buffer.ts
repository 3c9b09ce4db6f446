/** Keeps the most recently added items, up to a maximum count and a maximum total size in characters. */
export class TailBuffer<T> {
  readonly #countMax: number;
  readonly #charsMax: number;
  readonly #sizeOf: (item: T) => number;
  #items: T[] = [];
  #first = 0;
  #chars = 0;

  constructor(countMax: number, charsMax: number, sizeOf: (item: T) => number) {
    this.#countMax = countMax;
    this.#charsMax = charsMax;
    this.#sizeOf = sizeOf;
  }

  add(item: T): void {
    this.#items.push(item);
    this.#chars += this.#sizeOf(item);
    while (this.#items.length - this.#first > this.#countMax || this.#chars > this.#charsMax) {
      const dropped = this.#items[this.#first];
      if (dropped === undefined) break;
      this.#first += 1;
      this.#chars -= this.#sizeOf(dropped);
    }
    // Compact only occasionally, because it copies all remaining items.
    if (this.#first * 2 > this.#items.length) {
      this.#items = this.#items.slice(this.#first);
      this.#first = 0;
    }
  }

  get items(): readonly T[] {
    return this.#items.slice(this.#first);
  }
}
