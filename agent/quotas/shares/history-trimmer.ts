import type { CatalogServices } from '../../catalog/index.ts';
import { idempotencyRecords, operationRecords, retrySlotRecords } from '../../catalog/records.ts';
import { hlcMs } from '../../mesh/core/records/hlc.ts';
import { sizeOf } from '../../mesh/core/records/record-table.ts';
import { type HistoryRecord, oldHistory, surplusHistory } from './core/old-history.ts';
import type { PoolState } from './core/standing.ts';
import type { LargeWritesDeps } from './large-writes.ts';

const STEWARD_KEY = 'request-history';
const INTERVAL_MS = 60_000;
const BATCH_KEYS = 256;

export type HistoryTrimmerDeps = Pick<CatalogServices, 'catalog' | 'steward' | 'isReady'> & LargeWritesDeps;

/** Deletes the oldest request history of teams and users who are near their share, because they cannot delete it themselves. */
export class HistoryTrimmer {
  readonly #deps: HistoryTrimmerDeps;
  readonly #state: () => PoolState;
  #dueMs = 0;

  constructor(deps: HistoryTrimmerDeps, state: () => PoolState) {
    this.#deps = deps;
    this.#state = state;
  }

  async step(): Promise<void> {
    const { view, calls, clock, steward, isReady } = this.#deps;
    if (clock.monotonicMs() < this.#dueMs || view.stewardOf(STEWARD_KEY) !== calls.hostId || !isReady()) return;
    this.#dueMs = clock.monotonicMs() + INTERVAL_MS;
    const state = this.#state();
    if (surplusHistory(state).size === 0) return;
    const writes = oldHistory(state, this.#records(), clock.nowMs()).map((key) => ({ key, value: undefined }));
    for (let at = 0; at < writes.length; at += BATCH_KEYS)
      await steward.change(STEWARD_KEY, () => writes.slice(at, at + BATCH_KEYS));
  }

  #records(): HistoryRecord[] {
    const { catalog } = this.#deps;
    return [...catalog.keys(operationRecords.prefix()), ...catalog.keys(idempotencyRecords.prefix())]
      .flatMap((key) => (retrySlotRecords.owns(key) ? [] : (catalog.record(key) ?? [])))
      .map((record) => ({ ...record, sizeBytes: sizeOf(record), isOnDisk: false, writtenAtMs: hlcMs(record.hlc) }));
  }
}
