import { problemOf } from '../../../../protocol/foundation/problem.ts';
import { fromDetail, msg } from '../../../../protocol/messages/message.ts';
import type { Problem } from '../../../../protocol/schemas/foundation/common.ts';
import type { AppOperationRecord, Refusal } from '../../../../protocol/schemas/foundation/operation.ts';
import type { Deployment } from '../../../../protocol/schemas/workloads/app.ts';
import { type Catalog, catalogViewOf } from '../../../foundation/catalog/catalog.ts';
import type { PlacedContainer } from '../../../foundation/hosts/core/placed-container.ts';
import type { MeshView } from '../../../foundation/hosts/mesh-view.ts';
import type { Clock } from '../../../foundation/lib/clock.ts';
import { canonicalJson } from '../../../foundation/lib/core/canonical-json.ts';
import type { Auctioneer } from '../../placement/auctioneer.ts';
import { refusal } from '../../placement/core/filter.ts';
import { displacingReplicas } from '../core/deploy/displacing.ts';
import { isClosed, type Roster, SKIPPED_DETAILS_MAX, skippedHost, withSkipped } from '../core/global/roster.ts';
import { refusalMessage } from '../core/messages.ts';
import { isAwaitingVersion } from '../core/rollout/rollout.ts';
import type { StepContext } from './define-per-app.ts';
import type { DeploymentState } from './deployment-state.ts';
import { failedBefore } from './failed-hosts.ts';
import type { OperationWriter } from './operation-writer.ts';
import type { Removals } from './removals.ts';
import type { RolloutDriver } from './rollout-driver.ts';

/** How often skipped hosts are asked whether they can take their replica by now. */
const RETRY_MS = 10_000;

export interface RosterDriverDeps extends StepContext {
  readonly catalog: Catalog;
  readonly view: Pick<MeshView, 'conditions' | 'nameOf'>;
  readonly auctioneer: Pick<Auctioneer, 'dryRun'>;
  readonly operations: OperationWriter;
  readonly removals: Removals;
  readonly rollout: RolloutDriver;
  readonly clock: Clock;
}

/**
 * Keeps a global deployment in step with its hosts. A host that cannot take its replica is *skipped*: it keeps the container that it
 * has, operations go on without it, and it is asked again until it can.
 */
export class RosterDriver {
  readonly #deps: RosterDriverDeps;
  /** The earliest time of the next retry, on the monotonic clock. */
  #retryAtMs = 0;

  constructor(deps: RosterDriverDeps) {
    this.#deps = deps;
  }

  /** Stores a changed roster, and removes the containers that are not part of it. Returns true if the step must end. */
  async sync(state: DeploymentState, roster: Roster): Promise<boolean> {
    const { view, operations, removals } = this.#deps;
    const { deployment, operation } = state;
    const { replicas, skipped = [] } = roster.deployment;
    // An isolated member cannot know which hosts are lost.
    if (view.conditions().isolated) return true;
    if (await this.#skipOverQuota(state, roster)) return true;
    if (operation !== undefined) {
      if (replicas === 0 && (await this.#failWithoutHosts(state, roster, operation))) return true;
      await operations.setHosts(operation, { replicas, skipped: skipped.slice(0, SKIPPED_DETAILS_MAX) });
    }
    if (canonicalJson(roster.deployment) !== canonicalJson(deployment)) {
      await this.#replace(state, roster.deployment);
      return true;
    }
    await removals.execute(
      roster.strays.map(({ hostId, id, phase }) => {
        return { type: 'remove', hostId, containerId: id, why: phase === 'failed' ? 'failed' : 'surplus' };
      }),
    );
    return operation === undefined && this.#retry(state, roster);
  }

  /** Skips the hosts that refused their replicas. */
  async skip(state: DeploymentState, refusals: readonly Refusal[]): Promise<void> {
    const { operations, clock } = this.#deps;
    const { app, deployment } = state;
    const added = refusals.map((each) => skippedHost(each, deployment.version));
    this.#retryAtMs = clock.monotonicMs() + RETRY_MS;
    if (!(await this.#replace(state, withSkipped(deployment, [...(deployment.skipped ?? []), ...added])))) return;
    const reasons = refusals.slice(0, SKIPPED_DETAILS_MAX).map(refusalMessage);
    const names = { app: `${app.stack}/${app.name}`, count: refusals.length };
    operations.reportUnplaced(app, msg('apps.event-hosts-skipped', { ...names, reasons }));
  }

  /**
   * Skips the hosts on which an operation's containers could not be pulled or created. Returns true if it did. A rollout has
   * stopped the old container by then, so it skips only one host, and only for a full disk. Otherwise a broken version would take
   * the app down on one host after another.
   */
  async skipFailed(state: DeploymentState, failed: readonly PlacedContainer[]): Promise<boolean> {
    const { deployment, operation, activeRollout } = state;
    if (operation === undefined || failed.length === 0) return false;
    if (activeRollout !== undefined) {
      const hasSkipped = deployment.skipped?.some(({ rule }) => rule === 'failed-before') === true;
      if (hasSkipped || failed.length > 1 || failed[0]?.reason?.code !== 'disk-full') return false;
    }
    const refusals = failed.map(({ hostId: id, reason }) => {
      const cause = reason === undefined ? msg('apps.failed-without-reason') : fromDetail(reason);
      return refusal({ id, name: this.#deps.view.nameOf(id) }, 'failed-before', failedBefore(cause));
    });
    await this.skip(state, refusals);
    return true;
  }

  /** Skips the hosts that the team's quota does not cover, starting with those without a container. Returns true if it did. */
  async #skipOverQuota(state: DeploymentState, { hosts, containers }: Roster): Promise<boolean> {
    const { operations, view } = this.#deps;
    const cap = operations.replicaCap(state.app, state.deployment, hosts.size);
    if (cap === undefined) return false;
    const surplus = [...new Set([...containers.map(({ hostId }) => hostId), ...hosts.values()])].slice(cap.replicas);
    await this.skip(
      state,
      surplus.map((id) => refusal({ id, name: view.nameOf(id) }, 'quota', cap.reason)),
    );
    return true;
  }

  /** Fails an operation whose version runs on no host. Returns false for a rollout that is not waiting for that version. */
  async #failWithoutHosts(state: DeploymentState, roster: Roster, operation: AppOperationRecord): Promise<boolean> {
    const { operations, rollout } = this.#deps;
    const { app, deployment, activeRollout } = state;
    const problem = noHostProblem(roster, operation);
    if (activeRollout === undefined) await operations.fail(app, operation, problem);
    else if (isAwaitingVersion(activeRollout.deployment, deployment.version))
      await rollout.giveUp(activeRollout, problem);
    else return false;
    return true;
  }

  /** Asks the skipped hosts in a dry run, and takes back those that would accept. Returns true if there were any. */
  async #retry(state: DeploymentState, { deployment }: Roster): Promise<boolean> {
    const { auctioneer, clock, signal, requeueAfter } = this.#deps;
    const { app, version, selector, allContainers } = state;
    const { skipped = [] } = deployment;
    const hosts = skipped.filter((entry) => !isClosed(entry)).map(({ hostId }) => hostId);
    if (hosts.length === 0 || version === undefined || selector === undefined) return false;
    const waitMs = this.#retryAtMs - clock.monotonicMs();
    requeueAfter(waitMs > 0 ? waitMs : RETRY_MS);
    if (waitMs > 0) return false;
    this.#retryAtMs = clock.monotonicMs() + RETRY_MS;
    if (this.#deps.operations.replicaCap(app, deployment, deployment.replicas + 1) !== undefined) return false;
    const request = { app, deployment, version, selector, hosts, replicas: [...hosts.keys()], allOrNothing: false };
    const removed = allContainers.map(({ hostId, id }) => ({ hostId, containerId: id }));
    const replicas = hosts.flatMap((hostId, replica) => (removed.some((c) => c.hostId === hostId) ? [] : replica));
    const displacing = displacingReplicas(catalogViewOf(this.#deps.catalog), app, { replicas });
    const { placed } = await auctioneer.dryRun({ ...request, displacing }, signal(), removed);
    const left = skipped.filter(({ hostId }) => !placed.some((each) => each.hostId === hostId));
    return placed.length > 0 && this.#replace(state, withSkipped(deployment, left));
  }

  /** Replaces the deployment, unless it has changed since the step began. */
  #replace({ app, deployment }: DeploymentState, next: Deployment): Promise<boolean> {
    const seen = canonicalJson(deployment);
    return this.#deps.operations.changeDeployment(app, deployment, (current) =>
      canonicalJson(current) === seen ? next : undefined,
    );
  }
}

/** Explains why no host runs a global app. If containers failed, the problem has the code of the last failure. */
function noHostProblem({ deployment, refusals }: Roster, { id, failures }: AppOperationRecord): Problem {
  const skipped = (deployment.skipped ?? []).filter((entry) => !isClosed(entry));
  const reasons = [...skipped, ...refusals]
    .slice(0, SKIPPED_DETAILS_MAX)
    .map((each) => refusalMessage({ detail: each.rule, ...each }));
  const lines = [msg('apps.global-no-host'), ...reasons];
  return problemOf(failures.at(-1)?.code ?? 'unplaceable', msg('common.lines', { lines }), id);
}
