import { byRoleOrder } from '../../../workloads/runtime/core/roles.ts';
import type { AppRole, NetworkContainer } from './network-state.ts';

/**
 * Chooses the running containers that get the traffic of a role. Of several that claim a role that is not shared, the earliest wins.
 * But a report that may be outdated yields to a later one, unless its check has passed since that one appeared.
 */
export function holdersOf(
  { name, isShared }: Pick<AppRole, 'name' | 'isShared'>,
  running: readonly NetworkContainer[],
  conditionOf: (hostId: string) => string | undefined,
): readonly NetworkContainer[] {
  const all = running.flatMap((container) => {
    const role = container.roles?.find((each) => each.name === name);
    const condition = conditionOf(container.hostId);
    if (role === undefined || (condition !== 'up' && condition !== 'standby')) return [];
    return { ...role, id: container.id, container, isCurrent: condition === 'up' && !role.isInDoubt };
  });
  const current = all.filter(({ isCurrent }) => isCurrent);
  if (isShared) return (current.length > 0 ? current : all).map(({ container }) => container);
  const sorted = all.sort(byRoleOrder);
  const holder = sorted.find(
    ({ isCurrent, confirmedMs = -1 }, index) =>
      isCurrent || sorted.slice(index + 1).every(({ sinceMs }) => sinceMs <= confirmedMs),
  );
  return holder === undefined ? [] : [holder.container];
}
