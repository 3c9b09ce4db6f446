import type { PoolName } from '../../../../../protocol/schemas/tenancy/pool.ts';
import { addTo } from '../../../../foundation/lib/core/add-to.ts';
import type { FootprintChange } from '../../../../foundation/mesh/core/records/footprint.ts';
import { retentionStep } from '../../../../foundation/mesh/core/records/retention.ts';
import { type Account, accountOf } from './accounts.ts';
import { type Charge, chargesOf, isHistory } from './pools.ts';

interface PoolUse {
  total: number;
  readonly byAccount: Map<Account, number>;
  readonly bySender: Map<string, number>;
}

/** Counts what each account uses of each pool, with constant work per changed record. */
export class PoolLedger {
  readonly #pools = new Map<PoolName, PoolUse>();
  /** By retention step. Only this step and the last one count, because the catalog can drop older tombstones when it has too many. */
  readonly #deletions = new Map<number, Map<Account | undefined, number>>();

  apply({ key, before, after, deletedAtMs }: FootprintChange, nowMs: number): void {
    const freed = chargesOf(before, -1);
    for (const charge of [...freed, ...chargesOf(after)]) this.#add(charge);
    // History is deleted by Shoal, and has its own pool.
    if (deletedAtMs === undefined || isHistory({ key })) return;
    const [step, account] = [retentionStep(deletedAtMs), freed[0]?.account ?? accountOf(key, () => ({}))];
    const ofStep = this.#deletions.get(step) ?? new Map<Account | undefined, number>();
    this.#deletions.set(step, ofStep);
    addTo(ofStep, account, 1);
    this.#add({ pool: 'deletions', account, amount: 1 });
    this.expire(nowMs);
  }

  /** Stops counting old deletions. */
  expire(nowMs: number): void {
    for (const [step, counts] of this.#deletions) {
      if (step >= retentionStep(nowMs) - 1) continue;
      for (const [account, count] of counts) this.#add({ pool: 'deletions', account, amount: -count });
      this.#deletions.delete(step);
    }
  }

  useOf(pool: PoolName): PoolUse {
    const use = this.#pools.get(pool) ?? { total: 0, byAccount: new Map(), bySender: new Map() };
    this.#pools.set(pool, use);
    return use;
  }

  #add({ pool, account, sender, amount }: Charge): void {
    const use = this.useOf(pool);
    use.total += amount;
    if (account !== undefined) addTo(use.byAccount, account, amount);
    if (sender !== undefined) addTo(use.bySender, sender, amount);
  }
}
