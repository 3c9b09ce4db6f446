import Type from 'typebox';
import { msg } from '../../../../protocol/messages/message.ts';
import { Cluster, ClusterChange } from '../../../../protocol/schemas/foundation/cluster.ts';
import { Name } from '../../../../protocol/schemas/foundation/common.ts';
import { run, sendItem } from '../../http/command.ts';
import { pageOfItems } from '../../http/pages.ts';
import { requires } from '../../http/permission.ts';
import type { RouteContext, Routes } from '../../http/route-context.ts';
import { pageOf, pageQuery, query, ref, responses } from '../../http/schemas.ts';
import type { HostsPlatform } from '../api.ts';

const params = Type.Object({ cluster: Name });
const tags = ['clusters'];

export const clusterRoutes: Routes<HostsPlatform> = (app, context) => {
  const { platform } = context;

  app.get(
    '/v1/clusters',
    {
      config: requires('read', 'cluster'),
      schema: {
        operationId: 'listClusters',
        description: 'Lists the clusters. The built-in cluster `default`, which contains all hosts, is not included.',
        tags,
        querystring: query(pageQuery),
        response: responses({ 200: pageOf(Cluster) }),
      },
    },
    (request) =>
      pageOfItems(
        platform
          .clusters()
          .map(({ item }) => item)
          .filter(({ name }) => request.may('read', { type: 'cluster', cluster: name })),
        ({ name }) => name,
        request.query,
      ),
  );

  app.get(
    '/v1/clusters/:cluster',
    {
      config: requires('read', 'cluster'),
      schema: { operationId: 'getCluster', tags, params, response: responses({ 200: ref(Cluster) }) },
    },
    (request, reply) => {
      const { cluster } = request.params;
      return sendItem(reply, find(context, cluster), msg('hosts.cluster-not-found', { cluster }));
    },
  );

  app.put(
    '/v1/clusters/:cluster',
    {
      config: requires('cluster.put', 'cluster'),
      schema: {
        operationId: 'putCluster',
        tags,
        params,
        body: ref(ClusterChange),
        response: responses({ 200: ref(Cluster), 201: ref(Cluster) }),
      },
    },
    async (request, reply) => {
      const { body, isNew } = await run(platform, request, reply, {
        kind: 'cluster.put',
        ...request.params,
        ...request.body,
      });
      return reply.code(isNew ? 201 : 200).send(body);
    },
  );

  app.delete(
    '/v1/clusters/:cluster',
    {
      config: requires('cluster.delete', 'cluster'),
      schema: {
        operationId: 'deleteCluster',
        description: 'Deletes a cluster. Fails while an app is deployed in it.',
        tags,
        params,
        response: responses({ 204: Type.Null() }),
      },
    },
    async (request, reply) => {
      await run(platform, request, reply, { kind: 'cluster.delete', ...request.params });
      return reply.code(204).removeHeader('etag').send();
    },
  );
};

const find = ({ platform }: RouteContext<HostsPlatform>, name: string) =>
  platform.clusters().find(({ item }) => item.name === name);
