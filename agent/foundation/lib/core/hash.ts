/** A 64-bit hash as two unsigned 32-bit halves, because a JavaScript number holds only 53 bits. */
export interface Hash64 {
  readonly high: number;
  readonly low: number;
}

export const emptyHash: Hash64 = { high: 0, low: 0 };

/**
 * Hashes the UTF-16 code units of a string. The hash is fast but not cryptographic: use it only for buckets, summaries
 * and rendezvous hashing among admitted members.
 *
 * The algorithm is cyrb53 by bryc (public domain, github.com/bryc/code, `jshash/experimental/cyrb53.js`), keeping all
 * 64 bits. The finalizer uses the constants of MurmurHash3's fmix32.
 *
 * @param salt different salts give independent hashes of the same string
 */
export function hash64(text: string, salt = 0): Hash64 {
  let a = 0xdeadbeef ^ salt;
  let b = 0x41c6ce57 ^ salt;
  for (let i = 0; i < text.length; i++) {
    const unit = text.charCodeAt(i);
    a = Math.imul(a ^ unit, 2654435761);
    b = Math.imul(b ^ unit, 1597334677);
  }
  a = Math.imul(a ^ (a >>> 16), 2246822507) ^ Math.imul(b ^ (b >>> 13), 3266489909);
  b = Math.imul(b ^ (b >>> 16), 2246822507) ^ Math.imul(a ^ (a >>> 13), 3266489909);
  return { high: b >>> 0, low: a >>> 0 };
}

/** Combines two hashes with XOR. The order does not matter, and applying the same hash twice removes it. */
export const xor64 = (a: Hash64, b: Hash64): Hash64 => ({ high: (a.high ^ b.high) >>> 0, low: (a.low ^ b.low) >>> 0 });

/** Formats a hash as 16 lower-case hex digits. */
export const toHex = (hash: Hash64): string =>
  hash.high.toString(16).padStart(8, '0') + hash.low.toString(16).padStart(8, '0');

/** Hashes a string and returns 16 hex digits. */
export const hashHex = (text: string, salt = 0): string => toHex(hash64(text, salt));

/** Compares two hashes as unsigned 64-bit numbers. The result is negative if `a` is smaller. */
export const compareHash = (a: Hash64, b: Hash64): number => (a.high === b.high ? a.low - b.low : a.high - b.high);
