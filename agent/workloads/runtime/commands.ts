import { msg } from '../../../protocol/messages/message.ts';
import { defineDirectCommand } from '../../foundation/catalog/core/command.ts';
import { appResource } from '../../foundation/catalog/core/permission.ts';

const requestedCodes = {
  start: 'runtime.start-requested',
  stop: 'runtime.stop-requested',
  restart: 'runtime.restart-requested',
  kill: 'runtime.kill-requested',
  remove: 'runtime.remove-requested',
} as const;

export const runtimeCommands = [
  // Sent straight to the container's host.
  defineDirectCommand('container.power', {
    resource: appResource,
    event: ({ action, stack, app, containerId }) => ({
      kind: `container.${action}`,
      message: msg(requestedCodes[action], { app: `${stack}/${app}` }),
      stack,
      app,
      container: containerId,
    }),
  }),
];
