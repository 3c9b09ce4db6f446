import Type from 'typebox';
import { Snapshot, SnapshotParams, VolumeParams } from '../../../../protocol/schemas/storage/snapshot.ts';
import { actorOf } from '../../../foundation/http/command.ts';
import { defineRoutes } from '../../../foundation/http/define-routes.ts';
import { UPLOAD_TYPE, untilClosed, uploadOf } from '../../../foundation/http/upload.ts';
import { fromArchiveFile, toArchiveFile } from '../../../foundation/lib/archive-file.ts';
import type { SnapshotsPlatform } from '../api.ts';

export const archiveRoutes = defineRoutes<SnapshotsPlatform>('snapshots', (api, { platform, streams }) => {
  api.get('/v1/stacks/:stack/volume-snapshots/:snapshot/archive', {
    id: 'exportSnapshot',
    needs: ['snapshot.export', 'stack'],
    description: 'Returns a snapshot as an unencrypted .tar.gz file.',
    params: SnapshotParams,
    returns: { description: 'The file', content: { [UPLOAD_TYPE]: { schema: Type.String() } } },
    async handle(request, reply) {
      const { stack, snapshot } = request.params;
      const archive = await platform.snapshots.export(stack, snapshot, actorOf(request), untilClosed(reply));
      return streams.sendText(reply, UPLOAD_TYPE, () => toArchiveFile(archive));
    },
  });

  api.post('/v1/stacks/:stack/volumes/:volume/import', {
    id: 'importSnapshot',
    needs: ['snapshot.add', 'stack'],
    config: { isNoCommand: true, isUpload: true },
    description:
      'Stores the request body, a .tar.gz file sent as `application/gzip`, as a snapshot. The volume need not exist, and is not changed.',
    params: VolumeParams,
    returns: { 201: Snapshot },
    async handle(request, reply) {
      const { stack, volume } = request.params;
      const archive = fromArchiveFile(uploadOf(request, reply));
      return reply
        .code(201)
        .send(await platform.snapshots.import(stack, volume, archive, actorOf(request), untilClosed(reply)));
    },
  });
});
