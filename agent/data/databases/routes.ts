import Type from 'typebox';
import { ShoalError } from '../../../protocol/errors.ts';
import { encodeWarnings, WARNINGS_HEADER } from '../../../protocol/foundation/command-warnings.ts';
import { msg } from '../../../protocol/messages/message.ts';
import {
  Database,
  DatabaseConnection,
  DatabaseName,
  DatabaseRequest,
  DatabaseStats,
  DatabaseUpgradeRequest,
} from '../../../protocol/schemas/data/database.ts';
import { Name, OperationIdSchema } from '../../../protocol/schemas/foundation/common.ts';
import { Operation } from '../../../protocol/schemas/foundation/operation.ts';
import { actorOf, idempotencyKeyOf } from '../../foundation/http/command.ts';
import { defineRoutes } from '../../foundation/http/define-routes.ts';
import { inReadableStacks } from '../../foundation/http/permission.ts';
import { UPLOAD_TYPE, untilClosed, uploadOf } from '../../foundation/http/upload.ts';
import { runOperation } from '../../foundation/operations/run-operation.ts';
import type { DatabasesPlatform } from './api.ts';

const path = '/v1/stacks/:stack/databases/:database';
const params = Type.Object({ stack: Name, database: DatabaseName });

export const databaseRoutes = defineRoutes<DatabasesPlatform>('databases', (api, { platform, streams }) => {
  api.list('/v1/databases', {
    id: 'listDatabases',
    needs: ['read', 'stack'],
    query: { stack: Type.Optional(Name) },
    item: Database,
    handle: (request) => inReadableStacks(request, platform.databases.list(request.query.stack)),
    keyOf: ({ stack, name }) => `${stack}/${name}`,
  });

  api.post('/v1/stacks/:stack/databases', {
    id: 'createDatabase',
    needs: ['database.create', 'stack'],
    description:
      'Creates an app with a volume, a health check and a generated password, and returns its deploy. ' +
      'A removed database starts again with its data and its password.',
    params: Type.Object({ stack: Name }),
    body: DatabaseRequest,
    example: { name: 'db', engine: 'postgres', version: '18' },
    returns: { 202: Operation },
    async handle(request, reply) {
      const idempotencyKey = idempotencyKeyOf(request);
      const context = {
        actor: actorOf(request),
        signal: untilClosed(reply),
        ...(idempotencyKey && { idempotencyKey }),
      };
      const {
        operationId = '',
        body,
        warnings,
      } = await platform.databases.create(request.params.stack, request.body, context);
      if (warnings) reply.header(WARNINGS_HEADER, encodeWarnings(warnings));
      return reply
        .code(202)
        .header('location', `/v1/operations/${operationId}`)
        .send(platform.operation(operationId) ?? (body as Operation));
    },
  });

  api.get(path, {
    id: 'getDatabase',
    needs: ['read', 'stack'],
    params,
    returns: Database,
    handle({ params: { stack, database } }) {
      const found = platform.databases.get(stack, database);
      if (found !== undefined) return found;
      throw new ShoalError('not-found', msg('databases.not-found', { database: `${stack}/${database}` }));
    },
  });

  api.get(`${path}/stats`, {
    id: 'getDatabaseStats',
    needs: ['read', 'stack'],
    summary: "Get a database's size, connections and replication lag",
    params,
    returns: DatabaseStats,
    handle: (request) => platform.databases.stats(request.params.stack, request.params.database, actorOf(request)),
  });

  api.get(`${path}/connection`, {
    id: 'getDatabaseConnection',
    needs: ['shell.open', 'stack'],
    summary: "Get a database's password and connection string",
    params,
    returns: DatabaseConnection,
    handle({ params: { stack, database }, signal }, reply) {
      reply.header('cache-control', 'no-store');
      return platform.databases.connection(stack, database, signal);
    },
  });

  api.get(`${path}/dump`, {
    id: 'dumpDatabase',
    needs: ['shell.open', 'stack'],
    summary: 'Dump a database',
    description:
      "Streams all data of the server in the engine's own format, compressed with gzip. " +
      'A dump that breaks off has no gzip trailer, so `gzip -t` and an import refuse it.',
    params,
    returns: { description: 'The dump', content: { [UPLOAD_TYPE]: { schema: Type.String() } } },
    async handle(request, reply) {
      const { stack, database } = request.params;
      const dump = await platform.databases.dump(stack, database, {
        actor: actorOf(request),
        signal: untilClosed(reply),
      });
      return streams.sendText(reply, UPLOAD_TYPE, () => dump);
    },
  });

  api.post(`${path}/imports/:operation`, {
    id: 'uploadDatabaseDump',
    needs: ['database.import', 'stack'],
    config: { isNoCommand: true, isUpload: true },
    summary: 'Send the dump of an import',
    description:
      'Takes a dump that is compressed with gzip, as `application/gzip`. The operation continues after the response.',
    params: Type.Object({ ...params.properties, operation: OperationIdSchema }),
    returns: { 202: Operation },
    async handle(request, reply) {
      const { stack, database, operation: id } = request.params;
      const context = { actor: actorOf(request), signal: untilClosed(reply) };
      await platform.databases.upload(stack, database, id, uploadOf(request, reply), context);
      const operation = platform.operation(id);
      if (operation === undefined) throw new ShoalError('not-found', msg('operations.not-found', { id }));
      return reply.code(202).header('location', `/v1/operations/${id}`).send(operation);
    },
  });

  api.post(`${path}/upgrade`, {
    id: 'upgradeDatabase',
    needs: ['database.upgrade', 'stack'],
    summary: 'Move a database to a new major version',
    description:
      'Copies the data into a new server by dump and import, and keeps the old data as an old copy. Clients cannot connect meanwhile, ' +
      'so no write is lost. After a failure, the old version serves again.',
    params,
    body: DatabaseUpgradeRequest,
    example: { version: '18' },
    returns: { 202: Operation },
    async handle(request, reply) {
      const { stack, database } = request.params;
      const context = { actor: actorOf(request), signal: request.signal };
      return runOperation(
        platform,
        request,
        reply,
        await platform.databases.upgradeCommand(stack, database, request.body, context),
      );
    },
  });
});
