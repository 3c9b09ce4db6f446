import type { TSchema } from 'typebox';
import { ScheduleRecord, ScheduleState } from '../../../../protocol/schemas/data/backups/schedule.ts';
import { defineRecordKind } from '../../../foundation/catalog/core/record-kind.ts';
import { stackRecords } from '../../../workloads/apps/records.ts';

/** Declares the record that each stack may have, and the same record for the mesh. */
function forStacksAndMesh<S extends TSchema>(name: string, schema: S) {
  const shared = { schema, topics: ['volumes'] } as const;
  const ofStacks = defineRecordKind({ ...shared, name, isPerStack: true, path: (stack: string) => stack });
  const ofMesh = defineRecordKind({ ...shared, name: `settings/${name}` });
  const keyOf = (stack: string | undefined) => (stack === undefined ? ofMesh.key() : ofStacks.key(stack));
  return [ofStacks, ofMesh, keyOf] as const;
}

export const [scheduleRecords, meshScheduleRecord, scheduleKeyOf] = forStacksAndMesh('backupschedules', ScheduleRecord);
export const [stateRecords, meshStateRecord, stateKeyOf] = forStacksAndMesh('schedulestates', ScheduleState);

/** The steward of a stack runs its schedule, because its deploys also record missing backups. */
export const scheduleStewardKeyOf = (stack: string | undefined): string =>
  stack === undefined ? meshScheduleRecord.key() : stackRecords.key(stack);

/** Returns the stack in the key of one of its records. */
export const stackIn = (key: string): string => key.split('/')[1] ?? '';
