import { msg } from '../../../protocol/messages/message.ts';
import type { App, Deployment } from '../../../protocol/schemas/app.ts';
import type { AppOperationRecord, Refusal } from '../../../protocol/schemas/operation.ts';
import type { Version } from '../../../protocol/schemas/version.ts';
import { isSettled, type PlacedContainer } from '../../hosts/core/placed-container.ts';
import { planBeside } from '../core/deploy/beside.ts';
import type { Pace } from '../core/deploy/exchange.ts';
import { type PlaceAction, type Plan, type PlanInput, planDeployment } from '../core/deploy/plan.ts';
import type { ResolvedPolicy } from '../core/rollout/policy.ts';
import { isReleaseHeld, isRoomTaken } from '../core/rollout/rollout.ts';

/** The reason why a version with volumes stops its old containers first. */
export const STOPS_FOR_VOLUMES = msg('apps.stop-first-volumes');

/** The state of one deployment that planning needs. */
interface PlannedShare {
  readonly app: App;
  readonly deployment: Deployment;
  readonly containers: readonly PlacedContainer[];
  readonly version: Version | undefined;
  readonly operation: AppOperationRecord | undefined;
  readonly policy: ResolvedPolicy;
}

/** The planning inputs that do not come from the deployment itself. */
type Sight = Pick<PlanInput, 'hasVolumes' | 'isProven' | 'origin' | 'askedMsAgo' | 'pending' | 'around'> &
  Partial<Pick<Pace, 'areMovesStuck'>>;

/** Plans the next step of a deployment. The controller and the dry run both use it, so their results match. */
export function planShare(share: PlannedShare, { areMovesStuck = false, ...sight }: Sight): Plan {
  const { app, deployment, version, policy, containers } = share;
  const { rollout, replicas } = deployment;
  const stopFirst = hasVolume(version) || policy.stopFirst !== undefined;
  const pace = {
    batch: policy.batch,
    isPaused: rollout?.paused !== undefined,
    maxUnavailable: policy.maxUnavailable ?? (stopFirst ? 1 : 0),
    stopFirst,
    isReverting: rollout?.reverting !== undefined,
    areMovesStuck,
  };
  const hasVolumes = askedOnce(sight.hasVolumes);
  const input = { app, deployment, specHash: version?.specHash, containers, ...sight, hasVolumes };
  const released = { ...input, pace: { ...pace, isReleaseHeld: false } };
  if (rollout === undefined) return planDeployment(released);
  const held = { ...input, pace: { ...pace, isReleaseHeld: true } };
  const isBeside = rollout.strategy === 'blue-green' && !stopFirst && !pace.isReverting;
  const plan = isBeside ? planBeside(held, rollout.from) : planDeployment(held);
  return isReleaseHeld(rollout, replicas, plan.proven) ? plan : planDeployment(released);
}

/** Caches the lookup: a plan calls it many times per container, and there are few versions. */
function askedOnce(ask: (version: number) => boolean): (version: number) => boolean {
  const answers = new Map<number, boolean>();
  return (version) => {
    const answer = answers.get(version) ?? ask(version);
    answers.set(version, answer);
    return answer;
  };
}

/**
 * Checks whether old containers may stop first outside a rollout, after their replacements found no host. Stopping them must free
 * what the replacements need. With `maxUnavailable` 0, none of them may be ready.
 */
export function mayMakeRoom({ app, deployment, containers }: PlannedShare, refusals: readonly Refusal[]): boolean {
  const areWorking = containers.some((c) => c.version !== deployment.version && isSettled(c));
  if (app.rollout?.maxUnavailable === 0 && areWorking) return false;
  return isRoomTaken(refusals, new Set(containers.map(({ hostId }) => hostId)));
}

/** Checks whether either all replicas must be placed or none. This applies to an operation's new replicas, outside a rollout. */
export const isAllOrNothing = ({ deployment, operation }: PlannedShare, { isExchange }: PlaceAction): boolean =>
  operation !== undefined && deployment.rollout === undefined && !isExchange;

export const hasVolume = (version: Version | undefined): boolean => (version?.spec.volumes ?? []).length > 0;
