import Type from 'typebox';
import { BackupSchedule, BackupScheduleChange } from '../../../../protocol/schemas/data/backups/schedule.ts';
import { Name } from '../../../../protocol/schemas/foundation/common.ts';
import type { CatalogApi } from '../../../foundation/catalog/api.ts';
import { mapReadable } from '../../../foundation/catalog/core/reading.ts';
import { run } from '../../../foundation/http/command.ts';
import { defineRoutes } from '../../../foundation/http/define-routes.ts';
import type { SchedulesApi } from './api.ts';

export const scheduleRoutes = defineRoutes<SchedulesApi & CatalogApi>('backups', (api, { platform }) => {
  api.list('/v1/backup-schedules', {
    id: 'listBackupSchedules',
    needs: ['read', 'stack'],
    description:
      "Lists the schedule of each stack with data, and for mesh admins the mesh's. With `stack`, it has one item.",
    query: { stack: Type.Optional(Name) },
    item: BackupSchedule,
    handle(request) {
      const { stack: wanted } = request.query;
      if (wanted !== undefined) {
        request.authorize('read', { type: 'stack', stack: wanted });
        return [platform.backupSchedules.of(wanted)];
      }
      const stacks = platform.backupSchedules.stacks().filter((stack) => request.may('read', { type: 'stack', stack }));
      const ofMesh = request.may('backup.schedule', { type: 'mesh' }) ? [undefined] : [];
      return mapReadable([...ofMesh, ...stacks], (stack) => platform.backupSchedules.of(stack));
    },
    keyOf: ({ stack = '' }) => `/${stack}`,
  });

  api.put('/v1/backup-schedules', {
    id: 'setBackupSchedule',
    needs: ['backup.schedule', 'stack'],
    summary: 'Change when and where a stack or the mesh is backed up',
    description: 'Only mesh admins can add an off-site place. The backups that `keep` no longer covers are deleted.',
    body: BackupScheduleChange,
    example: { stack: 'shop', schedule: { expression: '@hourly' }, keep: { last: 24 } },
    returns: BackupSchedule,
    async handle(request, reply) {
      await run(platform, request, reply, { kind: 'backup.schedule', ...request.body });
      return reply.removeHeader('etag').send(platform.backupSchedules.of(request.body.stack));
    },
  });
});
