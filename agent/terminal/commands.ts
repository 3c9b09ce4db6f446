import { defineCommand } from '../catalog/core/command.ts';
import { meshResource } from '../catalog/core/permission.ts';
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
      message: `shells are ${recordShells === 'on' ? '' : 'not '}recorded unless their group says otherwise`,
    }),
  }),
];
