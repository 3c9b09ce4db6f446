import { definePoint } from '../lib/extensions.ts';
import type { CatalogRecord } from './core/records/record.ts';
import type { RelayRoutes } from './worker/relay.ts';

export const relayRoutes = definePoint<RelayRoutes>({
  name: 'mesh.relayRoutes',
  description: 'Finds the uplinks that lead to and from workers',
  isExclusive: true,
});

export const uplinkWrites = definePoint<((records: readonly CatalogRecord[]) => Promise<void>) | undefined>({
  name: 'mesh.uplinkWrites',
  description: "On a worker, sends the host's own catalog writes to an uplink",
  isExclusive: true,
});
