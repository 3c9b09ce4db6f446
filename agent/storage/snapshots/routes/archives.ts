import Type from 'typebox';
import { Snapshot, SnapshotParams, VolumeParams } from '../../../../protocol/schemas/storage/snapshot.ts';
import { actorOf } from '../../../foundation/http/command.ts';
import { requires } from '../../../foundation/http/permission.ts';
import type { Routes } from '../../../foundation/http/route-context.ts';
import { ref, responses } from '../../../foundation/http/schemas.ts';
import { UPLOAD_TYPE, untilClosed, uploadOf } from '../../../foundation/http/upload.ts';
import { fromArchiveFile, toArchiveFile } from '../../../foundation/lib/archive-file.ts';
import type { SnapshotsPlatform } from '../api.ts';

const tags = ['snapshots'];

export const archiveRoutes: Routes<SnapshotsPlatform> = (app, { platform, streams }) => {
  app.get(
    '/v1/stacks/:stack/volume-snapshots/:snapshot/archive',
    {
      config: requires('snapshot.export', 'stack'),
      schema: {
        operationId: 'exportSnapshot',
        description: 'Returns a snapshot as an unencrypted .tar.gz file.',
        tags,
        params: SnapshotParams,
        response: responses({
          200: { description: 'The file', content: { [UPLOAD_TYPE]: { schema: Type.String() } } },
        }),
      },
    },
    async (request, reply) => {
      const { stack, snapshot } = request.params;
      const archive = await platform.snapshots.export(stack, snapshot, actorOf(request), untilClosed(reply));
      return streams.sendText(reply, UPLOAD_TYPE, () => toArchiveFile(archive));
    },
  );

  app.post(
    '/v1/stacks/:stack/volumes/:volume/import',
    {
      config: { ...requires('snapshot.add', 'stack'), isNoCommand: true, isUpload: true },
      schema: {
        operationId: 'importSnapshot',
        description:
          'Stores the request body, a .tar.gz file sent as `application/gzip`, as a snapshot. The volume need not exist, and is not changed.',
        tags,
        params: VolumeParams,
        response: responses({ 201: ref(Snapshot) }),
      },
    },
    async (request, reply) => {
      const { stack, volume } = request.params;
      const archive = fromArchiveFile(uploadOf(request, reply));
      return reply
        .code(201)
        .send(await platform.snapshots.import(stack, volume, archive, actorOf(request), untilClosed(reply)));
    },
  );
};
