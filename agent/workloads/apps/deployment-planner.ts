import { ShoalError } from '../../../protocol/errors.ts';
import { msg, toDetail } from '../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../protocol/schemas/commands.ts';
import { type AppOperationRecord, isAppOperation } from '../../../protocol/schemas/foundation/operation.ts';
import type { App, Deployment } from '../../../protocol/schemas/workloads/app.ts';
import type { DeploymentPlan, PlannedAuction, PlannedRollout } from '../../../protocol/schemas/workloads/plan.ts';
import type { Version } from '../../../protocol/schemas/workloads/version.ts';
import { isJob } from '../../../protocol/workloads/run-state.ts';
import { overlay } from '../../foundation/catalog/core/overlay.ts';
import type { Accepted, CatalogView } from '../../foundation/catalog/core/verdict.ts';
import { isGone, isSettled, type PlacedContainer } from '../../foundation/hosts/core/placed-container.ts';
import type { MeshView } from '../../foundation/hosts/mesh-view.ts';
import { clusterRecords } from '../../foundation/hosts/records.ts';
import { elapsedMs } from '../../foundation/lib/elapsed.ts';
import type { Auctioneer } from '../placement/auctioneer.ts';
import { plannedAuction } from '../placement/core/planned-auction.ts';
import type { PlanContext } from './api.ts';
import { observeRoster, type RosterView } from './controller/observe-roster.ts';
import { canStopOldFirst, isAllOrNothing, planStep, stoppedBy } from './controller/plan-step.ts';
import { displacingReplicas } from './core/deploy/displacing.ts';
import type { Pins, PlaceAction, Plan, RemoveAction } from './core/deploy/plan-types.ts';
import type { VersionVolumes, WithVolumePlacement } from './core/deploy/version-volumes.ts';
import { type Roster, withSkipped } from './core/global/roster.ts';
import { rolloutPolicyOf } from './core/modes.ts';
import { runningOperation } from './core/operations.ts';
import { dataStopReason } from './core/rollout/data-stop-reason.ts';
import { outlineRollout } from './core/rollout/outline.ts';
import { resolvePolicy, stopFirstReason } from './core/rollout/policy.ts';
import { isRolling, mayStopFirst, stopFirst, whyStopFirst } from './core/rollout/rollout.ts';
import { decideLocally, type LocalDecisionDeps } from './local-decisions.ts';
import { appRecords, versionRecords } from './records.ts';

export interface DeploymentPlannerDeps extends LocalDecisionDeps, WithVolumePlacement {
  readonly view: Pick<MeshView, 'containersOf' | 'conditions' | 'host'> & RosterView;
  readonly auctioneer: Pick<Auctioneer, 'dryRun' | 'requestMachines'>;
}

/** The state of the deployment as the command would leave it. */
interface DeploymentState {
  readonly app: App;
  readonly deployment: Deployment;
  readonly version: Version | undefined;
  readonly operation: AppOperationRecord | undefined;
  readonly containers: readonly PlacedContainer[];
  readonly policy: ReturnType<typeof resolvePolicy>;
  readonly volumes: VersionVolumes;
  readonly roster?: Roster & Pins;
}

type Prediction = Pick<DeploymentPlan, 'replicas' | 'isGlobal' | 'fits' | 'auctions' | 'rollout'> & {
  readonly removals: readonly RemoveAction[];
};

type Removed = Parameters<Auctioneer['dryRun']>[2];

const ALL_HOSTS = 'default';

/** Computes the dry run of a deployment. It uses the same decisions and auctions as a real one, but writes and reserves nothing. */
export class DeploymentPlanner {
  readonly #deps: DeploymentPlannerDeps;

  constructor(deps: DeploymentPlannerDeps) {
    this.#deps = deps;
  }

  /** @throws ShoalError as the command itself would */
  async plan(command: CommandOf<'app.deploy'>, context: PlanContext, inPlaceOf?: string): Promise<DeploymentPlan> {
    const removal = inPlaceOf ? [{ key: appRecords.key(command.stack, inPlaceOf), value: undefined }] : [];
    const { before, verdict } = decideLocally(this.#deps, command, context.actor, removal);
    const after = overlay(before, verdict.writes);
    const state = this.#stateOf(command, verdict, after);
    const { app, deployment, containers } = state;
    const { removals, ...predicted } =
      app.mode === 'global'
        ? await this.#predictGlobal(state, after, context.signal)
        : await this.#predict(state, after, context.signal);
    return {
      cluster: deployment.cluster,
      version: deployment.version,
      isNewVersion: before.get(versionRecords.key(app.stack, app.name, deployment.version)) === undefined,
      ...predicted,
      ...this.#runningBefore(command, before, verdict),
      removals: removals.map(({ containerId, hostId, why }) => ({
        containerId,
        hostId,
        why,
        replica: containers.find(({ id }) => id === containerId)?.replica ?? 0,
        hostName: this.#deps.view.host(hostId)?.name ?? hostId,
      })),
    };
  }

  async #predict(state: DeploymentState, after: CatalogView, signal: AbortSignal): Promise<Prediction> {
    const { app, deployment } = state;
    // A run is placed like one new replica, beside any containers of earlier runs.
    const asRun = { ...state, containers: [], deployment: { ...deployment, replicas: state.operation?.replicas ?? 0 } };
    const plan = this.#next(isJob(app) ? asRun : state, after);
    const places = plan.actions.filter((action) => action.type === 'place');
    const dryRun = (action: PlaceAction, removed?: Removed) => this.#dryRun(state, action, after, signal, removed);
    const auctions = await Promise.all(places.map((action) => dryRun(action)));
    const afterStops = await Promise.all(plan.afterStops.map((action) => dryRun(action, stoppedBy(state, plan))));
    const blocked = afterStops.filter(({ wanted, placed }) => placed.length < wanted.length);
    const rollout = rolloutOf(
      state,
      plan,
      auctions.filter(({ awaitsMachines }) => !awaitsMachines),
    );
    const isPlaced = auctions.every(
      ({ wanted, placed, refusals, awaitsMachines }, index) =>
        awaitsMachines ||
        placed.length === wanted.length ||
        (places[index]?.isReplacement === true && canStopOldFirst(state, refusals)),
    );
    const removals = plan.actions.filter((action) => action.type === 'remove');
    return {
      replicas: state.deployment.replicas,
      fits: blocked.length === 0 && (rollout?.canProceed ?? isPlaced),
      auctions: [...auctions, ...blocked],
      removals: removals.filter(({ why }) => blocked.length === 0 || why !== 'stop-first'),
      ...(rollout === undefined ? {} : { rollout: rollout.planned }),
    };
  }

  /** Asks every eligible host that does not run the version yet, including those that are skipped now. */
  async #predictGlobal(given: DeploymentState, after: CatalogView, signal: AbortSignal): Promise<Prediction> {
    const inputs = readInputs(given, given.deployment.version, after);
    const roster = observeRoster(this.#deps.view, {
      ...given,
      ...inputs,
      volumePlugins: this.#deps.volumePlacement().pluginsOf(given.app, inputs.version),
      deployment: withSkipped(given.deployment, []),
      origin: undefined,
    });
    const { deployment, containers, hosts, strays } = roster;
    const state = { ...given, deployment, containers, roster };
    const { version, replicas } = deployment;
    const done = new Set(containers.filter((c) => c.version === version && !isGone(c)).map((c) => c.replica));
    const wanted = [...hosts].filter(([replica]) => !done.has(replica)).sort(([a], [b]) => a - b);
    const action: PlaceAction = {
      type: 'place',
      version,
      avoid: [],
      leaving: [],
      isReplacement: false,
      replicas: wanted.map(([replica]) => replica),
      hosts: wanted.map(([, hostId]) => hostId),
    };
    const stopped = state.policy.maxUnavailable === 0 ? [] : containers;
    const removed = stopped.map(({ hostId, id }) => ({ hostId, containerId: id }));
    const auction = await this.#dryRun(state, action, after, signal, removed);
    const rollout = rolloutOf(state, this.#next(state, after), []);
    return {
      replicas,
      isGlobal: true,
      fits: done.size + auction.placed.length > 0 && rollout?.canProceed !== false,
      auctions: [{ ...auction, refusals: [...auction.refusals, ...roster.refusals] }],
      removals: strays.map(({ hostId, id }) => ({ type: 'remove', hostId, containerId: id, why: 'surplus' })),
      ...(rollout === undefined ? {} : { rollout: rollout.planned }),
    };
  }

  #stateOf(command: CommandOf<'app.deploy'>, { operation }: Accepted, after: CatalogView): DeploymentState {
    const { view } = this.#deps;
    const { stack, app: name, cluster } = command;
    const app = after.get(appRecords.key(stack, name));
    const deployment = app?.deployments.find((one) => one.cluster === cluster);
    if (app === undefined || deployment === undefined) throw new Error('an accepted deploy must write a deployment');
    const isRunning = operation !== undefined && isAppOperation(operation) && operation.state === 'running';
    const version = after.get(versionRecords.key(stack, name, deployment.version));
    return {
      app,
      deployment,
      version,
      volumes: this.#deps.volumePlacement().ofVersion(app, cluster, version),
      operation: isRunning ? operation : undefined,
      containers: view.containersOf(stack, name).filter((c) => c.appUid === app.uid && c.cluster === cluster),
      policy: deployment.rollout ?? resolvePolicy(rolloutPolicyOf(app), deployment.replicas),
    };
  }

  #next(state: DeploymentState, after: CatalogView): Plan {
    const { app, deployment, operation } = state;
    const { rollout } = deployment;
    const versionOf = (number: number) => after.get(versionRecords.key(app.stack, app.name, number));
    return planStep(state, {
      volumesOf: (number) => this.#deps.volumePlacement().ofVersion(app, deployment.cluster, versionOf(number)),
      // Only the steward knows how long a container has been ready, so every ready container counts as proven.
      isProven: isSettled,
      origin: rollout === undefined ? undefined : versionOf(rollout.from.version)?.number,
      nowMs: this.#deps.clock.nowMs(),
      operationAgeMs: operation === undefined ? undefined : elapsedMs(this.#deps.clock, operation.createdAt),
      pending: [],
      conditions: this.#deps.view.conditions(),
    });
  }

  async #dryRun(
    state: DeploymentState,
    action: PlaceAction,
    after: CatalogView,
    signal: AbortSignal,
    removed: Removed,
  ): Promise<PlannedAuction> {
    const { app, deployment } = state;
    const { version, selector } = readInputs(state, action.version, after);
    const allOrNothing = isAllOrNothing(state, action);
    // The placement of a global app also covers hosts that run an older version.
    const replaced = action.hosts === undefined ? [] : state.containers.map(({ replica }) => replica);
    const replicas = action.replicas.filter((replica) => !replaced.includes(replica));
    const displacing = displacingReplicas(after, app, { ...action, replicas });
    const request = { ...action, app, deployment, version, selector, allOrNothing, displacing };
    const outcome = await this.#deps.auctioneer.dryRun(request, signal, removed);
    if (outcome.kind === 'cancelled') throw new ShoalError('timeout', msg('apps.dry-run-timed-out'));
    const planned = plannedAuction(action.version, action.replicas, outcome);
    const reply = removed
      ? undefined
      : await this.#deps.auctioneer.requestMachines(request, outcome, { isDryRun: true });
    if (reply === undefined) return planned;
    const notes = [...(planned.notes ?? []), toDetail(reply.reason, 1_024)];
    return { ...planned, notes, ...(reply.isWaiting && { awaitsMachines: true }) };
  }

  /** Returns the running operation that the command would join or supersede, if there is one. */
  #runningBefore(
    { stack, app, cluster }: CommandOf<'app.deploy'>,
    before: CatalogView,
    { writes, operation }: Accepted,
  ): Pick<DeploymentPlan, 'joins' | 'supersedes'> {
    if (operation !== undefined && 'runId' in operation) return writes.length === 0 ? { joins: operation.id } : {};
    const current = before.get(appRecords.key(stack, app))?.deployments.find((one) => one.cluster === cluster);
    const running = current === undefined ? undefined : runningOperation(before, current);
    if (running === undefined) return {};
    return writes.length === 0 && operation?.id === running.id ? { joins: running.id } : { supersedes: running.id };
  }
}

/** Reads a version and the selector of the deployment's cluster. @throws ShoalError not-found */
function readInputs({ app, deployment: { cluster } }: DeploymentState, number: number, after: CatalogView) {
  const version = after.get(versionRecords.key(app.stack, app.name, number));
  const selector = cluster === ALL_HOSTS ? [] : after.get(clusterRecords.key(cluster))?.selector;
  if (version === undefined) throw new ShoalError('not-found', msg('apps.version-unreadable', { version: number }));
  if (selector === undefined) throw new ShoalError('not-found', msg('apps.cluster-unreadable', { cluster }));
  return { version, selector };
}

/**
 * Predicts the rollout and whether it can proceed. Old containers that block their replacements stop first, if the policy allows
 * it.
 */
function rolloutOf(
  state: DeploymentState,
  plan: Plan,
  auctions: readonly PlannedAuction[],
): { readonly planned: PlannedRollout; readonly canProceed: boolean } | undefined {
  const { deployment, volumes, containers } = state;
  if (!isRolling(deployment)) return undefined;
  const unplaced = auctions.filter(({ wanted, placed }) => placed.length < wanted.length);
  const ownHosts = new Set(containers.map(({ hostId }) => hostId));
  const refusals = unplaced.flatMap((auction) => auction.refusals);
  const always = stopFirstReason(deployment.rollout) ?? dataStopReason(state, volumes);
  const blocking = whyStopFirst(refusals, ownHosts);
  const reason = always ?? blocking;
  const rollout = reason === undefined ? deployment.rollout : stopFirst(deployment, reason).rollout;
  return {
    planned: outlineRollout(rollout, plan.order),
    canProceed:
      (reason === undefined || mayStopFirst(deployment)) &&
      (unplaced.length === 0 || (always === undefined && blocking !== undefined)),
  };
}
