import Type from 'typebox';
import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { RepositoryName } from '../../../../protocol/schemas/images/image.ts';
import { Replication, ReplicationRequest } from '../../../../protocol/schemas/images/registry-storage.ts';
import { actorOf, run } from '../../../foundation/http/command.ts';
import { pageOfItems } from '../../../foundation/http/pages.ts';
import { requires } from '../../../foundation/http/permission.ts';
import type { Routes } from '../../../foundation/http/route-context.ts';
import { pageOf, pageQuery, query, ref, responses } from '../../../foundation/http/schemas.ts';
import type { ImagesPlatform } from '../api.ts';
import { repositoryResource } from '../core/image-access.ts';
import { findRepository } from './repositories.ts';

const params = Type.Object({ repository: RepositoryName });
const tags = ['images'];

/** Routes for replication to other registries. Passwords can be set but are never returned. */
export const replicationRoutes: Routes<ImagesPlatform> = (app, context) => {
  const { platform } = context;

  app.get(
    '/v1/replications',
    {
      config: requires('read', 'namespace'),
      schema: {
        operationId: 'listReplications',
        description:
          'Lists the repositories that are replicated to another registry, with their progress and failures.',
        tags,
        querystring: query({ ...pageQuery, repository: Type.Optional(RepositoryName) }),
        response: responses({ 200: pageOf(Replication) }),
      },
    },
    (request) => {
      const found = platform.replications.list(
        (name) => name === (request.query.repository ?? name) && request.may('read', repositoryResource(name)),
      );
      return pageOfItems(found, ({ repository }) => repository, request.query);
    },
  );

  app.put(
    '/v1/repositories/:repository/replication',
    {
      config: requires('replication.put', 'namespace'),
      schema: {
        operationId: 'putReplication',
        description:
          'Checks the login, and then copies all tags of the repository to the target, now and after every push.',
        tags,
        params,
        body: ref(ReplicationRequest),
        response: responses({ 200: ref(Replication) }),
      },
    },
    async (request, reply) => {
      const { repository } = request.params;
      findRepository(context, repository);
      const command = await platform.replications.prepare(repository, request.body, actorOf(request), request.signal);
      await run(platform, request, reply, command);
      const [found] = platform.replications.list((name) => name === repository);
      if (found === undefined) throw new ShoalError('not-found', msg('storage.replication-not-found', { repository }));
      return found;
    },
  );

  app.delete(
    '/v1/repositories/:repository/replication',
    {
      config: requires('replication.delete', 'namespace'),
      schema: {
        operationId: 'deleteReplication',
        description: 'Stops replicating a repository and deletes the login. The target keeps its images.',
        tags,
        params,
        response: responses({ 204: Type.Null() }),
      },
    },
    async (request, reply) => {
      await run(platform, request, reply, { kind: 'replication.delete', ...request.params });
      return reply.code(204).removeHeader('etag').send();
    },
  );
};
