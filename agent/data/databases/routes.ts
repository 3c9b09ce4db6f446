import Type from 'typebox';
import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import {
  Database,
  DatabaseConnection,
  DatabaseName,
  DatabaseRequest,
  DatabaseUpgradeRequest,
} from '../../../protocol/schemas/data/database.ts';
import { Name, OperationIdSchema } from '../../../protocol/schemas/foundation/common.ts';
import { Operation } from '../../../protocol/schemas/foundation/operation.ts';
import { NoRequest } from '../../../protocol/schemas/foundation/request.ts';
import { actorOf, idempotencyKeyOf } from '../../foundation/http/command.ts';
import { pageOfItems } from '../../foundation/http/pages.ts';
import { inReadableStacks, requires } from '../../foundation/http/permission.ts';
import type { Routes } from '../../foundation/http/route-context.ts';
import { flag, pageOf, pageQuery, query, ref, responses } from '../../foundation/http/schemas.ts';
import { UPLOAD_TYPE, untilClosed, uploadOf } from '../../foundation/http/upload.ts';
import { runOperation } from '../../foundation/operations/run-operation.ts';
import type { DatabasesPlatform } from './api.ts';

const tags = ['databases'];
const path = '/v1/stacks/:stack/databases/:database';
const params = Type.Object({ stack: Name, database: DatabaseName });
const started = responses({ 202: ref(Operation) });

export const databaseRoutes: Routes<DatabasesPlatform> = (app, { platform, streams }) => {
  app.get(
    '/v1/databases',
    {
      config: requires('read', 'stack'),
      schema: {
        operationId: 'listDatabases',
        tags,
        querystring: query({ ...pageQuery, stack: Type.Optional(Name) }),
        response: responses({ 200: pageOf(Database) }),
      },
    },
    (request) =>
      pageOfItems(
        inReadableStacks(request, platform.databases.list(request.query.stack)),
        ({ stack, name }) => `${stack}/${name}`,
        request.query,
      ),
  );

  app.post(
    '/v1/stacks/:stack/databases',
    {
      config: requires('database.create', 'stack'),
      schema: {
        operationId: 'createDatabase',
        description:
          'Creates an app with a volume, a health check and a generated password, and returns its deploy. ' +
          'A removed database starts again with its data and its password.',
        tags,
        params: Type.Object({ stack: Name }),
        body: ref(DatabaseRequest),
        response: started,
      },
    },
    async (request, reply) => {
      const idempotencyKey = idempotencyKeyOf(request);
      const context = {
        actor: actorOf(request),
        signal: untilClosed(reply),
        ...(idempotencyKey && { idempotencyKey }),
      };
      const { operationId = '', body } = await platform.databases.create(request.params.stack, request.body, context);
      return reply
        .code(202)
        .header('location', `/v1/operations/${operationId}`)
        .send(platform.operation(operationId) ?? (body as Operation));
    },
  );

  app.get(
    path,
    {
      config: requires('read', 'stack'),
      schema: { operationId: 'getDatabase', tags, params, response: responses({ 200: ref(Database) }) },
    },
    ({ params: { stack, database } }) => {
      const found = platform.databases.get(stack, database);
      if (found !== undefined) return found;
      throw new ShoalError('not-found', msg('databases.not-found', { database: `${stack}/${database}` }));
    },
  );

  app.delete(
    path,
    {
      config: requires('database.delete', 'stack'),
      schema: {
        operationId: 'deleteDatabase',
        description: 'Removes the app of a database. Its volumes and its password stay, unless `volumes` is set.',
        tags,
        params,
        querystring: query({ volumes: flag('Also deletes all of its data, and its password.') }),
        response: started,
      },
    },
    (request, reply) =>
      runOperation(platform, request, reply, {
        kind: 'database.delete',
        ...request.params,
        volumes: request.query.volumes === 'true',
      }),
  );

  app.get(
    `${path}/connection`,
    {
      config: requires('shell.open', 'stack'),
      schema: {
        operationId: 'getDatabaseConnection',
        summary: "Get a database's password and connection string",
        tags,
        params,
        response: responses({ 200: ref(DatabaseConnection) }),
      },
    },
    ({ params: { stack, database }, signal }, reply) => {
      reply.header('cache-control', 'no-store');
      return platform.databases.connection(stack, database, signal);
    },
  );

  app.get(
    `${path}/dump`,
    {
      config: requires('shell.open', 'stack'),
      schema: {
        operationId: 'dumpDatabase',
        summary: 'Dump a database',
        description:
          "Streams all data of the server in the engine's own format, compressed with gzip. " +
          'A dump that breaks off has no gzip trailer, so `gzip -t` and an import refuse it.',
        tags,
        params,
        response: responses({
          200: { description: 'The dump', content: { [UPLOAD_TYPE]: { schema: Type.String() } } },
        }),
      },
    },
    async (request, reply) => {
      const { stack, database } = request.params;
      const dump = await platform.databases.dump(stack, database, {
        actor: actorOf(request),
        signal: untilClosed(reply),
      });
      return streams.sendText(reply, UPLOAD_TYPE, () => dump);
    },
  );

  app.post(
    `${path}/imports`,
    {
      config: requires('database.import', 'stack'),
      schema: {
        operationId: 'importDatabase',
        summary: 'Start an import',
        description:
          'Starts an empty server on a new volume. When the phase is `waiting`, send the dump with `uploadDatabaseDump`. ' +
          'The database switches to the new volume only if the whole dump has loaded, and keeps the old one.',
        tags,
        params,
        body: ref(NoRequest),
        response: started,
      },
    },
    (request, reply) => runOperation(platform, request, reply, { kind: 'database.import', ...request.params }),
  );

  app.post(
    `${path}/imports/:operation`,
    {
      config: { ...requires('database.import', 'stack'), isNoCommand: true, isUpload: true },
      schema: {
        operationId: 'uploadDatabaseDump',
        summary: 'Send the dump of an import',
        description:
          'Takes a dump that is compressed with gzip, as `application/gzip`. The operation continues after the response.',
        tags,
        params: Type.Object({ ...params.properties, operation: OperationIdSchema }),
        response: started,
      },
    },
    async (request, reply) => {
      const { stack, database, operation: id } = request.params;
      const context = { actor: actorOf(request), signal: untilClosed(reply) };
      await platform.databases.upload(stack, database, id, uploadOf(request, reply), context);
      const operation = platform.operation(id);
      if (operation === undefined) throw new ShoalError('not-found', msg('operations.not-found', { id }));
      return reply.code(202).header('location', `/v1/operations/${id}`).send(operation);
    },
  );

  app.post(
    `${path}/upgrade`,
    {
      config: requires('database.upgrade', 'stack'),
      schema: {
        operationId: 'upgradeDatabase',
        summary: 'Move a database to a new major version',
        description:
          'Copies the data into a new volume by dump and import, and keeps the old one. Clients cannot connect meanwhile, ' +
          'so no write is lost. After a failure, the old version serves again.',
        tags,
        params,
        body: ref(DatabaseUpgradeRequest),
        response: started,
      },
    },
    async (request, reply) => {
      const { stack, database } = request.params;
      const context = { actor: actorOf(request), signal: request.signal };
      return runOperation(
        platform,
        request,
        reply,
        await platform.databases.upgradeCommand(stack, database, request.body, context),
      );
    },
  );
};
