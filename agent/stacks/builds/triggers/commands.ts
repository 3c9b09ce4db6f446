import { msg } from '../../../../protocol/messages/message.ts';
import type { BuildDefinition } from '../../../../protocol/schemas/stacks/build-definition.ts';
import { defineCommand } from '../../../foundation/catalog/core/command.ts';
import type { Resource } from '../../../foundation/catalog/core/permission.ts';
import {
  type CatalogView,
  type DecideContext,
  refuse,
  type Verdict,
} from '../../../foundation/catalog/core/verdict.ts';
import { definitionNotFound } from '../core/queue.ts';
import { definitionRecords } from '../records.ts';
import { acceptDelivery } from './core/deliveries.ts';
import { webhookRecords } from './records.ts';

interface Named {
  readonly stack: string;
  readonly name: string;
}

/** Returns the rules of a command on an existing definition. */
const onDefinition = <C extends Named>(
  decide: (definition: BuildDefinition, command: C, view: CatalogView, context: DecideContext) => Verdict,
) => ({
  resource: ({ stack }: C): Resource => ({ type: 'stack', stack }),
  stewardKey: ({ stack, name }: C) => definitionRecords.key(stack, name),
  references: ({ stack, name }: C) => [definitionRecords.key(stack, name)],
  decide(command: C, view: CatalogView, context: DecideContext): Verdict {
    const { stack, name } = command;
    const definition = view.get(definitionRecords.key(stack, name));
    if (definition === undefined) return refuse('not-found', definitionNotFound({ stack, definition: name }));
    return decide(definition, command, view, context);
  },
});

function storeSecret({ stack, name, uid }: BuildDefinition, { encrypted }: Named & { encrypted?: string }): Verdict {
  const key = webhookRecords.key(stack, name);
  const value = encrypted === undefined ? undefined : { stack, name, uid, encrypted };
  return { ok: true, writes: [{ key, value }], body: {}, primaryKey: key };
}

export const webhookCommands = [
  defineCommand('build-webhook.set', {
    ...onDefinition(storeSecret),
    event: ({ stack, name, encrypted }) => ({
      kind: encrypted ? 'build-webhook.set' : 'build-webhook.deleted',
      message: msg(encrypted ? 'triggers.event-set' : 'triggers.event-deleted', { definition: `${stack}/${name}` }),
      stack,
    }),
  }),
  defineCommand('build-webhook.deliver', {
    ...onDefinition(acceptDelivery),
    event: ({ stack, name }) => ({
      kind: 'build-webhook.delivered',
      message: msg('triggers.event-delivered', { definition: `${stack}/${name}` }),
      stack,
    }),
  }),
];
