import { leafOf } from './hash-tree.ts';
import type { CatalogRecord, Deletion } from './record.ts';
import { type PackedStamps, packedMs, TombstonePacker } from './tombstone-packer.ts';

/**
 * Records by key and by leaf of the hash tree. A live one is always the same object. Tombstones are many and seldom read: they are kept
 * packed, and made anew for whoever asks.
 */
export class RecordTable {
  readonly #live = new Map<string, CatalogRecord>();
  readonly #leaves = new Map<number, Map<string, CatalogRecord | PackedStamps>>();
  readonly #packer = new TombstonePacker();
  #size = 0;

  /** Live records and tombstones. */
  get size(): number {
    return this.#size;
  }

  /** Undefined for a key that was deleted, too. */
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

  /** In place of what its key had. `faultOf` has found nothing wrong with it. */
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

  /** In no particular order; none for a number that is no leaf's. */
  *inLeaf(leaf: number): Generator<CatalogRecord> {
    for (const [key, held] of this.#leaves.get(leaf) ?? []) yield this.#recordOf(key, held);
  }

  /** In no particular order. */
  allLive(): MapIterator<CatalogRecord> {
    return this.#live.values();
  }

  /** When each tombstone was made, in no particular order. Several times quicker than to unpack them. */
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
