import type { OperationId } from '../../../../protocol/ids.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { defineCommand } from '../../../foundation/catalog/core/command.ts';
import type { Resource } from '../../../foundation/catalog/core/permission.ts';
import {
  type CatalogView,
  type DecideContext,
  refuse,
  type Verdict,
} from '../../../foundation/catalog/core/verdict.ts';
import { operationRecords } from '../../../foundation/catalog/records.ts';
import { stackRecords } from '../../../workloads/apps/records.ts';
import { secretRecords } from '../../../workloads/secrets/records.ts';
import { type GitStackRecord, gitStackRecords, pushRecords } from '../../deploys/git-records.ts';
import { triggerRecords } from '../../deploys/trigger-records.ts';
import { connect, disconnect } from './core/connections.ts';
import { confirmPush, queuePush, shortCommit } from './core/pushes.ts';

interface OnStack {
  readonly stack: string;
}

const onStack = {
  resource: ({ stack }: OnStack): Resource => ({ type: 'stack', stack }),
  stewardKey: ({ stack }: OnStack) => stackRecords.key(stack),
  references: ({ stack }: OnStack) => [
    gitStackRecords.key(stack),
    pushRecords.key(stack),
    stackRecords.key(stack),
    triggerRecords.key({ stack }),
  ],
};

const ifConnected =
  <C extends OnStack>(
    decide: (stack: GitStackRecord, command: C, view: CatalogView, context: DecideContext) => Verdict,
  ) =>
  (command: C, view: CatalogView, context: DecideContext): Verdict => {
    const stack = view.get(gitStackRecords.key(command.stack));
    if (stack === undefined) return refuse('not-found', msg('pushes.not-connected', { stack: command.stack }));
    return decide(stack, command, view, context);
  };

export const gitStackCommands = [
  defineCommand('git-stack.put', {
    ...onStack,
    references: ({ stack, pin, settings: { auth } }) => [
      ...onStack.references({ stack }),
      ...(auth?.secret ? [secretRecords.key(pin?.parent ?? stack, auth.secret)] : []),
    ],
    decide: connect,
    event: ({ stack, settings: { url } }) => ({
      kind: 'git-stack.saved',
      message: msg('pushes.event-saved', { stack, url }),
      stack,
    }),
  }),
  defineCommand('git-stack.delete', {
    route: {
      id: 'disconnectStack',
      at: 'DELETE /v1/stacks/:stack/git',
      on: 'stack',
      tag: 'stacks',
      summary: 'Stop following a repository',
      description: 'The apps keep running.',
    },
    ...onStack,
    decide: ifConnected(disconnect),
    event: ({ stack }) => ({
      kind: 'git-stack.disconnected',
      message: msg('pushes.event-disconnected', { stack }),
      stack,
    }),
  }),
  defineCommand('git-stack.push', {
    ...onStack,
    decide: ifConnected(queuePush),
    event: ({ stack, commit }) => ({
      kind: 'push.queued',
      message: msg('pushes.event-queued', { stack, commit: shortCommit({ commit }) }),
      stack,
    }),
  }),
  defineCommand('git-stack.confirm', {
    ...onStack,
    references: ({ stack, id }) => [...onStack.references({ stack }), operationRecords.key(id as OperationId)],
    decide: ifConnected(confirmPush),
    event: ({ stack, id }) => ({
      kind: 'push.confirmed',
      message: msg('pushes.event-confirmed', { stack, id }),
      stack,
    }),
  }),
];
