import Type from 'typebox';
import { ShoalError } from '../../../../protocol/errors.ts';
import { REPOSITORY_LENGTH_MAX } from '../../../../protocol/images/image-reference.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { RepositoryName } from '../../../../protocol/schemas/images/image.ts';
import { RepositoryChange } from '../../../../protocol/schemas/images/image-requests.ts';
import { Repository } from '../../../../protocol/schemas/images/registry-storage.ts';
import { actorOf, run } from '../../../foundation/http/command.ts';
import { defineRoutes } from '../../../foundation/http/define-routes.ts';
import type { RouteContext } from '../../../foundation/http/route-context.ts';
import { flag } from '../../../foundation/http/schemas.ts';
import { invalidField } from '../../../foundation/resources/serve-resource.ts';
import type { ImagesPlatform } from '../api.ts';
import { repositoryResource } from '../core/image-access.ts';

const params = Type.Object({ repository: RepositoryName });

/** A repository name is a single path segment, so its slashes are encoded as `%2F`. */
export const repositoryRoutes = defineRoutes<ImagesPlatform>('images', (api, context) => {
  const { platform } = context;

  const withReplication = (repository: Repository): Repository => {
    const [replication] = platform.replications.list((name) => name === repository.name);
    return { ...repository, ...(replication && { replication }) };
  };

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
      base: flag('List only the base repositories that the caller may pull, also public ones, and add `baseImages`.'),
      replicated: flag('List only the repositories that are copied to another registry, and add `replication`.'),
    },
    item: Repository,
    handle(request) {
      const { prefix = '', base, replicated } = request.query;
      const mayRead = (name: string) => request.may('read', repositoryResource(name));
      const isListed = (name: string) => name.startsWith(prefix) && mayRead(name);
      if (base === 'true' && replicated === 'true') throw invalidField('replicated', msg('images.base-or-replicated'));
      if (replicated === 'true')
        return platform.replications.list(isListed).flatMap((replication) => {
          const repository = platform.images.repository(replication.repository);
          return repository === undefined ? [] : { ...repository, replication };
        });
      if (base !== 'true') return platform.images.repositories().filter(({ name }) => isListed(name));
      return platform.images
        .baseRepositories(actorOf(request))
        .filter(({ name }) => name.startsWith(prefix))
        .map((repository) => (mayRead(repository.name) ? repository : withoutRules(repository)));
    },
    keyOf: ({ name }) => name,
  });

  api.get('/v1/repositories/:repository', {
    id: 'getRepository',
    needs: ['read', 'namespace'],
    description: 'Returns a repository. Encode slashes in its name as %2F.',
    params,
    returns: Repository,
    handle: (request) => withReplication(findRepository(context, request.params.repository)),
  });

  api.patch('/v1/repositories/:repository', {
    id: 'changeRepository',
    needs: ['repository.put', 'namespace'],
    description:
      'Updates a repository. `retention` replaces all earlier rules, and null keeps all tags. `replication` replaces the target and its login, and null stops replicating.',
    params,
    body: RepositoryChange,
    example: { retention: { keepLast: 20 } },
    returns: Repository,
    async handle(request, reply) {
      const { repository } = request.params;
      findRepository(context, repository);
      const { replication, ...settings } = request.body;
      if (replication) request.authorize('replication.put', repositoryResource(repository));
      // The target is checked first, so that a wrong login changes nothing.
      const replicate =
        replication && (await platform.replications.prepare(repository, replication, actorOf(request), request.signal));
      await run(platform, request, reply, { kind: 'repository.put', repository, ...settings });
      if (replicate) await run(platform, request, reply, replicate);
      if (replicate === null && platform.replications.list((name) => name === repository).length > 0)
        await run(platform, request, reply, { kind: 'replication.delete', repository });
      return withReplication(findRepository(context, repository));
    },
  });
});

/** The rules of a public repository are for its team only. */
const withoutRules = ({ retention: _retention, immutableTags: _immutable, ...rest }: Repository): Repository => rest;

export function findRepository({ platform }: RouteContext<ImagesPlatform>, name: string): Repository {
  const repository = platform.images.repository(name);
  if (repository === undefined)
    throw new ShoalError('not-found', msg('images.repository-not-found', { repository: name }));
  return repository;
}
