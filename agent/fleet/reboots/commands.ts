import { msg } from '../../../protocol/messages/message.ts';
import { rebootWindow } from '../../../protocol/schemas/fleet/reboot.ts';
import { defineCommand } from '../../foundation/catalog/core/command.ts';
import { meshResource } from '../../foundation/catalog/core/permission.ts';
import type { ResourcesApi } from '../../foundation/resources/api.ts';
import { type HooksOf, serveResource } from '../../foundation/resources/serve-resource.ts';
import { comingWindow, refuseWindow, startReboot } from './core/decisions.ts';
import { STEWARD_KEY } from './core/reboot-run.ts';

export const rebootCommands = [
  defineCommand('reboot.start', {
    resource: meshResource,
    stewardKey: () => STEWARD_KEY,
    references: () => [],
    decide: startReboot,
    event: ({ hosts, outages }) => {
      const count = hosts.filter(({ notRebooted }) => !notRebooted).length;
      const apps = outages.slice(0, 20).map(({ app }) => app);
      const message =
        apps.length === 0
          ? msg('reboots.event-started', { count })
          : msg('reboots.event-started-outages', { count, apps });
      return { kind: 'reboot.started', message };
    },
  }),
];

const windowHooks: HooksOf<typeof rebootWindow, ResourcesApi> = {
  stewardKey: STEWARD_KEY,
  decide: ({ after }, _view, { nowMs }) => after && refuseWindow(after, nowMs),
  present: (windows, { platform }) =>
    windows.map((window) => {
      const coming = comingWindow(window, platform.resources.clock.nowMs());
      return { ...window, ...(coming && { opensAt: coming.opensAt }), isOpen: coming?.isOpen ?? false };
    }),
};

export const windowResource = serveResource(rebootWindow, windowHooks);
