import { isDown } from '../foundation/host-status.ts';
import type { Container, ContainerState } from '../schemas/foundation/host.ts';
import type { HeldRole } from '../schemas/workloads/role.ts';

/** Checks whether a container has a role that only one replica should have. */
export const isPrimary = ({ roles }: Pick<ContainerState, 'roles'>): boolean =>
  roles?.some(({ isShared, isOutranked }) => !isShared && !isOutranked) === true;

/** Returns the roles to show for a container. The last report of a host that is down is outdated. */
export const shownRolesOf = ({ roles = [], hostStatus }: Container): readonly HeldRole[] =>
  isDown(hostStatus) ? [] : roles;
