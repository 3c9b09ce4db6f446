import type { FastifyRequest } from 'fastify';
import Type from 'typebox';
import { AppName, Name } from '../../../protocol/schemas/foundation/common.ts';
import { AppAddress, Network, NetworkRequest } from '../../../protocol/schemas/traffic/network.ts';
import { run } from '../../foundation/http/command.ts';
import { defineRoutes } from '../../foundation/http/define-routes.ts';
import { inReadableStacks } from '../../foundation/http/permission.ts';
import type { NetworkPlatform } from './api.ts';

/** Registers the routes that manage networks, and those that show each app's address and endpoints. */
export const networkRoutes = defineRoutes<NetworkPlatform>('networks', (api, { platform }) => {
  api.list('/v1/networks', {
    id: 'listNetworks',
    needs: ['read', 'stack'],
    description: 'Lists the named networks and the default network of each stack.',
    item: Network,
    handle: (request) => visibleNetworks(request, platform.networks()),
    keyOf: ({ name, stack }) => (stack === undefined ? name : `${stack}/${name}`),
  });

  api.post('/v1/networks', {
    id: 'createNetwork',
    needs: ['network.create', 'network'],
    description: 'Creates a network that apps of any stack can join. It cannot be changed afterwards.',
    body: NetworkRequest,
    example: { name: 'backend', internal: true },
    returns: { 201: Network },
    async handle(request, reply) {
      const { name, ...options } = request.body;
      const { body } = await run(platform, request, reply, { kind: 'network.create', network: name, ...options });
      return reply.code(201).send(body);
    },
  });

  api.list('/v1/app-addresses', {
    id: 'listAppAddresses',
    needs: ['read', 'stack'],
    description:
      "Lists each app's address, networks and endpoints. A host with the container network turned off reports no endpoints.",
    query: { stack: Type.Optional(Name), app: Type.Optional(AppName) },
    item: AppAddress,
    handle: (request) => inReadableStacks(request, platform.appAddresses(request.query.stack, request.query.app)),
    keyOf: ({ stack, app }) => `${stack}/${app}`,
  });
});

/** Returns the networks that the sender may see. A mesh admin can attach any app to one, so its apps are filtered too. */
function visibleNetworks(request: FastifyRequest, networks: readonly Network[]): Network[] {
  const mayRead = (stack: string) => request.may('read', { type: 'stack', stack });
  return networks
    .filter(({ name, stack }) =>
      stack === undefined ? request.may('read', { type: 'network', network: name }) : mayRead(stack),
    )
    .map((network) => ({ ...network, apps: network.apps.filter((app) => mayRead(app.split('/')[0] ?? '')) }));
}
