import type { FastifyRequest } from 'fastify';
import Type from 'typebox';
import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { Backup, BackupRequest } from '../../../protocol/schemas/data/backups/backup.ts';
import { BackupId } from '../../../protocol/schemas/data/backups/stored-data.ts';
import { Name } from '../../../protocol/schemas/foundation/common.ts';
import { Operation } from '../../../protocol/schemas/foundation/operation.ts';
import { actorOf, run } from '../../foundation/http/command.ts';
import { defineRoutes } from '../../foundation/http/define-routes.ts';
import type { OperationsPlatform } from '../../foundation/operations/api.ts';
import { runOperation } from '../../foundation/operations/run-operation.ts';
import type { BackupsApi } from './api.ts';
import type { BackupViewer } from './core/list-backups.ts';

export const viewerOf = (request: FastifyRequest): BackupViewer => ({
  actor: actorOf(request),
  mayRead: (stack) => request.may('read', { type: 'stack', stack }),
});

export const backupRoutes = defineRoutes<BackupsApi & OperationsPlatform>('backups', (api, { platform }) => {
  api.list('/v1/backups', {
    id: 'listBackups',
    needs: ['read', 'stack'],
    description:
      'The newest is first. `stack` selects those with data of a stack, also after its removal. `id` selects one backup, and for a backup of the mesh also an item for each stack. Only mesh admins see a backup of the mesh as a whole.',
    query: { stack: Type.Optional(Name), id: Type.Optional(BackupId) },
    item: Backup,
    handle(request) {
      const { stack } = request.query;
      if (stack !== undefined) request.authorize('read', { type: 'stack', stack });
      return platform.backups.list(request.query, viewerOf(request));
    },
    // A backup of the mesh comes before its stacks.
    keyOf: ({ id, stack = '~' }) => `${id}/${stack}`,
    order: 'descending',
  });

  api.post('/v1/backups', {
    id: 'createBackup',
    needs: ['backup.create', 'stack'],
    summary: 'Back up a stack or the mesh',
    description:
      'The operation `op_X` takes the backup `bk_X`. It fails with `backup-partial` if that lacks something.',
    body: BackupRequest,
    example: { stack: 'shop' },
    returns: { 202: Operation },
    handle: (request, reply) => runOperation(platform, request, reply, { ...request.body, kind: 'backup.create' }),
  });

  api.delete('/v1/backups/:backup', {
    id: 'deleteBackup',
    needs: ['backup.delete', 'stack'],
    description:
      'Deletes a backup from each place that is not append-only. The next prune frees its space in a target.',
    params: Type.Object({ backup: BackupId }),
    async handle(request, reply) {
      const { backup: id } = request.params;
      const [found] = platform.backups.list({ id }, viewerOf(request));
      if (found === undefined) throw new ShoalError('not-found', msg('offsite.no-backup', { id }));
      await run(platform, request, reply, {
        kind: 'backup.delete',
        backup: id,
        ...(found.stack && { stack: found.stack }),
      });
    },
  });
});
