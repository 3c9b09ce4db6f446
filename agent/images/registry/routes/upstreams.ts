import Type from 'typebox';
import { Name } from '../../../../protocol/schemas/foundation/common.ts';
import { RegistryHost, Upstream } from '../../../../protocol/schemas/images/image.ts';
import { UpstreamChange } from '../../../../protocol/schemas/images/image-requests.ts';
import { run } from '../../../foundation/http/command.ts';
import { pageOfItems } from '../../../foundation/http/pages.ts';
import { requires } from '../../../foundation/http/permission.ts';
import type { Routes } from '../../../foundation/http/route-context.ts';
import { pageOf, pageQuery, query, ref, responses } from '../../../foundation/http/schemas.ts';
import type { ImagesPlatform } from '../api.ts';
import { upstreamResource } from '../core/image-access.ts';

const params = Type.Object({ host: RegistryHost });
const querystring = query({ team: Type.Optional(Name) });
const tags = ['images'];

/** Routes for upstream registries. Passwords can be set but are never returned. */
export const upstreamRoutes: Routes<ImagesPlatform> = (app, { platform }) => {
  app.get(
    '/v1/upstreams',
    {
      config: requires('read', 'team'),
      schema: {
        operationId: 'listUpstreams',
        description:
          'Lists the upstream registries that have a URL or login configured. Others are accessed anonymously at their host name.',
        tags,
        querystring: query(pageQuery),
        response: responses({ 200: pageOf(Upstream) }),
      },
    },
    (request) => {
      const visible = platform.images
        .upstreams()
        .filter((each) => each.isShared || request.may('read', upstreamResource(each)));
      return pageOfItems(visible, ({ host, team = '' }) => `${host} ${team}`, request.query);
    },
  );

  app.put(
    '/v1/upstreams/:host',
    {
      config: requires('upstream.put', 'team'),
      schema: {
        operationId: 'putUpstream',
        description:
          'Sets the URL and login of an upstream registry, for one `team` or for the mesh admins. The password is stored encrypted and is never returned.',
        tags,
        params,
        querystring,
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
        ...request.query,
        ...change,
        ...encrypted,
      });
      return reply.code(isNew ? 201 : 200).send(body);
    },
  );

  app.delete(
    '/v1/upstreams/:host',
    {
      config: requires('upstream.delete', 'team'),
      schema: {
        operationId: 'deleteUpstream',
        description: 'Deletes the URL and login of an upstream registry. Images that were already pulled are kept.',
        tags,
        params,
        querystring,
        response: responses({ 204: Type.Null() }),
      },
    },
    async (request, reply) => {
      await run(platform, request, reply, { kind: 'upstream.delete', ...request.params, ...request.query });
      return reply.code(204).removeHeader('etag').send();
    },
  );

  const encryptOrNull = (password: string | null, host: string): string | null =>
    password === null ? null : platform.images.encrypt(password, host);
};
