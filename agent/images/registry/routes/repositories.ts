import Type from 'typebox';
import { ShoalError } from '../../../../protocol/errors.ts';
import { REPOSITORY_LENGTH_MAX } from '../../../../protocol/image-reference.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { Repository, RepositoryName } from '../../../../protocol/schemas/images/image.ts';
import { RepositoryChange } from '../../../../protocol/schemas/images/image-requests.ts';
import { run } from '../../../foundation/http/command.ts';
import { pageOfItems } from '../../../foundation/http/pages.ts';
import { requires } from '../../../foundation/http/permission.ts';
import type { RouteContext, Routes } from '../../../foundation/http/route-context.ts';
import { force, pageOf, pageQuery, query, ref, responses } from '../../../foundation/http/schemas.ts';
import type { ImagesPlatform } from '../api.ts';
import { repositoryResource } from '../core/image-access.ts';

const params = Type.Object({ repository: RepositoryName });
const tags = ['images'];

/** A repository name is a single path segment, so its slashes are encoded as `%2F`. */
export const repositoryRoutes: Routes<ImagesPlatform> = (app, context) => {
  const { platform } = context;

  app.get(
    '/v1/repositories',
    {
      config: requires('read', 'namespace'),
      schema: {
        operationId: 'listRepositories',
        tags,
        querystring: query({
          ...pageQuery,
          prefix: Type.Optional(
            Type.String({
              pattern: '^[a-zA-Z0-9._/:-]*$',
              maxLength: REPOSITORY_LENGTH_MAX,
              description: 'Lists only repositories whose names start with this prefix.',
            }),
          ),
        }),
        response: responses({ 200: pageOf(Repository) }),
      },
    },
    (request) => {
      const { prefix = '' } = request.query;
      const found = platform.images
        .repositories()
        .filter(({ name }) => name.startsWith(prefix) && request.may('read', repositoryResource(name)));
      return pageOfItems(found, ({ name }) => name, request.query);
    },
  );

  app.get(
    '/v1/repositories/:repository',
    {
      config: requires('read', 'namespace'),
      schema: {
        operationId: 'getRepository',
        description: 'Returns a repository. Encode slashes in its name as %2F.',
        tags,
        params,
        response: responses({ 200: ref(Repository) }),
      },
    },
    (request) => findRepository(context, request.params.repository),
  );

  app.patch(
    '/v1/repositories/:repository',
    {
      config: requires('repository.put', 'namespace'),
      schema: {
        operationId: 'changeRepository',
        description: 'Updates a repository. `retention` replaces all earlier rules, and null keeps all tags.',
        tags,
        params,
        body: ref(RepositoryChange),
        response: responses({ 200: ref(Repository) }),
      },
    },
    async (request, reply) => {
      const { repository } = request.params;
      findRepository(context, repository);
      await run(platform, request, reply, { kind: 'repository.put', repository, ...request.body });
      return findRepository(context, repository);
    },
  );

  app.delete(
    '/v1/repositories/:repository',
    {
      config: requires('repository.delete', 'namespace'),
      schema: {
        operationId: 'deleteRepository',
        description:
          'Deletes a repository and all its images. This is refused if an app version uses one of them, unless `force` is set.',
        tags,
        params,
        querystring: query(force),
        response: responses({ 204: Type.Null() }),
      },
    },
    async (request, reply) => {
      const { repository } = request.params;
      const isForced = request.query.force === 'true';
      await run(platform, request, reply, { kind: 'repository.delete', repository, force: isForced });
      return reply.code(204).removeHeader('etag').send();
    },
  );
};

export function findRepository({ platform }: RouteContext<ImagesPlatform>, name: string): Repository {
  const repository = platform.images.repository(name);
  if (repository === undefined)
    throw new ShoalError('not-found', msg('images.repository-not-found', { repository: name }));
  return repository;
}
