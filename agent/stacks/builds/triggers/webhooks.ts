import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { WebhookReceipt } from '../../../../protocol/schemas/stacks/build-trigger.ts';
import { checkResumed } from '../../../foundation/hosts/core/outside-pause.ts';
import { readWebhookSecret, type SubjectId } from '../../deploys/trigger-records.ts';
import { stackWebhookHandler } from '../extension-points.ts';
import { pushActor } from '../git-stacks/core/push-rights.ts';
import type { BuildTriggersApi } from './api.ts';
import {
  mayFollow,
  readSubject,
  type Subject,
  subjectNotFound,
  subjectOfWebhook,
  webhookNameOf,
  webhookOf,
} from './core/subjects.ts';
import type { TriggersDeps } from './deps.ts';
import { deliveryOf, isSigned, newWebhookSecret } from './webhook-request.ts';

/** Manages webhooks and receives their deliveries, on any member. */
export function createWebhooks({
  records,
  cipher,
  runner,
  clock,
  extensions,
}: TriggersDeps): BuildTriggersApi['webhooks'] {
  const purposeOf = (id: SubjectId) => `webhook ${webhookNameOf(records, id)}`;
  const fieldsOf = ({ stack, definition }: SubjectId) => ({ stack, ...(definition && { definition }) });
  const secretOf = (subject: Subject | undefined) => {
    const encrypted = subject && readWebhookSecret(records, subject);
    return encrypted && cipher.decrypt(encrypted, purposeOf(subject));
  };
  return {
    get(id) {
      const subject = readSubject(records, id);
      if (subject === undefined) throw new ShoalError('not-found', subjectNotFound(id));
      return webhookOf(records, subject);
    },

    generate(id, options) {
      const secret = (options?.isKept && secretOf(readSubject(records, id))) || newWebhookSecret();
      const encrypted = cipher.encrypt(secret, purposeOf(id));
      return { secret, command: { kind: 'webhook.set', ...fieldsOf(id), encrypted } };
    },

    async receive(name, request, signal) {
      const subject = subjectOfWebhook(records, name);
      const secret = secretOf(subject);
      // One error for all cases, so that the response does not reveal which stacks and definitions exist.
      if (!subject || !secret || !isSigned(request, secret, clock.nowMs()))
        throw new ShoalError('unauthenticated', msg('triggers.wrong-signature'));
      checkResumed(records);
      if (subject.definition === undefined && (await extensions.one(stackWebhookHandler)(subject, request, signal)))
        return { status: 'accepted' };
      const { body } = await runner.submit(
        { kind: 'webhook.deliver', ...fieldsOf(subject), ...deliveryOf(request, (ref) => mayFollow(subject, ref)) },
        { actor: pushActor(records, subject), signal },
      );
      return body as WebhookReceipt;
    },
  };
}
