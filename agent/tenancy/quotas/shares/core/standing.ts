import { type Message, msg } from '../../../../../protocol/messages/message.ts';
import type { PoolName, PoolStatus } from '../../../../../protocol/schemas/tenancy/pool.ts';
import { formatBytes } from '../../../../../protocol/units.ts';
import { type CatalogView, type Refused, refuse } from '../../../../foundation/catalog/core/verdict.ts';
import { addTo } from '../../../../foundation/lib/core/add-to.ts';
import { shareOf, shareWithMinimum } from '../../../../foundation/lib/core/share.ts';
import { type Holder, holderOf, partsOf } from './accounts.ts';
import type { PoolLedger } from './pool-ledger.ts';
import { capacityOf, isRequestPool, pools } from './pools.ts';

/** What shares are computed from. */
export interface PoolState {
  readonly view: CatalogView;
  readonly ledger: PoolLedger;
  readonly teamCount: number;
}

/** What a change adds to one holder's use of a pool. */
export interface Demand {
  readonly pool: PoolName;
  readonly holder: Holder;
  readonly amount: number;
  /** The multiple of the share up to which it is accepted. Default: 1. */
  readonly tolerance?: number;
  /** The use up to which it is accepted, whatever the share is. */
  readonly ceiling?: number;
}

function useByHolder({ view, ledger }: PoolState, pool: PoolName): Map<Holder, number> {
  const { byAccount, bySender } = ledger.useOf(pool);
  const sums = new Map<Holder, number>();
  for (const [account, amount] of byAccount) {
    const holder = holderOf(view, account);
    if (holder !== undefined) addTo(sums, holder, amount);
  }
  for (const [sender, amount] of bySender) if (holderOf(view, `actor/${sender}`)) sums.set(`user/${sender}`, amount);
  return sums;
}

const shareAt = ({ view, teamCount }: PoolState, pool: PoolName, holder: Holder, usedByOthers: number): number =>
  (pools[pool].canOverfill ? shareWithMinimum : shareOf)({
    capacity: capacityOf(view, pool),
    usedByOthers,
    holder: partsOf(holder).type,
    teamCount,
  });

/** Returns the holder's use and share if a demand does not fit. */
export function excessOf(state: PoolState, { pool, holder, amount, tolerance = 1, ceiling = 0 }: Demand) {
  const { total } = state.ledger.useOf(pool);
  // Usually it would fit even if all use were this holder's, and then no owner is looked up.
  if (total + amount <= shareAt(state, pool, holder, 0)) return undefined;
  const used = useByHolder(state, pool).get(holder) ?? 0;
  const share = shareAt(state, pool, holder, total - used);
  return used + amount <= Math.max(share * tolerance, ceiling) ? undefined : { used, share, others: total - used };
}

/** Refuses a demand that does not fit. Other teams are only summed up, because the message also becomes the team's event. */
export function refuseOverShare(state: PoolState, demand: Demand): Refused | undefined {
  const excess = excessOf(state, demand);
  if (excess === undefined) return undefined;
  const { pool, holder, amount } = demand;
  const format = pools[pool].unit === 'bytes' ? formatBytes : String;
  const { type, name } = partsOf(holder);
  const message = msg('shares.exceeded', {
    holder: type === 'team' ? msg('shares.team', { name }) : msg('shares.user', { name }),
    pool,
    amount: format(amount),
    used: format(excess.used),
    share: format(excess.share),
    others: format(excess.others),
    capacity: format(capacityOf(state.view, pool)),
    advice: adviceFor(pool),
  });
  return refuse('quota-exceeded', message);
}

function adviceFor(pool: PoolName): Message {
  if (pool === 'deletions') return msg('shares.wait-for-deletions');
  if (pool === 'job-runs') return msg('shares.delete-jobs');
  if (pool === 'request-history') return msg('shares.wait-for-history');
  if (isRequestPool(pool)) return msg('shares.wait-for-requests');
  if (pool === 'catalog-memory') return msg('shares.delete-versions');
  if (pool === 'catalog-disk' || pool === 'catalog-records') return msg('shares.delete-images');
  return pool === 'service-addresses' ? msg('shares.delete-apps') : msg('shares.delete-some');
}

/** Returns a pool with all its holders, largest first. */
export function poolStatus(state: PoolState, pool: PoolName): PoolStatus {
  const { total } = state.ledger.useOf(pool);
  const holders = [...useByHolder(state, pool)]
    .map(([holder, used]) => ({ ...partsOf(holder), used, share: shareAt(state, pool, holder, total - used) }))
    .sort((a, b) => b.used - a.used);
  return {
    name: pool,
    unit: pools[pool].unit ?? 'items',
    capacity: capacityOf(state.view, pool),
    used: total,
    holders,
  };
}
