import { msg } from '../../../protocol/messages/message.ts';
import { defineCommand } from '../../foundation/catalog/core/command.ts';
import type { Resource } from '../../foundation/catalog/core/permission.ts';
import { databaseRecords } from '../../storage/volumes/records.ts';
import { appRecords, stackRecords } from '../../workloads/apps/records.ts';
import { stewardKeyOf } from '../../workloads/secrets/records.ts';
import { createDatabase, deleteDatabase, replaceData } from './core/databases.ts';

interface OnDatabase {
  readonly stack: string;
  readonly database: string;
}

const onDatabase = {
  resource: ({ stack }: OnDatabase): Resource => ({ type: 'stack', stack }),
  stewardKey: ({ stack }: OnDatabase) => stewardKeyOf(stack),
  references: ({ stack, database }: OnDatabase) => [
    stackRecords.key(stack),
    databaseRecords.key(stack, database),
    appRecords.key(stack, database),
  ],
};

const eventOf =
  (kind: string, code: `databases.event-${'create' | 'delete' | 'import' | 'upgrade'}`) =>
  ({ stack, database }: OnDatabase) => ({
    kind,
    message: msg(code, { database: `${stack}/${database}` }),
    stack,
    app: database,
  });

export const databaseCommands = [
  defineCommand('database.create', {
    ...onDatabase,
    decide: createDatabase,
    event: eventOf('database.created', 'databases.event-create'),
  }),
  defineCommand('database.delete', {
    ...onDatabase,
    decide: deleteDatabase,
    event: eventOf('database.deleting', 'databases.event-delete'),
  }),
  defineCommand('database.import', {
    ...onDatabase,
    decide: replaceData,
    event: eventOf('database.import', 'databases.event-import'),
  }),
  defineCommand('database.upgrade', {
    ...onDatabase,
    decide: replaceData,
    event: eventOf('database.upgrade', 'databases.event-upgrade'),
  }),
];
