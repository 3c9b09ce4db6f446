import { msg } from '../../../protocol/messages/message.ts';
import { defineCommand } from '../../foundation/catalog/core/command.ts';
import { onDeployment } from '../../workloads/apps/commands.ts';
import { withChangeTimes } from '../../workloads/apps/core/change-times.ts';
import { deletePolicy, setPolicy } from './core/writes.ts';

export const autoscalingCommands = [
  defineCommand('autoscale.set', {
    ...onDeployment,
    decide: withChangeTimes(setPolicy),
    event: ({ stack, app, cluster, policy: { min = 1, max } }) => {
      const message = msg('autoscaling.event-set', { app: `${stack}/${app}`, cluster, min, max });
      return { kind: 'autoscale.set', stack, app, message };
    },
  }),
  defineCommand('autoscale.delete', {
    ...onDeployment,
    route: {
      id: 'deleteAutoscaler',
      at: 'DELETE /v1/stacks/:stack/apps/:app/deployments/:cluster/autoscaler',
      on: 'app',
      tag: 'autoscaling',
      description: 'Stops autoscaling. The deployment keeps its current number of replicas.',
    },
    decide: withChangeTimes(deletePolicy),
    event: ({ stack, app, cluster }) => {
      const message = msg('autoscaling.event-deleted', { app: `${stack}/${app}`, cluster });
      return { kind: 'autoscale.deleted', stack, app, message };
    },
  }),
];
