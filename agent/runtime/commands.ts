import { defineDirectCommand } from '../catalog/core/command.ts';
import { appResource } from '../catalog/core/permission.ts';

export const runtimeCommands = [
  // Sent straight to the container's host.
  defineDirectCommand('container.power', {
    action: 'container.power',
    resource: appResource,
    event: ({ action, group, app, containerId }) => ({
      kind: `container.${action}`,
      message: `${action} of a container of ${group}/${app}`,
      group,
      app,
      container: containerId,
    }),
  }),
];
