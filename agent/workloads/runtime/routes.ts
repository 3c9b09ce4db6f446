import Type from 'typebox';
import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../protocol/schemas/commands.ts';
import { AppName, Name } from '../../../protocol/schemas/foundation/common.ts';
import { Container } from '../../../protocol/schemas/foundation/host.ts';
import { NoRequest } from '../../../protocol/schemas/foundation/request.ts';
import { KillRequest } from '../../../protocol/schemas/workloads/app.ts';
import type { HostsPlatform } from '../../foundation/hosts/api.ts';
import { run } from '../../foundation/http/command.ts';
import { ListChanges } from '../../foundation/http/list-changes.ts';
import { pageOfItems } from '../../foundation/http/pages.ts';
import { inReadableStacks, requires } from '../../foundation/http/permission.ts';
import type { RouteContext, Routes } from '../../foundation/http/route-context.ts';
import {
  pageOrChangesOf,
  pageQuery,
  containerParams as params,
  query,
  ref,
  responses,
  sinceQuery,
} from '../../foundation/http/schemas.ts';

const filters = {
  stack: Type.Optional(Name),
  app: Type.Optional(AppName),
  host: Type.Optional(Type.String({ pattern: '^[a-zA-Z0-9-]+$', maxLength: 80, description: 'host id or name' })),
};
const tags = ['containers'];

export const containerRoutes: Routes<HostsPlatform> = (app, context) => {
  const { platform } = context;
  const changes = new ListChanges<Container>({
    platform,
    topics: ['containers', 'hosts', 'members'],
    items: () => platform.containers({}),
    idOf: ({ id }) => id,
  });
  app.addHook('preClose', async () => changes.stop());

  app.get(
    '/v1/containers',
    {
      config: requires('read', 'app'),
      schema: {
        operationId: 'listContainers',
        description: 'With `since`, returns the changes to all containers and ignores the filters.',
        tags,
        querystring: query({ ...pageQuery, ...filters, ...sinceQuery }),
        response: responses({ 200: pageOrChangesOf(Container) }),
      },
    },
    (request) => {
      const { limit: _limit, cursor: _cursor, since, ...filter } = request.query;
      const isVisible = ({ stack }: Container) => request.may('read', { type: 'stack', stack });
      if (since !== undefined)
        return changes.since(since, request.may('read', { type: 'mesh' }) ? undefined : isVisible);
      return pageOfItems(inReadableStacks(request, platform.containers(filter)), ({ id }) => id, request.query);
    },
  );

  app.get(
    '/v1/containers/:container',
    {
      config: requires('read', 'container'),
      schema: { operationId: 'getContainer', tags, params, response: responses({ 200: ref(Container) }) },
    },
    (request) => find(context, request.params.container),
  );

  const withBody = { start: NoRequest, stop: NoRequest, restart: NoRequest, kill: KillRequest } as const;
  for (const action of ['start', 'stop', 'restart', 'kill'] as const) {
    app.post(
      `/v1/containers/:container/${action}`,
      {
        config: requires('container.power', 'container'),
        schema: {
          operationId: `${action}Container`,
          tags,
          params,
          body: ref(withBody[action]),
          response: responses({ 200: ref(Container) }),
        },
      },
      async (request, reply) => {
        const container = find(context, request.params.container);
        const { body } = await run(platform, request, reply, power(container, action, signalOf(request.body)));
        return body;
      },
    );
  }

  app.delete(
    '/v1/containers/:container',
    {
      config: requires('container.power', 'container'),
      schema: {
        operationId: 'removeContainer',
        description: 'Shoal starts a replacement container to keep the desired number of replicas.',
        tags,
        params,
        response: responses({ 200: ref(Container) }),
      },
    },
    async (request, reply) => {
      const container = find(context, request.params.container);
      return (await run(platform, request, reply, power(container, 'remove'))).body;
    },
  );
};

function find({ platform }: RouteContext<HostsPlatform>, idOrName: string): Container {
  const container = platform.container(idOrName);
  if (container === undefined)
    throw new ShoalError('not-found', msg('runtime.container-not-found', { container: idOrName }));
  return container;
}

type PowerCommand = CommandOf<'container.power'>;

const power = ({ stack, app, id }: Container, action: PowerCommand['action'], signal?: string): PowerCommand => ({
  kind: 'container.power',
  stack,
  app,
  containerId: id,
  action,
  ...(signal === undefined ? {} : { signal }),
});

const signalOf = (body: { readonly signal?: string }): string | undefined => body.signal;
