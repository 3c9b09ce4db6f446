import type { FastifyRequest } from 'fastify';
import Type from 'typebox';
import { ShoalError } from '../../../../protocol/errors.ts';
import { withoutUndefined } from '../../../../protocol/foundation/setting-reader.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { Command } from '../../../../protocol/schemas/commands.ts';
import { RestorableTables, RestorePlan, RestoreRequest } from '../../../../protocol/schemas/data/backups/restore.ts';
import { Name, Timestamp } from '../../../../protocol/schemas/foundation/common.ts';
import { Operation } from '../../../../protocol/schemas/foundation/operation.ts';
import { actorOf } from '../../../foundation/http/command.ts';
import { defineRoutes } from '../../../foundation/http/define-routes.ts';
import type { OperationsPlatform } from '../../../foundation/operations/api.ts';
import { runOperation } from '../../../foundation/operations/run-operation.ts';
import type { RestoresApi } from './api.ts';

const path = '/v1/stacks/:stack/restore';
const params = Type.Object({ stack: Name });
const contextOf = (request: FastifyRequest) => ({ actor: actorOf(request), signal: request.signal });

/** @throws ShoalError invalid-request if the request has an option that a drill lacks */
function drillCommandOf(stack: string, request: RestoreRequest): Command {
  const { isDrill: _, backup, place, secrets, healthyDeadlineMs, allowMissing, ...others } = request;
  const flags = Object.keys(others);
  if (flags.length > 0) throw new ShoalError('invalid-request', msg('restores.not-with', { flags, other: 'isDrill' }));
  return {
    kind: 'drill.start',
    stack,
    ...withoutUndefined({ backup, place, secrets, healthyDeadlineMs, allowMissing }),
  };
}

export const restoreRoutes = defineRoutes<RestoresApi & OperationsPlatform>('backups', (api, { platform }) => {
  api.post(`${path}/plan`, {
    id: 'planRestore',
    needs: ['backup.restore', 'stack'],
    config: { isNoCommand: true },
    summary: 'Plan a restore or a fork',
    description: 'Says what would be lost and changed, and changes nothing.',
    params,
    body: RestoreRequest,
    example: { as: 'shop-copy' },
    returns: RestorePlan,
    handle(request) {
      const {
        params: { stack },
        body,
      } = request;
      const copy = body.isDrill && { as: `${stack.slice(0, 24)}-drill` };
      return platform.restores.plan(stack, { ...copy, ...body }, contextOf(request));
    },
  });

  api.get(`${path}/tables`, {
    id: 'listRestorableTables',
    needs: ['backup.restore', 'stack'],
    summary: 'List the tables that can be restored',
    description:
      'Lists the tables that a PostgreSQL database had when the backup was taken. For a time, or if the backup has no list, it adds those of the live database.',
    params,
    query: {
      database: Type.Optional(Type.String({ maxLength: 256, description: 'One of another stack is `STACK/NAME`.' })),
      backup: RestoreRequest.properties.backup,
      at: Type.Optional(Timestamp),
    },
    returns: RestorableTables,
    handle: (request) => platform.restores.tables(request.params.stack, request.query, contextOf(request)),
  });

  api.post(path, {
    id: 'restoreStack',
    needs: ['backup.restore', 'stack'],
    summary: 'Restore or fork a stack',
    description:
      'Restores a backup in place, also after the stack was removed, or as a new fork. It succeeds once the apps are healthy.',
    params,
    body: RestoreRequest,
    example: { only: ['db'] },
    returns: { 202: Operation },
    async handle(request, reply) {
      const {
        params: { stack },
        body,
      } = request;
      const command = body.isDrill
        ? drillCommandOf(stack, body)
        : await platform.restores.command(stack, body, contextOf(request));
      return runOperation(platform, request, reply, command);
    },
  });
});
