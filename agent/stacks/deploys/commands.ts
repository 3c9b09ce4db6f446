import { msg } from '../../../protocol/messages/message.ts';
import { defineCommand } from '../../foundation/catalog/core/command.ts';
import type { Resource } from '../../foundation/catalog/core/permission.ts';
import { stackRecords } from '../../workloads/apps/records.ts';
import { cancelOperation, deleteStack, deployStack, saveSettings } from './core/stacks.ts';
import { settingsRecords } from './records.ts';

interface OnStack {
  readonly stack: string;
}

const onStack = {
  resource: ({ stack }: OnStack): Resource => ({ type: 'stack', stack }),
  stewardKey: ({ stack }: OnStack) => stackRecords.key(stack),
  references: ({ stack }: OnStack) => [stackRecords.key(stack), settingsRecords.key(stack)],
};

export const stackCommands = [
  defineCommand('stack.deploy', {
    ...onStack,
    action: 'stack.deploy',
    decide: deployStack,
    event: ({ stack, isRollback }) => ({
      kind: 'stack.deploy',
      message: msg(isRollback ? 'stacks.operation-rollback' : 'stacks.operation-deploy', { stack }),
      stack,
    }),
  }),
  defineCommand('stack.save', {
    ...onStack,
    action: 'stack.deploy',
    decide: saveSettings,
    event: ({ stack }) => ({ kind: 'stack.save', message: msg('sources.event-saved', { stack }), stack }),
  }),
  defineCommand('stack.delete', {
    ...onStack,
    action: 'stack.delete',
    decide: deleteStack,
    event: ({ stack, isExpiry }) => ({
      kind: 'stack.delete',
      message: msg(isExpiry ? 'stacks.event-expired' : 'stacks.operation-remove', { stack }),
      stack,
    }),
  }),
  defineCommand('stack-operation.cancel', {
    ...onStack,
    action: 'stack-operation.cancel',
    decide: cancelOperation,
    event: ({ stack, operationId: id }) => ({
      kind: 'operation.cancel',
      message: msg('volumes.event-cancel', { id }),
      stack,
    }),
  }),
];
