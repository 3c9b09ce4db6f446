import Type from 'typebox';
import { defineRoutes } from '../../foundation/http/define-routes.ts';
import { toArchiveFile } from '../../foundation/lib/archive-file.ts';
import type { DiagnosticsApi } from './api.ts';

const TYPE = 'application/gzip';

export const diagnosticsRoutes = defineRoutes<DiagnosticsApi>('mesh', (api, { platform, streams }) => {
  api.get('/v1/support-bundle', {
    id: 'exportSupportBundle',
    needs: ['backup.export', 'mesh'],
    description:
      'Streams a .tar.gz file with the versions, health, events and service logs of all hosts, with secrets removed. Its `summary.json` lists what could not be collected.',
    returns: { description: 'The archive', content: { [TYPE]: { schema: Type.String() } } },
    handle: (_request, reply) =>
      streams.sendText(reply, TYPE, (signal) => toArchiveFile(platform.supportBundle(signal))),
  });
});
