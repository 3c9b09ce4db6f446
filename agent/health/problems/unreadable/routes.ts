import { RecordKeyText, UnreadableRecord } from '../../../../protocol/schemas/health/unreadable-record.ts';
import { actorOf } from '../../../foundation/http/command.ts';
import { defineRoutes } from '../../../foundation/http/define-routes.ts';
import { flag } from '../../../foundation/http/schemas.ts';
import type { UnreadableRecordsApi } from './api.ts';

/** Registers the routes with which a mesh admin looks at an unreadable record, and deletes it. */
export const unreadableRecordRoutes = defineRoutes<UnreadableRecordsApi>('events', (api, { platform }) => {
  api.get('/v1/unreadable-record', {
    id: 'getUnreadableRecord',
    needs: ['record.read', 'mesh'],
    summary: 'Show a record that cannot be read',
    description: 'The problem `mesh.record-unreadable` names its key.',
    query: { key: RecordKeyText },
    returns: UnreadableRecord,
    handle: (request) => platform.unreadableRecords.get(request.query.key),
  });

  api.delete('/v1/unreadable-record', {
    id: 'deleteUnreadableRecord',
    needs: ['record.delete', 'mesh'],
    summary: 'Delete a record that cannot be read',
    description: 'Without `force`, it deletes nothing, and responds with 409 and what would follow.',
    query: { key: RecordKeyText, force: flag('Delete it, whatever follows.') },
    async handle(request) {
      const { key, force } = request.query;
      await platform.unreadableRecords.delete(key, { isForced: force === 'true', actorId: actorOf(request).id });
    },
  });
});
