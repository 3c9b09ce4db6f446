import type { FastifyRequest } from 'fastify';
import Type from 'typebox';
import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { Name } from '../../../../protocol/schemas/foundation/common.ts';
import { LogForward, LogForwardChange } from '../../../../protocol/schemas/inspection/log-forward.ts';
import { run } from '../../../foundation/http/command.ts';
import { pageOfItems } from '../../../foundation/http/pages.ts';
import { requires } from '../../../foundation/http/permission.ts';
import type { RouteContext, Routes } from '../../../foundation/http/route-context.ts';
import { pageOf, pageQuery, query, ref, responses } from '../../../foundation/http/schemas.ts';
import type { LogsPlatform } from '../api.ts';

const params = Type.Object({ forward: Name });
const tags = ['logs'];

/** Registers the routes that manage log forwards. A header's value can be set, but is never returned. */
export const logForwardRoutes: Routes<LogsPlatform> = (app, context) => {
  const { platform } = context;

  app.get(
    '/v1/log-forwards',
    {
      config: requires('read', 'mesh'),
      schema: {
        operationId: 'listLogForwards',
        description:
          'Lists the log forwards with their progress on each host. Hosts that do not respond within 1.5 s are listed in `missing`.',
        tags,
        querystring: query(pageQuery),
        response: responses({ 200: pageOf(LogForward) }),
      },
    },
    async (request) => {
      const all = (await platform.forwards.list()).map((forward) => redactFor(request, forward));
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
      if (found === undefined) throw new ShoalError('not-found', msg('logs.forward-not-found', { name: forward }));
      return redactFor(request, found);
    },
  );

  app.put(
    '/v1/log-forwards/:forward',
    {
      config: requires('log-forward.put', 'mesh'),
      schema: {
        operationId: 'putLogForward',
        description:
          'Creates or updates a log forward. Each host forwards the lines that its containers write from now on, and queues up to 64 MiB ' +
          'of unsent lines on disk. Above that, it drops the oldest lines and reports their number to the collector. The header value is stored encrypted.',
        tags,
        params,
        body: ref(LogForwardChange),
        response: responses({ 200: ref(LogForward), 201: ref(LogForward) }),
      },
    },
    async (request, reply) => {
      const { forward } = request.params;
      const { headerValue, ...change } = request.body;
      const encrypted = headerValue === undefined ? {} : { sealedHeader: encryptOrNull(headerValue, forward) };
      const { body, isNew } = await run(platform, request, reply, {
        kind: 'log-forward.put',
        forward,
        ...change,
        ...encrypted,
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
        description: 'Deletes a log forward. Lines that have not been sent yet are discarded.',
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

  const encryptOrNull = (value: string | null, name: string): string | null =>
    value === null ? null : platform.forwards.encrypt(value, name);
};

const find = async ({ platform }: RouteContext<LogsPlatform>, wanted: string) =>
  (await platform.forwards.list()).find(({ name }) => name === wanted);

/** The path or query of a collector's URL may contain a secret. Users who cannot edit the log forward see only the scheme and host. */
function redactFor(request: FastifyRequest, forward: LogForward): LogForward {
  if (request.may('log-forward.put', { type: 'mesh' })) return forward;
  const url = URL.parse(forward.url);
  return { ...forward, url: url === null ? '' : `${url.protocol}//${url.host}` };
}
