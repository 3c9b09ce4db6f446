import { emptyHash, type Hash64, hash64, toHex, xor64 } from '../../../lib/core/hash.ts';
import type { Hlc } from './record.ts';

/** Upper buckets are numbered from 0 and the leaves follow, so one number identifies any node except the root. */
export const UPPER_BUCKETS = 32;
const LEAVES_PER_UPPER = 32;
export const LEAF_BUCKETS = UPPER_BUCKETS * LEAVES_PER_UPPER;
export const ALL_BUCKETS = UPPER_BUCKETS + LEAF_BUCKETS;

/** Returns the leaves under an upper bucket. */
export const leavesOf = (upper: number): readonly number[] =>
  Array.from({ length: LEAVES_PER_UPPER }, (_, i) => UPPER_BUCKETS + upper * LEAVES_PER_UPPER + i);

const upperOf = (leaf: number): number => Math.floor((leaf - UPPER_BUCKETS) / LEAVES_PER_UPPER);

/** Returns the leaf that a key belongs to, which is the same on every member. */
export const leafOf = (key: string): number => UPPER_BUCKETS + (hash64(key, 1).high % LEAF_BUCKETS);

/**
 * A hash tree over (key, timestamp) pairs. Each node is the XOR of the hashes below it, so an update costs three XORs
 * and the tree does not depend on the order of updates.
 */
export class HashTree {
  #root: Hash64 = emptyHash;
  readonly #buckets: Hash64[] = new Array<Hash64>(ALL_BUCKETS).fill(emptyHash);

  /** Adds a pair, or removes it if it was added before. */
  toggle(key: string, hlc: Hlc): void {
    const hash = hash64(`${key}\n${hlc}`);
    const leaf = leafOf(key);
    this.#root = xor64(this.#root, hash);
    for (const bucket of [upperOf(leaf), leaf]) this.#buckets[bucket] = xor64(this.#buckets[bucket] ?? emptyHash, hash);
  }

  root(): string {
    return toHex(this.#root);
  }

  /** Returns a bucket's hash, or undefined if there is no such bucket. */
  hashOf(bucket: number): string | undefined {
    const hash = this.#buckets[bucket];
    return hash === undefined ? undefined : toHex(hash);
  }
}
