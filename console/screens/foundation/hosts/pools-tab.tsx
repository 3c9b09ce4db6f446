import { machinePools } from '../../../../protocol/schemas/fleet/machine-pool.ts';
import { FeatureLabel } from '../../../ui/feature-label.tsx';
import { POLL_MS } from '../../traffic/network/display.ts';
import { ResourcePanel } from '../resources/resource-panel.tsx';

/** Shows the machine pools, and the machines and problems of the one that the URL selects. */
export const PoolsTab = () => (
  <div class="column">
    <ResourcePanel kind={machinePools} badge={<FeatureLabel of="machine-pools" />} pollMs={POLL_MS} />
  </div>
);
