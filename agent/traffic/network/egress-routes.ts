import Type from 'typebox';
import { AppName, Name } from '../../../protocol/schemas/foundation/common.ts';
import { EgressSettings, NetworkExceptions } from '../../../protocol/schemas/traffic/egress.ts';
import { run } from '../../foundation/http/command.ts';
import { requires } from '../../foundation/http/permission.ts';
import type { Routes } from '../../foundation/http/route-context.ts';
import { ref, responses } from '../../foundation/http/schemas.ts';
import type { NetworkPlatform } from './api.ts';

/** Registers the routes with which a mesh admin decides what containers can reach. */
export const egressRoutes: Routes<NetworkPlatform> = (app, { platform }) => {
  app.put(
    '/v1/teams/:team/egress',
    {
      config: requires('egress.set', 'team'),
      schema: {
        operationId: 'setTeamEgress',
        summary: 'Limit the egress of a team',
        description:
          "Replaces the destinations that a team's containers and builds can reach. It also applies to open connections.",
        tags: ['teams'],
        params: Type.Object({ team: Name }),
        body: ref(EgressSettings),
        response: responses({ 200: ref(EgressSettings) }),
      },
    },
    async (request, reply) => {
      const subject = { type: 'team', name: request.params.team } as const;
      return (await run(platform, request, reply, { kind: 'egress.set', ...subject, ...request.body })).body;
    },
  );

  app.put(
    '/v1/networks/:network/egress',
    {
      config: requires('egress.set', 'network'),
      schema: {
        operationId: 'setNetworkEgress',
        summary: 'Limit the egress of a network',
        description:
          'Replaces the destinations that the containers on a named network can reach. It also applies to open connections.',
        tags: ['networks'],
        params: Type.Object({ network: Name }),
        body: ref(EgressSettings),
        response: responses({ 200: ref(EgressSettings) }),
      },
    },
    async (request, reply) => {
      const subject = { type: 'network', name: request.params.network } as const;
      return (await run(platform, request, reply, { kind: 'egress.set', ...subject, ...request.body })).body;
    },
  );

  app.put(
    '/v1/stacks/:stack/apps/:app/network-exceptions',
    {
      config: requires('network-exceptions.set', 'app'),
      schema: {
        operationId: 'setNetworkExceptions',
        summary: 'Exempt an app from network rules',
        description:
          "Changes an app's exceptions without restarting it. They last until the app is deleted, and are shown with its address.",
        tags: ['networks'],
        params: Type.Object({ stack: Name, app: AppName }),
        body: ref(NetworkExceptions),
        response: responses({ 200: ref(NetworkExceptions) }),
      },
    },
    async (request, reply) =>
      (await run(platform, request, reply, { kind: 'network-exceptions.set', ...request.params, ...request.body }))
        .body,
  );
};
