import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { WebhookReceipt } from '../../../../protocol/schemas/stacks/build-trigger.ts';
import { type StackId, stackIdOf } from '../../../foundation/catalog/core/stack-id.ts';
import { checkResumed } from '../../../foundation/hosts/core/outside-pause.ts';
import { definitionNotFound } from '../core/queue.ts';
import { matchesRef } from '../core/refs.ts';
import { buildActor } from '../core/rights.ts';
import { definitionRecords } from '../records.ts';
import type { BuildTriggersApi } from './api.ts';
import type { TriggersDeps } from './deps.ts';
import { readOwned, readState, webhookRecords } from './records.ts';
import { deliveryOf, isSigned, newWebhookSecret } from './webhook-request.ts';

const purposeOf = (stackId: StackId, name: string) => `webhook ${stackId}/${name}`;

/** Manages webhooks and receives their deliveries, on any member. */
export const createWebhooks = ({ records, cipher, runner, clock }: TriggersDeps): BuildTriggersApi['webhooks'] => ({
  get(stack, name) {
    const definition = records.get(definitionRecords.key(stack, name));
    if (definition === undefined) throw new ShoalError('not-found', definitionNotFound({ stack, definition: name }));
    const { deliveries, pollProblem } = readState(records, definition);
    return {
      path: `/v1/webhooks/${stack}/${name}`,
      isEnabled: readOwned(records, webhookRecords, definition) !== undefined,
      deliveries: deliveries.toReversed(),
      ...(pollProblem && { pollProblem }),
    };
  },

  generate(stack, name) {
    const secret = newWebhookSecret();
    const encrypted = cipher.encrypt(secret, purposeOf(stackIdOf(records, stack), name));
    return { secret, command: { kind: 'build-webhook.set', stack, name, encrypted } };
  },

  async receive(stack, name, request, signal) {
    const definition = records.get(definitionRecords.key(stack, name));
    const webhook = definition && readOwned(records, webhookRecords, definition);
    // One error for all cases, so that the response does not reveal which definitions exist.
    if (
      !definition ||
      !webhook ||
      !isSigned(request, cipher.decrypt(webhook.encrypted, purposeOf(stackIdOf(records, stack), name)), clock.nowMs())
    )
      throw new ShoalError('unauthenticated', msg('triggers.wrong-signature', { definition: `${stack}/${name}` }));
    checkResumed(records);
    const delivery = deliveryOf(request, (ref) => matchesRef(definition.spec.git, ref));
    const { body } = await runner.submit(
      { kind: 'build-webhook.deliver', stack, name, ...delivery },
      { actor: buildActor(records, definition), signal },
    );
    return body as WebhookReceipt;
  },
});
