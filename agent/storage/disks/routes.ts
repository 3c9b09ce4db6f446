import Type from 'typebox';
import { DiskUsage } from '../../../protocol/schemas/storage/disk-usage.ts';
import { requires } from '../../foundation/http/permission.ts';
import type { Routes } from '../../foundation/http/route-context.ts';
import { query, ref, responses } from '../../foundation/http/schemas.ts';
import { untilClosed } from '../../foundation/http/upload.ts';
import type { DisksApi } from './api.ts';

export const diskRoutes: Routes<DisksApi> = (app, { platform }) => {
  app.get(
    '/v1/disk-usage',
    {
      config: requires('read', 'mesh'),
      schema: {
        operationId: 'getDiskUsage',
        description: 'Measures what uses the disks of each host, and says how to free it. This takes up to 25 seconds.',
        tags: ['hosts'],
        querystring: query({
          host: Type.Optional(
            Type.String({ minLength: 1, maxLength: 128, description: 'The id or name of one host.' }),
          ),
        }),
        response: responses({ 200: ref(DiskUsage) }),
      },
    },
    (request, reply) => platform.diskUsage(request.query.host, untilClosed(reply)),
  );
};
