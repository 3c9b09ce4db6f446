import Type from 'typebox';
import { msg } from '../../../../protocol/messages/message.ts';
import { AppName, Name } from '../../../../protocol/schemas/foundation/common.ts';
import { Operation } from '../../../../protocol/schemas/foundation/operation.ts';
import { App, AppChange } from '../../../../protocol/schemas/workloads/app.ts';
import { run, sendItem } from '../../../foundation/http/command.ts';
import { defineRoutes } from '../../../foundation/http/define-routes.ts';
import { inReadableStacks } from '../../../foundation/http/permission.ts';
import { runOperation } from '../../../foundation/operations/run-operation.ts';
import type { AppsPlatform } from '../api.ts';
import { matchApps, Selector } from './selection.ts';

const params = Type.Object({ stack: Name, app: AppName });

export const appRoutes = defineRoutes<AppsPlatform>('apps', (api, { platform }) => {
  api.list('/v1/apps', {
    id: 'listApps',
    needs: ['read', 'app'],
    query: { stack: Type.Optional(Name), selector: Type.Optional(Selector) },
    item: App,
    handle(request) {
      const apps = inReadableStacks(
        request,
        platform.apps(request.query.stack).map(({ item }) => item),
      );
      const { selector } = request.query;
      const selected = selector === undefined ? apps : matchApps(platform, apps, selector).map((match) => match.app);
      return selected;
    },
    keyOf: ({ stack, name }) => `${stack}/${name}`,
  });

  api.get('/v1/stacks/:stack/apps/:app', {
    id: 'getApp',
    needs: ['read', 'app'],
    params,
    returns: App,
    handle(request, reply) {
      const { stack, app: name } = request.params;
      return sendItem(reply, platform.app(stack, name), msg('apps.app-not-found', { stack, app: name }));
    },
  });

  api.put('/v1/stacks/:stack/apps/:app', {
    id: 'putApp',
    needs: ['app.put', 'app'],
    params,
    body: AppChange,
    example: { description: 'The storefront', rollout: { batch: 2 } },
    returns: { 200: App, 201: App },
    async handle(request, reply) {
      const { body, isNew } = await run(platform, request, reply, {
        kind: 'app.put',
        ...request.params,
        ...request.body,
      });
      return reply.code(isNew ? 201 : 200).send(body);
    },
  });

  api.delete('/v1/stacks/:stack/apps/:app', {
    id: 'deleteApp',
    needs: ['app.delete', 'app'],
    description:
      "Removes the app's containers, then deletes the app and its versions. Named volumes stay on their hosts.",
    params,
    returns: { 202: Operation },
    handle: (request, reply) => runOperation(platform, request, reply, { kind: 'app.delete', ...request.params }),
  });
});
