import { utf8Length } from './check-record.ts';
import { leafOf } from './hash-tree.ts';
import type { CatalogRecord, Deletion, Hlc } from './record.ts';
import { type PackedStamps, packedMs, TombstonePacker } from './tombstone-packer.ts';

/** Returns a version of a record from the disk, or undefined if it cannot be read right now. */
export type ReadRecord = (key: string, hlc: Hlc) => CatalogRecord | undefined;

/** What stays in memory of a live record whose value is only on disk. */
interface Offloaded {
  readonly stamp: PackedStamps;
  readonly sizeBytes: number;
}

type Held = CatalogRecord | Offloaded | PackedStamps;

/** Returns the size that counts towards the catalog's limits. */
export const sizeOf = ({ key, value }: Pick<CatalogRecord, 'key' | 'value'>): number => key.length + utf8Length(value);

/**
 * Stores records by key and by hash tree leaf. Reading a live record returns the same object, unless it was offloaded. Tombstones
 * are numerous and rarely read, so they are stored packed and are unpacked on each read.
 */
export class RecordTable {
  readonly #read: ReadRecord;
  readonly #live = new Map<string, CatalogRecord>();
  readonly #leaves = new Map<number, Map<string, Held>>();
  readonly #packer = new TombstonePacker();
  #size = 0;
  #lastHashed = { key: '', leaf: leafOf('') };

  constructor(read: ReadRecord = () => undefined) {
    this.#read = read;
  }

  /** The number of live records and tombstones. */
  get size(): number {
    return this.#size;
  }

  /** Returns the live record, or undefined if the key is missing, deleted or unreadable. */
  live(key: string): CatalogRecord | undefined {
    const held = this.#held(key);
    return typeof held === 'object' ? this.#recordOf(key, held) : undefined;
  }

  /** Returns a live record or a tombstone. If the result is undefined although `has` is true, the disk could not be read. */
  get(key: string): CatalogRecord | undefined {
    const held = this.#held(key);
    return held === undefined ? undefined : this.#recordOf(key, held);
  }

  has(key: string): boolean {
    return this.#held(key) !== undefined;
  }

  /** Whether a live record's value is in memory. */
  isInMemory(key: string): boolean {
    return this.#live.has(key);
  }

  /** Returns the timestamp of a record without reading the disk. */
  stampOf(key: string): Hlc | undefined {
    const held = this.#held(key);
    return held === undefined ? undefined : this.#stampOf(key, held);
  }

  /** Returns the size of a live record without reading the disk, or 0 if there is none. */
  sizeOf(key: string): number {
    const held = this.#held(key);
    if (typeof held !== 'object') return 0;
    return 'stamp' in held ? held.sizeBytes : sizeOf(held);
  }

  /** Drops the value of a live record from memory. Call it once this version is on disk. Does nothing if it was replaced. */
  offload(key: string, hlc: Hlc): void {
    const record = this.#live.get(key);
    if (record?.hlc !== hlc) return;
    this.#live.delete(key);
    const stamp = this.#packer.pack({ ...record, ancestors: [] });
    this.#leaves.get(this.#leafOf(key))?.set(key, { stamp, sizeBytes: sizeOf(record) });
  }

  /** Inserts or replaces a record. It must have passed `validateRecord`. */
  set(record: CatalogRecord): void {
    const { key } = record;
    const number = this.#leafOf(key);
    const leaf = this.#leaves.get(number) ?? new Map<string, Held>();
    this.#leaves.set(number, leaf);
    if (!leaf.has(key)) this.#size += 1;
    leaf.set(key, record.deleted ? this.#packer.pack(record) : record);
    if (record.deleted) this.#live.delete(key);
    else this.#live.set(key, record);
  }

  delete(key: string): void {
    this.#live.delete(key);
    if (this.#leaves.get(this.#leafOf(key))?.delete(key)) this.#size -= 1;
  }

  /** Yields the keys and timestamps of a leaf in no particular order, and nothing for an invalid leaf number. */
  *inLeaf(leaf: number): Generator<Pick<CatalogRecord, 'key' | 'hlc'>> {
    for (const [key, held] of this.#leaves.get(leaf) ?? []) yield { key, hlc: this.#stampOf(key, held) };
  }

  /** Returns the live records that are in memory, in no particular order. */
  allLive(): MapIterator<CatalogRecord> {
    return this.#live.values();
  }

  /** Yields the key and time of each tombstone, in no particular order. This is much faster than unpacking them. */
  *deletions(): Generator<Deletion> {
    for (const leaf of this.#leaves.values()) {
      for (const [key, held] of leaf) if (typeof held === 'string') yield { key, ms: packedMs(held) };
    }
  }

  /** Merging a record looks up its key several times in a row, so the last hash is kept. */
  #leafOf(key: string): number {
    if (this.#lastHashed.key !== key) this.#lastHashed = { key, leaf: leafOf(key) };
    return this.#lastHashed.leaf;
  }

  #held(key: string): Held | undefined {
    return this.#live.get(key) ?? this.#leaves.get(this.#leafOf(key))?.get(key);
  }

  #stampOf(key: string, held: Held): Hlc {
    if (typeof held === 'string') return this.#packer.unpack(key, held).hlc;
    return 'stamp' in held ? this.#stampOf(key, held.stamp) : held.hlc;
  }

  #recordOf(key: string, held: Held): CatalogRecord | undefined {
    if (typeof held === 'string') return this.#packer.unpack(key, held);
    return 'stamp' in held ? this.#read(key, this.#stampOf(key, held)) : held;
  }
}
