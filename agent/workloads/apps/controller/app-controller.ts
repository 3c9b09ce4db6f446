import type { OperationId } from '../../../../protocol/ids.ts';
import { fromDetail, toDetail } from '../../../../protocol/messages/message.ts';
import type { App, Deployment } from '../../../../protocol/schemas/workloads/app.ts';
import { isAsleep } from '../../../../protocol/stacks/sleep.ts';
import { isJob } from '../../../../protocol/workloads/run-state.ts';
import { type Catalog, catalogViewOf } from '../../../foundation/catalog/catalog.ts';
import { operationRecords } from '../../../foundation/catalog/records.ts';
import { isGone, type PlacedContainer } from '../../../foundation/hosts/core/placed-container.ts';
import type { MeshView } from '../../../foundation/hosts/mesh-view.ts';
import type { WithExtensions } from '../../../foundation/lib/extensions.ts';
import type { Log } from '../../../foundation/lib/log.ts';
import type { Auctioneer } from '../../placement/auctioneer.ts';
import type { HostCalls } from '../../runtime/host-calls.ts';
import { isOfLaterChoice, lacksVersionToMerge } from '../core/conflicts.ts';
import { planRemoval } from '../core/deploy/plan.ts';
import { withStops } from '../core/deploy/stops.ts';
import type { WithVolumePlacement } from '../core/deploy/version-volumes.ts';
import { controlledAmong } from '../core/restore-pause.ts';
import { isAppStopped } from '../core/stopped-stacks.ts';
import type { CronScheduler } from '../cron/cron-scheduler.ts';
import { outputMask } from '../extension-points.ts';
import { appRecords } from '../records.ts';
import type { StepContext } from './define-per-app.ts';
import { DeploymentDriver } from './deployment-driver.ts';
import type { RosterView } from './observe-roster.ts';
import type { OperationWriter } from './operation-writer.ts';
import { ReadyTimes } from './ready-times.ts';
import { Removals } from './removals.ts';
import { type Stuck, StuckReporter, type StuckReporterDeps } from './stuck-reporter.ts';

export interface AppControllerDeps extends StepContext, StuckReporterDeps, WithExtensions, WithVolumePlacement {
  readonly catalog: Catalog;
  readonly view: Pick<
    MeshView,
    'containersOf' | 'conditions' | 'liveHostIds' | 'intentOf' | 'memberIds' | 'nameOf' | 'abilitiesOf' | 'host'
  > &
    RosterView;
  readonly auctioneer: Pick<Auctioneer, 'place' | 'dryRun' | 'requestMachines'>;
  readonly hosts: Pick<HostCalls, 'remove' | 'listeningPorts'>;
  readonly operations: OperationWriter;
  readonly cron: Pick<CronScheduler, 'step'>;
  readonly log: Log;
}

/** How long to wait for records that explain unexpected containers. The catalog converges within this time after a partition heals. */
const ORPHAN_GRACE_MS = 10_000;
const REASON_LENGTH = 4_096;

/**
 * Reconciles the containers of one app with its desired state. All durable state is in the catalog and the host records, so a new
 * steward can continue at any point. The state in memory only avoids repeated work.
 */
export class AppController {
  readonly #stack: string;
  readonly #app: string;
  readonly #deps: AppControllerDeps;
  readonly #removals: Removals;
  readonly #readyTimes: ReadyTimes;
  readonly #stuckReporter: StuckReporter;
  /** When orphaned containers were first seen, and the app's uid at that time. */
  #orphans: { readonly ownUid: string | undefined; readonly sinceMs: number } | undefined;
  /** The newest operation that has created a container but that the app's record lacks, and when that was first seen. */
  #awaited: { readonly id: string; readonly sinceMs: number } | undefined;
  /** When a conflict was first seen whose merge lacks the record of a version. */
  #lacksVersionSinceMs: number | undefined;
  /** One driver per cluster. */
  readonly #drivers = new Map<string, DeploymentDriver>();

  constructor(stack: string, app: string, deps: AppControllerDeps) {
    this.#stack = stack;
    this.#app = app;
    this.#deps = deps;
    this.#removals = new Removals(deps);
    this.#readyTimes = new ReadyTimes(deps.clock);
    this.#stuckReporter = new StuckReporter(stack, app, deps);
  }

  async step(): Promise<void> {
    const { view, catalog } = this.#deps;
    const containers = this.#removals.applied(
      controlledAmong(catalogViewOf(catalog), view.containersOf(this.#stack, this.#app)),
    );
    this.#readyTimes.observe(containers);
    const stuck = await this.#reconcile(containers);
    const { mustLeave } = view.conditions();
    const byId = new Map(containers.map((c) => [c.id, c]));
    await this.#stuckReporter.update(stuck, (id) => {
      const container = byId.get(id);
      return container !== undefined && mustLeave(container) && !containers.some((c) => replaces(c, container));
    });
  }

  async #reconcile(containers: readonly PlacedContainer[]): Promise<readonly Stuck[]> {
    const { catalog, operations } = this.#deps;
    const key = appRecords.key(this.#stack, this.#app);
    if (this.#awaitsVersionToMerge()) return [];
    await operations.restoreLaterChoice(this.#stack, this.#app);
    await operations.endConflictLosers(this.#stack, this.#app);
    const app = catalog.get(key)?.value;
    if (app === undefined) {
      this.#drivers.clear();
      await this.#removeWithoutApp(containers, key);
      return [];
    }
    await this.#removeOrphans(
      containers.filter((c) => c.appUid !== app.uid),
      app.uid,
    );
    const own = containers.filter((c) => c.appUid === app.uid);
    if (app.state === 'deleting') {
      const plan = planRemoval(own);
      await this.#removals.execute(plan.actions);
      if (plan.isSettled) await operations.finishDeletion(app);
      return [];
    }
    if (app.mode === 'cron') this.#deps.requeueAfter(await this.#deps.cron.step(app, this.#deps.signal()));
    // The `jobs` module starts and removes the containers of runs.
    if (isJob(app) || this.#isBehind(app, own)) return [];
    const isStopped = isAppStopped(catalogViewOf(catalog), app.stack, app.name);
    // An undeploy starts nothing, so it also completes in the bin.
    const leaving = app.deployments.filter(({ operationId }) => {
      const { kind, cancelRequested } = operations.running(operationId) ?? {};
      return kind === 'undeploy' && !cancelRequested;
    });
    const others = app.deployments.filter((each) => !leaving.includes(each));
    if (isStopped) await operations.interrupt(app, others);
    let deployments = app.deployments;
    if (isAsleep(app)) deployments = [];
    else if (isStopped) deployments = leaving;
    await this.#forgetStops(app, deployments);
    const deployed = new Set(deployments.map((d) => d.cluster));
    await this.#removals.execute(planRemoval(own.filter((c) => !deployed.has(c.cluster))).actions);
    for (const cluster of this.#drivers.keys()) if (!deployed.has(cluster)) this.#drivers.delete(cluster);
    const stuck: Stuck[] = [];
    for (const deployment of deployments) {
      const inCluster = own.filter((c) => c.cluster === deployment.cluster).map((c) => this.#masked(c));
      stuck.push(...(await this.#driverOf(deployment.cluster).step(app, deployment, inCluster)));
    }
    return stuck;
  }

  /** An app that sleeps, or whose stack is stopped, wants no replicas. All of them start when it returns. */
  async #forgetStops(app: App, active: readonly Deployment[]): Promise<void> {
    for (const deployment of app.deployments.filter((each) => each.stopped && !active.includes(each)))
      await this.#deps.operations.changeDeployment(app, deployment, (current) => withStops(current, []));
  }

  /** Masks what a container's reason quotes, which operations, rollouts and events then store. */
  #masked(container: PlacedContainer): PlacedContainer {
    const { reason } = container;
    if (reason === undefined) return container;
    const masked = this.#deps.extensions.one(outputMask)(this.#stack, fromDetail(reason));
    return { ...container, reason: { code: reason.code, ...toDetail(masked, REASON_LENGTH) } };
  }

  /**
   * Removes the containers of another app that had the same name. It waits first: after a partition they may belong to the app
   * that wins the conflict, whose record can arrive later than the host records.
   */
  async #removeOrphans(orphans: readonly PlacedContainer[], ownUid: string | undefined): Promise<void> {
    const { clock, requeueAfter } = this.#deps;
    const nowMs = clock.monotonicMs();
    const known = this.#orphans?.ownUid === ownUid ? this.#orphans : undefined;
    this.#orphans = orphans.length === 0 ? undefined : (known ?? { ownUid, sinceMs: nowMs });
    if (this.#orphans === undefined) return;
    const waitMs = this.#orphans.sinceMs + ORPHAN_GRACE_MS - nowMs;
    if (waitMs > 0) requeueAfter(waitMs);
    else await this.#removals.execute(planRemoval(orphans).actions);
  }

  /** Removes the containers of a deleted app, and those of one that was created behind a partition, while its stack got another name. */
  async #removeWithoutApp(containers: readonly PlacedContainer[], key: string): Promise<void> {
    const { catalog } = this.#deps;
    // A missing record may just not have reached this member yet.
    const isOfDeleted = ({ hostId, createdAt }: PlacedContainer) =>
      catalog.isDeleted(key, { hostId, atMs: Date.parse(createdAt) });
    if (containers.every(isOfDeleted)) return this.#removeOrphans(containers, undefined);
    const uids = new Set(catalog.list(appRecords.prefix()).map(({ value }) => value.uid));
    // The app's record may still arrive, and its key does not wake this controller.
    this.#deps.requeueAfter(ORPHAN_GRACE_MS);
    await this.#removeOrphans(
      containers.filter((c) => uids.has(c.appUid) || isOfDeleted(c)),
      undefined,
    );
  }

  /**
   * Checks whether a container shows that the app was changed on the other side of a partition. Its host's record can arrive before
   * that change, and it would then look like a surplus, or like an old version.
   */
  #isBehind(app: App, containers: readonly PlacedContainer[]): boolean {
    const { catalog, clock, requeueAfter } = this.#deps;
    const { deployments } = app;
    const isUnknown = (id: string) =>
      deployments.every(({ operationId }) => operationId < id) &&
      catalog.record(operationRecords.key(id as OperationId)) === undefined;
    const id = containers
      .filter((c) => isUnknown(c.operationId) || isOfLaterChoice(catalogViewOf(catalog), app, c))
      .map(({ operationId }) => operationId)
      .sort()
      .at(-1);
    if (id === undefined) return false;
    if (this.#awaited?.id !== id) this.#awaited = { id, sinceMs: clock.monotonicMs() };
    const waitMs = this.#awaited.sinceMs + ORPHAN_GRACE_MS - clock.monotonicMs();
    if (waitMs > 0) requeueAfter(waitMs);
    return waitMs > 0;
  }

  /** Checks whether the merge of a conflict must wait. Without both versions it would drop a user's scale, and it is not repeated. */
  #awaitsVersionToMerge(): boolean {
    const { catalog, clock, requeueAfter } = this.#deps;
    if (!lacksVersionToMerge(catalogViewOf(catalog), this.#stack, this.#app)) {
      this.#lacksVersionSinceMs = undefined;
      return false;
    }
    this.#lacksVersionSinceMs ??= clock.monotonicMs();
    const waitMs = this.#lacksVersionSinceMs + ORPHAN_GRACE_MS - clock.monotonicMs();
    if (waitMs > 0) requeueAfter(waitMs);
    return waitMs > 0;
  }

  #driverOf(cluster: string): DeploymentDriver {
    const known = this.#drivers.get(cluster);
    if (known !== undefined) return known;
    const created = new DeploymentDriver({ ...this.#deps, removals: this.#removals, readyTimes: this.#readyTimes });
    this.#drivers.set(cluster, created);
    return created;
  }
}

/** Checks whether one container is the replacement of another. */
const replaces = (one: PlacedContainer, other: PlacedContainer): boolean =>
  one.id !== other.id && one.replica === other.replica && one.cluster === other.cluster && !isGone(one);
