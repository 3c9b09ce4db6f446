import { msg } from '../../../../protocol/messages/message.ts';
import { operationKindName } from '../../../../protocol/operation-messages.ts';
import { defineCommand } from '../../../foundation/catalog/core/command.ts';
import { meshResource } from '../../../foundation/catalog/core/permission.ts';
import { deleteSchedule, deleteTarget, putTarget, setSchedule, startOperation } from './core/decisions.ts';
import { BACKUPS_STEWARD_KEY, backupScheduleRecord, targetRecords } from './records.ts';

const onBackups = { resource: meshResource, stewardKey: () => BACKUPS_STEWARD_KEY };
const referencesOf = (target: string | undefined) => [
  backupScheduleRecord.key(),
  ...(target ? [targetRecords.key(target)] : []),
];

export const offsiteCommands = [
  defineCommand('backup-target.put', {
    ...onBackups,
    references: ({ name }) => referencesOf(name),
    decide: putTarget,
    event: ({ name }) => ({ kind: 'backup-target.set', message: msg('offsite.event-target-set', { name }) }),
  }),
  defineCommand('backup-target.delete', {
    ...onBackups,
    references: ({ name }) => referencesOf(name),
    decide: deleteTarget,
    event: ({ name }) => ({ kind: 'backup-target.deleted', message: msg('offsite.event-target-deleted', { name }) }),
  }),
  defineCommand('backup.schedule', {
    ...onBackups,
    references: ({ target }) => referencesOf(target),
    decide: setSchedule,
    event: ({ target }) => ({ kind: 'backup.scheduled', message: msg('offsite.event-scheduled', { target }) }),
  }),
  defineCommand('backup.unschedule', {
    ...onBackups,
    references: () => referencesOf(undefined),
    decide: deleteSchedule,
    event: () => ({ kind: 'backup.unscheduled', message: msg('offsite.event-unscheduled') }),
  }),
  defineCommand('backup.start', {
    ...onBackups,
    references: ({ target }) => referencesOf(target),
    decide: startOperation,
    event: ({ operation }) => ({
      kind: 'backup.requested',
      message: msg('offsite.event-requested', { operation: operationKindName(operation) }),
    }),
  }),
];
