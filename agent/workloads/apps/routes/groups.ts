import Type from 'typebox';
import { msg } from '../../../../protocol/messages/message.ts';
import { Name } from '../../../../protocol/schemas/foundation/common.ts';
import {
  Group,
  GroupChange,
  GroupDefaults,
  GroupDefaultsChange,
} from '../../../../protocol/schemas/workloads/group.ts';
import { run, sendItem } from '../../../foundation/http/command.ts';
import { pageOfItems } from '../../../foundation/http/pages.ts';
import { requires } from '../../../foundation/http/permission.ts';
import type { Routes } from '../../../foundation/http/route-context.ts';
import { pageOf, pageQuery, query, ref, responses } from '../../../foundation/http/schemas.ts';
import type { AppsPlatform } from '../api.ts';

const params = Type.Object({ group: Name });
const tags = ['groups'];

export const groupRoutes: Routes<AppsPlatform> = (app, { platform }) => {
  app.get(
    '/v1/groups',
    {
      config: requires('read', 'group'),
      schema: {
        operationId: 'listGroups',
        tags,
        querystring: query(pageQuery),
        response: responses({ 200: pageOf(Group) }),
      },
    },
    (request) =>
      pageOfItems(
        platform
          .groups()
          .map(({ item }) => item)
          .filter(({ name }) => request.may('read', { type: 'group', group: name })),
        ({ name }) => name,
        request.query,
      ),
  );

  app.get(
    '/v1/groups/:group',
    {
      config: requires('read', 'group'),
      schema: { operationId: 'getGroup', tags, params, response: responses({ 200: ref(Group) }) },
    },
    (request, reply) =>
      sendItem(
        reply,
        platform.group(request.params.group),
        msg('apps.group-not-found', { group: request.params.group }),
      ),
  );

  app.put(
    '/v1/groups/:group',
    {
      config: requires('group.put', 'group'),
      schema: {
        operationId: 'putGroup',
        tags,
        params,
        body: ref(GroupChange),
        response: responses({ 200: ref(Group), 201: ref(Group) }),
      },
    },
    async (request, reply) => {
      const { body, isNew } = await run(platform, request, reply, {
        kind: 'group.put',
        ...request.params,
        ...request.body,
      });
      return reply.code(isNew ? 201 : 200).send(body);
    },
  );

  app.delete(
    '/v1/groups/:group',
    {
      config: requires('group.delete', 'group'),
      schema: {
        operationId: 'deleteGroup',
        description: 'Deletes a group. Fails if the group still has apps.',
        tags,
        params,
        response: responses({ 204: Type.Null() }),
      },
    },
    async (request, reply) => {
      await run(platform, request, reply, { kind: 'group.delete', ...request.params });
      return reply.code(204).removeHeader('etag').send();
    },
  );

  app.get(
    '/v1/group-defaults',
    {
      config: requires('read', 'self'),
      schema: { operationId: 'getGroupDefaults', tags, response: responses({ 200: ref(GroupDefaults) }) },
    },
    () => platform.groupDefaults(),
  );

  app.patch(
    '/v1/group-defaults',
    {
      config: requires('group-defaults.set', 'mesh'),
      schema: {
        operationId: 'changeGroupDefaults',
        description: 'Changes the mesh-wide defaults for groups that set none. Existing versions are not affected.',
        tags,
        body: ref(GroupDefaultsChange),
        response: responses({ 200: ref(GroupDefaults) }),
      },
    },
    async (request, reply) =>
      (await run(platform, request, reply, { kind: 'group-defaults.set', ...request.body })).body,
  );
};
