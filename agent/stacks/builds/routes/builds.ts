import Type from 'typebox';
import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { Name } from '../../../../protocol/schemas/foundation/common.ts';
import { NoRequest } from '../../../../protocol/schemas/foundation/request.ts';
import { DigestSchema, RepositoryName } from '../../../../protocol/schemas/images/image.ts';
import { Build, BuildIdSchema, BuildLog } from '../../../../protocol/schemas/stacks/build.ts';
import { run } from '../../../foundation/http/command.ts';
import { pageOfItems } from '../../../foundation/http/pages.ts';
import { inReadableGroups, requires } from '../../../foundation/http/permission.ts';
import type { Routes } from '../../../foundation/http/route-context.ts';
import { pageOf, pageQuery, query, ref, responses } from '../../../foundation/http/schemas.ts';
import type { BuildsPlatform } from '../api.ts';

const tags = ['builds'];
const path = '/v1/groups/:group/builds/:build';
const params = Type.Object({ group: Name, build: BuildIdSchema });

const identify = ({ group, definition, id }: Build) => ({ group, id, ...(definition && { definition }) });

export const buildRoutes: Routes<BuildsPlatform> = (app, { platform }) => {
  const find = ({ group, build: id }: Type.Static<typeof params>): Build => {
    const found = platform.builds.list(group).find((build) => build.id === id);
    if (found === undefined) throw new ShoalError('not-found', msg('builds.not-found', { group, id }));
    return found;
  };

  app.get(
    '/v1/builds',
    {
      config: requires('read', 'group'),
      schema: {
        operationId: 'listBuilds',
        description:
          'Lists the active and kept builds, newest first. `digest` selects the builds that produced an image.',
        tags,
        querystring: query({
          ...pageQuery,
          group: Type.Optional(Name),
          definition: Type.Optional(Name),
          repository: Type.Optional(RepositoryName),
          digest: Type.Optional(DigestSchema),
        }),
        response: responses({ 200: pageOf(Build) }),
      },
    },
    (request) => {
      const { group, definition, repository, digest } = request.query;
      const builds = platform.builds
        .list(group)
        .filter((build) => definition === undefined || build.definition === definition)
        .filter((build) => repository === undefined || build.repository === repository)
        .filter((build) => digest === undefined || build.result?.digest === digest);
      return pageOfItems(inReadableGroups(request, builds), ({ id }) => id, request.query, 'descending');
    },
  );

  app.get(
    path,
    {
      config: requires('read', 'group'),
      schema: { operationId: 'getBuild', tags, params, response: responses({ 200: ref(Build) }) },
    },
    (request) => find(request.params),
  );

  app.get(
    `${path}/log`,
    {
      config: requires('config.read', 'group'),
      schema: {
        operationId: 'readBuildLog',
        description:
          "Returns the log of a build's last attempt. With `after`, the request waits up to 5 seconds for new output.",
        tags,
        params,
        querystring: query({ after: Type.Optional(Type.String({ pattern: '^\\d-\\d{1,9}$' })) }),
        response: responses({ 200: ref(BuildLog) }),
      },
    },
    (request) => platform.builds.log(find(request.params), request.query.after, request.signal),
  );

  app.post(
    `${path}/cancel`,
    {
      config: requires('build.cancel', 'group'),
      schema: {
        operationId: 'cancelBuild',
        description: 'Stops a queued or running build. Has no effect on a finished build.',
        tags,
        params,
        body: ref(NoRequest),
        response: responses({ 200: ref(Build) }),
      },
    },
    async (request, reply) => {
      const { body } = await run(platform, request, reply, { kind: 'build.cancel', ...identify(find(request.params)) });
      return body as Build;
    },
  );

  app.post(
    `${path}/rerun`,
    {
      config: requires('build.rerun', 'group'),
      schema: {
        operationId: 'rerunBuild',
        description: "Queues a new build of the same commit or upload, with the definition's current settings.",
        tags,
        params,
        body: ref(NoRequest),
        response: responses({ 201: ref(Build) }),
      },
    },
    async (request, reply) => {
      const { body } = await run(platform, request, reply, { kind: 'build.rerun', ...identify(find(request.params)) });
      return reply.code(201).send(body as Build);
    },
  );
};
