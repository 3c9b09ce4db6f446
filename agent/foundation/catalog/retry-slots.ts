import { randomBytes } from 'node:crypto';
import { limits } from '../../../protocol/limits.ts';
import type { Clock } from '../lib/clock.ts';
import { hlcMs } from '../mesh/core/records/hlc.ts';
import type { Catalog } from './catalog.ts';
import { retrySlotRecords } from './records.ts';

/** The largest number of free slots that are kept for reuse. */
const FREE_MAX = 64;
/**
 * How long a slot may be reused. The steward must still have the slot's record, or its write becomes a conflict.
 * It may expire the record early, because its clock can be ahead.
 */
const REUSE_WITHIN_MS = limits.retryMs - limits.clockAheadMs;

/**
 * Allocates the catalog slots that store responses to requests without an `Idempotency-Key`. A slot is reused once its request
 * can no longer be retried, so the number of records grows with concurrent requests, not with all requests. This follows the
 * session slots of NFS 4.1 (RFC 8881, section 2.10.6.1).
 */
export class RetrySlots {
  readonly #catalog: Pick<Catalog, 'record'>;
  readonly #clock: Pick<Clock, 'nowMs'>;
  /** A stack: the most recently used slot is last. */
  readonly #free: string[] = [];

  constructor(catalog: Pick<Catalog, 'record'>, clock: Pick<Clock, 'nowMs'>) {
    this.#catalog = catalog;
    this.#clock = clock;
  }

  /** Returns a slot that no other request is using. */
  take(): string {
    const slot = this.#free.pop();
    return slot !== undefined && this.#isRecent(slot) ? slot : randomBytes(16).toString('hex');
  }

  /** Frees a slot. Call it only if the request succeeded on its only attempt: a delayed duplicate must still find the response. */
  free(slot: string): void {
    this.#free.push(slot);
    if (this.#free.length > FREE_MAX) this.#free.shift();
  }

  #isRecent(slot: string): boolean {
    const response = this.#catalog.record(retrySlotRecords.key(slot));
    return response !== undefined && this.#clock.nowMs() - hlcMs(response.hlc) < REUSE_WITHIN_MS;
  }
}
