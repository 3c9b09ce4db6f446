import type { FastifyRequest } from 'fastify';
import Type from 'typebox';
import { StackBackup, StackBackupPlan, StackBackupRequest } from '../../../../protocol/schemas/data/stack-backup.ts';
import { Name } from '../../../../protocol/schemas/foundation/common.ts';
import { Operation } from '../../../../protocol/schemas/foundation/operation.ts';
import { actorOf } from '../../../foundation/http/command.ts';
import { defineRoutes } from '../../../foundation/http/define-routes.ts';
import type { OperationsPlatform } from '../../../foundation/operations/api.ts';
import { runOperation } from '../../../foundation/operations/run-operation.ts';
import type { StackBackupsApi } from './api.ts';

const path = '/v1/stacks/:stack/backups';
const params = Type.Object({ stack: Name });
const contextOf = (request: FastifyRequest) => ({ actor: actorOf(request), signal: request.signal });

export const stackBackupRoutes = defineRoutes<StackBackupsApi & OperationsPlatform>('backups', (api, { platform }) => {
  api.list(path, {
    id: 'listStackBackups',
    needs: ['read', 'stack'],
    description: 'Lists the off-site backups that have a stack, newest first, also after the stack was removed.',
    params,
    item: StackBackup,
    handle(request) {
      const backups = platform.stackBackups.list(request.params.stack, actorOf(request));
      return backups;
    },
    keyOf: ({ id, target }) => `${id}/${target}`,
    order: 'descending',
  });

  api.post(`${path}/restore/plan`, {
    id: 'planStackBackupRestore',
    needs: ['snapshot.restore', 'stack'],
    config: { isNoCommand: true },
    description: 'Says what a restore from an off-site backup would do, and changes nothing.',
    params,
    body: StackBackupRequest,
    example: { as: 'shop-copy' },
    returns: StackBackupPlan,
    handle: (request) => platform.stackBackups.plan(request.params.stack, request.body, contextOf(request)),
  });

  api.post(`${path}/restore`, {
    id: 'restoreStackBackup',
    needs: ['snapshot.restore', 'stack'],
    description: 'Replaces the data of a stack, brings back a removed stack, or makes a fork of it.',
    params,
    body: StackBackupRequest,
    example: { skipDatabases: ['shared/db'] },
    returns: { 202: Operation },
    async handle(request, reply) {
      const command = await platform.stackBackups.command(request.params.stack, request.body, contextOf(request));
      return runOperation(platform, request, reply, command);
    },
  });
});
