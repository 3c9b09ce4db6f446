import { msg } from '../../../protocol/messages/message.ts';
import { Operation } from '../../../protocol/schemas/foundation/operation.ts';
import { defineCommand } from '../../foundation/catalog/core/command.ts';
import type { Resource } from '../../foundation/catalog/core/permission.ts';
import { stackRecords } from '../../workloads/apps/records.ts';
import { removeStack, undeleteStack } from './core/bin.ts';
import { powerTitleOf, startPower } from './core/power.ts';
import { saveSettings } from './core/stacks.ts';
import { startDeploy } from './core/start-deploy.ts';
import { settingsRecords } from './records.ts';

interface OnStack {
  readonly stack: string;
}

const onStack = {
  resource: ({ stack }: OnStack): Resource => ({ type: 'stack', stack }),
  stewardKey: ({ stack }: OnStack) => stackRecords.key(stack),
  references: ({ stack }: OnStack) => [stackRecords.key(stack), settingsRecords.key(stack)],
};

const powerCommands = (['start', 'stop', 'restart'] as const).map((verb) =>
  defineCommand(`stack.${verb}`, {
    ...onStack,
    action: verb === 'restart' ? 'app.restart' : 'container.power',
    decide: (command, view, context) => startPower(verb, command, view, context),
    event: ({ stack }) => ({ kind: `stack.${verb}`, message: powerTitleOf(verb, stack), stack }),
  }),
);

export const stackCommands = [
  ...powerCommands,
  defineCommand('stack.deploy', {
    ...onStack,
    decide: startDeploy,
    event: ({ stack, rollbackTo }) => ({
      kind: 'stack.deploy',
      message: msg(rollbackTo ? 'operation-kinds.stack-rollback' : 'operation-kinds.stack-deploy', { stack }),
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
    decide: removeStack,
    event: ({ stack, isExpiry }) => ({
      kind: 'stack.delete',
      message: msg(isExpiry ? 'stacks.event-expired' : 'operation-kinds.stack-remove', { stack }),
      stack,
    }),
  }),
  defineCommand('stack.undelete', {
    ...onStack,
    action: 'stack.delete',
    route: {
      id: 'undeleteStack',
      at: 'POST /v1/stacks/:stack/undelete',
      on: 'stack',
      tag: 'stacks',
      summary: 'Bring a stack back from the bin',
      description: 'Starts it as it was. It leaves out the routes that `getStack` lists in `bin.takenRoutes`.',
      returns: { 202: Operation },
    },
    decide: undeleteStack,
    event: ({ stack }) => ({
      kind: 'stack.undelete',
      message: msg('operation-kinds.stack-undelete', { stack }),
      stack,
    }),
  }),
];
