import { msg } from '../../../protocol/messages/message.ts';
import { defineCommand } from '../../foundation/catalog/core/command.ts';
import type { Resource } from '../../foundation/catalog/core/permission.ts';
import { stackRecords } from '../../workloads/apps/records.ts';
import { backupKeyOf } from './core/backups.ts';
import { deleteBackup } from './core/deletions.ts';
import { backupStewardKey } from './core/operations.ts';
import { addBackup, startBackup } from './core/start-backup.ts';
import { targetRecords } from './places/records.ts';
import { scheduleKeyOf } from './schedules/records.ts';

interface Scoped {
  readonly stack?: string;
}

const scoped = {
  resource: ({ stack }: Scoped): Resource => (stack === undefined ? { type: 'mesh' } : { type: 'stack', stack }),
  stewardKey: backupStewardKey,
};

export const backupCommandDefinitions = [
  defineCommand('backup.create', {
    ...scoped,
    references: ({ stack, places = [] }) => [
      ...(stack === undefined ? [] : [stackRecords.key(stack)]),
      scheduleKeyOf(stack),
      ...places.map((name) => targetRecords.key({ name })),
    ],
    decide: startBackup,
    event: ({ stack }) => ({
      kind: 'backup.requested',
      message: msg('backing-up.event-requested'),
      ...(stack && { stack }),
    }),
  }),
  defineCommand('backup.add', {
    ...scoped,
    references: ({ stack }) => [stackRecords.key(stack)],
    decide: addBackup,
    event: ({ stack, record: { id } }) => ({
      kind: 'backup.added',
      message: msg('backing-up.event-added', { id }),
      stack,
    }),
  }),
  defineCommand('backup.delete', {
    ...scoped,
    references: ({ stack, backup }) => [backupKeyOf(stack, backup)],
    decide: deleteBackup,
    event: ({ stack, backup: id }) => ({
      kind: 'backup.deleted',
      message: msg('backing-up.event-deleted', { id }),
      ...(stack && { stack }),
    }),
  }),
];
