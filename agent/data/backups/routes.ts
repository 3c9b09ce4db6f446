import Type from 'typebox';
import { RestoreResumption } from '../../../protocol/schemas/data/backup.ts';
import type { CatalogApi } from '../../foundation/catalog/api.ts';
import { run } from '../../foundation/http/command.ts';
import { defineRoutes } from '../../foundation/http/define-routes.ts';
import { flag } from '../../foundation/http/schemas.ts';
import type { BackupsApi } from './api.ts';

const TYPE = 'application/octet-stream';

export const backupRoutes = defineRoutes<BackupsApi & Pick<CatalogApi, 'run'>>(
  'members',
  (api, { platform, streams }) => {
    api.get('/v1/backup', {
      id: 'exportBackup',
      needs: ['backup.export', 'mesh'],
      description:
        'Streams the catalog and all mesh keys, unencrypted. Encrypt the response with an age passphrase to get a backup file, as `shoal backup` does.',
      query: {
        images: flag('Include the layers of pushed images.'),
        snapshots: flag('Include the data of volume snapshots.'),
      },
      returns: { description: 'The archive', content: { [TYPE]: { schema: Type.String() } } },
      handle: ({ query }, reply) =>
        streams.sendText(reply, TYPE, (signal) =>
          platform.exportBackup({ images: query.images === 'true', snapshots: query.snapshots === 'true' }, signal),
        ),
    });

    api.post('/v1/restore/resume', {
      id: 'resumeRestore',
      needs: ['restore.finish', 'mesh'],
      summary: 'Resume a restored mesh',
      body: RestoreResumption,
      example: { work: 'scheduling' },
      handle: (request, reply) =>
        run(platform, request, reply, {
          kind: request.body.work === 'scheduling' ? 'restore.finish' : 'restore.resume',
        }),
    });
  },
);
