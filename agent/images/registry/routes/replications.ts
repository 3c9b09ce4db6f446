import Type from 'typebox';
import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { RepositoryName } from '../../../../protocol/schemas/images/image.ts';
import { Replication, ReplicationRequest } from '../../../../protocol/schemas/images/registry-storage.ts';
import { actorOf, run } from '../../../foundation/http/command.ts';
import { defineRoutes } from '../../../foundation/http/define-routes.ts';
import type { ImagesPlatform } from '../api.ts';
import { repositoryResource } from '../core/image-access.ts';
import { findRepository } from './repositories.ts';

const params = Type.Object({ repository: RepositoryName });

/** Routes for replication to other registries. Passwords can be set but are never returned. */
export const replicationRoutes = defineRoutes<ImagesPlatform>('images', (api, context) => {
  const { platform } = context;

  api.list('/v1/replications', {
    id: 'listReplications',
    needs: ['read', 'namespace'],
    description: 'Lists the repositories that are replicated to another registry, with their progress and failures.',
    query: { repository: Type.Optional(RepositoryName) },
    item: Replication,
    handle(request) {
      const found = platform.replications.list(
        (name) => name === (request.query.repository ?? name) && request.may('read', repositoryResource(name)),
      );
      return found;
    },
    keyOf: ({ repository }) => repository,
  });

  api.put('/v1/repositories/:repository/replication', {
    id: 'putReplication',
    needs: ['replication.put', 'namespace'],
    description:
      'Checks the login, and then copies all tags of the repository to the target, now and after every push.',
    params,
    body: ReplicationRequest,
    example: { url: 'https://ghcr.io', targetRepository: 'acme/web', username: 'ann', password: 'YOUR_PASSWORD' },
    returns: Replication,
    async handle(request, reply) {
      const { repository } = request.params;
      findRepository(context, repository);
      const command = await platform.replications.prepare(repository, request.body, actorOf(request), request.signal);
      await run(platform, request, reply, command);
      const [found] = platform.replications.list((name) => name === repository);
      if (found === undefined) throw new ShoalError('not-found', msg('storage.replication-not-found', { repository }));
      return found;
    },
  });

  api.delete('/v1/repositories/:repository/replication', {
    id: 'deleteReplication',
    needs: ['replication.delete', 'namespace'],
    description: 'Stops replicating a repository and deletes the login. The target keeps its images.',
    params,
    handle: (request, reply) => run(platform, request, reply, { kind: 'replication.delete', ...request.params }),
  });
});
