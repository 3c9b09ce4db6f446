import type { AppAddress } from '../../../protocol/schemas/traffic/network.ts';
import type { App } from '../../../protocol/schemas/workloads/app.ts';
import { mapReadable } from '../../foundation/catalog/core/reading.ts';
import type { CatalogView } from '../../foundation/catalog/core/verdict.ts';
import { appRecords } from '../../workloads/apps/records.ts';
import type { NetworkApi } from './api.ts';
import { deployedAttachments } from './core/desired-state.ts';
import { exceptionsOf } from './core/egress-policy.ts';
import { inRole } from './core/network-state.ts';
import { listNetworks } from './core/networks.ts';
import type { NetworkDiagnostics } from './network-diagnostics.ts';
import type { NetworkHandle } from './network-extension.ts';
import { appAddressRecords } from './records.ts';

/** Creates the functions that the routes call. */
export function createNetworkApi(
  catalog: CatalogView,
  network: Pick<NetworkHandle, 'apps'>,
  diagnostics: Pick<NetworkDiagnostics, 'run'>,
): NetworkApi {
  // Only the endpoints come from the controller, so that a host with the network turned off still reports the rest.
  const appAddressOf = (app: App): AppAddress => {
    const { stack, name } = app;
    const allocation = catalog.get(appAddressRecords.key(stack, name));
    const routed = network.apps().get(`${stack}/${name}`);
    return {
      stack,
      app: name,
      ...(allocation?.appUid === app.uid ? { address: allocation.address } : {}),
      networks: [...deployedAttachments(catalog, app)],
      ...(routed?.isDnsrr && { endpointMode: 'dnsrr' }),
      endpoints: [...(inRole(routed)?.endpoints ?? [])],
      ...(routed?.roles && {
        roles: routed.roles.map(({ isShared: _, isDefault: _isDefault, ...role }) => ({
          ...role,
          endpoints: [...role.endpoints],
        })),
      }),
      ...exceptionsOf(catalog, { stack, app: name, appUid: app.uid }),
    };
  };
  return {
    networks: () => listNetworks(catalog),
    appAddresses: (stack, app) =>
      mapReadable(
        catalog.listReadable(stack === undefined ? appRecords.prefix() : appRecords.prefix(stack)),
        ({ value }) => ((app ?? value.name) === value.name ? appAddressOf(value) : []),
      ),
    checkNetwork: () => diagnostics.run(),
  };
}
