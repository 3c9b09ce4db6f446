import Type from 'typebox';
import { msg } from '../../../../protocol/messages/message.ts';
import { Cluster, ClusterChange } from '../../../../protocol/schemas/foundation/cluster.ts';
import { Name } from '../../../../protocol/schemas/foundation/common.ts';
import { run, sendItem } from '../../http/command.ts';
import { defineRoutes } from '../../http/define-routes.ts';
import type { RouteContext } from '../../http/route-context.ts';
import type { HostsPlatform } from '../api.ts';

const params = Type.Object({ cluster: Name });

export const clusterRoutes = defineRoutes<HostsPlatform>('clusters', (api, context) => {
  const { platform } = context;

  api.list('/v1/clusters', {
    id: 'listClusters',
    needs: ['read', 'cluster'],
    description: 'Lists the clusters. The built-in cluster `default`, which contains all hosts, is not included.',
    item: Cluster,
    handle: (request) =>
      platform
        .clusters()
        .map(({ item }) => item)
        .filter(({ name }) => request.may('read', { type: 'cluster', cluster: name })),
    keyOf: ({ name }) => name,
  });

  api.get('/v1/clusters/:cluster', {
    id: 'getCluster',
    needs: ['read', 'cluster'],
    params,
    returns: Cluster,
    handle(request, reply) {
      const { cluster } = request.params;
      return sendItem(reply, find(context, cluster), msg('hosts.cluster-not-found', { cluster }));
    },
  });

  api.put('/v1/clusters/:cluster', {
    id: 'putCluster',
    needs: ['cluster.put', 'cluster'],
    params,
    body: ClusterChange,
    example: { selector: [{ label: 'disk', op: '==', values: ['ssd'] }] },
    returns: { 200: Cluster, 201: Cluster },
    async handle(request, reply) {
      const { body, isNew } = await run(platform, request, reply, {
        kind: 'cluster.put',
        ...request.params,
        ...request.body,
      });
      return reply.code(isNew ? 201 : 200).send(body);
    },
  });

  api.delete('/v1/clusters/:cluster', {
    id: 'deleteCluster',
    needs: ['cluster.delete', 'cluster'],
    description: 'Deletes a cluster. Fails while an app is deployed in it.',
    params,
    handle: (request, reply) => run(platform, request, reply, { kind: 'cluster.delete', ...request.params }),
  });
});

const find = ({ platform }: RouteContext<HostsPlatform>, name: string) =>
  platform.clusters().find(({ item }) => item.name === name);
