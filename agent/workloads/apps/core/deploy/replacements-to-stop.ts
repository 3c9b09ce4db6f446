import {
  isGone,
  isReachable,
  type MeshConditions,
  type PlacedContainer,
} from '../../../../foundation/hosts/core/placed-container.ts';

/** Returns the replacements of moving containers that a user had stopped. They must be stopped too. */
export function replacementsToStop(
  containers: readonly PlacedContainer[],
  { mustLeave }: Pick<MeshConditions, 'mustLeave'>,
): readonly PlacedContainer[] {
  const nameOf = ({ replica, version }: PlacedContainer) => `${replica} ${version}`;
  const live = containers.filter((c) => !isGone(c));
  const stopped = new Set(live.filter((c) => c.wanted === 'stopped' && isReachable(c) && mustLeave(c)).map(nameOf));
  return live.filter((c) => c.wanted === 'running' && !mustLeave(c) && stopped.has(nameOf(c)));
}
