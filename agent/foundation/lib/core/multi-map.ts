/** A map with a short list of values for each key. A value that is added twice must be deleted twice. */
export class MultiMap<K, V> {
  readonly #lists = new Map<K, readonly V[]>();

  get(key: K): readonly V[] {
    return this.#lists.get(key) ?? [];
  }

  keys(): K[] {
    return [...this.#lists.keys()];
  }

  add(key: K, value: V): void {
    this.#lists.set(key, this.get(key).concat([value]));
  }

  delete(key: K, value: V): void {
    const list = this.get(key);
    const index = this.get(key).indexOf(value);
    if (index < 0) return;
    if (list.length === 1) this.#lists.delete(key);
    else this.#lists.set(key, list.toSpliced(index, 1));
  }
}
