import { msg } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import { queueName } from '../../../../protocol/stacks/build-summary.ts';
import { defineCommand } from '../../../foundation/catalog/core/command.ts';
import type { Resource } from '../../../foundation/catalog/core/permission.ts';
import {
  accept,
  type CatalogView,
  type DecideContext,
  refuse,
  type Verdict,
} from '../../../foundation/catalog/core/verdict.ts';
import { ownerFieldsOf, type SubjectId, webhookRecords } from '../../deploys/trigger-records.ts';
import { acceptDelivery } from './core/deliveries.ts';
import { readSubject, type Subject, settingsKeyOf, stewardKeyOf, subjectNotFound } from './core/subjects.ts';

/** Returns the rules of a command on an existing subject. */
const onSubject = <C extends SubjectId>(
  decide: (subject: Subject, command: C, view: CatalogView, context: DecideContext) => Verdict,
) => ({
  resource: ({ stack }: C): Resource => ({ type: 'stack', stack }),
  stewardKey: stewardKeyOf,
  references: (command: C) => [settingsKeyOf(command)],
  decide(command: C, view: CatalogView, context: DecideContext): Verdict {
    const subject = readSubject(view, command);
    return subject ? decide(subject, command, view, context) : refuse('not-found', subjectNotFound(command));
  },
});

const storeSecret = (subject: Subject, { encrypted }: CommandOf<'webhook.set'>): Verdict =>
  accept(
    {},
    { key: webhookRecords.key(subject), value: encrypted ? { ...ownerFieldsOf(subject), encrypted } : undefined },
  );

export const webhookCommands = [
  defineCommand('webhook.set', {
    ...onSubject(storeSecret),
    event: ({ encrypted, ...id }) => ({
      kind: encrypted ? 'webhook.set' : 'webhook.deleted',
      message: msg(encrypted ? 'triggers.event-set' : 'triggers.event-deleted', { definition: queueName(id) }),
      stack: id.stack,
    }),
  }),
  defineCommand('webhook.deliver', {
    ...onSubject(acceptDelivery),
    event: (id) => ({
      kind: 'webhook.delivered',
      message: msg('triggers.event-delivered', { definition: queueName(id) }),
      stack: id.stack,
    }),
  }),
];
