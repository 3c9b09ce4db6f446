import type { FastifyRequest } from 'fastify';
import Type from 'typebox';
import { Name } from '../../../protocol/schemas/common.ts';
import { LogForward, LogForwardChange } from '../../../protocol/schemas/log-forward.ts';
import { may } from '../../access/core/access.ts';
import { actorOf, noSuch, run } from '../../http/command.ts';
import { pageOfItems } from '../../http/pages.ts';
import { requires } from '../../http/permission.ts';
import type { RouteContext, Routes } from '../../http/route-context.ts';
import { pageOf, pageQuery, query, ref, responses } from '../../http/schemas.ts';
import type { LogsPlatform } from '../api.ts';

const params = Type.Object({ forward: Name });
const tags = ['logs'];

/** Where logs go. A header's value goes in and never out. */
export const logForwardRoutes: Routes<LogsPlatform> = (app, context) => {
  const { platform } = context;

  app.get(
    '/v1/log-forwards',
    {
      config: requires('read', 'mesh'),
      schema: {
        operationId: 'listLogForwards',
        description:
          'Places that logs are forwarded to, and how far each host is. Hosts that do not answer within 1.5 s are named.',
        tags,
        querystring: query(pageQuery),
        response: responses({ 200: pageOf(LogForward) }),
      },
    },
    async (request) => {
      const all = (await platform.forwards.list()).map((forward) => shownTo(request, forward));
      return pageOfItems(all, ({ name }) => name, request.query);
    },
  );

  app.get(
    '/v1/log-forwards/:forward',
    {
      config: requires('read', 'mesh'),
      schema: { operationId: 'getLogForward', tags, params, response: responses({ 200: ref(LogForward) }) },
    },
    async (request) => {
      const { forward } = request.params;
      const found = await find(context, forward);
      if (found === undefined) throw noSuch(`log forward "${forward}"`);
      return shownTo(request, found);
    },
  );

  app.put(
    '/v1/log-forwards/:forward',
    {
      config: requires('log-forward.put', 'mesh'),
      schema: {
        operationId: 'putLogForward',
        description:
          'Each host forwards what its containers write from then on. What waits for a collector survives on disk, at most 64 MiB a host; ' +
          'then the oldest lines go, and a line tells the collector how many. The value of the header is sealed before it is stored.',
        tags,
        params,
        body: ref(LogForwardChange),
        response: responses({ 200: ref(LogForward), 201: ref(LogForward) }),
      },
    },
    async (request, reply) => {
      const { forward } = request.params;
      const { headerValue, ...change } = request.body;
      const sealed = headerValue === undefined ? {} : { sealedHeader: sealOrNull(headerValue, forward) };
      const { body, isNew } = await run(platform, request, reply, {
        kind: 'log-forward.put',
        forward,
        ...change,
        ...sealed,
      });
      return reply.code(isNew ? 201 : 200).send((await find(context, forward)) ?? body);
    },
  );

  app.delete(
    '/v1/log-forwards/:forward',
    {
      config: requires('log-forward.delete', 'mesh'),
      schema: {
        operationId: 'deleteLogForward',
        description: 'What waits for the collector is thrown away.',
        tags,
        params,
        response: responses({ 204: Type.Null() }),
      },
    },
    async (request, reply) => {
      await run(platform, request, reply, { kind: 'log-forward.delete', forward: request.params.forward });
      return reply.code(204).removeHeader('etag').send();
    },
  );

  const sealOrNull = (value: string | null, name: string): string | null =>
    value === null ? null : platform.forwards.encrypt(value, name);
};

const find = async ({ platform }: RouteContext<LogsPlatform>, wanted: string) =>
  (await platform.forwards.list()).find(({ name }) => name === wanted);

/** A collector's address may have a secret in its path or query: whoever can't change it sees where it leads only. */
function shownTo(request: FastifyRequest, forward: LogForward): LogForward {
  if (may(actorOf(request), 'log-forward.put', { type: 'mesh' }).ok) return forward;
  const url = URL.parse(forward.url);
  return { ...forward, url: url === null ? '' : `${url.protocol}//${url.host}` };
}
