import { msg } from '../../../protocol/messages/message.ts';
import { defineCommand } from '../../foundation/catalog/core/command.ts';
import { onDeployment } from '../../workloads/apps/commands.ts';
import { deletePolicy, setPolicy } from './core/writes.ts';

export const autoscalingCommands = [
  defineCommand('autoscale.set', {
    ...onDeployment,
    action: 'autoscale.set',
    decide: setPolicy,
    event: ({ group, app, cluster, policy: { min = 1, max } }) => {
      const message = msg('autoscaling.event-set', { app: `${group}/${app}`, cluster, min, max });
      return { kind: 'autoscale.set', group, app, message };
    },
  }),
  defineCommand('autoscale.delete', {
    ...onDeployment,
    action: 'autoscale.delete',
    decide: deletePolicy,
    event: ({ group, app, cluster }) => {
      const message = msg('autoscaling.event-deleted', { app: `${group}/${app}`, cluster });
      return { kind: 'autoscale.deleted', group, app, message };
    },
  }),
];
