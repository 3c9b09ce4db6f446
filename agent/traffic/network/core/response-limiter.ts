import { hash64 } from '../../../foundation/lib/core/hash.ts';

/** UDP responses to one client network. With a TTL of 30 s, a resolver reaches this only with 3,000 busy names. */
export const responseRate = { perSecond: 100, burst: 200 } as const;
const BUCKETS = 65_536;

/** Returns the /24 or /56 network of a client, as text. These are the prefix lengths of BIND's response rate limiting. */
export function networkOfClient(address: string): string {
  if (!address.includes(':')) return address.slice(0, address.lastIndexOf('.'));
  const [head = [], tail = []] = address.split('::').map((part) => (part === '' ? [] : part.split(':')));
  const groups = [...head, ...Array<string>(Math.max(0, 8 - head.length - tail.length)).fill('0'), ...tail];
  return groups
    .slice(0, 4)
    .map((group) => group.padStart(4, '0'))
    .join('')
    .slice(0, 14);
}

/**
 * Limits the responses to each client network, because the source of a UDP query can be forged to flood a victim.
 * Networks share a fixed number of buckets by hash, so forged sources can neither use up memory nor evict the victim's bucket.
 */
export class ResponseLimiter {
  readonly #salt: number;
  /** When each bucket will be full again (the generic cell rate algorithm). */
  readonly #fullAtMs = new Float64Array(BUCKETS);
  readonly #hasSlipped = new Uint8Array(BUCKETS);

  /** @param salt a random number, so that clients cannot choose a bucket */
  constructor(salt: number) {
    this.#salt = salt;
  }

  /** Beyond the limit, every other query gets a truncated response. It is no larger than the query, and sends a real resolver to TCP. */
  admit(address: string, nowMs: number): 'respond' | 'truncate' | 'drop' {
    const bucket = hash64(networkOfClient(address), this.#salt).low % BUCKETS;
    const costMs = 1_000 / responseRate.perSecond;
    const fullAtMs = Math.max(this.#fullAtMs[bucket] ?? 0, nowMs) + costMs;
    if (fullAtMs - nowMs <= responseRate.burst * costMs) {
      this.#fullAtMs[bucket] = fullAtMs;
      return 'respond';
    }
    const isDropped = this.#hasSlipped[bucket] === 1;
    this.#hasSlipped[bucket] = isDropped ? 0 : 1;
    return isDropped ? 'drop' : 'truncate';
  }
}
