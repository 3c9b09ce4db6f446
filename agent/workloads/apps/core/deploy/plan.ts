import type { ContainerId } from '../../../../../protocol/ids.ts';
import { limits } from '../../../../../protocol/limits.ts';
import type { Deployment } from '../../../../../protocol/schemas/workloads/app.ts';
import { stoppedOf } from '../../../../../protocol/workloads/stopped-replicas.ts';
import {
  isConfirmedMissing,
  isReachable,
  type PlacedContainer,
} from '../../../../foundation/hosts/core/placed-container.ts';
import { measureProgress } from './measure-progress.ts';
import { placeActions } from './place-actions.ts';
import type { Plan, PlanInput, RemoveAction } from './plan-types.ts';
import { type Pace, planReplacements, type Replacements } from './replacements.ts';
import {
  hostLossPolicyOf,
  isHeldByVolumes,
  isOfDeployed,
  mustMove,
  type SelectedContainers,
  selectContainers,
} from './select-containers.ts';
import { separateEnded } from './separate-ended.ts';
import { arrangeSlots, type Excess, type Slot } from './slots.ts';
import { contradictsStops } from './stops.ts';

/*
 * A plan says what to remove and to place next. It is recomputed in each step, from the desired state and the hosts' reports.
 *
 * - Each desired replica has a *slot*, with the container to keep and the container to replace. Other containers are excess.
 * - A rollout *opens* slots batch by batch. An open slot should run the deployed version, and a closed one keeps the old version.
 * - A container is replaced at the pace of the rollout policy, but an empty slot is filled at once.
 * - An empty slot is not filled while its replica may still run on a host whose record this member lacks.
 * - Containers are removed only from reachable hosts, and the plan settles without the others.
 */

/** Compares the desired state of a deployment with what its hosts report, and returns the next actions. */
export function planDeployment(input: PlanInput): Plan {
  const { ended, containers, hasEnded, leftovers } = separateEnded(input);
  const selected = selectContainers(input, containers);
  const { slots, excess: unslotted } = assignToSlots(input, selected, ended);
  const excess = [...unslotted, ...leftovers(slots)];
  const progress = measureProgress(input, slots, hasEnded);
  const replacements = chooseReplacements(input, slots, hasEnded, progress.onLostHosts);
  const toFill = chooseSlotsToFill(input, slots, hasEnded);
  const leaving = leavingIds(slots, excess, selected.removing);
  const unwanted = [...excess.map(({ container }) => container), ...selected.removing];
  return {
    actions: [
      ...removeActions(excess, selected.misplaced, replacements),
      ...placeActions(input, toFill, { leaving, isReplacement: false }),
      ...placeActions(input, replacements.starts, { leaving, isReplacement: true }),
    ],
    isSettled: progress.areAllSlotsDone && !unwanted.some(isReachable),
    proven: progress.proven,
    open: progress.open,
    afterStops: placeActions(input, slotsThatStopFirst(slots, replacements), { leaving, isReplacement: true }),
    order: slots.map(({ replica }) => replica),
    replacing: replacements.replacing,
    starts: replacements.starts.length,
    onLostHosts: progress.onLostHosts,
    heldByVolumes: selected.counted.filter((c) => isHeldByVolumes(input, c)),
  };
}

function assignToSlots(input: PlanInput, { counted, removing }: SelectedContainers, ended: ReadonlySet<number>) {
  const { deployment, pins, volumesOf } = input;
  // Volumes that belong to replica numbers need the numbers from 0 without gaps. That also holds if only an unreachable container of
  // an old version has such a volume. For example, replica 2 on a lost host must not take the place of replica 0.
  const unreachable = counted.filter((c) => !isReachable(c));
  const isSequential = [deployment, ...unreachable].some(({ version }) => volumesOf(version).isPerReplica);
  return arrangeSlots({
    ended,
    stopped: stoppedOf(deployment),
    contradictsStops: (c) => contradictsStops(deployment, c),
    opensUnreadyFirst: pins !== undefined || input.opensUnreadyFirst === true,
    replicas: deployment.replicas,
    numbers: pins && new Set(pins.hosts.keys()),
    usesSlots: input.usesSlots,
    isSequential,
    open: deployment.rollout?.open,
    first: deployment.rollout?.first ?? [],
    counted,
    leaving: removing,
    pending: new Set(input.pending.map(({ replica }) => replica)),
    isNew: (c) => isOfDeployed(input, c),
    mustMove: (c) => mustMove(input, c),
  });
}

function chooseReplacements(
  input: PlanInput,
  slots: readonly Slot[],
  hasEnded: (slot: Slot) => boolean,
  onLostHosts: number,
): Replacements {
  const { deployment, pace, volumesOf } = input;
  // `maxUnavailable` counts from the replicas that should be available. These exclude those that the rollout adds, those that have
  // ended, and during a revert those on lost hosts.
  const withoutAdded = Math.min(deployment.replicas, deployment.rollout?.from.replicas ?? deployment.replicas);
  const excused = slots.filter(hasEnded).length + (pace.isReverting ? onLostHosts : 0);
  return planReplacements({
    slots,
    pace,
    replicas: withoutAdded - excused,
    isProven: input.isProven,
    takesContainers: input.conditions.takesContainers,
    isExclusive: (c) => volumesOf(c.version).isExclusive || input.hasWritableFiles === true,
    hasEnded,
  });
}

/** Returns the empty slots that get a container now. */
function chooseSlotsToFill(
  input: PlanInput,
  slots: readonly Slot[],
  hasEnded: (slot: Slot) => boolean,
): readonly Slot[] {
  const missing = slots.filter((slot) => isMissing(slot, input.pace) && !hasEnded(slot));
  if (missing.length === 0) return [];
  // A pinned replica cannot be running on any other host.
  const isConfirmed =
    input.pins !== undefined || isConfirmedMissing(hostLossPolicyOf(input), input.conditions, input.operationAgeMs);
  return isConfirmed ? limitClosed(missing, slots, input.deployment) : [];
}

/** Checks that a slot has no container and no pending award. With `stopFirst`, the old container must also be gone. */
const isMissing = ({ desired, outgoing, isPending, isLeaving }: Slot, pace: Pace): boolean =>
  desired === undefined && outgoing === undefined && !isPending && !(isLeaving && pace.stopFirst);

/** Limits closed slots to the replica count before the rollout. Replicas that the rollout adds wait until they are opened. */
function limitClosed(missing: readonly Slot[], slots: readonly Slot[], { rollout }: Deployment): readonly Slot[] {
  if (rollout === undefined) return missing;
  const taken = slots.filter((slot) => slot.isOpen || !missing.includes(slot)).length;
  const closed = missing.filter(({ isOpen }) => !isOpen).slice(0, Math.max(0, rollout.from.replicas - taken));
  return [...missing.filter(({ isOpen }) => isOpen), ...closed];
}

/** Lists the containers that placement treats as already gone. */
function leavingIds(
  slots: readonly Slot[],
  excess: readonly Excess[],
  removing: readonly PlacedContainer[],
): ContainerId[] {
  const outgoing = slots.flatMap((slot) => slot.outgoing ?? []);
  const leaving = [...excess.map(({ container }) => container), ...outgoing, ...removing];
  return leaving.map(({ id }) => id).slice(0, limits.leavingContainers);
}

function removeActions(
  excess: readonly Excess[],
  misplaced: readonly PlacedContainer[],
  { removals }: Replacements,
): RemoveAction[] {
  return [
    ...excess.filter(({ container }) => isReachable(container)).map(({ container, why }) => removal(container, why)),
    ...misplaced.filter(isReachable).map((container) => removal(container, 'moved')),
    ...removals.map(({ container, why }) => removal(container, why)),
  ];
}

function slotsThatStopFirst(slots: readonly Slot[], { removals }: Replacements): readonly Slot[] {
  const stopping = new Set(removals.filter(({ why }) => why === 'stop-first').map(({ container }) => container));
  return slots.filter(({ outgoing }) => outgoing !== undefined && stopping.has(outgoing));
}

/** Plans the removal of containers whose app was deleted or recreated, or whose deployment is gone. */
export function planRemoval(
  containers: readonly PlacedContainer[],
): Pick<Plan, 'isSettled'> & { readonly actions: readonly RemoveAction[] } {
  const reachable = containers.filter(isReachable);
  const leaving = reachable.filter((c) => c.phase !== 'removing');
  return { actions: leaving.map((c) => removal(c, 'undeployed')), isSettled: reachable.length === 0 };
}

const removal = (container: PlacedContainer, why: RemoveAction['why']): RemoveAction => ({
  type: 'remove',
  hostId: container.hostId,
  containerId: container.id,
  why,
});
