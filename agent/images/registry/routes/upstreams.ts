import Type from 'typebox';
import { Name } from '../../../../protocol/schemas/foundation/common.ts';
import { RegistryHost, Upstream } from '../../../../protocol/schemas/images/image.ts';
import { UpstreamChange } from '../../../../protocol/schemas/images/image-requests.ts';
import { run } from '../../../foundation/http/command.ts';
import { defineRoutes } from '../../../foundation/http/define-routes.ts';
import type { ImagesPlatform } from '../api.ts';
import { upstreamResource } from '../core/image-access.ts';

const params = Type.Object({ host: RegistryHost });

/** Routes for upstream registries. Passwords can be set but are never returned. */
export const upstreamRoutes = defineRoutes<ImagesPlatform>('images', (api, { platform }) => {
  api.list('/v1/upstreams', {
    id: 'listUpstreams',
    needs: ['read', 'team'],
    description:
      'Lists the upstream registries that have a URL or login configured. Others are accessed anonymously at their host name.',
    item: Upstream,
    handle(request) {
      const visible = platform.images
        .upstreams()
        .filter((each) => each.isShared || request.may('read', upstreamResource(each)));
      return visible;
    },
    keyOf: ({ host, team = '' }) => `${host} ${team}`,
  });

  api.put('/v1/upstreams/:host', {
    id: 'putUpstream',
    needs: ['upstream.put', 'team'],
    description:
      'Sets the URL and login of an upstream registry, for one `team` or for the mesh admins. The password is stored encrypted and is never returned.',
    params,
    query: { team: Type.Optional(Name) },
    body: UpstreamChange,
    example: { username: 'ann', password: 'YOUR_PASSWORD' },
    returns: { 200: Upstream, 201: Upstream },
    async handle(request, reply) {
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
  });

  api.delete('/v1/upstreams/:host', {
    id: 'deleteUpstream',
    needs: ['upstream.delete', 'team'],
    description: 'Deletes the URL and login of an upstream registry. Images that were already pulled are kept.',
    params,
    query: { team: Type.Optional(Name) },
    handle: (request, reply) =>
      run(platform, request, reply, { kind: 'upstream.delete', ...request.params, ...request.query }),
  });

  const encryptOrNull = (password: string | null, host: string): string | null =>
    password === null ? null : platform.images.encrypt(password, host);
});
