import type { FastifyRequest } from 'fastify';
import Type from 'typebox';
import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { AppName, Name } from '../../../protocol/schemas/foundation/common.ts';
import { AppAddress, DEFAULT_NETWORK, Network, NetworkRequest } from '../../../protocol/schemas/traffic/network.ts';
import { run } from '../../foundation/http/command.ts';
import { defineRoutes } from '../../foundation/http/define-routes.ts';
import { inReadableStacks } from '../../foundation/http/permission.ts';
import type { NetworkPlatform } from './api.ts';

const params = Type.Object({ network: Name });
const stackQuery = { stack: Type.Optional(Name) };

/** Registers the routes that manage networks. */
export const networkRoutes = defineRoutes<NetworkPlatform>('networks', (api, { platform }) => {
  api.list('/v1/networks', {
    id: 'listNetworks',
    needs: ['read', 'stack'],
    description: 'Lists the named networks and the default network of each stack.',
    item: Network,
    handle: (request) => visibleNetworks(request, platform.networks()),
    keyOf: ({ name, stack }) => (stack === undefined ? name : `${stack}/${name}`),
  });

  api.get('/v1/networks/:network', {
    id: 'getNetwork',
    needs: ['read', 'stack'],
    description: 'Returns a network. For the default network of a stack, use the name `default` and set `stack`.',
    params,
    query: stackQuery,
    returns: Network,
    handle(request) {
      const [{ network: name }, { stack }] = [request.params, request.query];
      const found = visibleNetworks(request, platform.networks()).find(
        (network) => network.name === name && network.stack === stack,
      );
      if (found !== undefined) return found;
      if (stack !== undefined)
        throw new ShoalError('not-found', msg('network.not-found', { name: `${stack}/${name}` }));
      const message =
        name === DEFAULT_NETWORK ? msg('network.default-needs-stack') : msg('network.not-found', { name });
      throw new ShoalError('not-found', message);
    },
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

  api.delete('/v1/networks/:network', {
    id: 'deleteNetwork',
    needs: ['network.delete', 'network'],
    description: 'Deletes a network. Fails if a deployed app is on it.',
    params,
    handle: (request, reply) => run(platform, request, reply, { kind: 'network.delete', ...request.params }),
  });
});

/** Registers the routes that show each app's address and endpoints. */
export const appAddressRoutes = defineRoutes<NetworkPlatform>('networks', (api, { platform }) => {
  api.list('/v1/app-addresses', {
    id: 'listAppAddresses',
    needs: ['read', 'stack'],
    description: "Lists each app's address, networks and endpoints.",
    query: { ...stackQuery },
    item: AppAddress,
    handle: (request) => inReadableStacks(request, platform.appAddresses(request.query.stack)),
    keyOf: ({ stack, app }) => `${stack}/${app}`,
  });

  api.get('/v1/stacks/:stack/apps/:app/address', {
    id: 'getAppAddress',
    needs: ['read', 'app'],
    summary: "Get an app's address and endpoints",
    description:
      "Returns an app's address, networks and endpoints. A host with the container network turned off reports no endpoints.",
    params: Type.Object({ stack: Name, app: AppName }),
    returns: AppAddress,
    handle({ params: names }) {
      const appAddress = platform.appAddress(names.stack, names.app);
      if (appAddress === undefined) throw new ShoalError('not-found', msg('apps.app-not-found', names));
      return appAddress;
    },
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
