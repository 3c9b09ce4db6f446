import Type from 'typebox';
import { BackupFolder } from '../../../../protocol/schemas/data/backups/backup.ts';
import { BackupId, PlaceName } from '../../../../protocol/schemas/data/backups/stored-data.ts';
import { Name } from '../../../../protocol/schemas/foundation/common.ts';
import { actorOf } from '../../../foundation/http/command.ts';
import { defineRoutes } from '../../../foundation/http/define-routes.ts';
import { downloadHeaders, UPLOAD_TYPE, untilClosed } from '../../../foundation/http/upload.ts';
import { toArchiveFile } from '../../../foundation/lib/archive-file.ts';
import type { BackupFilesApi } from './api.ts';

const FILE_TYPE = 'application/octet-stream';

const common = {
  needs: ['backup.export', 'stack'],
  params: Type.Object({ backup: BackupId }),
  query: {
    stack: Name,
    volume: Type.String({
      maxLength: 256,
      description: 'A volume or a database. One of another stack is `STACK/NAME`.',
    }),
    path: Type.Optional(Type.String({ maxLength: 4_096, pattern: '^[^\\u0000]*$', description: 'Default: `/`.' })),
    place: Type.Optional(PlaceName),
  },
} as const;

export const backupFileRoutes = defineRoutes<BackupFilesApi>('backups', (api, { platform, streams }) => {
  api.get('/v1/backups/:backup/files', {
    ...common,
    id: 'listBackupFiles',
    description: 'Lists a folder of a volume in a backup. Links are not followed.',
    returns: BackupFolder,
    handle: (request, reply) =>
      platform.backupFiles.list({ ...request.params, ...request.query }, actorOf(request), untilClosed(reply)),
  });

  api.get('/v1/backups/:backup/content', {
    ...common,
    id: 'downloadBackupFile',
    description:
      'Returns a file, or a folder as a .tar.gz file, unencrypted. Links are not followed. Only the path `/` includes extended attributes and special files.',
    returns: {
      description: 'The file or folder',
      content: { [FILE_TYPE]: { schema: Type.String() }, [UPLOAD_TYPE]: { schema: Type.String() } },
    },
    async handle(request, reply) {
      const wanted = { ...request.params, ...request.query };
      const { isFolder, chunks } = await platform.backupFiles.read(wanted, actorOf(request), untilClosed(reply));
      reply.headers(downloadHeaders);
      return streams.sendText(reply, isFolder ? UPLOAD_TYPE : FILE_TYPE, () =>
        isFolder ? toArchiveFile(chunks) : chunks,
      );
    },
  });
});
