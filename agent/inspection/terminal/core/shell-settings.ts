import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import type { ShellSettings } from '../../../../protocol/schemas/inspection/recording.ts';
import type { Group } from '../../../../protocol/schemas/workloads/group.ts';
import {
  type CatalogView,
  type DecideContext,
  timestamp,
  type Verdict,
} from '../../../foundation/catalog/core/verdict.ts';
import { shellSettingsRecord } from '../records.ts';

/** The settings that apply until a user changes them. */
export const shellDefaults: ShellSettings = { recordShells: 'off' };

/** Returns whether shells in a group's containers are recorded. The group's setting overrides the mesh's. */
export function isRecorded(group: Group | undefined, settings: ShellSettings = shellDefaults): boolean {
  return (group?.recordShells ?? settings.recordShells) === 'on';
}

/** Updates the mesh-wide shell settings. An omitted field keeps its value. */
export function setShells(command: CommandOf<'shells.set'>, view: CatalogView, context: DecideContext): Verdict {
  const key = shellSettingsRecord.key();
  const before = view.get(key) ?? shellDefaults;
  const settings: ShellSettings = {
    recordShells: command.recordShells ?? before.recordShells,
    updatedAt: timestamp(context),
  };
  return { ok: true, writes: [{ key, value: settings }], body: settings, primaryKey: key };
}
