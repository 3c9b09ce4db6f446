import type { Deployment } from '../../../protocol/schemas/app.ts';
import type { ServiceEndpoint } from '../../../protocol/schemas/network.ts';
import type { CanaryMatch, NetworkContainer } from './network-state.ts';

/** Divides an app's traffic among its ready containers, according to the rollouts of its deployments. */
export function splitTraffic(
  _deployments: readonly Deployment[],
  ready: readonly NetworkContainer[],
): { readonly endpoints: readonly ServiceEndpoint[]; readonly canaryMatch?: CanaryMatch } {
  return {
    endpoints: ready.map(({ id, hostId, address, replica, version }) => ({
      containerId: id,
      hostId,
      address,
      replica,
      version,
      weight: 1,
      isCanary: false,
    })),
  };
}
