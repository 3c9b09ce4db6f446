import type { FastifyRequest } from 'fastify';
import Type from 'typebox';
import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { AppName, Name } from '../../../protocol/schemas/foundation/common.ts';
import {
  AppAddress,
  DEFAULT_NETWORK,
  Network,
  NetworkCheck,
  NetworkRequest,
} from '../../../protocol/schemas/traffic/network.ts';
import { run } from '../../foundation/http/command.ts';
import { pageOfItems } from '../../foundation/http/pages.ts';
import { inReadableStacks, requires } from '../../foundation/http/permission.ts';
import type { Routes } from '../../foundation/http/route-context.ts';
import { pageOf, pageQuery, query, ref, responses } from '../../foundation/http/schemas.ts';
import type { NetworkPlatform } from './api.ts';

const params = Type.Object({ network: Name });
const stackQuery = { stack: Type.Optional(Name) };
const tags = ['networks'];

/** Registers the routes that manage networks. */
export const networkRoutes: Routes<NetworkPlatform> = (app, { platform }) => {
  app.get(
    '/v1/networks',
    {
      config: requires('read', 'stack'),
      schema: {
        operationId: 'listNetworks',
        description: 'Lists the named networks and the default network of each stack.',
        tags,
        querystring: query(pageQuery),
        response: responses({ 200: pageOf(Network) }),
      },
    },
    (request) =>
      pageOfItems(
        visibleNetworks(request, platform.networks()),
        ({ name, stack }) => (stack === undefined ? name : `${stack}/${name}`),
        request.query,
      ),
  );

  app.get(
    '/v1/networks/:network',
    {
      config: requires('read', 'stack'),
      schema: {
        operationId: 'getNetwork',
        description: 'Returns a network. For the default network of a stack, use the name `default` and set `stack`.',
        tags,
        params,
        querystring: query(stackQuery),
        response: responses({ 200: ref(Network) }),
      },
    },
    (request) => {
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
  );

  app.post(
    '/v1/networks',
    {
      config: requires('network.create', 'network'),
      schema: {
        operationId: 'createNetwork',
        description: 'Creates a network that apps of any stack can join. It cannot be changed afterwards.',
        tags,
        body: ref(NetworkRequest),
        response: responses({ 201: ref(Network) }),
      },
    },
    async (request, reply) => {
      const { name, ...options } = request.body;
      const { body } = await run(platform, request, reply, { kind: 'network.create', network: name, ...options });
      return reply.code(201).send(body);
    },
  );

  app.delete(
    '/v1/networks/:network',
    {
      config: requires('network.delete', 'network'),
      schema: {
        operationId: 'deleteNetwork',
        description: 'Deletes a network. Fails if a deployed app is on it.',
        tags,
        params,
        response: responses({ 204: Type.Null() }),
      },
    },
    async (request, reply) => {
      await run(platform, request, reply, { kind: 'network.delete', ...request.params });
      return reply.code(204).removeHeader('etag').send();
    },
  );

  app.get(
    '/v1/network-checks',
    {
      config: requires('read', 'mesh'),
      schema: {
        operationId: 'checkNetwork',
        description:
          'Checks the network service of the host that serves the request, and the tunnel, MTU and DNS from there to every other ' +
          'host. Another host connects to the TCP ports of its routes. It takes up to 20 s.',
        tags,
        response: responses({ 200: Type.Object({ checks: Type.Array(ref(NetworkCheck)) }) }),
      },
    },
    async () => ({ checks: [...(await platform.checkNetwork())] }),
  );
};

/** Registers the routes that show each app's address and endpoints. */
export const appAddressRoutes: Routes<NetworkPlatform> = (app, { platform }) => {
  app.get(
    '/v1/app-addresses',
    {
      config: requires('read', 'stack'),
      schema: {
        operationId: 'listAppAddresses',
        description: "Lists each app's address, networks and endpoints.",
        tags,
        querystring: query({ ...stackQuery, ...pageQuery }),
        response: responses({ 200: pageOf(AppAddress) }),
      },
    },
    (request) =>
      pageOfItems(
        inReadableStacks(request, platform.appAddresses(request.query.stack)),
        ({ stack, app }) => `${stack}/${app}`,
        request.query,
      ),
  );

  app.get(
    '/v1/stacks/:stack/apps/:app/address',
    {
      config: requires('read', 'app'),
      schema: {
        operationId: 'getAppAddress',
        summary: "Get an app's address and endpoints",
        description:
          "Returns an app's address, networks and endpoints. A host with the container network turned off reports no endpoints.",
        tags,
        params: Type.Object({ stack: Name, app: AppName }),
        response: responses({ 200: ref(AppAddress) }),
      },
    },
    ({ params: names }) => {
      const appAddress = platform.appAddress(names.stack, names.app);
      if (appAddress === undefined) throw new ShoalError('not-found', msg('apps.app-not-found', names));
      return appAddress;
    },
  );
};

/** Returns the networks that the sender may see. A mesh admin can attach any app to one, so its apps are filtered too. */
function visibleNetworks(request: FastifyRequest, networks: readonly Network[]): Network[] {
  const mayRead = (stack: string) => request.may('read', { type: 'stack', stack });
  return networks
    .filter(({ name, stack }) =>
      stack === undefined ? request.may('read', { type: 'network', network: name }) : mayRead(stack),
    )
    .map((network) => ({ ...network, apps: network.apps.filter((app) => mayRead(app.split('/')[0] ?? '')) }));
}
