import { messageOfError, ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { Container } from '../../../protocol/schemas/foundation/host.ts';
import { ownerOf } from '../../foundation/access/core/access.ts';
import type { CatalogView } from '../../foundation/catalog/core/verdict.ts';
import { isReachable } from '../../foundation/hosts/core/placed-container.ts';
import { Limiter } from '../../foundation/lib/limiter.ts';
import type { NetworkHandle } from '../../traffic/network/network-extension.ts';
import { appRecords } from '../../workloads/apps/records.ts';
import type { MetricsApi } from './api.ts';
import type { Scraper } from './scraper.ts';

const SCRAPES_MAX = 8;
const WAITING_SCRAPES_MAX = 256;

export interface AppEndpointsDeps {
  readonly records: CatalogView;
  readonly network: Pick<NetworkHandle, 'apps'>;
  readonly scraper: Scraper;
}

/** Finds the addresses at which containers serve their own metrics, and scrapes them for a client that cannot reach those. */
export function createAppEndpoints({
  records,
  network,
  scraper,
}: AppEndpointsDeps): Pick<MetricsApi, 'metricsEndpointOf' | 'scrape'> {
  const scrapes = new Limiter(SCRAPES_MAX, WAITING_SCRAPES_MAX);

  function metricsEndpointOf(container: Container) {
    const { id, stack, app: name, appUid, phase } = container;
    const app = records.get(appRecords.key(stack, name));
    if (app?.metrics === undefined || app.uid !== appUid || phase !== 'running' || !isReachable(container))
      return undefined;
    // A container in host mode reports no address.
    const { endpoints = [], unreadyEndpoints = [] } = network.apps().get(`${stack}/${name}`) ?? {};
    const address =
      container.address ?? [...endpoints, ...unreadyEndpoints].find(({ containerId }) => containerId === id)?.address;
    return address === undefined ? undefined : { address, ...app.metrics };
  }

  return {
    metricsEndpointOf,
    async scrape(container, signal) {
      const { name, stack, app } = container;
      const endpoint = metricsEndpointOf(container);
      if (endpoint === undefined) throw new ShoalError('not-found', msg('metrics.no-endpoint', { name, stack, app }));
      const get = () =>
        scraper.get(endpoint, signal).catch((error: unknown) => {
          const { port, path } = endpoint;
          const reason = messageOfError(error);
          throw new ShoalError('container-unhealthy', msg('metrics.scrape-failed', { name, port, path, reason }));
        });
      return scrapes.run(get, ownerOf(records, 'stack', stack));
    },
  };
}
