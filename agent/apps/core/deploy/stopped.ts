import {
  isGone,
  isReachable,
  type MeshConditions,
  type PlacedContainer,
} from '../../../hosts/core/placed-container.ts';

/** Containers that take the place of one that people had stopped, because its host is left: they are to be stopped as well. */
export function toBeStopped(
  containers: readonly PlacedContainer[],
  { mustLeave }: Pick<MeshConditions, 'mustLeave'>,
): readonly PlacedContainer[] {
  const nameOf = ({ replica, version }: PlacedContainer) => `${replica} ${version}`;
  const there = containers.filter((c) => !isGone(c));
  const stopped = new Set(there.filter((c) => c.wanted === 'stopped' && isReachable(c) && mustLeave(c)).map(nameOf));
  return there.filter((c) => c.wanted === 'running' && !mustLeave(c) && stopped.has(nameOf(c)));
}
