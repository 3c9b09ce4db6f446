import Type from 'typebox';
import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { AppName, Name } from '../../../protocol/schemas/foundation/common.ts';
import { Container } from '../../../protocol/schemas/foundation/host.ts';
import { KillRequest } from '../../../protocol/schemas/workloads/app.ts';
import type { HostsPlatform } from '../../foundation/hosts/api.ts';
import { run } from '../../foundation/http/command.ts';
import { defineRoutes } from '../../foundation/http/define-routes.ts';
import { ListChanges } from '../../foundation/http/list-changes.ts';
import { pageOfItems } from '../../foundation/http/pages.ts';
import { inReadableStacks } from '../../foundation/http/permission.ts';
import type { RouteContext } from '../../foundation/http/route-context.ts';
import { pageOrChangesOf, pageQuery, containerParams as params, sinceQuery } from '../../foundation/http/schemas.ts';
import { invalidInput } from '../../foundation/http/validation-error.ts';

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

  api.post('/v1/containers/:container/:verb', {
    id: 'actOnContainer',
    needs: ['container.power', 'container'],
    summary: 'Start, stop, restart, kill or remove a container',
    description:
      'A stopped container stays stopped until it is started. A removed one is replaced, to keep the number of replicas. Only `kill` takes a `signal`.',
    params: Type.Object({ ...params.properties, verb: Type.Enum(['start', 'stop', 'restart', 'kill', 'remove']) }),
    body: KillRequest,
    example: {},
    returns: Container,
    async handle(request, reply) {
      const { container, verb: action } = request.params;
      const { signal } = request.body;
      if (signal !== undefined && action !== 'kill')
        throw invalidInput('body', [{ pointer: '/signal', detail: msg('http.field-unknown') }]);
      const { stack, app, id: containerId } = find(context, container);
      const command = { kind: 'container.power', stack, app, containerId, action, ...request.body } as const;
      return (await run(platform, request, reply, command)).body;
    },
  });
});

function find({ platform }: RouteContext<HostsPlatform>, idOrName: string): Container {
  const container = platform.container(idOrName);
  if (container === undefined)
    throw new ShoalError('not-found', msg('runtime.container-not-found', { container: idOrName }));
  return container;
}
