import { leafOf } from './hash-tree.ts';
import type { CatalogRecord, Deletion } from './record.ts';
import { type PackedStamps, packedMs, TombstonePacker } from './tombstone-packer.ts';

/**
 * Stores records by key and by hash tree leaf. Reading a live record always returns the same object. Tombstones are
 * numerous and rarely read, so they are stored packed and are unpacked on each read.
 */
export class RecordTable {
  readonly #live = new Map<string, CatalogRecord>();
  readonly #leaves = new Map<number, Map<string, CatalogRecord | PackedStamps>>();
  readonly #packer = new TombstonePacker();
  #size = 0;

  /** The number of live records and tombstones. */
  get size(): number {
    return this.#size;
  }

  /** Returns the live record, or undefined if the key is missing or deleted. */
  live(key: string): CatalogRecord | undefined {
    return this.#live.get(key);
  }

  get(key: string): CatalogRecord | undefined {
    const held = this.#held(key);
    return held === undefined ? undefined : this.#recordOf(key, held);
  }

  has(key: string): boolean {
    return this.#held(key) !== undefined;
  }

  /** Inserts or replaces a record. It must have passed `validateRecord`. */
  set(record: CatalogRecord): void {
    const { key } = record;
    const number = leafOf(key);
    const leaf = this.#leaves.get(number) ?? new Map<string, CatalogRecord | PackedStamps>();
    this.#leaves.set(number, leaf);
    if (!leaf.has(key)) this.#size += 1;
    leaf.set(key, record.deleted ? this.#packer.pack(record) : record);
    if (record.deleted) this.#live.delete(key);
    else this.#live.set(key, record);
  }

  delete(key: string): void {
    this.#live.delete(key);
    if (this.#leaves.get(leafOf(key))?.delete(key)) this.#size -= 1;
  }

  /** Yields the records of a leaf in no particular order, and nothing for an invalid leaf number. */
  *inLeaf(leaf: number): Generator<CatalogRecord> {
    for (const [key, held] of this.#leaves.get(leaf) ?? []) yield this.#recordOf(key, held);
  }

  /** Returns the live records in no particular order. */
  allLive(): MapIterator<CatalogRecord> {
    return this.#live.values();
  }

  /** Yields the key and time of each tombstone, in no particular order. This is much faster than unpacking them. */
  *deletions(): Generator<Deletion> {
    for (const leaf of this.#leaves.values()) {
      for (const [key, held] of leaf) if (typeof held === 'string') yield { key, ms: packedMs(held) };
    }
  }

  #held(key: string): CatalogRecord | PackedStamps | undefined {
    return this.#live.get(key) ?? this.#leaves.get(leafOf(key))?.get(key);
  }

  #recordOf(key: string, held: CatalogRecord | PackedStamps): CatalogRecord {
    return typeof held === 'string' ? this.#packer.unpack(key, held) : held;
  }
}
