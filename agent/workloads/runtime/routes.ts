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
import { defineRoutes } from '../../foundation/http/define-routes.ts';
import { ListChanges } from '../../foundation/http/list-changes.ts';
import { pageOfItems } from '../../foundation/http/pages.ts';
import { inReadableStacks } from '../../foundation/http/permission.ts';
import type { RouteContext } from '../../foundation/http/route-context.ts';
import { pageOrChangesOf, pageQuery, containerParams as params, sinceQuery } from '../../foundation/http/schemas.ts';

const filters = {
  stack: Type.Optional(Name),
  app: Type.Optional(AppName),
  host: Type.Optional(Type.String({ pattern: '^[a-zA-Z0-9-]+$', maxLength: 80, description: 'host id or name' })),
};

export const containerRoutes = defineRoutes<HostsPlatform>('containers', (api, context) => {
  const { platform } = context;
  const changes = new ListChanges<Container>({
    platform,
    topics: ['containers', 'hosts', 'members'],
    items: () => platform.containers({}),
    idOf: ({ id }) => id,
  });
  api.app.addHook('preClose', async () => changes.stop());

  api.get('/v1/containers', {
    id: 'listContainers',
    needs: ['read', 'app'],
    description: 'With `since`, returns the changes to all containers and ignores the filters.',
    query: { ...pageQuery, ...filters, ...sinceQuery },
    returns: pageOrChangesOf(Container),
    handle(request) {
      const { limit: _limit, cursor: _cursor, since, ...filter } = request.query;
      const isVisible = ({ stack }: Container) => request.may('read', { type: 'stack', stack });
      if (since !== undefined)
        return changes.since(since, request.may('read', { type: 'mesh' }) ? undefined : isVisible);
      return pageOfItems(inReadableStacks(request, platform.containers(filter)), ({ id }) => id, request.query);
    },
  });

  api.get('/v1/containers/:container', {
    id: 'getContainer',
    needs: ['read', 'container'],
    params,
    returns: Container,
    handle: (request) => find(context, request.params.container),
  });

  const withBody = { start: NoRequest, stop: NoRequest, restart: NoRequest, kill: KillRequest } as const;
  for (const action of ['start', 'stop', 'restart', 'kill'] as const) {
    api.post(`/v1/containers/:container/${action}`, {
      id: `${action}Container`,
      needs: ['container.power', 'container'],
      params,
      body: withBody[action],
      returns: Container,
      async handle(request, reply) {
        const container = find(context, request.params.container);
        const { body } = await run(platform, request, reply, power(container, action, signalOf(request.body)));
        return body;
      },
    });
  }

  api.delete('/v1/containers/:container', {
    id: 'removeContainer',
    needs: ['container.power', 'container'],
    description: 'Shoal starts a replacement container to keep the desired number of replicas.',
    params,
    returns: Container,
    async handle(request, reply) {
      const container = find(context, request.params.container);
      return (await run(platform, request, reply, power(container, 'remove'))).body;
    },
  });
});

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
