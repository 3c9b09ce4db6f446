import Type from 'typebox';
import { ShoalError } from '../../../../protocol/errors.ts';
import { PRIVATE_CLUSTER_LABEL } from '../../../../protocol/foundation/private-cluster.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { Name } from '../../../../protocol/schemas/foundation/common.ts';
import { meshResource } from '../../../foundation/catalog/core/permission.ts';
import { run } from '../../../foundation/http/command.ts';
import { defineRoutes } from '../../../foundation/http/define-routes.ts';
import type { TeamsPlatform } from '../api.ts';

const path = '/v1/clusters/:cluster/hosts/:host';
const params = Type.Object({ cluster: Name, host: Type.String({ minLength: 1, maxLength: 128 }) });

/** Registers the routes that add hosts to private clusters and remove them. */
export const clusterHostRoutes = defineRoutes<TeamsPlatform>('clusters', (api, { platform }) => {
  const resolve = ({ cluster, host }: Type.Static<typeof params>) => {
    const found = platform.hosts().find(({ id, name }) => id === host || name === host);
    if (found === undefined) throw new ShoalError('not-found', msg('access.not-found', { kind: 'host', name: host }));
    return { cluster, hostId: found.id };
  };

  api.put(path, {
    id: 'addClusterHost',
    needs: ['cluster.request-host', 'cluster'],
    description: "Requests a host for a private cluster. A mesh admin's call adds the host, which approves a request.",
    params,
    returns: Type.Object({ isApproved: Type.Boolean() }),
    async handle(request, reply) {
      const kind = request.may('cluster.add-host', meshResource()) ? 'cluster.add-host' : 'cluster.request-host';
      const { cluster, hostId } = resolve(request.params);
      await run(platform, request, reply, { kind, cluster, hostId });
      return {
        isApproved: platform
          .hosts()
          .some(({ id, labels }) => id === hostId && labels[PRIVATE_CLUSTER_LABEL] === cluster),
      };
    },
  });

  api.delete(path, {
    id: 'removeClusterHost',
    needs: ['cluster.remove-host', 'cluster'],
    description: 'Removes a host from a private cluster, or withdraws or rejects the request for it.',
    params,
    handle: (request, reply) =>
      run(platform, request, reply, { kind: 'cluster.remove-host', ...resolve(request.params) }),
  });
});
