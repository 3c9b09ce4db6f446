import { defineCommand } from '../catalog/core/command.ts';
import { meshResource } from '../catalog/core/permission.ts';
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
    event: ({ forward }) => ({ kind: 'log-forward.set', message: `forwarding of logs ${forward} was set` }),
  }),
  defineCommand('log-forward.delete', {
    ...onForward,
    action: 'log-forward.delete',
    decide: deleteLogForward,
    event: ({ forward }) => ({ kind: 'log-forward.deleted', message: `forwarding of logs ${forward} was ended` }),
  }),
];
