import { type Message, msg, toDetail } from '../../../../../protocol/messages/message.ts';
import type { WebhookDelivery } from '../../../../../protocol/schemas/stacks/build-trigger.ts';
import { hashHex } from '../../../../foundation/lib/core/hash.ts';
import type { TriggerState } from '../../../deploys/trigger-records.ts';
import { isOfPattern, REFS_MAX } from '../../core/refs.ts';
import type { GitRef } from '../../source/git.ts';
import { isPending, REASON_LENGTH, settled } from './deliveries.ts';
import type { Subject } from './subjects.ts';

/** Further changes wait for the next check. */
const BUILDS_PER_CHECK_MAX = 8;

const hashOf = ({ ref, commit }: GitRef) => hashHex(`${ref} ${commit}`);

/** What the repository has answered to a poll or to deliveries. */
export interface Check {
  readonly trigger: 'webhook' | 'poll';
  /** All branches and tags that the subject follows. */
  readonly heads: readonly GitRef[];
  /** Those that are new, have moved, or are named by a delivery. */
  readonly moved: readonly GitRef[];
  readonly seen: NonNullable<TriggerState['seen']>;
  /** The IDs of the deliveries that it answers. */
  readonly answered: readonly string[];
}

/**
 * Compares the heads of a repository with those of the last check. The first check of a definition takes what a pattern matches as
 * already seen, so that it does not build a whole history of tags. So does the first after polling was turned on.
 *
 * @param before the state when the repository was asked. The answer may be too old for a delivery that has arrived since.
 */
export function planCheck(
  { git, definition }: Pick<Subject, 'git' | 'definition'>,
  heads: readonly GitRef[],
  before: TriggerState,
): Check {
  const pending = before.deliveries.filter(isPending);
  // Most forges do not repeat a delivery that has failed.
  const missed = before.deliveries.filter(({ state }) => state === 'failed' && before.problem !== undefined);
  const named = new Set([...pending, ...missed].flatMap(({ refs }) => refs));
  const isTooMany = heads.length > REFS_MAX;
  const tracked = heads.filter((head) => !(isTooMany && isOfPattern(git, head)));
  const source = hashHex(JSON.stringify([git.url, git.branch, git.tag, git.pollIntervalMs === 0, isTooMany]));
  const history = definition ? tracked.filter((head) => isOfPattern(git, head)) : [];
  const known = new Set(before.seen?.source === source ? before.seen.heads : history.map(hashOf));
  const unseen = tracked.filter((head) => !known.has(hashOf(head)));
  const taken = new Set(definition ? unseen.slice(0, BUILDS_PER_CHECK_MAX) : unseen);
  const isMoved = (head: GitRef) => taken.has(head) || named.has(head.ref);
  return {
    trigger: pending.length > 0 ? 'webhook' : 'poll',
    heads,
    moved: heads.filter(isMoved),
    seen: { source, heads: tracked.filter((head) => isMoved(head) || known.has(hashOf(head))).map(hashOf) },
    answered: pending.map(({ id }) => id),
  };
}

/** Stores a check, and the outcomes of its deliveries. `started` are the heads that got a build or a push. */
export function withCheck(
  state: TriggerState,
  { heads, seen, answered }: Check,
  started: readonly GitRef[],
): TriggerState {
  const outcomeOf = (delivery: WebhookDelivery) => {
    const isNamed = ({ ref }: GitRef) => delivery.refs.includes(ref);
    if (started.some(isNamed)) return settled(delivery, 'built');
    return settled(delivery, 'ignored', msg(heads.some(isNamed) ? 'triggers.already-built' : 'triggers.ref-deleted'));
  };
  const deliveries = state.deliveries.map((each) => (answered.includes(each.id) ? outcomeOf(each) : each));
  return { ...state, seen, deliveries };
}

/** Records why there are no new commits. A reason that differs only in its details is not written again. */
export const withProblem = (state: TriggerState, reason: Message): TriggerState => ({
  ...state,
  problem: state.problem?.codedDetail?.code === reason.code ? state.problem : toDetail(reason, REASON_LENGTH),
  deliveries: state.deliveries.map((each) => (isPending(each) ? settled(each, 'failed', reason) : each)),
});
