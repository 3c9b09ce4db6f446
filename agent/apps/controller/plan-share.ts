import type { App, Deployment } from '../../../protocol/schemas/app.ts';
import type { AppOperationRecord, Refusal } from '../../../protocol/schemas/operation.ts';
import type { Version } from '../../../protocol/schemas/version.ts';
import { isSettled, type PlacedContainer } from '../../hosts/core/placed-container.ts';
import { planBeside } from '../core/deploy/beside.ts';
import type { Pace } from '../core/deploy/exchange.ts';
import { type PlaceAction, type Plan, type PlanInput, planDeployment } from '../core/deploy/plan.ts';
import type { ResolvedPolicy } from '../core/rollout/policy.ts';
import { isReleaseHeld, isRoomTaken } from '../core/rollout/rollout.ts';

/** Why a version with volumes is exchanged as it is. */
export const STOPS_FOR_VOLUMES = 'volumes are used by one container at a time';

/** One cluster's share of an app, as a plan looks at it. */
interface PlannedShare {
  readonly app: App;
  readonly deployment: Deployment;
  readonly containers: readonly PlacedContainer[];
  readonly version: Version | undefined;
  readonly operation: AppOperationRecord | undefined;
  readonly policy: ResolvedPolicy;
}

/** What the planning member knows besides the records. */
type Sight = Pick<PlanInput, 'hasVolumes' | 'isProven' | 'origin' | 'askedMsAgo' | 'pending' | 'around'> &
  Partial<Pick<Pace, 'areMovesStuck'>>;

/** What is next for a deployment: the same for the steward that does it and for whoever asks what it would do. */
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

/** A plan asks again and again for each container, and there are few versions. */
function askedOnce(ask: (version: number) => boolean): (version: number) => boolean {
  const answers = new Map<number, boolean>();
  return (version) => {
    const answer = answers.get(version) ?? ask(version);
    answers.set(version, answer);
    return answer;
  };
}

/**
 * Whether replacements that found no host may have their old containers stop first although no rollout looks after that: it has to
 * help, and if none may be missing, none may work.
 */
export function mayMakeRoom({ app, deployment, containers }: PlannedShare, refusals: readonly Refusal[]): boolean {
  const areWorking = containers.some((c) => c.version !== deployment.version && isSettled(c));
  if (app.rollout?.maxUnavailable === 0 && areWorking) return false;
  return isRoomTaken(refusals, new Set(containers.map(({ hostId }) => hostId)));
}

/** Whether replicas get hosts only if all of them do: what people wait for and nothing else runs in the place of. */
export const isAllOrNothing = ({ deployment, operation }: PlannedShare, { isExchange }: PlaceAction): boolean =>
  operation !== undefined && deployment.rollout === undefined && !isExchange;

export const hasVolume = (version: Version | undefined): boolean => (version?.spec.volumes ?? []).length > 0;
