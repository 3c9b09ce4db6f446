import Type from 'typebox';
import { RegistryHost, Upstream } from '../../../protocol/schemas/image.ts';
import { UpstreamChange } from '../../../protocol/schemas/image-requests.ts';
import { run } from '../../http/command.ts';
import { pageOfItems } from '../../http/pages.ts';
import { requires } from '../../http/permission.ts';
import type { Routes } from '../../http/route-context.ts';
import { pageOf, pageQuery, query, ref, responses } from '../../http/schemas.ts';
import type { ImagesPlatform } from '../api.ts';

const params = Type.Object({ host: RegistryHost });
const tags = ['images'];

/** Routes for upstream registries. Passwords can be set but are never returned. */
export const upstreamRoutes: Routes<ImagesPlatform> = (app, { platform }) => {
  app.get(
    '/v1/upstreams',
    {
      config: requires('read', 'mesh'),
      schema: {
        operationId: 'listUpstreams',
        description:
          'Lists the upstream registries that have a URL or login configured. Others are accessed anonymously at their host name.',
        tags,
        querystring: query(pageQuery),
        response: responses({ 200: pageOf(Upstream) }),
      },
    },
    (request) => pageOfItems(platform.images.upstreams(), ({ host }) => host, request.query),
  );

  app.put(
    '/v1/upstreams/:host',
    {
      config: requires('upstream.put', 'mesh'),
      schema: {
        operationId: 'putUpstream',
        description:
          'Sets the URL and login of an upstream registry. The password is stored encrypted and is never returned.',
        tags,
        params,
        body: ref(UpstreamChange),
        response: responses({ 200: ref(Upstream), 201: ref(Upstream) }),
      },
    },
    async (request, reply) => {
      const { host } = request.params;
      const { password, ...change } = request.body;
      const encrypted = password === undefined ? {} : { sealedPassword: encryptOrNull(password, host) };
      const { body, isNew } = await run(platform, request, reply, {
        kind: 'upstream.put',
        host,
        ...change,
        ...encrypted,
      });
      return reply.code(isNew ? 201 : 200).send(body);
    },
  );

  app.delete(
    '/v1/upstreams/:host',
    {
      config: requires('upstream.delete', 'mesh'),
      schema: {
        operationId: 'deleteUpstream',
        description: 'Deletes the URL and login of an upstream registry. Images that were already pulled are kept.',
        tags,
        params,
        response: responses({ 204: Type.Null() }),
      },
    },
    async (request, reply) => {
      await run(platform, request, reply, { kind: 'upstream.delete', host: request.params.host });
      return reply.code(204).removeHeader('etag').send();
    },
  );

  const encryptOrNull = (password: string | null, host: string): string | null =>
    password === null ? null : platform.images.encrypt(password, host);
};
