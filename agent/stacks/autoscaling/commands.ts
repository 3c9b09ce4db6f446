import { msg } from '../../../protocol/messages/message.ts';
import { defineCommand } from '../../foundation/catalog/core/command.ts';
import { onDeployment } from '../../workloads/apps/commands.ts';
import { deletePolicy, setPolicy } from './core/writes.ts';

export const autoscalingCommands = [
  defineCommand('autoscale.set', {
    ...onDeployment,
    decide: setPolicy,
    event: ({ stack, app, cluster, policy: { min = 1, max } }) => {
      const message = msg('autoscaling.event-set', { app: `${stack}/${app}`, cluster, min, max });
      return { kind: 'autoscale.set', stack, app, message };
    },
  }),
  defineCommand('autoscale.delete', {
    ...onDeployment,
    decide: deletePolicy,
    event: ({ stack, app, cluster }) => {
      const message = msg('autoscaling.event-deleted', { app: `${stack}/${app}`, cluster });
      return { kind: 'autoscale.deleted', stack, app, message };
    },
  }),
];
