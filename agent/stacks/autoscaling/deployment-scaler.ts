import { type Message, msg, toDetail } from '../../../protocol/messages/message.ts';
import type { AutoscalePolicy, Autoscaler, AutoscaleStatus } from '../../../protocol/schemas/stacks/autoscale.ts';
import type { App, Deployment } from '../../../protocol/schemas/workloads/app.ts';
import { type Catalog, catalogViewOf } from '../../foundation/catalog/catalog.ts';
import type { Steward } from '../../foundation/catalog/steward.ts';
import type { EventRecorder } from '../../foundation/events/event-recorder.ts';
import { isGone, isReachable, type PlacedContainer } from '../../foundation/hosts/core/placed-container.ts';
import type { MeshView } from '../../foundation/hosts/mesh-view.ts';
import type { Clock } from '../../foundation/lib/clock.ts';
import { type CapacityDeps, capacityOf } from '../../workloads/apps/capacity.ts';
import { ReadyTimes } from '../../workloads/apps/controller/ready-times.ts';
import { activeSchedule } from '../../workloads/apps/core/autoscale-policy.ts';
import { runningOperation } from '../../workloads/apps/core/operations.ts';
import { replicaCap } from '../../workloads/apps/core/team-quota.ts';
import { appRecords } from '../../workloads/apps/records.ts';
import { type Evaluation, evaluate, type History } from './core/evaluate.ts';
import { measure } from './core/measure.ts';
import { restrictionOf } from './core/restriction.ts';
import { scaleWrites } from './core/writes.ts';
import type { Load } from './load-collector.ts';

/** A container's usage counts once it has been ready for two sampling intervals, so that its start does not look like load. */
const WARM_UP_MS = 10_000;
/** A state that keeps the autoscaler from following the load is recorded as an event once it has lasted this long. */
const REPORT_AFTER_MS = 30_000;
const REPORTED_STATES: readonly AutoscaleStatus['state'][] = ['at-max', 'no-capacity', 'no-metrics'];

export interface DeploymentScalerDeps extends CapacityDeps {
  readonly catalog: Catalog;
  readonly view: CapacityDeps['view'] & Pick<MeshView, 'containersOf' | 'conditions'>;
  readonly steward: Pick<Steward, 'change' | 'refusalOf'>;
  readonly events: Pick<EventRecorder, 'record'>;
  readonly clock: Clock;
}

type Names = Pick<Autoscaler, 'stack' | 'app' | 'cluster'>;

/** Applies the policy of one deployment. Its state is in memory only: a new steward starts by holding the current count. */
export class DeploymentScaler {
  readonly #names: Names;
  readonly #deps: DeploymentScalerDeps;
  readonly #readyTimes: ReadyTimes;
  #history: History | undefined;
  #state = { name: '', sinceMs: 0, isReported: false };
  /** Undefined before the first step. */
  status: AutoscaleStatus | undefined;

  constructor({ stack, app, cluster }: Names, deps: DeploymentScalerDeps) {
    this.#names = { stack, app, cluster };
    this.#deps = deps;
    this.#readyTimes = new ReadyTimes(deps.clock);
  }

  /** Evaluates the policy in the steward's queue, so that no command can come between the decision and its write. */
  async step(load: Load): Promise<void> {
    const { catalog, steward, clock } = this.#deps;
    const { stack, app: name, cluster } = this.#names;
    const key = appRecords.key(stack, name);
    const read = () => {
      const app = catalog.get(key)?.value;
      return { app, deployment: app?.deployments.find((each) => each.cluster === cluster) };
    };
    let decision: { readonly from: number; readonly to: number; readonly reasons: readonly Message[] } | undefined;
    try {
      await steward.change(
        key,
        () => {
          const { app, deployment } = read();
          if (app === undefined || deployment?.autoscale === undefined) return [];
          const { replicas, reasons } = this.#evaluate(app, deployment, deployment.autoscale, load);
          if (replicas === deployment.replicas) return [];
          decision = { from: deployment.replicas, to: replicas, reasons };
          return scaleWrites(catalogViewOf(catalog), app, deployment, replicas, clock.nowMs());
        },
        { isGuarded: true },
      );
    } finally {
      // A write also takes effect if only its second copy failed.
      if (decision !== undefined && read().deployment?.replicas !== decision.from)
        this.#record('autoscale.scaled', msg('autoscaling.event-scaled', { ...this.#params, ...decision }));
    }
  }

  #evaluate(app: App, deployment: Deployment, policy: AutoscalePolicy, load: Load): Evaluation {
    const { catalog, view, clock, steward } = this.#deps;
    const containers = view.containersOf(app.stack, app.name).filter(({ appUid }) => appUid === app.uid);
    const conditions = view.conditions();
    this.#readyTimes.observe(containers);
    const measurements = measure({
      policy,
      deployment,
      containers,
      usageOf: (id) => (this.#readyTimes.hasBeenReady(id, WARM_UP_MS) ? load.usage.get(id) : undefined),
      traffic: load.trafficOf(this.#params.app),
      hasUnseenHosts: conditions.unseenMs !== undefined,
    });
    const isBusy = runningOperation(catalogViewOf(catalog), deployment) !== undefined;
    const evaluation = evaluate({
      policy,
      measurements,
      current: deployment.replicas,
      history: this.#history,
      nowMs: clock.monotonicMs(),
      isWarmingUp: this.#readyTimes.nextMs(WARM_UP_MS) !== undefined,
      schedule: activeSchedule(policy, clock.nowMs()),
      restriction: restrictionOf(app, deployment, isBusy, conditions),
      capacity: () => this.#capacity(deployment, containers),
      quotaCap: (wanted) =>
        replicaCap(deployment.replicas, wanted, (replicas) =>
          steward.refusalOf(scaleWrites(catalogViewOf(catalog), app, deployment, replicas, clock.nowMs())),
        ),
    });
    this.#history = evaluation.history;
    const metrics = measurements.flatMap(({ metric, total, count }) =>
      count === 0 ? [] : { metric, value: total / count },
    );
    this.status = { state: evaluation.state, ...toDetail(evaluation.message, 1_024), metrics };
    this.#reportState(evaluation);
    return evaluation;
  }

  /** Estimates how many replicas fit, including those that are placed. */
  #capacity({ cluster, version, rollout }: Deployment, containers: readonly PlacedContainer[]): number {
    const placed = containers.filter((c) => c.cluster === cluster && isReachable(c) && !isGone(c));
    const free = capacityOf(this.#deps, { app: this.#params.app, cluster }, rollout?.from.version ?? version);
    return new Set(placed.map(({ replica }) => replica)).size + free.total;
  }

  #reportState({ state, message, reasons }: Evaluation): void {
    const nowMs = this.#deps.clock.monotonicMs();
    if (state !== this.#state.name) this.#state = { name: state, sinceMs: nowMs, isReported: false };
    const { isReported, sinceMs } = this.#state;
    if (isReported || nowMs - sinceMs < REPORT_AFTER_MS || !REPORTED_STATES.includes(state)) return;
    this.#state.isReported = true;
    this.#record(`autoscale.${state}`, msg('autoscaling.event-limited', { ...this.#params, reasons, message }));
  }

  get #params() {
    const { stack, app, cluster } = this.#names;
    return { app: `${stack}/${app}`, cluster };
  }

  #record(kind: string, message: Message): void {
    this.#deps.events.record({ kind, message, stack: this.#names.stack, app: this.#names.app });
  }
}
