import { msg } from '../../../protocol/messages/message.ts';
import { defineCommand } from '../../foundation/catalog/core/command.ts';
import { meshResource } from '../../foundation/catalog/core/permission.ts';
import { setShells } from './core/shell-settings.ts';
import { shellSettingsRecord } from './records.ts';

export const terminalCommands = [
  defineCommand('shells.set', {
    action: 'shells.set',
    resource: meshResource,
    stewardKey: () => shellSettingsRecord.key(),
    references: () => [shellSettingsRecord.key()],
    decide: setShells,
    event: ({ recordShells }) => ({
      kind: 'shells.set',
      message: recordShells === 'on' ? msg('terminal.recording-default-on') : msg('terminal.recording-default-off'),
    }),
  }),
];
