import Type from 'typebox';
import { AppName, Name } from '../../../protocol/schemas/foundation/common.ts';
import { EgressSettings, NetworkExceptions } from '../../../protocol/schemas/traffic/egress.ts';
import { run } from '../../foundation/http/command.ts';
import { defineRoutes } from '../../foundation/http/define-routes.ts';
import type { NetworkPlatform } from './api.ts';

/** Registers the routes with which a mesh admin decides what containers can reach. */
export const egressRoutes = defineRoutes<NetworkPlatform>('networks', (api, { platform }) => {
  api.put('/v1/teams/:team/egress', {
    id: 'setTeamEgress',
    needs: ['egress.set', 'team'],
    summary: 'Limit the egress of a team',
    description:
      "Replaces the destinations that a team's containers and builds can reach. It also applies to open connections.",
    params: Type.Object({ team: Name }),
    body: EgressSettings,
    example: { allowList: ['10.0.0.0/8'] },
    returns: EgressSettings,
    async handle(request, reply) {
      const subject = { type: 'team', name: request.params.team } as const;
      return (await run(platform, request, reply, { kind: 'egress.set', ...subject, ...request.body })).body;
    },
  });

  api.put('/v1/networks/:network/egress', {
    id: 'setNetworkEgress',
    needs: ['egress.set', 'network'],
    summary: 'Limit the egress of a network',
    description:
      'Replaces the destinations that the containers on a named network can reach. It also applies to open connections.',
    params: Type.Object({ network: Name }),
    body: EgressSettings,
    example: { allowList: ['10.0.0.0/8'] },
    returns: EgressSettings,
    async handle(request, reply) {
      const subject = { type: 'network', name: request.params.network } as const;
      return (await run(platform, request, reply, { kind: 'egress.set', ...subject, ...request.body })).body;
    },
  });

  api.put('/v1/stacks/:stack/apps/:app/network-exceptions', {
    id: 'setNetworkExceptions',
    needs: ['network-exceptions.set', 'app'],
    summary: 'Exempt an app from network rules',
    description:
      "Changes an app's exceptions without restarting it. They last until the app is deleted, and are shown with its address.",
    params: Type.Object({ stack: Name, app: AppName }),
    body: NetworkExceptions,
    example: { canReachMetadata: true },
    returns: NetworkExceptions,
    handle: async (request, reply) =>
      (await run(platform, request, reply, { kind: 'network-exceptions.set', ...request.params, ...request.body }))
        .body,
  });
});
