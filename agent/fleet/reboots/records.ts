import Type from 'typebox';
import { RebootWindow } from '../../../protocol/schemas/fleet/reboot.ts';
import { Timestamp } from '../../../protocol/schemas/foundation/common.ts';
import { defineRecordKind } from '../../foundation/catalog/core/record-kind.ts';

/** The last window that had a run. */
export const lastWindowRecord = defineRecordKind({
  name: 'reboots/last-window',
  schema: Type.Object({ opensAt: Timestamp }),
});

export const rebootWindowRecord = defineRecordKind({
  name: 'reboots/window',
  schema: Type.Object(RebootWindow.properties),
  topics: ['members'],
});
