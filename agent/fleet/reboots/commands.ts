import { msg } from '../../../protocol/messages/message.ts';
import { defineCommand } from '../../foundation/catalog/core/command.ts';
import { meshResource } from '../../foundation/catalog/core/permission.ts';
import { deleteWindow, setWindow, startReboot } from './core/decisions.ts';
import { STEWARD_KEY } from './core/reboot-run.ts';

const common = { resource: meshResource, stewardKey: () => STEWARD_KEY, references: () => [] };

export const rebootCommands = [
  defineCommand('reboot.start', {
    ...common,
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
  defineCommand('reboot-window.set', {
    ...common,
    decide: setWindow,
    event: ({ day, time, timeZone = 'UTC' }) => ({
      kind: 'reboot-window.set',
      message: msg('reboots.event-window-set', { day, time, timeZone }),
    }),
  }),
  defineCommand('reboot-window.delete', {
    ...common,
    decide: deleteWindow,
    event: () => ({ kind: 'reboot-window.deleted', message: msg('reboots.event-window-deleted') }),
  }),
];
