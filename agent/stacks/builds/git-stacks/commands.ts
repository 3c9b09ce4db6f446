import { msg } from '../../../../protocol/messages/message.ts';
import { defineCommand } from '../../../foundation/catalog/core/command.ts';
import type { Resource } from '../../../foundation/catalog/core/permission.ts';
import {
  type CatalogView,
  type DecideContext,
  refuse,
  type Verdict,
} from '../../../foundation/catalog/core/verdict.ts';
import { groupRecords } from '../../../workloads/apps/records.ts';
import { secretRecords } from '../../../workloads/secrets/records.ts';
import { type GitStackRecord, gitStackRecords, pushRecords } from '../../deploys/git-records.ts';
import { stackRecords } from '../../deploys/records.ts';
import { connect, deliver, disconnect, setWebhook } from './core/connections.ts';
import { confirmPush, queuePush, shortCommit } from './core/pushes.ts';

interface OnStack {
  readonly group: string;
}

const onStack = {
  resource: ({ group }: OnStack): Resource => ({ type: 'group', group }),
  stewardKey: ({ group }: OnStack) => stackRecords.key(group),
  references: ({ group }: OnStack) => [gitStackRecords.key(group), pushRecords.key(group)],
};

const ifConnected =
  <C extends OnStack>(
    decide: (stack: GitStackRecord, command: C, view: CatalogView, context: DecideContext) => Verdict,
  ) =>
  (command: C, view: CatalogView, context: DecideContext): Verdict => {
    const stack = view.get(gitStackRecords.key(command.group));
    if (stack === undefined) return refuse('not-found', msg('pushes.not-connected', { stack: command.group }));
    return decide(stack, command, view, context);
  };

export const gitStackCommands = [
  defineCommand('git-stack.put', {
    ...onStack,
    action: 'git-stack.put',
    references: ({ group, pin, settings: { auth } }) => [
      ...onStack.references({ group }),
      groupRecords.key(group),
      ...(auth?.secret ? [secretRecords.key(pin?.parent ?? group, auth.secret)] : []),
    ],
    decide: connect,
    event: ({ group, settings: { url } }) => ({
      kind: 'git-stack.saved',
      message: msg('pushes.event-saved', { stack: group, url }),
      group,
    }),
  }),
  defineCommand('git-stack.delete', {
    ...onStack,
    action: 'git-stack.delete',
    decide: ifConnected(disconnect),
    event: ({ group }) => ({
      kind: 'git-stack.disconnected',
      message: msg('pushes.event-disconnected', { stack: group }),
      group,
    }),
  }),
  defineCommand('git-stack.push', {
    ...onStack,
    action: 'git-stack.push',
    decide: ifConnected(queuePush),
    event: ({ group, commit }) => ({
      kind: 'push.queued',
      message: msg('pushes.event-queued', { stack: group, commit: shortCommit({ commit }) }),
      group,
    }),
  }),
  defineCommand('git-stack.confirm', {
    ...onStack,
    action: 'git-stack.confirm',
    decide: ifConnected(confirmPush),
    event: ({ group, id }) => ({
      kind: 'push.confirmed',
      message: msg('pushes.event-confirmed', { stack: group, id }),
      group,
    }),
  }),
  defineCommand('git-stack.set-webhook', {
    ...onStack,
    action: 'git-stack.set-webhook',
    decide: ifConnected(setWebhook),
    event: ({ group, encrypted }) => ({
      kind: 'git-stack.webhook',
      message: msg(encrypted ? 'triggers.event-set' : 'triggers.event-deleted', { definition: group }),
      group,
    }),
  }),
  defineCommand('git-stack.deliver', {
    ...onStack,
    action: 'git-stack.deliver',
    decide: ifConnected(deliver),
    event: ({ group }) => ({
      kind: 'git-stack.delivered',
      message: msg('triggers.event-delivered', { definition: group }),
      group,
    }),
  }),
];
