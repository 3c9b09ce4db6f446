import { msg } from '../../../protocol/messages/message.ts';
import {
  DatabaseAdoptionRequest,
  DatabaseConversionRequest,
  DatabaseImportRequest,
} from '../../../protocol/schemas/data/database.ts';
import { Operation } from '../../../protocol/schemas/foundation/operation.ts';
import { NoRequest } from '../../../protocol/schemas/foundation/request.ts';
import { defineCommand } from '../../foundation/catalog/core/command.ts';
import type { Resource } from '../../foundation/catalog/core/permission.ts';
import { flag } from '../../foundation/http/schemas.ts';
import { databaseRecords, stewardKeyOf } from '../../storage/volumes/records.ts';
import { appRecords, stackRecords } from '../../workloads/apps/records.ts';
import { startAdoption } from './adopt/core/start-adoption.ts';
import { createDatabase, deleteDatabase, replaceData } from './core/databases.ts';
import { convertDatabase } from './ha/core/convert.ts';
import { startImport } from './import/core/start-import.ts';
import { startRotation } from './passwords/core/rotation.ts';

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
  (
    kind: string,
    code:
      | 'ha.event-convert'
      | `databases.event-${'create' | 'adopt' | 'delete' | 'rotate' | 'import' | 'choice' | 'upgrade'}`,
  ) =>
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
  defineCommand('database.adopt', {
    route: {
      id: 'adoptDatabase',
      at: 'POST /v1/stacks/:stack/databases/:database/adopt',
      on: 'stack',
      tag: 'databases',
      summary: 'Turn an app into a database',
      description:
        'Restarts the app of this name as a database, with its volume, login and DNS names. ' +
        'Later deploys of the stack ignore its Compose service. After a failure, the app runs as before.',
      body: DatabaseAdoptionRequest,
      example: { databaseName: 'shop' },
      returns: { 202: Operation },
    },
    ...onDatabase,
    decide: startAdoption,
    event: eventOf('database.adopt', 'databases.event-adopt'),
  }),
  defineCommand('database.rotate', {
    route: {
      id: 'rotateDatabasePassword',
      at: 'POST /v1/stacks/:stack/databases/:database/rotate-password',
      on: 'stack',
      tag: 'databases',
      description: 'Generates a password, sets it in the server, and restarts the apps that use it.',
      body: NoRequest,
      returns: { 202: Operation },
    },
    ...onDatabase,
    decide: startRotation,
    event: eventOf('database.rotate', 'databases.event-rotate'),
  }),
  defineCommand('database.convert', {
    route: {
      id: 'convertDatabase',
      at: 'POST /v1/stacks/:stack/databases/:database/convert',
      on: 'stack',
      tag: 'databases',
      summary: 'Turn high availability on or off',
      description:
        'Restarts PostgreSQL as three replicas, or as a single server. Its data and its connection string stay.',
      body: DatabaseConversionRequest,
      example: { ha: true },
      returns: { 202: Operation },
    },
    ...onDatabase,
    decide: convertDatabase,
    event: eventOf('database.convert', 'ha.event-convert'),
  }),
  defineCommand('database.delete', {
    route: {
      id: 'deleteDatabase',
      at: 'DELETE /v1/stacks/:stack/databases/:database',
      on: 'stack',
      tag: 'databases',
      description: 'Removes the app of a database. Its volumes and its password stay, unless `volumes` is set.',
      query: { volumes: flag('Also deletes all of its data, and its password.') },
      returns: { 202: Operation },
    },
    ...onDatabase,
    decide: deleteDatabase,
    event: eventOf('database.deleting', 'databases.event-delete'),
  }),
  defineCommand('database.import', {
    route: {
      id: 'importDatabase',
      at: 'POST /v1/stacks/:stack/databases/:database/imports',
      on: 'stack',
      tag: 'databases',
      summary: 'Start an import',
      description:
        'Starts an empty server on a temporary volume. When the phase is `waiting`, send the dump with `uploadDatabaseDump`. ' +
        'The database switches to that data only if the whole dump has loaded, and keeps the old data as an old copy. ' +
        'If the dump has several databases and `databaseName` names none of them, `waiting` lists them for up to an hour. ' +
        'Send this request again, with `operationId` and `databaseName`.',
      body: DatabaseImportRequest,
      example: { databaseName: 'shop' },
      returns: { 202: Operation },
    },
    ...onDatabase,
    decide: startImport,
    event: (command) =>
      eventOf('database.import', command.operationId ? 'databases.event-choice' : 'databases.event-import')(command),
  }),
  defineCommand('database.upgrade', {
    ...onDatabase,
    decide: replaceData,
    event: eventOf('database.upgrade', 'databases.event-upgrade'),
  }),
];
