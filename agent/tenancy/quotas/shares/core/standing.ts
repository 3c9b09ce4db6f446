import { type Message, msg } from '../../../../../protocol/messages/message.ts';
import type { SharedLimitName, SharedLimitStatus } from '../../../../../protocol/schemas/tenancy/shared-limit.ts';
import { formatBytes } from '../../../../../protocol/units.ts';
import { type CatalogView, type Refused, refuse } from '../../../../foundation/catalog/core/verdict.ts';
import { addTo } from '../../../../foundation/lib/core/add-to.ts';
import { shareOf, shareWithMinimum } from '../../../../foundation/lib/core/share.ts';
import { type Holder, holderOf, partsOf } from './accounts.ts';
import type { ShareLedger } from './share-ledger.ts';
import { capacityOf, isRequestLimit, limitDefinitions } from './shared-limits.ts';

/** What shares are computed from. */
export interface ShareState {
  readonly view: CatalogView;
  readonly ledger: ShareLedger;
  readonly teamCount: number;
}

/** What a change adds to one holder's use of a limit. */
export interface Demand {
  readonly limit: SharedLimitName;
  readonly holder: Holder;
  readonly amount: number;
  /** The multiple of the share up to which it is accepted. Default: 1. */
  readonly tolerance?: number;
  /** The use up to which it is accepted, whatever the share is. */
  readonly ceiling?: number;
}

function useByHolder({ view, ledger }: ShareState, limit: SharedLimitName): Map<Holder, number> {
  const { byAccount, bySender } = ledger.useOf(limit);
  const sums = new Map<Holder, number>();
  for (const [account, amount] of byAccount) {
    const holder = holderOf(view, account);
    if (holder !== undefined) addTo(sums, holder, amount);
  }
  for (const [sender, amount] of bySender) if (holderOf(view, `actor/${sender}`)) sums.set(`user/${sender}`, amount);
  return sums;
}

const shareAt = (
  { view, teamCount }: ShareState,
  limit: SharedLimitName,
  holder: Holder,
  usedByOthers: number,
): number =>
  (limitDefinitions[limit].canOverfill ? shareWithMinimum : shareOf)({
    capacity: capacityOf(view, limit),
    usedByOthers,
    holder: partsOf(holder).type,
    teamCount,
  });

/** Returns the holder's use and share if a demand does not fit. */
export function excessOf(state: ShareState, { limit, holder, amount, tolerance = 1, ceiling = 0 }: Demand) {
  const { total } = state.ledger.useOf(limit);
  // Usually it would fit even if all use were this holder's, and then no owner is looked up.
  if (total + amount <= shareAt(state, limit, holder, 0)) return undefined;
  const used = useByHolder(state, limit).get(holder) ?? 0;
  const share = shareAt(state, limit, holder, total - used);
  return used + amount <= Math.max(share * tolerance, ceiling) ? undefined : { used, share, others: total - used };
}

/** Refuses a demand that does not fit. Other teams are only summed up, because the message also becomes the team's event. */
export function refuseOverShare(state: ShareState, demand: Demand): Refused | undefined {
  const excess = excessOf(state, demand);
  if (excess === undefined) return undefined;
  const { limit, holder, amount } = demand;
  const format = limitDefinitions[limit].unit === 'bytes' ? formatBytes : String;
  const { type, name } = partsOf(holder);
  const message = msg('shares.exceeded', {
    holder: type === 'team' ? msg('shares.team', { name }) : msg('shares.user', { name }),
    limit,
    amount: format(amount),
    used: format(excess.used),
    share: format(excess.share),
    others: format(excess.others),
    capacity: format(capacityOf(state.view, limit)),
    advice: adviceFor(limit),
  });
  return refuse('quota-exceeded', message);
}

function adviceFor(limit: SharedLimitName): Message {
  if (limit === 'deletions') return msg('shares.wait-for-deletions');
  if (limit === 'job-runs') return msg('shares.delete-jobs');
  if (limit === 'request-history') return msg('shares.wait-for-history');
  if (isRequestLimit(limit)) return msg('shares.wait-for-requests');
  if (limit === 'catalog-memory') return msg('shares.delete-versions');
  if (limit === 'catalog-disk' || limit === 'catalog-records') return msg('shares.delete-images');
  return limit === 'app-addresses' ? msg('shares.delete-apps') : msg('shares.delete-some');
}

/** Returns a limit with all its holders, largest first. */
export function limitStatus(state: ShareState, limit: SharedLimitName): SharedLimitStatus {
  const { total } = state.ledger.useOf(limit);
  const holders = [...useByHolder(state, limit)]
    .map(([holder, used]) => ({ ...partsOf(holder), used, share: shareAt(state, limit, holder, total - used) }))
    .sort((a, b) => b.used - a.used);
  return {
    name: limit,
    unit: limitDefinitions[limit].unit ?? 'items',
    capacity: capacityOf(state.view, limit),
    used: total,
    holders,
  };
}
