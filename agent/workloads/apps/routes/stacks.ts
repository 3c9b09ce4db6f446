import Type from 'typebox';
import { msg } from '../../../../protocol/messages/message.ts';
import { Name } from '../../../../protocol/schemas/foundation/common.ts';
import {
  StackChange,
  StackDefaults,
  StackDefaultsChange,
  StackRecord,
} from '../../../../protocol/schemas/workloads/stack.ts';
import { run, sendItem } from '../../../foundation/http/command.ts';
import { pageOfItems } from '../../../foundation/http/pages.ts';
import { requires } from '../../../foundation/http/permission.ts';
import type { Routes } from '../../../foundation/http/route-context.ts';
import { pageOf, pageQuery, query, ref, responses } from '../../../foundation/http/schemas.ts';
import type { AppsPlatform } from '../api.ts';

const params = Type.Object({ stack: Name });
const tags = ['stacks'];

export const stackRecordRoutes: Routes<AppsPlatform> = (app, { platform }) => {
  app.get(
    '/v1/stack-records',
    {
      config: requires('read', 'stack'),
      schema: {
        operationId: 'listStackRecords',
        tags,
        querystring: query(pageQuery),
        response: responses({ 200: pageOf(StackRecord) }),
      },
    },
    (request) =>
      pageOfItems(
        platform
          .stackRecords()
          .map(({ item }) => item)
          .filter(({ name }) => request.may('read', { type: 'stack', stack: name })),
        ({ name }) => name,
        request.query,
      ),
  );

  app.get(
    '/v1/stack-records/:stack',
    {
      config: requires('read', 'stack'),
      schema: { operationId: 'getStackRecord', tags, params, response: responses({ 200: ref(StackRecord) }) },
    },
    (request, reply) =>
      sendItem(
        reply,
        platform.stack(request.params.stack),
        msg('apps.stack-not-found', { stack: request.params.stack }),
      ),
  );

  app.put(
    '/v1/stack-records/:stack',
    {
      config: requires('stack.put', 'stack'),
      schema: {
        operationId: 'putStack',
        tags,
        params,
        body: ref(StackChange),
        response: responses({ 200: ref(StackRecord), 201: ref(StackRecord) }),
      },
    },
    async (request, reply) => {
      const { body, isNew } = await run(platform, request, reply, {
        kind: 'stack.put',
        ...request.params,
        ...request.body,
      });
      return reply.code(isNew ? 201 : 200).send(body);
    },
  );

  app.delete(
    '/v1/stack-records/:stack',
    {
      config: requires('stack.discard', 'stack'),
      schema: {
        operationId: 'deleteStackRecord',
        description: 'Deletes a stack. Fails if the stack still has apps.',
        tags,
        params,
        response: responses({ 204: Type.Null() }),
      },
    },
    async (request, reply) => {
      await run(platform, request, reply, { kind: 'stack.discard', ...request.params });
      return reply.code(204).removeHeader('etag').send();
    },
  );

  app.get(
    '/v1/stack-defaults',
    {
      config: requires('read', 'self'),
      schema: { operationId: 'getStackDefaults', tags, response: responses({ 200: ref(StackDefaults) }) },
    },
    () => platform.stackDefaults(),
  );

  app.patch(
    '/v1/stack-defaults',
    {
      config: requires('stack-defaults.set', 'mesh'),
      schema: {
        operationId: 'changeStackDefaults',
        description: 'Changes the mesh-wide defaults for stacks that set none. Existing versions are not affected.',
        tags,
        body: ref(StackDefaultsChange),
        response: responses({ 200: ref(StackDefaults) }),
      },
    },
    async (request, reply) =>
      (await run(platform, request, reply, { kind: 'stack-defaults.set', ...request.body })).body,
  );
};
