import type { SharedLimitName } from '../../../../../protocol/schemas/tenancy/shared-limit.ts';
import { addTo } from '../../../../foundation/lib/core/add-to.ts';
import type { FootprintChange } from '../../../../foundation/mesh/core/records/footprint.ts';
import { retentionStep } from '../../../../foundation/mesh/core/records/retention.ts';
import { type Account, accountOf } from './accounts.ts';
import { type Charge, chargesOf, isHistory } from './shared-limits.ts';

interface LimitUse {
  total: number;
  readonly byAccount: Map<Account, number>;
  readonly bySender: Map<string, number>;
}

/** Counts what each account uses of each limit, with constant work per changed record. */
export class ShareLedger {
  readonly #limits = new Map<SharedLimitName, LimitUse>();
  /** By retention step. Only this step and the last one count, because the catalog can drop older tombstones when it has too many. */
  readonly #deletions = new Map<number, Map<Account | undefined, number>>();

  apply({ key, before, after, deletedAtMs }: FootprintChange, nowMs: number): void {
    const freed = chargesOf(before, -1);
    for (const charge of [...freed, ...chargesOf(after)]) this.#add(charge);
    // History is deleted by Shoal, and has its own limit.
    if (deletedAtMs === undefined || isHistory({ key })) return;
    const step = retentionStep(deletedAtMs);
    const account = freed[0]?.account ?? accountOf(key, () => ({}));
    const ofStep = this.#deletions.get(step) ?? new Map<Account | undefined, number>();
    this.#deletions.set(step, ofStep);
    addTo(ofStep, account, 1);
    this.#add({ limit: 'deletions', account, amount: 1 });
    this.expire(nowMs);
  }

  /** Stops counting old deletions. */
  expire(nowMs: number): void {
    for (const [step, counts] of this.#deletions) {
      if (step >= retentionStep(nowMs) - 1) continue;
      for (const [account, count] of counts) this.#add({ limit: 'deletions', account, amount: -count });
      this.#deletions.delete(step);
    }
  }

  useOf(limit: SharedLimitName): LimitUse {
    const use = this.#limits.get(limit) ?? { total: 0, byAccount: new Map(), bySender: new Map() };
    this.#limits.set(limit, use);
    return use;
  }

  #add({ limit, account, sender, amount }: Charge): void {
    const use = this.useOf(limit);
    use.total += amount;
    if (account !== undefined) addTo(use.byAccount, account, amount);
    if (sender !== undefined) addTo(use.bySender, sender, amount);
  }
}
