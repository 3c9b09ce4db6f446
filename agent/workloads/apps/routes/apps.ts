import Type from 'typebox';
import { msg } from '../../../../protocol/messages/message.ts';
import { AppName, Name } from '../../../../protocol/schemas/foundation/common.ts';
import { Operation } from '../../../../protocol/schemas/foundation/operation.ts';
import { App, AppChange } from '../../../../protocol/schemas/workloads/app.ts';
import { run, sendItem } from '../../../foundation/http/command.ts';
import { pageOfItems } from '../../../foundation/http/pages.ts';
import { inReadableStacks, requires } from '../../../foundation/http/permission.ts';
import type { Routes } from '../../../foundation/http/route-context.ts';
import { pageOf, pageQuery, query, ref, responses } from '../../../foundation/http/schemas.ts';
import { runOperation } from '../../../foundation/operations/run-operation.ts';
import type { AppsPlatform } from '../api.ts';
import { matchApps, Selector } from './selection.ts';

const params = Type.Object({ stack: Name, app: AppName });
const tags = ['apps'];

export const appRoutes: Routes<AppsPlatform> = (app, { platform }) => {
  app.get(
    '/v1/apps',
    {
      config: requires('read', 'app'),
      schema: {
        operationId: 'listApps',
        tags,
        querystring: query({ ...pageQuery, stack: Type.Optional(Name), selector: Type.Optional(Selector) }),
        response: responses({ 200: pageOf(App) }),
      },
    },
    (request) => {
      const apps = inReadableStacks(
        request,
        platform.apps(request.query.stack).map(({ item }) => item),
      );
      const { selector } = request.query;
      const selected = selector === undefined ? apps : matchApps(platform, apps, selector).map((match) => match.app);
      return pageOfItems(selected, ({ stack, name }) => `${stack}/${name}`, request.query);
    },
  );

  app.get(
    '/v1/stacks/:stack/apps/:app',
    {
      config: requires('read', 'app'),
      schema: { operationId: 'getApp', tags, params, response: responses({ 200: ref(App) }) },
    },
    (request, reply) => {
      const { stack, app: name } = request.params;
      return sendItem(reply, platform.app(stack, name), msg('apps.app-not-found', { stack, app: name }));
    },
  );

  app.put(
    '/v1/stacks/:stack/apps/:app',
    {
      config: requires('app.put', 'app'),
      schema: {
        operationId: 'putApp',
        tags,
        params,
        body: ref(AppChange),
        response: responses({ 200: ref(App), 201: ref(App) }),
      },
    },
    async (request, reply) => {
      const { body, isNew } = await run(platform, request, reply, {
        kind: 'app.put',
        ...request.params,
        ...request.body,
      });
      return reply.code(isNew ? 201 : 200).send(body);
    },
  );

  app.delete(
    '/v1/stacks/:stack/apps/:app',
    {
      config: requires('app.delete', 'app'),
      schema: {
        operationId: 'deleteApp',
        description:
          "Removes the app's containers, then deletes the app and its versions. Named volumes stay on their hosts.",
        tags,
        params,
        response: responses({ 202: ref(Operation) }),
      },
    },
    (request, reply) => runOperation(platform, request, reply, { kind: 'app.delete', ...request.params }),
  );
};
