import { randomBytes } from 'node:crypto';
import { limits } from '../../protocol/limits.ts';
import type { Clock } from '../lib/clock.ts';
import { hlcMs } from '../mesh/core/records/hlc.ts';
import type { Catalog } from './catalog.ts';
import { retrySlotRecords } from './records.ts';

/** Requests at once whose slots are used again. */
const FREE_MAX = 64;
/** The steward has to build on what is in a slot, or it makes a conflict. It may have forgotten an older answer: its clock can be ahead. */
const REUSE_WITHIN_MS = limits.retryMs - limits.clockAheadMs;

/**
 * Where in the catalog the answers to this member's requests are remembered when their clients gave no Idempotency-Key. An answer that
 * nobody can ask for again makes room for the next, so there are as many as requests at once, not as requests (the slots of
 * NFS 4.1, RFC 8881 section 2.10.6.1).
 */
export class RetrySlots {
  readonly #catalog: Pick<Catalog, 'record'>;
  readonly #clock: Pick<Clock, 'nowMs'>;
  /** The one that was used last at the end. */
  readonly #free: string[] = [];

  constructor(catalog: Pick<Catalog, 'record'>, clock: Pick<Clock, 'nowMs'>) {
    this.#catalog = catalog;
    this.#clock = clock;
  }

  /** One that no other request has. */
  take(): string {
    const slot = this.#free.pop();
    return slot !== undefined && this.#isRecent(slot) ? slot : randomBytes(16).toString('hex');
  }

  /** Only when its request was sent once and answered: a copy that is still on its way has to find the answer. */
  free(slot: string): void {
    this.#free.push(slot);
    if (this.#free.length > FREE_MAX) this.#free.shift();
  }

  #isRecent(slot: string): boolean {
    const answer = this.#catalog.record(retrySlotRecords.key(slot));
    return answer !== undefined && this.#clock.nowMs() - hlcMs(answer.hlc) < REUSE_WITHIN_MS;
  }
}
