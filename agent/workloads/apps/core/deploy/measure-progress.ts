import { isAlive } from '../../../../../protocol/foundation/host-status.ts';
import { isReachable, isSettled, type PlacedContainer } from '../../../../foundation/hosts/core/placed-container.ts';
import { isAtRest, replicaStateOf } from '../replica-state.ts';
import type { Plan, PlanInput } from './plan-types.ts';
import { isOfDeployed, isOnLostHost } from './select-containers.ts';
import type { Slot } from './slots.ts';

/*
 * A rollout opens its next batch when the open slots are *proven*, and an operation ends when all slots are *done*. Both normally need
 * a ready container of the deployed version. These slots are not waited for:
 *
 * - The replica has ended, or has an unhealthy container that an earlier operation started and that nothing will replace.
 * - The replica waits for a lost host. It counts only if the version has been tested elsewhere. For example, an app whose only
 *   replica is on a lost host does not complete its upgrade.
 * - During a revert, the replica waits for a lost volume.
 */

export interface Progress extends Pick<Plan, 'proven' | 'open' | 'onLostHosts'> {
  readonly areAllSlotsDone: boolean;
}

/** What the questions about one slot need to know about the whole deployment. */
interface Context {
  readonly input: PlanInput;
  readonly hasEnded: (slot: Slot) => boolean;
  /** True if the deployed version runs on a reachable host, or has run before because this is a revert. */
  readonly isVersionTested: boolean;
}

/** Counts how far the slots of a deployment are from its desired state. */
export function measureProgress(input: PlanInput, slots: readonly Slot[], hasEnded: (slot: Slot) => boolean): Progress {
  const openSlots = slots.filter(({ isOpen }) => isOpen);
  const upToDate = openSlots.flatMap((slot) => upToDateContainerOf(input, slot) ?? []);
  const context = { input, hasEnded, isVersionTested: input.pace.isReverting || upToDate.some(isReachable) };
  const isLost = (slot: Slot) => isOnLostHost(input, slot.desired ?? slot.outgoing) || awaitsVolume(input, slot);
  return {
    open: openSlots.length,
    proven: openSlots.filter((slot) => isProven(context, slot)).length,
    onLostHosts: slots.filter(isLost).length,
    areAllSlotsDone: slots.every((slot) => slot.isOpen && isDone(context, slot)),
  };
}

function isProven(context: Context, slot: Slot): boolean {
  const { input } = context;
  if (isExempt(context, slot)) return true;
  const container = upToDateContainerOf(input, slot);
  if (container === undefined) return isLeftForLater(context, slot);
  if (isOnLostHost(input, container)) return wasBatchProven(input);
  return isAtRest(replicaStateOf({ container })) && isAlive(container.hostStatus) && input.isProven(container);
}

function isDone(context: Context, slot: Slot): boolean {
  const { input } = context;
  if (isExempt(context, slot)) return true;
  const { outgoing } = slot;
  const hasOldContainer = outgoing !== undefined && !isOfDeployed(input, outgoing) && isReachable(outgoing);
  if (hasOldContainer) return false;
  const container = upToDateContainerOf(input, slot);
  return container === undefined ? isLeftForLater(context, slot) : isSettled(container);
}

/** Returns the slot's container of the deployed version. One that only needs to move counts until it is replaced. */
function upToDateContainerOf(input: PlanInput, { desired, outgoing }: Slot): PlacedContainer | undefined {
  if (desired !== undefined) return desired;
  return outgoing !== undefined && isOfDeployed(input, outgoing) ? outgoing : undefined;
}

/** Checks whether a slot needs no ready container, because waiting would not give it one. */
function isExempt({ input, hasEnded }: Context, slot: Slot): boolean {
  const { desired, outgoing } = slot;
  const staysUnhealthy =
    desired?.isLeftUnhealthy === true && desired.operationId !== input.deployment.operationId && outgoing === undefined;
  return hasEnded(slot) || staysUnhealthy || (input.pace.isReverting && awaitsVolume(input, slot));
}

/** Checks whether a slot's old container is on a lost host, and can be replaced after the operation, when that host returns. */
const isLeftForLater = ({ input, isVersionTested }: Context, { outgoing }: Slot): boolean =>
  isVersionTested && isOnLostHost(input, outgoing);

/** Checks whether all open slots were proven in an earlier step, so that losing a host since says nothing about the version. */
const wasBatchProven = ({ pace, deployment: { rollout } }: PlanInput): boolean =>
  pace.isReverting || (rollout !== undefined && rollout.proven >= rollout.open);

/** Checks whether a replica has no container and cannot get one, for example because the host of its volume was removed. */
function awaitsVolume({ deployment, volumesOf, conditions }: PlanInput, slot: Slot): boolean {
  const container = slot.desired ?? slot.outgoing;
  if (container !== undefined || slot.isPending || conditions.isolated) return false;
  const state = replicaStateOf({ container, ...volumesOf(deployment.version).of(slot.replica) });
  return state.is === 'waiting' && state.for === 'volume';
}
