import { problemOf } from '../../../../protocol/foundation/problem.ts';
import { fromDetail, type Message, msg } from '../../../../protocol/messages/message.ts';
import type { Problem } from '../../../../protocol/schemas/foundation/common.ts';
import type { AppOperationRecord } from '../../../../protocol/schemas/foundation/operation.ts';
import type { App, Deployment } from '../../../../protocol/schemas/workloads/app.ts';
import type { AuctionOutcome } from '../../placement/core/auction-types.ts';
import { shortfallOf, unusedSlotsByHost } from '../../placement/core/shortfall.ts';
import { refusalMessage } from '../core/messages.ts';

const MAX_HOSTS_NAMED = 20;

/** Builds the problem of an operation whose replicas do not fit: how many cannot be placed, and why each host refused. */
export function unplaceableProblem(outcome: AuctionOutcome, operation: AppOperationRecord): Problem {
  const unusedSlots = unusedSlotsByHost(outcome);
  const refusals = outcome.refusals.toSorted((a, b) => a.hostName.localeCompare(b.hostName, 'en', { numeric: true }));
  const named = refusals.slice(0, MAX_HOSTS_NAMED).map((refusal) => {
    const count = unusedSlots.get(refusal.hostId) ?? 0;
    return count === 0
      ? refusalMessage(refusal)
      : msg('apps.host-takes-only', { host: refusal.hostName, count, reason: fromDetail(refusal) });
  });
  const more = refusals.length - named.length;
  const lines = [
    msg('apps.unplaceable', { count: shortfallOf(outcome), total: operation.replicas ?? outcome.missing.length }),
    ...named,
    ...(more > 0 ? [msg('apps.more-hosts', { count: more })] : []),
    ...(refusals.length === 0 ? [msg('apps.no-live-hosts')] : []),
    ...(outcome.poolRefusal ? [outcome.poolRefusal] : []),
  ];
  return problemOf('unplaceable', msg('common.lines', { lines }), operation.id);
}

/** Returns the event message for desired replicas that cannot be placed. */
export const whyUnplaced = (
  app: App,
  deployment: Deployment,
  { missing, refusals, poolRefusal }: AuctionOutcome,
): Message =>
  msg('apps.event-unplaced', {
    count: missing.length,
    total: deployment.replicas,
    app: `${app.stack}/${app.name}`,
    reasons: [...(poolRefusal ? [poolRefusal] : []), ...refusals.map(refusalMessage)],
  });
