import { msg } from '../../../protocol/messages/message.ts';
import { ownerRecords } from '../../foundation/access/records.ts';
import { defineCommand } from '../../foundation/catalog/core/command.ts';
import { stackRecords } from '../../stacks/deploys/records.ts';
import { groupRecords } from '../../workloads/apps/records.ts';
import { setLimits, startFork } from './core/forks.ts';

export const forkCommands = [
  defineCommand('stack.fork', {
    // The permission is on the source, because that is whose data is read. The fork belongs to the same team.
    action: 'stack.fork',
    resource: ({ origin }) => ({ type: 'group', group: origin.source }),
    stewardKey: ({ group }) => stackRecords.key(group),
    references: ({ group, origin }) => [
      stackRecords.key(group),
      groupRecords.key(group),
      ownerRecords.key('group', group),
      groupRecords.key(origin.source),
    ],
    decide: startFork,
    event: ({ group: stack, origin: { source } }) => ({
      kind: 'stack.fork',
      message: msg('forks.event-forked', { source, stack }),
      group: source,
    }),
  }),
  defineCommand('fork.set-limits', {
    action: 'fork.set-limits',
    resource: ({ group }) => ({ type: 'group', group }),
    stewardKey: ({ group }) => groupRecords.key(group),
    references: ({ group }) => [groupRecords.key(group)],
    decide: setLimits,
    event: ({ group, lift = [], apply = [] }) => ({
      kind: 'fork.limits-set',
      message: msg('forks.event-limits', {
        stack: group,
        changes: [...lift.map((limit) => `${limit}=off`), ...apply.map((limit) => `${limit}=on`)],
      }),
      group,
    }),
  }),
];
