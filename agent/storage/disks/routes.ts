import Type from 'typebox';
import { DiskUsage } from '../../../protocol/schemas/storage/disk-usage.ts';
import { defineRoutes } from '../../foundation/http/define-routes.ts';
import { untilClosed } from '../../foundation/http/upload.ts';
import type { DisksApi } from './api.ts';

export const diskRoutes = defineRoutes<DisksApi>('hosts', (api, { platform }) => {
  api.get('/v1/disk-usage', {
    id: 'getDiskUsage',
    needs: ['read', 'mesh'],
    description: 'Measures what uses the disks of each host, and says how to free it. This takes up to 25 seconds.',
    query: {
      host: Type.Optional(Type.String({ minLength: 1, maxLength: 128, description: 'The id or name of one host.' })),
    },
    returns: DiskUsage,
    handle: (request, reply) => platform.diskUsage(request.query.host, untilClosed(reply)),
  });
});
