import { machinePools } from '../../../../protocol/schemas/fleet/machine-pool.ts';
import { POLL_MS } from '../../traffic/network/display.ts';
import { ResourcePanel } from '../resources/resource-panel.tsx';

/** Shows the machine pools, and the machines and problems of the one that the URL selects. */
export const PoolsTab = () => (
  <div class="column">
    <ResourcePanel kind={machinePools} pollMs={POLL_MS} />
  </div>
);
