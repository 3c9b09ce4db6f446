import Type from 'typebox';
import { ShoalError } from '../../../../protocol/errors.ts';
import { Bytes } from '../../../../protocol/schemas/foundation/common.ts';
import type { Catalog } from '../../../foundation/catalog/catalog.ts';
import type { MeshView } from '../../../foundation/hosts/mesh-view.ts';
import type { Clock } from '../../../foundation/lib/clock.ts';
import type { Calls } from '../../../foundation/mesh/calls.ts';
import type { CatalogRecord } from '../../../foundation/mesh/core/records/record.ts';
import { defineCall, noBody } from '../../../foundation/mesh/define-call.ts';
import type { Holder } from './core/accounts.ts';
import { type Demand, refuseOverShare, type ShareState } from './core/standing.ts';

const LARGE_BYTES = 32 * 1_024;
/** A reservation whose write has failed ends after this time. */
const RESERVATION_MS = 30_000;

const Reservation = Type.Object({
  holder: Type.Unsafe<Holder>(Type.String({ pattern: '^(team|user)/', maxLength: 256 })),
  amount: Type.Integer({ ...Bytes, minimum: LARGE_BYTES }),
  tolerance: Type.Optional(Type.Number({ minimum: 1, maximum: 2 })),
  ceiling: Type.Optional(Type.Number({ minimum: 0 })),
  /** One of the written records. Its arrival ends the reservation. */
  key: Type.String({ maxLength: 512 }),
  hlc: Type.String({ maxLength: 128 }),
});
type Reservation = Type.Static<typeof Reservation>;
const reserveCall = defineCall('share.reserve', { request: Reservation, response: noBody, timeoutMs: 2_000 });

export interface LargeWritesDeps {
  readonly catalog: Pick<Catalog, 'record' | 'stackNames'>;
  readonly calls: Calls;
  readonly view: Pick<MeshView, 'stewardOf'>;
  readonly clock: Clock;
}

/** Reserves catalog memory for a holder's large writes on one member. Otherwise, each steward could hand out the same share. */
export class LargeWrites {
  readonly #deps: LargeWritesDeps;
  readonly #state: () => ShareState;
  /** The holders' shares limit this list. */
  #pending: (Reservation & { readonly untilMs: number })[] = [];

  constructor(deps: LargeWritesDeps, state: () => ShareState) {
    this.#deps = deps;
    this.#state = state;
    deps.calls.serve(reserveCall, (reservation) => this.#decide(reservation));
  }

  /** Does nothing for a small demand. @throws ShoalError quota-exceeded */
  async reserve({ limit, ...demand }: Demand, records: readonly CatalogRecord[]): Promise<void> {
    if (limit !== 'catalog-memory' || demand.amount < LARGE_BYTES) return;
    const { calls, view, catalog } = this.#deps;
    const { key, hlc } = records.reduce((a, b) => (a.value.length > b.value.length ? a : b));
    const reservation = { ...demand, key: catalog.stackNames.keyByName(key) ?? key, hlc };
    const steward = view.stewardOf(demand.holder) ?? calls.hostId;
    try {
      await calls.call(steward, reserveCall, reservation);
    } catch (error) {
      if (!(error instanceof ShoalError) || error.code === 'quota-exceeded') throw error;
      // That member is unreachable.
      this.#decide(reservation);
    }
  }

  #decide(wanted: Reservation): void {
    const { catalog, clock } = this.#deps;
    const nowMs = clock.monotonicMs();
    // One steward writes a key at a time, so an earlier reservation for it was an attempt that has ended.
    this.#pending = this.#pending.filter(
      ({ key, hlc, untilMs }) => key !== wanted.key && untilMs > nowMs && (catalog.record(key)?.hlc ?? '') < hlc,
    );
    const own = this.#pending.filter(({ holder }) => holder === wanted.holder);
    const amount = own.reduce((sum, each) => sum + each.amount, wanted.amount);
    const refusal = refuseOverShare(this.#state(), { ...wanted, limit: 'catalog-memory', amount });
    if (refusal !== undefined) throw new ShoalError(refusal.code, refusal.codedDetail);
    this.#pending.push({ ...wanted, untilMs: nowMs + RESERVATION_MS });
  }
}
