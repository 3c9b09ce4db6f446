import { ShoalError } from '../../../protocol/errors.ts';
import { CollectRequest, PreheatRequest, VerifyRequest } from '../../../protocol/schemas/image-requests.ts';
import { Operation } from '../../../protocol/schemas/operation.ts';
import { resolveImage } from '../../apps/routes/resolve-image.ts';
import { requires } from '../../http/permission.ts';
import type { Routes } from '../../http/route-context.ts';
import { ref, responses } from '../../http/schemas.ts';
import { runOperation } from '../../operations/run-operation.ts';
import type { ImagesPlatform } from '../api.ts';
import { chosenHosts } from './chosen-hosts.ts';

const tags = ['images'];

/** Work on images that hosts do, each its part. */
export const imageWorkRoutes: Routes<ImagesPlatform> = (app, { platform }) => {
  app.post(
    '/v1/images/preheat',
    {
      config: requires('image.preheat', 'namespace'),
      schema: {
        operationId: 'preheatImage',
        description: 'Brings what an image stands for now to hosts, before something runs it there.',
        tags,
        body: ref(PreheatRequest),
        response: responses({ 202: ref(Operation) }),
      },
    },
    async (request, reply) => {
      const { image } = request.body;
      const hosts = chosenHosts(platform, request.body);
      const found = await resolveImage(platform, image, '/image', request.signal);
      if (found === undefined) {
        const detail = `Only engines of hosts have ${image}; push it to the mesh to bring it elsewhere.`;
        throw new ShoalError('image-not-found', detail, {
          fieldErrors: [{ pointer: '/image', detail: 'in no registry' }],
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
        description:
          'Hosts read all blobs they store and compare them with their digests; broken ones are fetched anew.',
        tags,
        body: ref(VerifyRequest),
        response: responses({ 202: ref(Operation) }),
      },
    },
    (request, reply) => {
      const hosts = chosenHosts(platform, request.body);
      return runOperation(platform, request, reply, { kind: 'image.verify', hosts });
    },
  );

  app.post(
    '/v1/images/collect',
    {
      config: requires('image.gc', 'mesh'),
      schema: {
        operationId: 'collectImages',
        tags,
        body: ref(CollectRequest),
        response: responses({ 202: ref(Operation) }),
      },
    },
    (request, reply) => {
      const { graceMs } = request.body;
      const hosts = chosenHosts(platform, request.body);
      const grace = graceMs === undefined ? {} : { graceMs };
      return runOperation(platform, request, reply, { kind: 'image.gc', hosts, ...grace });
    },
  );
};
