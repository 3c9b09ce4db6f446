import type { FastifyRequest } from 'fastify';
import Type from 'typebox';
import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { Backup, BackupSummary } from '../../../../protocol/schemas/data/offsite-backup.ts';
import { StackBackupPlan, StackBackupRequest } from '../../../../protocol/schemas/data/stack-backup.ts';
import { Name, OperationIdSchema } from '../../../../protocol/schemas/foundation/common.ts';
import { Operation } from '../../../../protocol/schemas/foundation/operation.ts';
import { actorOf } from '../../../foundation/http/command.ts';
import { defineRoutes } from '../../../foundation/http/define-routes.ts';
import type { OperationsPlatform } from '../../../foundation/operations/api.ts';
import { runOperation } from '../../../foundation/operations/run-operation.ts';
import type { OffsiteApi } from '../offsite/api.ts';
import type { StackBackupsApi } from './api.ts';

const path = '/v1/stacks/:stack/backups';
const params = Type.Object({ stack: Name });
const contextOf = (request: FastifyRequest) => ({ actor: actorOf(request), signal: request.signal });

/** Lists backups. Unless the sender is a mesh admin, they have only what concerns the sender's stacks. */
function visibleTo({ offsite }: OffsiteApi, request: FastifyRequest, filter: { readonly id?: string } = {}) {
  const mayRead = (stack: string) => request.may('read', { type: 'stack', stack });
  return offsite.backups(filter, request.may('backup.start', { type: 'mesh' }) ? undefined : mayRead);
}

const keyOf = ({ id, target }: Pick<Backup, 'id' | 'target'>) => `${id}/${target}`;

export const backupListRoutes = defineRoutes<StackBackupsApi & OffsiteApi>('backups', (api, { platform }) => {
  api.list('/v1/backups', {
    id: 'listBackups',
    needs: ['read', 'stack'],
    summary: 'List off-site backups',
    description:
      'The newest is first. `stack` selects those from which a stack can be restored, also after its removal.',
    query: { stack: Type.Optional(Name) },
    item: BackupSummary,
    handle(request) {
      const { stack } = request.query;
      if (stack !== undefined) request.authorize('read', { type: 'stack', stack });
      const wanted = stack && new Set(platform.stackBackups.list(stack, actorOf(request)).map(keyOf));
      return visibleTo(platform, request)
        .filter((backup) => !wanted || wanted.has(keyOf(backup)))
        .map(({ stacks: _s, volumes: _v, hostPaths: _h, leftOut: _l, failed: _f, imageBytes: _i, ...rest }) => rest);
    },
    keyOf,
    order: 'descending',
  });

  api.get('/v1/backups/:backup', {
    id: 'getBackup',
    needs: ['read', 'stack'],
    summary: 'Get an off-site backup',
    params: Type.Object({ backup: OperationIdSchema }),
    returns: Backup,
    async handle(request) {
      const { backup: id } = request.params;
      const [backup] = visibleTo(platform, request, { id });
      if (backup === undefined) throw new ShoalError('not-found', msg('offsite.no-backup', { id }));
      return backup;
    },
  });
});

export const stackBackupRoutes = defineRoutes<StackBackupsApi & OperationsPlatform>('backups', (api, { platform }) => {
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
