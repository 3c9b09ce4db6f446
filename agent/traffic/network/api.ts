import type { AppAddress, Network, NetworkCheck } from '../../../protocol/schemas/traffic/network.ts';
import type { CatalogApi } from '../../foundation/catalog/api.ts';

/** What routes use of the network module. */
export interface NetworkApi {
  /** Lists the named networks, then the default network of each stack. */
  networks(): readonly Network[];
  /** Lists the addresses of all apps, or of those that match a stack and a name. */
  appAddresses(stack?: string, app?: string): readonly AppAddress[];
  /** Checks this host's network service, and probes every other host through the tunnel. It takes up to 20 seconds. */
  checkNetwork(): Promise<readonly NetworkCheck[]>;
}

/** What the routes of this module need. */
export type NetworkPlatform = NetworkApi & CatalogApi;
