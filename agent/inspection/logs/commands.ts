import { msg } from '../../../protocol/messages/message.ts';
import { defineCommand } from '../../foundation/catalog/core/command.ts';
import { meshResource } from '../../foundation/catalog/core/permission.ts';
import { deleteLogForward, putLogForward } from './core/log-forwards.ts';
import { logForwardRecords } from './records.ts';

const onForward = {
  resource: meshResource,
  stewardKey: ({ forward }: { readonly forward: string }) => logForwardRecords.key(forward),
  references: ({ forward }: { readonly forward: string }) => [logForwardRecords.key(forward)],
};

export const logCommands = [
  defineCommand('log-forward.put', {
    ...onForward,
    action: 'log-forward.put',
    decide: putLogForward,
    event: ({ forward }) => ({ kind: 'log-forward.set', message: msg('logs.forward-set', { name: forward }) }),
  }),
  defineCommand('log-forward.delete', {
    ...onForward,
    action: 'log-forward.delete',
    decide: deleteLogForward,
    event: ({ forward }) => ({ kind: 'log-forward.deleted', message: msg('logs.forward-deleted', { name: forward }) }),
  }),
];
