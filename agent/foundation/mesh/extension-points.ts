import { defineProvider, missingModule } from '../lib/extensions.ts';
import type { CatalogRecord } from './core/records/record.ts';
import type { RelayRoutes } from './worker/relay.ts';

export const relayRoutes = defineProvider<RelayRoutes>({
  name: 'mesh.relayRoutes',
  description: 'Finds the uplinks that lead to and from workers',
  default: { isWorker: () => false, hopsTo: () => missingModule('fleet/workers') },
});

export const uplinkWrites = defineProvider<((records: readonly CatalogRecord[]) => Promise<void>) | undefined>({
  name: 'mesh.uplinkWrites',
  description: "On a worker, sends the host's own catalog writes to an uplink",
  default: undefined,
});
