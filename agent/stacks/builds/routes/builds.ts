import Type from 'typebox';
import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { Name } from '../../../../protocol/schemas/foundation/common.ts';
import { NoRequest } from '../../../../protocol/schemas/foundation/request.ts';
import { DigestSchema, RepositoryName } from '../../../../protocol/schemas/images/image.ts';
import { Build, BuildIdSchema, BuildLog } from '../../../../protocol/schemas/stacks/build.ts';
import { run } from '../../../foundation/http/command.ts';
import { pageOfItems } from '../../../foundation/http/pages.ts';
import { inReadableStacks, requires } from '../../../foundation/http/permission.ts';
import type { Routes } from '../../../foundation/http/route-context.ts';
import { pageOf, pageQuery, query, ref, responses } from '../../../foundation/http/schemas.ts';
import type { BuildsPlatform } from '../api.ts';

const tags = ['builds'];
const path = '/v1/stacks/:stack/builds/:build';
const params = Type.Object({ stack: Name, build: BuildIdSchema });

const identify = ({ stack, definition, id }: Build) => ({ stack, id, ...(definition && { definition }) });

export const buildRoutes: Routes<BuildsPlatform> = (app, { platform }) => {
  const find = ({ stack, build: id }: Type.Static<typeof params>): Build => {
    const found = platform.builds.list(stack).find((build) => build.id === id);
    if (found === undefined) throw new ShoalError('not-found', msg('builds.not-found', { stack, id }));
    return found;
  };

  app.get(
    '/v1/builds',
    {
      config: requires('read', 'stack'),
      schema: {
        operationId: 'listBuilds',
        description:
          'Lists the active and kept builds, newest first. `digest` selects the builds that produced an image.',
        tags,
        querystring: query({
          ...pageQuery,
          stack: Type.Optional(Name),
          definition: Type.Optional(Name),
          repository: Type.Optional(RepositoryName),
          digest: Type.Optional(DigestSchema),
        }),
        response: responses({ 200: pageOf(Build) }),
      },
    },
    (request) => {
      const { stack, definition, repository, digest } = request.query;
      const builds = platform.builds
        .list(stack)
        .filter((build) => definition === undefined || build.definition === definition)
        .filter((build) => repository === undefined || build.repository === repository)
        .filter((build) => digest === undefined || build.result?.digest === digest);
      return pageOfItems(inReadableStacks(request, builds), ({ id }) => id, request.query, 'descending');
    },
  );

  app.get(
    path,
    {
      config: requires('read', 'stack'),
      schema: { operationId: 'getBuild', tags, params, response: responses({ 200: ref(Build) }) },
    },
    (request) => find(request.params),
  );

  app.get(
    `${path}/log`,
    {
      config: requires('config.read', 'stack'),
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
      config: requires('build.cancel', 'stack'),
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
      config: requires('build.rerun', 'stack'),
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
