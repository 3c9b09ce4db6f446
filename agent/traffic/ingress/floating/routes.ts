import Type from 'typebox';
import { AppName, Name } from '../../../../protocol/schemas/foundation/common.ts';
import {
  AppAddressRequest,
  FloatingAddresses,
  type FloatingRange,
  FloatingRangeRequest,
  FloatingRangeSettings,
  type FloatingRecord,
  IngressAddressRequest,
  TakenAddress,
} from '../../../../protocol/schemas/traffic/floating.ts';
import type { CatalogApi } from '../../../foundation/catalog/api.ts';
import { run } from '../../../foundation/http/command.ts';
import { defineRoutes } from '../../../foundation/http/define-routes.ts';
import { requires } from '../../../foundation/http/permission.ts';
import { ref, responses } from '../../../foundation/http/schemas.ts';
import type { FloatingApi } from './api.ts';

const [rangePath, ingressPath] = ['/v1/ingress/floating-range', '/v1/ingress/floating-address'];
const appPath = '/v1/stacks/:stack/apps/:app/floating-address';
const params = Type.Object({ stack: Name, app: AppName });
const tags = ['ingress'];
const taken = { tags, response: responses({ 200: ref(TakenAddress) }) };
const removed = { tags, response: responses({ 204: Type.Null() }) };
const takenOf = ({ body }: { readonly body: unknown }) => {
  const { appUid: _, ...address } = body as FloatingRecord;
  return address;
};

/** Registers the API of floating addresses and their range. */
export const floatingRoutes = defineRoutes<FloatingApi & CatalogApi>('ingress', (api, { platform }) => {
  api.get('/v1/ingress/floating-addresses', {
    id: 'getFloatingAddresses',
    needs: ['read', 'host'],
    description: 'Returns the range, and the addresses in use with the hosts that hold them. This takes up to 1.5 s.',
    returns: FloatingAddresses,
    async handle(request) {
      const all = await platform.floatingAddresses();
      return {
        ...all,
        items: all.items.filter(({ stack }) => !stack || request.may('read', { type: 'stack', stack })),
      };
    },
  });

  api.put(rangePath, {
    id: 'setFloatingRange',
    needs: ['ingress.set', 'mesh'],
    description: "Sets the range of floating addresses. They must be unused addresses on the hosts' LAN.",
    body: FloatingRangeRequest,
    example: { range: '192.168.1.240-192.168.1.249' },
    returns: FloatingRangeSettings,
    handle: async (request, reply) =>
      (await run(platform, request, reply, { kind: 'floating-range.put', ...request.body })).body as FloatingRange,
  });

  api.app.delete(
    rangePath,
    { config: requires('ingress.set', 'mesh'), schema: { operationId: 'deleteFloatingRange', ...removed } },
    async (request, reply) => {
      await run(platform, request, reply, { kind: 'floating-range.delete' });
      return reply.code(204).removeHeader('etag').send();
    },
  );

  api.app.put(
    ingressPath,
    {
      config: requires('ingress.set', 'mesh'),
      schema: {
        operationId: 'takeIngressAddress',
        description: 'Gives the ingress a floating address, which serves all routes.',
        body: ref(IngressAddressRequest),
        ...taken,
      },
    },
    async (request, reply) =>
      takenOf(await run(platform, request, reply, { kind: 'floating-ingress.put', ...request.body })),
  );

  api.app.delete(
    ingressPath,
    { config: requires('ingress.set', 'mesh'), schema: { operationId: 'releaseIngressAddress', ...removed } },
    async (request, reply) => {
      await run(platform, request, reply, { kind: 'floating-ingress.delete' });
      return reply.code(204).removeHeader('etag').send();
    },
  );

  api.app.put(
    appPath,
    {
      config: requires('route.put', 'app'),
      schema: {
        operationId: 'takeAppAddress',
        description: 'Gives an app a floating address that leads only to these ports, or changes the one that it has.',
        params,
        body: ref(AppAddressRequest),
        ...taken,
      },
    },
    async (request, reply) =>
      takenOf(await run(platform, request, reply, { kind: 'floating-app.put', ...request.params, ...request.body })),
  );

  api.app.delete(
    appPath,
    { config: requires('route.delete', 'app'), schema: { operationId: 'releaseAppAddress', params, ...removed } },
    async (request, reply) => {
      await run(platform, request, reply, { kind: 'floating-app.delete', ...request.params });
      return reply.code(204).removeHeader('etag').send();
    },
  );
});
