import Type from 'typebox';
import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { Name } from '../../../../protocol/schemas/foundation/common.ts';
import { NoRequest } from '../../../../protocol/schemas/foundation/request.ts';
import { DigestSchema, RepositoryName } from '../../../../protocol/schemas/images/image.ts';
import { Build, BuildIdSchema, BuildLog } from '../../../../protocol/schemas/stacks/build.ts';
import { run } from '../../../foundation/http/command.ts';
import { defineRoutes } from '../../../foundation/http/define-routes.ts';
import { inReadableStacks } from '../../../foundation/http/permission.ts';
import type { BuildsPlatform } from '../api.ts';

const path = '/v1/stacks/:stack/builds/:build';
const params = Type.Object({ stack: Name, build: BuildIdSchema });

const identify = ({ stack, definition, id }: Build) => ({ stack, id, ...(definition && { definition }) });

export const buildRoutes = defineRoutes<BuildsPlatform>('builds', (api, { platform }) => {
  const find = ({ stack, build: id }: Type.Static<typeof params>): Build => {
    const found = platform.builds.list(stack).find((build) => build.id === id);
    if (found === undefined) throw new ShoalError('not-found', msg('builds.not-found', { stack, id }));
    return found;
  };

  api.list('/v1/builds', {
    id: 'listBuilds',
    needs: ['read', 'stack'],
    description: 'Lists the active and kept builds, newest first. `digest` selects the builds that produced an image.',
    query: {
      stack: Type.Optional(Name),
      definition: Type.Optional(Name),
      repository: Type.Optional(RepositoryName),
      digest: Type.Optional(DigestSchema),
    },
    item: Build,
    handle(request) {
      const { stack, definition, repository, digest } = request.query;
      const builds = platform.builds
        .list(stack)
        .filter((build) => definition === undefined || build.definition === definition)
        .filter((build) => repository === undefined || build.repository === repository)
        .filter((build) => digest === undefined || build.result?.digest === digest);
      return inReadableStacks(request, builds);
    },
    keyOf: ({ id }) => id,
    order: 'descending',
  });

  api.get(path, {
    id: 'getBuild',
    needs: ['read', 'stack'],
    params,
    returns: Build,
    handle: (request) => find(request.params),
  });

  api.get(`${path}/log`, {
    id: 'readBuildLog',
    needs: ['build-log.read', 'stack'],
    description:
      "Returns the log of a build's last attempt. With `after`, the request waits up to 5 seconds for new output.",
    params,
    query: { after: Type.Optional(Type.String({ pattern: '^\\d-\\d{1,9}$' })) },
    returns: BuildLog,
    handle: (request) => platform.builds.log(find(request.params), request.query.after, request.signal),
  });

  api.post(`${path}/cancel`, {
    id: 'cancelBuild',
    needs: ['build.cancel', 'stack'],
    description: 'Stops a queued or running build. Has no effect on a finished build.',
    params,
    body: NoRequest,
    returns: Build,
    async handle(request, reply) {
      const { body } = await run(platform, request, reply, { kind: 'build.cancel', ...identify(find(request.params)) });
      return body as Build;
    },
  });

  api.post(`${path}/rerun`, {
    id: 'rerunBuild',
    needs: ['build.rerun', 'stack'],
    description: "Queues a new build of the same commit or upload, with the definition's current settings.",
    params,
    body: NoRequest,
    returns: { 201: Build },
    async handle(request, reply) {
      const { body } = await run(platform, request, reply, { kind: 'build.rerun', ...identify(find(request.params)) });
      return reply.code(201).send(body as Build);
    },
  });
});
