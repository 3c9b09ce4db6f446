import Type from 'typebox';
import { ShoalError } from '../../../../protocol/errors.ts';
import { REPOSITORY_LENGTH_MAX } from '../../../../protocol/image-reference.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { Repository, RepositoryName } from '../../../../protocol/schemas/images/image.ts';
import { RepositoryChange } from '../../../../protocol/schemas/images/image-requests.ts';
import { run } from '../../../foundation/http/command.ts';
import { defineRoutes } from '../../../foundation/http/define-routes.ts';
import type { RouteContext } from '../../../foundation/http/route-context.ts';
import { force } from '../../../foundation/http/schemas.ts';
import type { ImagesPlatform } from '../api.ts';
import { repositoryResource } from '../core/image-access.ts';

const params = Type.Object({ repository: RepositoryName });

/** A repository name is a single path segment, so its slashes are encoded as `%2F`. */
export const repositoryRoutes = defineRoutes<ImagesPlatform>('images', (api, context) => {
  const { platform } = context;

  api.list('/v1/repositories', {
    id: 'listRepositories',
    needs: ['read', 'namespace'],
    query: {
      prefix: Type.Optional(
        Type.String({
          pattern: '^[a-zA-Z0-9._/:-]*$',
          maxLength: REPOSITORY_LENGTH_MAX,
          description: 'Lists only repositories whose names start with this prefix.',
        }),
      ),
    },
    item: Repository,
    handle(request) {
      const { prefix = '' } = request.query;
      const found = platform.images
        .repositories()
        .filter(({ name }) => name.startsWith(prefix) && request.may('read', repositoryResource(name)));
      return found;
    },
    keyOf: ({ name }) => name,
  });

  api.get('/v1/repositories/:repository', {
    id: 'getRepository',
    needs: ['read', 'namespace'],
    description: 'Returns a repository. Encode slashes in its name as %2F.',
    params,
    returns: Repository,
    handle: (request) => findRepository(context, request.params.repository),
  });

  api.patch('/v1/repositories/:repository', {
    id: 'changeRepository',
    needs: ['repository.put', 'namespace'],
    description: 'Updates a repository. `retention` replaces all earlier rules, and null keeps all tags.',
    params,
    body: RepositoryChange,
    example: { retention: { keepLast: 20 } },
    returns: Repository,
    async handle(request, reply) {
      const { repository } = request.params;
      findRepository(context, repository);
      await run(platform, request, reply, { kind: 'repository.put', repository, ...request.body });
      return findRepository(context, repository);
    },
  });

  api.delete('/v1/repositories/:repository', {
    id: 'deleteRepository',
    needs: ['repository.delete', 'namespace'],
    description:
      'Deletes a repository and all its images. This is refused if an app version uses one of them, unless `force` is set.',
    params,
    query: force,
    async handle(request, reply) {
      const { repository } = request.params;
      const isForced = request.query.force === 'true';
      await run(platform, request, reply, { kind: 'repository.delete', repository, force: isForced });
    },
  });
});

export function findRepository({ platform }: RouteContext<ImagesPlatform>, name: string): Repository {
  const repository = platform.images.repository(name);
  if (repository === undefined)
    throw new ShoalError('not-found', msg('images.repository-not-found', { repository: name }));
  return repository;
}
