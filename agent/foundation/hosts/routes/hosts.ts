import type { FastifyRequest } from 'fastify';
import Type from 'typebox';
import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { Host, HostChange } from '../../../../protocol/schemas/foundation/host.ts';
import { run } from '../../http/command.ts';
import { ListChanges } from '../../http/list-changes.ts';
import { pageOfItems } from '../../http/pages.ts';
import { requires } from '../../http/permission.ts';
import type { RouteContext, Routes } from '../../http/route-context.ts';
import { pageOrChangesOf, pageQuery, query, ref, responses, sinceQuery } from '../../http/schemas.ts';
import type { HostsPlatform } from '../api.ts';

const params = Type.Object({
  host: Type.String({ pattern: '^[a-zA-Z0-9][a-zA-Z0-9-]*$', maxLength: 80, description: 'host id or name' }),
});
const tags = ['hosts'];

export const hostRoutes: Routes<HostsPlatform> = (app, context) => {
  const { platform } = context;
  const changes = new ListChanges<Host>({
    platform,
    topics: ['hosts', 'members', 'containers'],
    items: () => platform.hosts(),
    idOf: ({ id }) => id,
  });
  app.addHook('preClose', async () => changes.stop());

  app.get(
    '/v1/hosts',
    {
      config: requires('read', 'host'),
      schema: {
        operationId: 'listHosts',
        tags,
        querystring: query({ ...pageQuery, ...sinceQuery }),
        response: responses({ 200: pageOrChangesOf(Host) }),
      },
    },
    (request) => {
      const page =
        request.query.since === undefined
          ? pageOfItems(platform.hosts(), ({ name, id }) => `${name}/${id}`, request.query)
          : changes.since(request.query.since);
      return { ...page, items: page.items.map((host) => redact(request, host)) };
    },
  );

  app.get(
    '/v1/hosts/:host',
    {
      config: requires('read', 'host'),
      schema: { operationId: 'getHost', tags, params, response: responses({ 200: ref(Host) }) },
    },
    (request) => redact(request, find(context, request.params.host)),
  );

  app.patch(
    '/v1/hosts/:host',
    {
      config: requires('host.set', 'host'),
      schema: {
        operationId: 'changeHost',
        description: "Sets a host's labels and price, and cordons or uncordons it.",
        tags,
        params,
        body: ref(HostChange),
        response: responses({ 200: ref(Host) }),
      },
    },
    async (request, reply) => {
      const { id } = find(context, request.params.host);
      await run(platform, request, reply, { kind: 'host.set', hostId: id, ...request.body });
      return find(context, id);
    },
  );
};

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
