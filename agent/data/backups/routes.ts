import Type from 'typebox';
import { RestoreStatus } from '../../../protocol/schemas/data/backup.ts';
import type { CatalogApi } from '../../foundation/catalog/api.ts';
import { run } from '../../foundation/http/command.ts';
import { requires } from '../../foundation/http/permission.ts';
import type { Routes } from '../../foundation/http/route-context.ts';
import { flag, ref, responses } from '../../foundation/http/schemas.ts';
import type { BackupsApi } from './api.ts';

const TYPE = 'application/octet-stream';
const tags = ['members'];

export const backupRoutes: Routes<BackupsApi & Pick<CatalogApi, 'run'>> = (app, { platform, streams }) => {
  app.get(
    '/v1/backup',
    {
      config: requires('backup.export', 'mesh'),
      schema: {
        operationId: 'exportBackup',
        description:
          'Streams the catalog and all mesh keys, unencrypted. Encrypt the response with an age passphrase to get a backup file, as `shoal backup` does.',
        tags,
        querystring: Type.Object(
          {
            images: flag('Include the layers of pushed images.'),
            snapshots: flag('Include the data of volume snapshots.'),
          },
          { additionalProperties: false },
        ),
        response: responses({ 200: { description: 'The archive', content: { [TYPE]: { schema: Type.String() } } } }),
      },
    },
    ({ query }, reply) =>
      streams.sendText(reply, TYPE, (signal) =>
        platform.exportBackup({ images: query.images === 'true', snapshots: query.snapshots === 'true' }, signal),
      ),
  );

  const common = { tags, response: responses({ 200: ref(RestoreStatus) }) };
  app.get(
    '/v1/restore',
    {
      config: requires('restore.finish', 'mesh'),
      schema: {
        operationId: 'getRestore',
        summary: 'Get the progress of a restore',
        description: 'Reports which hosts a restored mesh waits for, and which containers do not match the backup.',
        ...common,
      },
    },
    async () => platform.restoreStatus(),
  );

  app.post(
    '/v1/restore/finish',
    {
      config: requires('restore.finish', 'mesh'),
      schema: {
        operationId: 'finishRestore',
        description:
          'Stops waiting for old hosts. Their replicas start on other hosts, unless they need a volume there.',
        ...common,
      },
    },
    async (request, reply) => {
      await run(platform, request, reply, { kind: 'restore.finish' });
      return platform.restoreStatus();
    },
  );

  app.post(
    '/v1/restore/resume',
    {
      config: requires('restore.finish', 'mesh'),
      schema: {
        operationId: 'resumeRestore',
        summary: 'End the pause after a restore',
        description:
          'Lets a mesh that was restored from an off-site backup run backups and cron jobs, and change outside systems. Stop the old mesh first.',
        ...common,
      },
    },
    async (request, reply) => {
      await run(platform, request, reply, { kind: 'restore.resume' });
      return platform.restoreStatus();
    },
  );
};
