import Type from 'typebox';
import { rebootWindow } from '../../../protocol/schemas/fleet/reboot.ts';
import { Timestamp } from '../../../protocol/schemas/foundation/common.ts';
import { defineRecordKind } from '../../foundation/catalog/core/record-kind.ts';
import { resourceRecords } from '../../foundation/catalog/core/resource-records.ts';

/** The last window that had a run. */
export const lastWindowRecord = defineRecordKind({
  name: 'reboots/last-window',
  schema: Type.Object({ opensAt: Timestamp }),
});

export const rebootWindowRecord = resourceRecords(rebootWindow);
