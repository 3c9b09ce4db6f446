import type { App } from '../../../../../protocol/schemas/workloads/app.ts';
import type { CatalogView } from '../../../../foundation/catalog/core/verdict.ts';
import type { PlacedContainer } from '../../../../foundation/hosts/core/placed-container.ts';
import { previewParentOf } from '../stacks.ts';
import type { PlaceAction } from './plan-types.ts';

/**
 * Returns the replicas of a placement that may displace others. A preview displaces nothing. Neither does a replica whose old
 * container keeps running, as in a rollout or a rebalance, unless a drain needs that container to go.
 */
export function displacingReplicas(
  view: Pick<CatalogView, 'get'>,
  { stack }: Pick<App, 'stack'>,
  { replicas, isReplacement = false }: Pick<PlaceAction, 'replicas'> & { readonly isReplacement?: boolean },
  draining: readonly Pick<PlacedContainer, 'replica'>[] = [],
): readonly number[] {
  if (previewParentOf(view, stack) !== undefined) return [];
  return replicas.filter((replica) => !isReplacement || draining.some((each) => each.replica === replica));
}
