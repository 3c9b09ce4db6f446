import { msg } from '../../../protocol/messages/message.ts';
import { defineCommand } from '../../foundation/catalog/core/command.ts';
import type { Resource } from '../../foundation/catalog/core/permission.ts';
import { cancelOperation, deleteStack, deployStack, saveSettings } from './core/stacks.ts';
import { settingsRecords, stackRecords } from './records.ts';

interface OnStack {
  readonly group: string;
}

const onStack = {
  resource: ({ group }: OnStack): Resource => ({ type: 'group', group }),
  stewardKey: ({ group }: OnStack) => stackRecords.key(group),
  references: ({ group }: OnStack) => [stackRecords.key(group), settingsRecords.key(group)],
};

export const stackCommands = [
  defineCommand('stack.deploy', {
    ...onStack,
    action: 'stack.deploy',
    decide: deployStack,
    event: ({ group, isRollback }) => ({
      kind: 'stack.deploy',
      message: msg(isRollback ? 'stacks.operation-rollback' : 'stacks.operation-deploy', { stack: group }),
      group,
    }),
  }),
  defineCommand('stack.save', {
    ...onStack,
    action: 'stack.deploy',
    decide: saveSettings,
    event: ({ group }) => ({ kind: 'stack.save', message: msg('sources.event-saved', { stack: group }), group }),
  }),
  defineCommand('stack.delete', {
    ...onStack,
    action: 'stack.delete',
    decide: deleteStack,
    event: ({ group, isExpiry }) => ({
      kind: 'stack.delete',
      message: msg(isExpiry ? 'stacks.event-expired' : 'stacks.operation-remove', { stack: group }),
      group,
    }),
  }),
  defineCommand('stack-operation.cancel', {
    ...onStack,
    action: 'stack-operation.cancel',
    decide: cancelOperation,
    event: ({ group, operationId: id }) => ({
      kind: 'operation.cancel',
      message: msg('volumes.event-cancel', { id }),
      group,
    }),
  }),
];
