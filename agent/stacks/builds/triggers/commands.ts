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

const eventCodes = {
  set: 'triggers.event-set',
  deleted: 'triggers.event-deleted',
  delivered: 'triggers.event-delivered',
} as const;

interface Named {
  readonly stack: string;
  readonly name: string;
}

/** Returns the rules of a command on an existing definition. */
const onDefinition = <C extends Named>(
  event: 'set' | 'deleted' | 'delivered',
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
  event: ({ stack, name }: C) => ({
    kind: `build-webhook.${event}`,
    message: msg(eventCodes[event], { definition: `${stack}/${name}` }),
    stack,
  }),
});

function storeSecret({ stack, name, uid }: BuildDefinition, { encrypted }: Named & { encrypted?: string }): Verdict {
  const key = webhookRecords.key(stack, name);
  const value = encrypted === undefined ? undefined : { stack, name, uid, encrypted };
  return { ok: true, writes: [{ key, value }], body: {}, primaryKey: key };
}

export const webhookCommands = [
  defineCommand('build-webhook.set', { ...onDefinition('set', storeSecret) }),
  defineCommand('build-webhook.delete', { ...onDefinition('deleted', storeSecret) }),
  defineCommand('build-webhook.deliver', {
    ...onDefinition('delivered', acceptDelivery),
  }),
];
