import type { AppOperationRecord, Refusal } from '../../../../protocol/schemas/foundation/operation.ts';
import type { App, Deployment } from '../../../../protocol/schemas/workloads/app.ts';
import type { Version } from '../../../../protocol/schemas/workloads/version.ts';
import { isSettled, type PlacedContainer } from '../../../foundation/hosts/core/placed-container.ts';
import { writableFilesOf } from '../../runtime/core/changed-files.ts';
import { planBlueGreen } from '../core/deploy/blue-green.ts';
import { planDeployment } from '../core/deploy/plan.ts';
import type { Pins, PlaceAction, Plan, PlanInput } from '../core/deploy/plan-types.ts';
import type { Pace } from '../core/deploy/replacements.ts';
import { hasPrimary } from '../core/planned-stops.ts';
import { dataStopReason } from '../core/rollout/data-stop-reason.ts';
import type { ResolvedPolicy } from '../core/rollout/policy.ts';
import { isBlockedByOldContainers, mustKeepOld } from '../core/rollout/rollout.ts';

/** The state of one deployment that planning needs. */
interface PlannedState {
  readonly app: App;
  readonly deployment: Deployment;
  readonly containers: readonly PlacedContainer[];
  readonly version: Version | undefined;
  readonly operation: AppOperationRecord | undefined;
  readonly policy: ResolvedPolicy;
  readonly roster?: Pins | undefined;
}

/** The planning inputs that do not come from the deployment itself. */
type Observed = Pick<PlanInput, 'volumesOf' | 'isProven' | 'origin' | 'operationAgeMs' | 'pending' | 'conditions'> &
  Partial<Pick<Pace, 'areMovesStuck'>> & { readonly nowMs: number };

/** Plans the next step of a deployment. The controller and the dry run both use it, so their results match. */
export function planStep(state: PlannedState, { areMovesStuck = false, nowMs, ...observed }: Observed): Plan {
  const { app, deployment, version, policy, containers } = state;
  const { rollout, replicas } = deployment;
  const volumesOf = memoize(observed.volumesOf);
  const stopFirst =
    policy.stopFirst !== undefined ||
    dataStopReason(state, volumesOf(deployment.version), observed.conditions.mustLeave) !== undefined;
  const pace = {
    batch: policy.batch,
    isPaused: rollout?.paused !== undefined,
    maxUnavailable: policy.maxUnavailable ?? (stopFirst ? 1 : 0),
    stopFirst,
    isReverting: rollout?.reverting !== undefined,
    areMovesStuck,
    needsRunning: hasPrimary(version?.spec),
  };
  const input = {
    app,
    deployment,
    specHash: version?.specHash,
    containers,
    ...observed,
    volumesOf,
    hasWritableFiles: writableFilesOf(version?.spec ?? {}).length > 0,
    usesSlots: version !== undefined && usesSlots(version.spec),
    pins: state.roster,
    opensUnreadyFirst: version?.spec.compose === true || hasPrimary(version?.spec),
  };
  const removingOld = { ...input, pace: { ...pace, mustKeepOld: false } };
  if (rollout === undefined) return planDeployment(removingOld);
  const keepingOld = { ...input, pace: { ...pace, mustKeepOld: true } };
  const isBlueGreen = rollout.strategy === 'blue-green' && !stopFirst && !pace.isReverting;
  const plan = isBlueGreen ? planBlueGreen(keepingOld, rollout.from) : planDeployment(keepingOld);
  return mustKeepOld(rollout, replicas, plan.proven, nowMs) ? plan : planDeployment(removingOld);
}

const usesSlots = ({ hostname = '', env = {}, binds = [] }: Version['spec']): boolean =>
  [hostname, ...Object.values(env), ...binds].some((text) => text.includes('.Task.Slot'));

/** Caches the lookup: a plan calls it many times per container, and there are few versions. */
function memoize<T>(lookup: (version: number) => T): (version: number) => T {
  const cache = new Map<number, T>();
  return (version) => {
    const result = cache.get(version) ?? lookup(version);
    cache.set(version, result);
    return result;
  };
}

/**
 * Checks whether old containers may stop first outside a rollout, after their replacements found no host. Stopping them must free
 * what the replacements need. With `maxUnavailable` 0, none of them may be ready.
 */
export function canStopOldFirst({ app, deployment, containers }: PlannedState, refusals: readonly Refusal[]): boolean {
  const hasReadyOld = containers.some((c) => c.version !== deployment.version && isSettled(c));
  if (app.rollout?.maxUnavailable === 0 && hasReadyOld) return false;
  return isBlockedByOldContainers(refusals, new Set(containers.map(({ hostId }) => hostId)));
}

/** Checks whether either all replicas must be placed or none. This applies to an operation's new replicas, outside a rollout, unless the app is global. */
export const isAllOrNothing = (
  { deployment, operation }: PlannedState,
  { isReplacement, hosts }: PlaceAction,
): boolean => operation !== undefined && deployment.rollout === undefined && !isReplacement && hosts === undefined;

/** Returns the containers that will be gone when the plan's `afterStops` are placed. */
export const stoppedBy = ({ containers }: PlannedState, { actions }: Plan) => [
  ...actions.filter((action) => action.type === 'remove'),
  ...containers.filter(({ phase }) => phase === 'removing').map(({ hostId, id }) => ({ hostId, containerId: id })),
];
