import Type from 'typebox';
import { HostIdSchema } from '../../../protocol/schemas/foundation/common.ts';
import type { Clock } from '../lib/clock.ts';
import { validatorOf } from '../lib/validator-of.ts';
import { encodeJson } from './codec/json.ts';
import type { CatalogState } from './core/records/catalog.ts';
import { RETENTION_STEP_MS } from './core/records/retention.ts';
import type { Store, StoreOp } from './store.ts';

const VECTOR = 'mesh/vector';
const RECORD_COUNT = 'mesh/record-count';
/** A batch of records carries the vector at most this often. An older vector only proves less. */
const WITH_RECORDS_MS = 30_000;

const Stored = Type.Object({
  seen: Type.Array(Type.Object({ hostId: HostIdSchema, untilMs: Type.Number() })),
  droppedMs: Type.Number(),
  dots: Type.Array(Type.Tuple([HostIdSchema, Type.Array(Type.String())])),
  latestMs: Type.Number(),
});

/** Deletes the vector of a catalog that is replaced. */
export const forgetVector: StoreOp = { type: 'del', key: VECTOR };

/**
 * Keeps a catalog's version vector on disk. The vector says that a missing record was deleted, so it is valid only with a complete
 * catalog. Each batch of records therefore stores their number, and a store that has fewer at the next start loses its vector.
 */
export class VectorStore {
  readonly #catalog: CatalogState;
  readonly #clock: Clock;
  #expectedCount = Number.POSITIVE_INFINITY;
  #written = { atMs: Number.NEGATIVE_INFINITY, droppedMs: 0 };
  #comparisonWrittenAtMs = Number.NEGATIVE_INFINITY;

  constructor(catalog: CatalogState, clock: Clock) {
    this.#catalog = catalog;
    this.#clock = clock;
  }

  /** Call it before the records are loaded. */
  async load(store: Store): Promise<void> {
    const stored = parse(await store.get(VECTOR));
    const count = parse(await store.get(RECORD_COUNT));
    if (!validatorOf(Stored).Check(stored) || typeof count !== 'number') return;
    this.#catalog.vector.load(stored);
    this.#expectedCount = count;
  }

  /** Takes the number of intact records that were on disk. */
  checkCount(count: number): void {
    if (count < this.#expectedCount) this.#catalog.vector.clear();
  }

  /** Returns what to write in one batch with changed records. A dropped tombstone is never on disk without its vector. */
  opsWithRecords(): StoreOp[] {
    const { records, vector } = this.#catalog;
    const { atMs, droppedMs } = this.#written;
    const isDue = vector.droppedMs !== droppedMs || this.#clock.monotonicMs() - atMs >= WITH_RECORDS_MS;
    return [{ type: 'put', key: RECORD_COUNT, value: encodeJson(records.size) }, ...(isDue ? this.#vectorOps() : [])];
  }

  /** Returns what to write after the vector has advanced. An idle member writes it once an hour. */
  opsAfterComparison(): StoreOp[] {
    if (this.#clock.monotonicMs() - this.#comparisonWrittenAtMs < RETENTION_STEP_MS) return [];
    this.#comparisonWrittenAtMs = this.#clock.monotonicMs();
    return this.#vectorOps();
  }

  #vectorOps(): StoreOp[] {
    const { vector } = this.#catalog;
    this.#written = { atMs: this.#clock.monotonicMs(), droppedMs: vector.droppedMs };
    return [{ type: 'put', key: VECTOR, value: encodeJson(vector.toStored()) }];
  }
}

function parse(bytes: Uint8Array | undefined): unknown {
  try {
    return JSON.parse(new TextDecoder().decode(bytes));
  } catch {
    return undefined;
  }
}
