import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { Operation } from '../../../../protocol/schemas/foundation/operation.ts';
import { CollectRequest, PreheatRequest, VerifyRequest } from '../../../../protocol/schemas/images/image-requests.ts';
import { actorOf } from '../../../foundation/http/command.ts';
import { requires } from '../../../foundation/http/permission.ts';
import type { Routes } from '../../../foundation/http/route-context.ts';
import { ref, responses } from '../../../foundation/http/schemas.ts';
import { runOperation } from '../../../foundation/operations/run-operation.ts';
import { resolveImage } from '../../../workloads/apps/routes/resolve-image.ts';
import type { ImagesPlatform } from '../api.ts';
import { selectHosts } from './select-hosts.ts';

const tags = ['images'];

/** Routes that start image operations, in which each selected host runs a task. */
export const imageOperationRoutes: Routes<ImagesPlatform> = (app, { platform }) => {
  app.post(
    '/v1/images/preheat',
    {
      config: requires('image.preheat', 'namespace'),
      schema: {
        operationId: 'preheatImage',
        description: 'Resolves an image to its current digest and pulls it onto hosts ahead of a deploy.',
        tags,
        body: ref(PreheatRequest),
        response: responses({ 202: ref(Operation) }),
      },
    },
    async (request, reply) => {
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
  );

  app.post(
    '/v1/images/verify',
    {
      config: requires('image.verify', 'mesh'),
      schema: {
        operationId: 'verifyImages',
        description: 'Checks every stored blob on the hosts against its digest. Corrupt blobs are downloaded again.',
        tags,
        body: ref(VerifyRequest),
        response: responses({ 202: ref(Operation) }),
      },
    },
    (request, reply) => {
      const hosts = selectHosts(platform, request);
      return runOperation(platform, request, reply, {
        kind: 'image.verify',
        hosts,
        ...(request.body.isBucket && { isBucket: true }),
      });
    },
  );

  app.post(
    '/v1/images/collect',
    {
      config: requires('image.gc', 'mesh'),
      schema: {
        operationId: 'collectImages',
        summary: 'Garbage-collect images',
        tags,
        body: ref(CollectRequest),
        response: responses({ 202: ref(Operation) }),
      },
    },
    (request, reply) => {
      const { graceMs } = request.body;
      const hosts = selectHosts(platform, request);
      const grace = graceMs === undefined ? {} : { graceMs };
      return runOperation(platform, request, reply, { kind: 'image.gc', hosts, ...grace });
    },
  );
};
