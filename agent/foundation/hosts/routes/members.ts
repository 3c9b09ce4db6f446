import Type from 'typebox';
import { HostIdSchema } from '../../../../protocol/schemas/foundation/common.ts';
import { Member } from '../../../../protocol/schemas/foundation/host.ts';
import { EvictRequest } from '../../../../protocol/schemas/foundation/member.ts';
import { run } from '../../http/command.ts';
import { defineRoutes } from '../../http/define-routes.ts';
import type { HostsPlatform } from '../api.ts';

const params = Type.Object({ member: HostIdSchema });

export const memberRoutes = defineRoutes<HostsPlatform>('members', (api, { platform }) => {
  api.list('/v1/members', {
    id: 'listMembers',
    needs: ['read', 'mesh'],
    item: Member,
    handle: () => platform.members(),
    keyOf: ({ hostId }) => hostId,
  });

  api.delete('/v1/members/:member', {
    id: 'evictMember',
    needs: ['member.evict', 'host'],
    description: 'Evicts a host from the mesh permanently. Its containers are replaced on other hosts.',
    params,
    body: EvictRequest,
    example: { reason: 'The machine was stolen' },
    handle: (request, reply) =>
      run(platform, request, reply, { kind: 'member.evict', hostId: request.params.member, ...request.body }),
  });
});
