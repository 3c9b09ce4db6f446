import Type from 'typebox';
import { Name, VolumeName } from '../../../protocol/schemas/foundation/common.ts';
import { SeedId } from '../../../protocol/schemas/storage/seed.ts';
import { actorOf } from '../../foundation/http/command.ts';
import { defineRoutes } from '../../foundation/http/define-routes.ts';
import { untilClosed, uploadOf } from '../../foundation/http/upload.ts';
import { fromArchiveFile } from '../../foundation/lib/archive-file.ts';
import type { SeedsApi } from './api.ts';

export const seedRoutes = defineRoutes<SeedsApi>('stacks', (api, { platform }) => {
  api.post('/v1/stacks/:stack/volumes/:volume/seeds', {
    id: 'uploadSeed',
    needs: ['seed.add', 'stack'],
    config: { isNoCommand: true, isUpload: true },
    description:
      'Stores a directory that a deploy will copy to the volume. The body is a .tar.gz file, sent as `application/gzip`. The volume need not exist.',
    params: Type.Object({ stack: Name, volume: VolumeName }),
    returns: { 201: Type.Object({ id: SeedId }) },
    async handle(request, reply) {
      const { stack, volume } = request.params;
      const tar = fromArchiveFile(uploadOf(request, reply));
      const id = await platform.seeds.add(stack, volume, tar, actorOf(request), untilClosed(reply));
      return reply.code(201).send({ id });
    },
  });
});
