import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { WebhookReceipt } from '../../../../protocol/schemas/stacks/build-trigger.ts';
import { checkResumed } from '../../../foundation/hosts/core/outside-pause.ts';
import { gitStackRecords, readPushState } from '../../deploys/git-records.ts';
import { deliveryOf, isSigned, newWebhookSecret } from '../triggers/webhook-request.ts';
import type { GitStacksApi } from './api.ts';
import { mayFollow } from './core/connections.ts';
import { pushActor } from './core/push-rights.ts';
import type { GitStacksDeps } from './deps.ts';
import { connectedStack } from './repository.ts';

export const webhookPurposeOf = (group: string) => `webhook ${group}`;

/** Manages the webhooks of stacks and receives their deliveries, on any member. */
export const createStackWebhooks = ({
  records,
  cipher,
  runner,
  clock,
  hooks,
}: GitStacksDeps): GitStacksApi['stackWebhooks'] => ({
  get(group) {
    const stack = connectedStack(records, group);
    const { deliveries, problem } = readPushState(records, stack);
    return {
      path: `/v1/webhooks/${group}`,
      isEnabled: stack.webhookSecret !== undefined,
      deliveries: deliveries.toReversed(),
      ...(problem && { pollProblem: problem }),
    };
  },

  generate(group) {
    const secret = newWebhookSecret();
    return { secret, encrypted: cipher.encrypt(secret, webhookPurposeOf(group)) };
  },

  async receive(group, request, signal) {
    const stack = records.get(gitStackRecords.key(group));
    // One error for all cases, so that the response does not reveal which stacks exist.
    if (
      !stack?.webhookSecret ||
      !isSigned(request, cipher.decrypt(stack.webhookSecret, webhookPurposeOf(group)), clock.nowMs())
    )
      throw new ShoalError('unauthenticated', msg('pushes.wrong-signature', { stack: group }));
    checkResumed(records);
    if (await hooks.onDelivery?.(stack, request, signal)) return { status: 'accepted' };
    const { body } = await runner.submit(
      { kind: 'git-stack.deliver', group, ...deliveryOf(request, (ref) => mayFollow(stack, ref)) },
      { actor: pushActor(records, stack), signal },
    );
    return body as WebhookReceipt;
  },
});
