import type { FastifyRequest } from 'fastify';
import Type from 'typebox';
import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { Host, HostChange } from '../../../../protocol/schemas/foundation/host.ts';
import { run } from '../../http/command.ts';
import { defineRoutes } from '../../http/define-routes.ts';
import { ListChanges } from '../../http/list-changes.ts';
import { pageOfItems } from '../../http/pages.ts';
import type { RouteContext } from '../../http/route-context.ts';
import { pageOrChangesOf, pageQuery, sinceQuery } from '../../http/schemas.ts';
import type { HostsPlatform } from '../api.ts';

const params = Type.Object({
  host: Type.String({ pattern: '^[a-zA-Z0-9][a-zA-Z0-9-]*$', maxLength: 80, description: 'host id or name' }),
});

export const hostRoutes = defineRoutes<HostsPlatform>('hosts', (api, context) => {
  const { platform } = context;
  const changes = new ListChanges<Host>({
    platform,
    topics: ['hosts', 'members', 'containers'],
    items: () => platform.hosts(),
    idOf: ({ id }) => id,
  });
  api.app.addHook('preClose', async () => changes.stop());

  api.get('/v1/hosts', {
    id: 'listHosts',
    needs: ['read', 'host'],
    query: { ...pageQuery, ...sinceQuery },
    returns: pageOrChangesOf(Host),
    handle(request) {
      const page =
        request.query.since === undefined
          ? pageOfItems(platform.hosts(), ({ name, id }) => `${name}/${id}`, request.query)
          : changes.since(request.query.since);
      return { ...page, items: page.items.map((host) => redact(request, host)) };
    },
  });

  api.get('/v1/hosts/:host', {
    id: 'getHost',
    needs: ['read', 'host'],
    params,
    returns: Host,
    handle: (request) => redact(request, find(context, request.params.host)),
  });

  api.patch('/v1/hosts/:host', {
    id: 'changeHost',
    needs: ['host.set', 'host'],
    description: "Sets a host's labels and price, and cordons or uncordons it.",
    params,
    body: HostChange,
    example: { labels: { disk: 'ssd' } },
    returns: Host,
    async handle(request, reply) {
      const { id } = find(context, request.params.host);
      await run(platform, request, reply, { kind: 'host.set', hostId: id, ...request.body });
      return find(context, id);
    },
  });
});

function find({ platform }: RouteContext<HostsPlatform>, idOrName: string): Host {
  const host = platform.host(idOrName);
  if (host === undefined) throw new ShoalError('not-found', msg('hosts.not-found', { host: idOrName }));
  return host;
}

/** Team members see hosts and their capacity, but not the images and containers of others, nor the drain that moves them. */
function redact(request: FastifyRequest, host: Host): Host {
  if (request.may('read', { type: 'mesh' })) return host;
  const { images: _images, drainedBy: _drain, ...rest } = host;
  return { ...rest, unmanaged: [] };
}
