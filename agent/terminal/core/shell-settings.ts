import type { CommandOf } from '../../../protocol/schemas/commands.ts';
import type { Group } from '../../../protocol/schemas/group.ts';
import type { ShellSettings } from '../../../protocol/schemas/recording.ts';
import { type CatalogView, type DecideContext, timestamp, type Verdict } from '../../catalog/core/verdict.ts';
import { shellSettingsRecord } from '../records.ts';

/** What holds until somebody says otherwise. */
export const shellDefaults: ShellSettings = { recordShells: 'off' };

/** Whether what shells into containers of a group show is recorded. */
export function isRecorded(group: Group | undefined, settings: ShellSettings = shellDefaults): boolean {
  return (group?.recordShells ?? settings.recordShells) === 'on';
}

/** Says how shells are treated where their group says nothing else; what is left out stays. */
export function setShells(command: CommandOf<'shells.set'>, view: CatalogView, context: DecideContext): Verdict {
  const key = shellSettingsRecord.key();
  const before = view.get(key) ?? shellDefaults;
  const settings: ShellSettings = {
    recordShells: command.recordShells ?? before.recordShells,
    updatedAt: timestamp(context),
  };
  return { ok: true, writes: [{ key, value: settings }], body: settings, primaryKey: key };
}
