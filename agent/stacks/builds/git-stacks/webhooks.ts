import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { WebhookReceipt } from '../../../../protocol/schemas/stacks/build-trigger.ts';
import { type StackId, stackIdOf } from '../../../foundation/catalog/core/stack-id.ts';
import { checkResumed } from '../../../foundation/hosts/core/outside-pause.ts';
import { gitStackRecords } from '../../deploys/git-records.ts';
import { stackWebhookHandler } from '../extension-points.ts';
import { deliveryOf, isSigned, newWebhookSecret } from '../triggers/webhook-request.ts';
import type { GitStacksApi } from './api.ts';
import { mayFollow } from './core/connections.ts';
import { pushActor } from './core/push-rights.ts';
import type { GitStacksDeps } from './deps.ts';

export const webhookPurposeOf = (stackId: StackId) => `webhook ${stackId}`;

/** Manages the webhooks of stacks and receives their deliveries, on any member. */
export const createStackWebhooks = ({
  records,
  cipher,
  runner,
  clock,
  extensions,
}: GitStacksDeps): GitStacksApi['stackWebhooks'] => ({
  generate(stack) {
    const secret = newWebhookSecret();
    return { secret, encrypted: cipher.encrypt(secret, webhookPurposeOf(stackIdOf(records, stack))) };
  },

  async receive(stack, request, signal) {
    const gitStack = records.get(gitStackRecords.key(stack));
    // One error for all cases, so that the response does not reveal which stacks exist.
    if (
      !gitStack?.webhookSecret ||
      !isSigned(
        request,
        cipher.decrypt(gitStack.webhookSecret, webhookPurposeOf(stackIdOf(records, stack))),
        clock.nowMs(),
      )
    )
      throw new ShoalError('unauthenticated', msg('pushes.wrong-signature', { stack }));
    checkResumed(records);
    if (await extensions.one(stackWebhookHandler)(gitStack, request, signal)) return { status: 'accepted' };
    const { body } = await runner.submit(
      { kind: 'git-stack.deliver', stack, ...deliveryOf(request, (ref) => mayFollow(gitStack, ref)) },
      { actor: pushActor(records, gitStack), signal },
    );
    return body as WebhookReceipt;
  },
});
