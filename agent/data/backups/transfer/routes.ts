import Type from 'typebox';
import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { Backup } from '../../../../protocol/schemas/data/backups/backup.ts';
import { BackupId } from '../../../../protocol/schemas/data/backups/stored-data.ts';
import { Name, VolumeName } from '../../../../protocol/schemas/foundation/common.ts';
import { actorOf } from '../../../foundation/http/command.ts';
import { defineRoutes } from '../../../foundation/http/define-routes.ts';
import { flag } from '../../../foundation/http/schemas.ts';
import { untilClosed, uploadOf } from '../../../foundation/http/upload.ts';
import type { BackupsApi } from '../api.ts';
import { viewerOf } from '../routes.ts';
import type { TransferApi } from './api.ts';

const TYPE = 'application/octet-stream';

export const transferRoutes = defineRoutes<TransferApi & BackupsApi>('backups', (api, { platform, streams }) => {
  api.get('/v1/backups/:backup/archive', {
    id: 'downloadBackup',
    needs: ['backup.export', 'stack'],
    description:
      'Streams a backup with its secrets, unencrypted. That of the mesh has all mesh keys. Encrypt it with an age passphrase, as `shoal backup download` does.',
    params: Type.Object({ backup: BackupId }),
    query: {
      stack: Type.Optional(Type.String({ ...Name, description: 'Only this stack of a backup of the mesh.' })),
      allImages: flag('For the whole mesh: also include the pushed images that were not deployed.'),
    },
    returns: { description: 'The archive', content: { [TYPE]: { schema: Type.String() } } },
    async handle(request, reply) {
      const { backup: id } = request.params;
      const [found] = platform.backups.list({ id }, viewerOf(request));
      const { stack = found?.isOfMeshBackup ? undefined : found?.stack, allImages } = request.query;
      // The audit log shows the download to the team of this stack.
      Object.assign(request.query, stack && { stack });
      request.authorize('backup.export', stack === undefined ? { type: 'mesh' } : { type: 'stack', stack });
      const wanted = { id, stack, allImages: allImages === 'true' };
      const archive = await platform.backupTransfers.download(wanted, actorOf(request), untilClosed(reply));
      return streams.sendText(reply, TYPE, () => archive);
    },
  });

  api.post('/v1/stacks/:stack/backups', {
    id: 'uploadBackup',
    needs: ['backup.add', 'stack'],
    config: { isNoCommand: true, isUpload: true },
    description:
      'Stores the request body as a backup in the mesh. It is the decrypted download of any stack, or with `volume` a .tar.gz file. Send both as `application/gzip`. The stack need not exist, and is not changed.',
    params: Type.Object({ stack: Name }),
    query: {
      volume: Type.Optional(VolumeName),
      acceptNeeds: flag("Let the file add images to repositories outside the stack's namespace."),
    },
    returns: { 201: Backup },
    async handle(request, reply) {
      const upload = { ...request.params, ...request.query, acceptNeeds: request.query.acceptNeeds === 'true' };
      const id = await platform.backupTransfers.upload(
        upload,
        uploadOf(request, reply),
        actorOf(request),
        untilClosed(reply),
      );
      const [backup] = platform.backups.list({ id }, viewerOf(request));
      if (backup === undefined) throw new ShoalError('not-ready', msg('catalog.not-synced'));
      return reply.code(201).send(backup);
    },
  });
});
