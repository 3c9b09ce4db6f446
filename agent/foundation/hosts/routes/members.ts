import Type from 'typebox';
import { HostIdSchema } from '../../../../protocol/schemas/foundation/common.ts';
import { Member } from '../../../../protocol/schemas/foundation/host.ts';
import { EvictRequest } from '../../../../protocol/schemas/foundation/member.ts';
import { run } from '../../http/command.ts';
import { pageOfItems } from '../../http/pages.ts';
import { requires } from '../../http/permission.ts';
import type { Routes } from '../../http/route-context.ts';
import { pageOf, pageQuery, query, ref, responses } from '../../http/schemas.ts';
import type { HostsPlatform } from '../api.ts';

const params = Type.Object({ member: HostIdSchema });
const tags = ['members'];

export const memberRoutes: Routes<HostsPlatform> = (app, { platform }) => {
  app.get(
    '/v1/members',
    {
      config: requires('read', 'mesh'),
      schema: {
        operationId: 'listMembers',
        tags,
        querystring: query(pageQuery),
        response: responses({ 200: pageOf(Member) }),
      },
    },
    (request) => pageOfItems(platform.members(), ({ hostId }) => hostId, request.query),
  );

  app.delete(
    '/v1/members/:member',
    {
      config: requires('member.evict', 'host'),
      schema: {
        operationId: 'evictMember',
        description: 'Evicts a host from the mesh permanently. Its containers are replaced on other hosts.',
        tags,
        params,
        body: ref(EvictRequest),
        response: responses({ 204: Type.Null() }),
      },
    },
    async (request, reply) => {
      await run(platform, request, reply, { kind: 'member.evict', hostId: request.params.member, ...request.body });
      return reply.code(204).removeHeader('etag').send();
    },
  );
};
