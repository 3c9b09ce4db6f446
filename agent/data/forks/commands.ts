import { msg } from '../../../protocol/messages/message.ts';
import { ForkLimitsChange } from '../../../protocol/schemas/data/fork.ts';
import { ForkOrigin } from '../../../protocol/schemas/data/fork-origin.ts';
import { ownerRecords } from '../../foundation/access/records.ts';
import { defineCommand } from '../../foundation/catalog/core/command.ts';
import { stackRecords } from '../../workloads/apps/records.ts';
import { setLimits, startFork } from './core/forks.ts';

export const forkCommands = [
  defineCommand('stack.fork', {
    action: 'backup.restore',
    // The permission is on the source, because that is whose data is read. The fork belongs to the same team.
    resource: ({ origin }) => ({ type: 'stack', stack: origin.source }),
    stewardKey: ({ stack }) => stackRecords.key(stack),
    references: ({ stack, origin }) => [
      stackRecords.key(stack),
      ownerRecords.key('stack', stack),
      stackRecords.key(origin.source),
    ],
    decide: startFork,
    event: ({ stack, origin: { source } }) => ({
      kind: 'stack.fork',
      message: msg('forks.event-forked', { source, stack }),
      stack: source,
    }),
  }),
  defineCommand('fork.set-limits', {
    route: {
      id: 'setForkLimits',
      at: 'POST /v1/stacks/:stack/limits',
      on: 'stack',
      tag: 'stacks',
      summary: 'Lift the limits of a fork, or apply them again',
      description: 'The change needs no deploy, and restarts no container.',
      body: ForkLimitsChange,
      example: { lift: ['cron'] },
      returns: ForkOrigin,
    },
    resource: ({ stack }) => ({ type: 'stack', stack }),
    stewardKey: ({ stack }) => stackRecords.key(stack),
    references: ({ stack }) => [stackRecords.key(stack)],
    decide: setLimits,
    event: ({ stack, lift = [], apply = [] }) => ({
      kind: 'fork.limits-set',
      message: msg('forks.event-limits', {
        stack,
        changes: [...lift.map((limit) => `${limit}=off`), ...apply.map((limit) => `${limit}=on`)],
      }),
      stack,
    }),
  }),
];
