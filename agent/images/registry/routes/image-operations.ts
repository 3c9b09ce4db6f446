import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { Operation } from '../../../../protocol/schemas/foundation/operation.ts';
import { CollectRequest, PreheatRequest, VerifyRequest } from '../../../../protocol/schemas/images/image-requests.ts';
import { actorOf } from '../../../foundation/http/command.ts';
import { defineRoutes } from '../../../foundation/http/define-routes.ts';
import { runOperation } from '../../../foundation/operations/run-operation.ts';
import { resolveImage } from '../../../workloads/apps/routes/resolve-image.ts';
import type { ImagesPlatform } from '../api.ts';
import { selectHosts } from './select-hosts.ts';

/** Routes that start image operations, in which each selected host runs a task. */
export const imageOperationRoutes = defineRoutes<ImagesPlatform>('images', (api, { platform }) => {
  api.post('/v1/images/preheat', {
    id: 'preheatImage',
    needs: ['image.preheat', 'namespace'],
    description: 'Resolves an image to its current digest and pulls it onto hosts ahead of a deploy.',
    body: PreheatRequest,
    example: { image: 'nginx:alpine' },
    returns: { 202: Operation },
    async handle(request, reply) {
      const { image } = request.body;
      const hosts = selectHosts(platform, request);
      const found = await resolveImage(platform, image, '/image', { actor: actorOf(request), signal: request.signal });
      if (found === undefined) {
        throw new ShoalError('image-not-found', msg('images.local-only', { image }), {
          fieldErrors: [{ pointer: '/image', detail: msg('images.field-not-in-registry') }],
        });
      }
      const { repository, digest } = found;
      return runOperation(platform, request, reply, { kind: 'image.preheat', repository, digest, image, hosts });
    },
  });

  api.post('/v1/images/verify', {
    id: 'verifyImages',
    needs: ['image.verify', 'mesh'],
    description: 'Checks every stored blob on the hosts against its digest. Corrupt blobs are downloaded again.',
    body: VerifyRequest,
    example: {},
    returns: { 202: Operation },
    handle(request, reply) {
      const hosts = selectHosts(platform, request);
      return runOperation(platform, request, reply, {
        kind: 'image.verify',
        hosts,
        ...(request.body.isBucket && { isBucket: true }),
      });
    },
  });

  api.post('/v1/images/collect', {
    id: 'collectImages',
    needs: ['image.gc', 'mesh'],
    summary: 'Garbage-collect images',
    body: CollectRequest,
    example: {},
    returns: { 202: Operation },
    handle: (request, reply) =>
      runOperation(platform, request, reply, {
        kind: 'image.gc',
        ...request.body,
        hosts: selectHosts(platform, request),
      }),
  });
});
