import Type from 'typebox';
import { msg } from '../../../../protocol/messages/message.ts';
import { Cluster } from '../../../../protocol/schemas/foundation/cluster.ts';
import { Name } from '../../../../protocol/schemas/foundation/common.ts';
import { sendItem } from '../../http/command.ts';
import { defineRoutes } from '../../http/define-routes.ts';
import type { HostsPlatform } from '../api.ts';

const params = Type.Object({ cluster: Name });

export const clusterRoutes = defineRoutes<HostsPlatform>('clusters', (api, { platform }) => {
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
      const found = platform.clusters().find(({ item }) => item.name === cluster);
      return sendItem(reply, found, msg('hosts.cluster-not-found', { cluster }));
    },
  });
});
