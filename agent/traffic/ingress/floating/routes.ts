import Type from 'typebox';
import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { Command } from '../../../../protocol/schemas/commands.ts';
import { AppName, Name } from '../../../../protocol/schemas/foundation/common.ts';
import {
  FloatingAddresses,
  FloatingAddressRequest,
  type FloatingRecord,
  TakenAddress,
} from '../../../../protocol/schemas/traffic/floating.ts';
import type { CatalogApi } from '../../../foundation/catalog/api.ts';
import { run } from '../../../foundation/http/command.ts';
import { defineRoutes } from '../../../foundation/http/define-routes.ts';
import { invalidField } from '../../../foundation/resources/serve-resource.ts';
import type { FloatingApi } from './api.ts';
import type { Owner } from './records.ts';

const path = '/v1/floating-addresses';
const target = { stack: Type.Optional(Name), app: Type.Optional(AppName) };

/** Returns the app that a query names, or undefined for the ingress. */
function appIn({ stack, app }: Owner) {
  if (stack !== undefined && app !== undefined) return { stack, app };
  if ((stack ?? app) !== undefined) throw new ShoalError('invalid-request', msg('floating.target-invalid'));
  return undefined;
}

/** Registers the API of floating addresses. The commands for the ingress need a mesh admin. */
export const floatingRoutes = defineRoutes<FloatingApi & CatalogApi>('ingress', (api, { platform }) => {
  api.get(path, {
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

  api.put(path, {
    id: 'takeFloatingAddress',
    needs: ['route.put', 'app'],
    description:
      'Gives an app a floating address that leads only to these ports, or changes the one that it has. Without `stack` and `app`, a mesh admin gives the ingress one, which serves all routes.',
    query: target,
    body: FloatingAddressRequest,
    example: { address: '192.168.1.240' },
    returns: TakenAddress,
    async handle(request, reply) {
      const app = appIn(request.query);
      const { ports, ...wanted } = request.body;
      if (app && !ports) throw invalidField('ports', msg('floating.ports-required'));
      if (ports && !app) throw invalidField('ports', msg('floating.ports-unused'));
      const command: Command =
        app && ports
          ? { kind: 'floating-app.put', ...app, ...wanted, ports }
          : { kind: 'floating-ingress.put', ...wanted };
      const { appUid: _, ...taken } = (await run(platform, request, reply, command)).body as FloatingRecord;
      return taken;
    },
  });

  api.delete(path, {
    id: 'releaseFloatingAddress',
    needs: ['route.delete', 'app'],
    description:
      "Releases an app's floating address. Without `stack` and `app`, a mesh admin releases that of the ingress.",
    query: target,
    handle(request, reply) {
      const app = appIn(request.query);
      return run(
        platform,
        request,
        reply,
        app ? { kind: 'floating-app.delete', ...app } : { kind: 'floating-ingress.delete' },
      );
    },
  });
});
