import { type Message, msg, toDetail } from '../../../../../protocol/messages/message.ts';
import type { GitHead, Push } from '../../../../../protocol/schemas/stacks/git-stack.ts';
import type { PushState } from '../../../deploys/git-records.ts';
import { isPending, REASON_LENGTH, settled } from '../../triggers/core/deliveries.ts';
import { isSameHead } from './pushes.ts';

/**
 * Applies the answer of the repository. Also returns the trigger of a push if the head has moved, in whatever direction.
 *
 * @param before the state when the repository was asked. The answer may be too old for what has arrived since.
 */
export function withHead(
  current: PushState,
  before: PushState,
  head: GitHead,
): { state: PushState; trigger?: Push['trigger'] } {
  if (current.pushes[0]?.id !== before.pushes[0]?.id) return { state: current };
  const answered = new Set(before.deliveries.filter(isPending).map(({ id }) => id));
  const isNew = !isSameHead(current.head, head);
  const deliveries = current.deliveries.map((each) => {
    if (!answered.has(each.id)) return each;
    if (!each.refs.includes(head.ref)) return settled(each, 'ignored', msg('triggers.other-ref'));
    return isNew ? settled(each, 'built') : settled(each, 'ignored', msg('triggers.already-built'));
  });
  const { problem: _solved, ...state } = { ...current, deliveries };
  return isNew ? { state, trigger: answered.size > 0 ? 'webhook' : 'poll' } : { state };
}

/** Records why the head is unknown. A reason that differs only in its details is not written again. */
export const withProblem = (state: PushState, reason: Message): PushState => ({
  ...state,
  problem: state.problem?.codedDetail?.code === reason.code ? state.problem : toDetail(reason, REASON_LENGTH),
  deliveries: state.deliveries.map((each) => (isPending(each) ? settled(each, 'failed', reason) : each)),
});
