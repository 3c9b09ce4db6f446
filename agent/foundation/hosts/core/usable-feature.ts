import type { HostId } from '../../../../protocol/ids.ts';
import type { CatalogView } from '../../catalog/core/verdict.ts';
import { activeFeatureRecords, supportedFeatureRecords } from '../records.ts';
import { fullMembersOf } from './worker-rules.ts';

/** Checks whether a write may use a feature. A decision asks before it stores a new default, which must not fail an old command. */
export function isFeatureUsable(view: CatalogView, feature: string): boolean {
  if (view.get(activeFeatureRecords.key(feature)) !== undefined) return true;
  const isReady = (hostId: HostId) => view.get(supportedFeatureRecords.key(hostId))?.features.includes(feature);
  const members = fullMembersOf(view);
  return members.length > 0 && members.every(({ hostId }) => isReady(hostId as HostId));
}
