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
  readonly group: string;
  readonly name: string;
}

/** Returns the rules of a command on an existing definition. */
const onDefinition = <C extends Named>(
  event: 'set' | 'deleted' | 'delivered',
  decide: (definition: BuildDefinition, command: C, view: CatalogView, context: DecideContext) => Verdict,
) => ({
  resource: ({ group }: C): Resource => ({ type: 'group', group }),
  stewardKey: ({ group, name }: C) => definitionRecords.key(group, name),
  references: ({ group, name }: C) => [definitionRecords.key(group, name)],
  decide(command: C, view: CatalogView, context: DecideContext): Verdict {
    const { group, name } = command;
    const definition = view.get(definitionRecords.key(group, name));
    if (definition === undefined) return refuse('not-found', definitionNotFound({ group, definition: name }));
    return decide(definition, command, view, context);
  },
  event: ({ group, name }: C) => ({
    kind: `build-webhook.${event}`,
    message: msg(eventCodes[event], { definition: `${group}/${name}` }),
    group,
  }),
});

function storeSecret({ group, name, uid }: BuildDefinition, { encrypted }: Named & { encrypted?: string }): Verdict {
  const key = webhookRecords.key(group, name);
  const value = encrypted === undefined ? undefined : { group, name, uid, encrypted };
  return { ok: true, writes: [{ key, value }], body: {}, primaryKey: key };
}

export const webhookCommands = [
  defineCommand('build-webhook.set', { action: 'build-webhook.set', ...onDefinition('set', storeSecret) }),
  defineCommand('build-webhook.delete', { action: 'build-webhook.delete', ...onDefinition('deleted', storeSecret) }),
  defineCommand('build-webhook.deliver', {
    action: 'build-webhook.deliver',
    ...onDefinition('delivered', acceptDelivery),
  }),
];
