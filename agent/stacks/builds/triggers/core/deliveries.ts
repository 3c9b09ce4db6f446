import { type Message, msg, toDetail } from '../../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../../protocol/schemas/commands.ts';
import type { WebhookDelivery, WebhookReceipt } from '../../../../../protocol/schemas/stacks/build-trigger.ts';
import {
  type CatalogView,
  type DecideContext,
  refuse,
  timestamp,
  type Verdict,
} from '../../../../foundation/catalog/core/verdict.ts';
import { readTriggerState, triggerRecords } from '../../../deploys/trigger-records.ts';
import { mayFollow, type Subject } from './subjects.ts';

const PENDING_MAX = 32;
/** An older delivery can be repeated, but has no effect: a trigger never builds the same head twice. */
const HISTORY_MAX = 20;
export const REASON_LENGTH = 512;

export const isPending = ({ state }: WebhookDelivery): boolean => state === 'pending';

/** Returns a delivery with its outcome. */
export const settled = (
  { id, refs, receivedAt }: WebhookDelivery,
  state: WebhookDelivery['state'],
  reason?: Message,
): WebhookDelivery => ({ id, refs, receivedAt, state, ...(reason && toDetail(reason, REASON_LENGTH)) });

/** Stores a delivery, unless it repeats one that has not failed. */
export function acceptDelivery(
  subject: Subject,
  { id, refs }: CommandOf<'webhook.deliver'>,
  view: CatalogView,
  context: DecideContext,
): Verdict {
  const primaryKey = triggerRecords.key(subject);
  const state = readTriggerState(view, subject);
  if (state.deliveries.some((each) => each.id === id && each.state !== 'failed'))
    return { ok: true, writes: [], primaryKey, body: { status: 'duplicate' } satisfies WebhookReceipt };
  if (state.deliveries.filter(isPending).length >= PENDING_MAX)
    return refuse('rate-limited', msg('triggers.too-many-deliveries'));
  const isWanted = refs.some((ref) => mayFollow(subject, ref));
  const reason = refs.length === 0 ? msg('triggers.not-a-push') : msg('triggers.other-ref');
  const delivery: WebhookDelivery = {
    id,
    refs,
    receivedAt: timestamp(context),
    ...(isWanted ? { state: 'pending' } : { state: 'ignored', ...toDetail(reason) }),
  };
  const deliveries = [...state.deliveries.filter((each) => each.id !== id), delivery].filter(
    (each, index, all) => isPending(each) || index >= all.length - HISTORY_MAX,
  );
  const body: WebhookReceipt = { status: isWanted ? 'accepted' : 'ignored' };
  return { ok: true, writes: [{ key: primaryKey, value: { ...state, deliveries } }], primaryKey, body };
}
