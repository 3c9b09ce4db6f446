import Type from 'typebox';
import { requires } from '../../foundation/http/permission.ts';
import type { Routes } from '../../foundation/http/route-context.ts';
import { responses } from '../../foundation/http/schemas.ts';
import { toArchiveFile } from '../../foundation/lib/archive-file.ts';
import type { DiagnosticsApi } from './api.ts';

const TYPE = 'application/gzip';

export const diagnosticsRoutes: Routes<DiagnosticsApi> = (app, { platform, streams }) => {
  app.get(
    '/v1/support-bundle',
    {
      // Service logs are about all teams, so only mesh admins may read them.
      config: requires('backup.export', 'mesh'),
      schema: {
        operationId: 'exportSupportBundle',
        description:
          'Streams a .tar.gz file with the versions, health, events and service logs of all hosts, with secrets removed. Its `summary.json` lists what could not be collected.',
        tags: ['mesh'],
        response: responses({ 200: { description: 'The archive', content: { [TYPE]: { schema: Type.String() } } } }),
      },
    },
    (_request, reply) => streams.sendText(reply, TYPE, (signal) => toArchiveFile(platform.supportBundle(signal))),
  );
};
