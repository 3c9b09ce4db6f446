import Type from 'typebox';
import { defineRecordKind } from '../../foundation/catalog/core/record-kind.ts';

/** When each current problem began, in milliseconds since the epoch, by a hash of its id. */
export const startsRecord = defineRecordKind({
  name: 'problems/starts',
  schema: Type.Record(Type.String(), Type.Integer({ minimum: 0, maximum: 8.64e15 })),
  retention: { isEssential: true },
  isDroppedByRestore: true,
});

/** One steward follows the problems, decides all channels and sends all notifications. */
export const STEWARD_KEY = 'notifications';
