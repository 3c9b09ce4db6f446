import type { ContainerId, HostId } from '../../../../../protocol/ids.ts';
import { isGone, isReachable, type PlacedContainer } from '../../../../foundation/hosts/core/placed-container.ts';
import type { PlaceAction, PlanInput } from './plan-types.ts';
import type { Slot } from './slots.ts';

/** The fields that all actions of one call share. */
type Shared = Pick<PlaceAction, 'leaving' | 'isReplacement'>;

/** A slot with the version that it gets. */
interface Wanted extends Slot {
  readonly version: number;
}

/** Returns the actions that give some slots a container: one for each version and volume location. */
export function placeActions(input: PlanInput, slots: readonly Slot[], shared: Shared): PlaceAction[] {
  const wanted = slots.map((slot): Wanted => ({ ...slot, version: versionFor(input, slot) }));
  const groups = Map.groupBy(wanted, ({ version, replica }) => {
    const { volumeHost, volumeRefusal } = input.volumesOf(version).of(replica);
    return `${version} ${volumeHost} ${volumeRefusal?.detail}`;
  });
  return [...groups.values()].flatMap((group) => actionFor(input, group, shared) ?? []);
}

/** An open slot gets the deployed version. A closed one gets the version from before the rollout, if it can run that. */
function versionFor({ deployment, origin, pins }: PlanInput, { isOpen, replica }: Slot): number {
  const pinnedHost = pins?.hosts.get(replica);
  const cannotRunOrigin = pinnedHost !== undefined && pins?.withoutOrigin.has(pinnedHost) === true;
  return isOpen || cannotRunOrigin ? deployment.version : (origin ?? deployment.version);
}

/**
 * Returns the action for slots with the same version and volume location. If they share a volume that is on no host yet, one replica
 * is placed alone, which decides where the volume is. The others get no action until then.
 */
function actionFor(input: PlanInput, group: readonly Wanted[], shared: Shared): PlaceAction | undefined {
  const { volumesOf, pins } = input;
  const [first, ...others] = group.toSorted((a, b) => a.replica - b.replica);
  if (first === undefined) return undefined;
  const { version } = first;
  const location = volumesOf(version).of(first.replica);
  const isHostUndecided = volumesOf(version).isColocated && location.volumeHost === undefined;
  if (isHostUndecided && hasPlacedReplica(input, version, shared.leaving)) return undefined;
  const replicas = (isHostUndecided ? [first] : [first, ...others]).map(({ replica }) => replica);
  return {
    type: 'place',
    version,
    replicas,
    ...(pins && { hosts: replicas.flatMap((replica) => pins.hosts.get(replica) ?? []) }),
    ...location,
    avoid: hostsToAvoid(input, group),
    ...shared,
  };
}

/** Checks whether a replica has been awarded, or has a container of a version that will stay. */
function hasPlacedReplica(
  { pending, containers }: PlanInput,
  version: number,
  leaving: readonly ContainerId[],
): boolean {
  const stays = (c: PlacedContainer) => !isGone(c) && isReachable(c) && !leaving.includes(c.id);
  return pending.length > 0 || containers.some((c) => c.version === version && stays(c));
}

/** A replacement never goes to the host that its replica is leaving, even if that host would accept it by now. */
function hostsToAvoid({ conditions }: PlanInput, slots: readonly Slot[]): HostId[] {
  const outgoing = slots.flatMap((slot) => slot.outgoing ?? []);
  const leavingHost = outgoing.filter((c) => conditions.mustLeave(c) || !conditions.takesContainers(c.hostId));
  return [...new Set(leavingHost.map(({ hostId }) => hostId))];
}
