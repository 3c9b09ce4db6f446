import Type from 'typebox';
import { RebootWindow } from '../../../protocol/schemas/fleet/reboot.ts';
import { OperationIdSchema, Timestamp } from '../../../protocol/schemas/foundation/common.ts';
import { defineRecordKind } from '../../foundation/catalog/core/record-kind.ts';

/** Names the latest run, and the last window that had one. If both sides of a partition start a run, only this one continues. */
export const latestRebootRecord = defineRecordKind({
  name: 'reboots/latest',
  schema: Type.Object({ operationId: OperationIdSchema, windowAt: Type.Optional(Timestamp) }),
});

export const rebootWindowRecord = defineRecordKind({
  name: 'reboots/window',
  schema: Type.Object(RebootWindow.properties),
  topics: ['members'],
});
