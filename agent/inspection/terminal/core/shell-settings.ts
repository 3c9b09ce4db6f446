import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import type { ShellSettings } from '../../../../protocol/schemas/inspection/recording.ts';
import type { StackRecord } from '../../../../protocol/schemas/workloads/stack.ts';
import {
  type CatalogView,
  type DecideContext,
  timestamp,
  type Verdict,
} from '../../../foundation/catalog/core/verdict.ts';
import { shellSettingsRecord } from '../records.ts';

/** The settings that apply until a user changes them. */
export const shellDefaults: ShellSettings = { recordShells: 'off' };

/** Returns whether shells in a stack's containers are recorded. The stack's setting overrides the mesh's. */
export function isRecorded(stack: StackRecord | undefined, settings: ShellSettings = shellDefaults): boolean {
  return (stack?.recordShells ?? settings.recordShells) === 'on';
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
