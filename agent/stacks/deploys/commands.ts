import { msg } from '../../../protocol/messages/message.ts';
import { defineCommand } from '../../foundation/catalog/core/command.ts';
import type { Resource } from '../../foundation/catalog/core/permission.ts';
import { stackRecords } from '../../workloads/apps/records.ts';
import { deleteStack, deployStack, saveSettings } from './core/stacks.ts';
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
    decide: deployStack,
    event: ({ stack, isRollback }) => ({
      kind: 'stack.deploy',
      message: msg(isRollback ? 'operation-kinds.stack-rollback' : 'operation-kinds.stack-deploy', { stack }),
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
    decide: deleteStack,
    event: ({ stack, isExpiry }) => ({
      kind: 'stack.delete',
      message: msg(isExpiry ? 'stacks.event-expired' : 'operation-kinds.stack-remove', { stack }),
      stack,
    }),
  }),
];
