import { ShellSettings } from '../../../protocol/schemas/inspection/recording.ts';
import { defineRecordKind } from '../../foundation/catalog/core/record-kind.ts';

/** The mesh-wide default for recording shells. */
export const shellSettingsRecord = defineRecordKind({
  name: 'settings/shells',
  schema: ShellSettings,
  topics: ['images'],
});
