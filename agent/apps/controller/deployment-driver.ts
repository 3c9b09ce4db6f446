import { problemOf } from '../../../protocol/problem.ts';
import type { App, Deployment } from '../../../protocol/schemas/app.ts';
import type { AppOperationRecord } from '../../../protocol/schemas/operation.ts';
import type { Version } from '../../../protocol/schemas/version.ts';
import type { Catalog } from '../../catalog/catalog.ts';
import type { PlacedContainer } from '../../hosts/core/placed-container.ts';
import type { MeshView } from '../../hosts/mesh-view.ts';
import { clusterRecords } from '../../hosts/records.ts';
import type { Clock } from '../../lib/clock.ts';
import type { Log } from '../../lib/log.ts';
import type { Auctioneer } from '../../placement/auctioneer.ts';
import type { HostCalls } from '../../runtime/host-calls.ts';
import { updateHomes } from '../core/deploy/homes.ts';
import { judgeFailures, type Plan } from '../core/deploy/plan.ts';
import { toBeStopped } from '../core/deploy/stopped.ts';
import { type ResolvedPolicy, resolvePolicy } from '../core/rollout/policy.ts';
import { isRolling } from '../core/rollout/rollout.ts';
import { versionRecords } from '../records.ts';
import type { OperationWriter } from './operation-writer.ts';
import { hasVolume, planShare, STOPS_FOR_VOLUMES } from './plan-share.ts';
import type { Removals } from './removals.ts';
import { ReplicaPlacer } from './replica-placer.ts';
import { type Release, RolloutDriver } from './rollout-driver.ts';
import { isOnItsOwn, type Share } from './share.ts';
import type { Stuck } from './stuck-notes.ts';
import type { WorkTimes } from './work-times.ts';

/** The cluster that is always there and has no record. */
const ALL_HOSTS = 'default';
/** An operation that has not reached its goal after this long under one steward is failed and taken back. */
const OPERATION_MS = 15 * 60_000;
/** A container of a rollout that has exited once counts as working only after this: its version may be one that always exits. Milliseconds. */
const RESTARTED_MS = 30_000;
const NO_ROOM_BESIDE = 'there is no room beside the old ones';
const HELD_BY_VOLUME = 'its volumes are on this host, so it stays with them';

export interface DeploymentDriverParts {
  readonly catalog: Catalog;
  readonly view: Pick<MeshView, 'conditions' | 'aliveIds' | 'memberIds'>;
  readonly auctioneer: Pick<Auctioneer, 'place'>;
  readonly hosts: Pick<HostCalls, 'power'>;
  readonly removals: Removals;
  readonly operations: OperationWriter;
  readonly workTimes: WorkTimes;
  readonly clock: Clock;
  readonly log: Log;
  /** Asks to be called again for this app after a delay. */
  readonly later: (delayMs: number) => void;
}

/** Drives one app in one cluster from what runs to what is wanted. */
export class DeploymentDriver {
  readonly #parts: DeploymentDriverParts;
  readonly #placer: ReplicaPlacer;
  /** The operation and since when: a clock that was wrong, or a host that slept, must not end one that the others brought about. */
  #watched = { id: '', sinceMs: 0 };
  readonly #rollout: RolloutDriver;

  constructor(parts: DeploymentDriverParts) {
    this.#parts = parts;
    this.#rollout = new RolloutDriver({
      ...parts,
      hasVersion: (app, number) => this.#version(app, number) !== undefined,
    });
    const versionOf = (app: App, number: number) => this.#version(app, number);
    this.#placer = new ReplicaPlacer({ ...parts, versionOf, rollout: this.#rollout });
  }

  /** One step; answers the containers that have to leave their hosts and can't. */
  async step(app: App, deployment: Deployment, containers: readonly PlacedContainer[]): Promise<readonly Stuck[]> {
    this.#placer.begin(app, containers);
    await this.#drive(this.#shareOf(app, deployment, containers));
    return this.#placer.stuck;
  }

  #shareOf(app: App, deployment: Deployment, containers: readonly PlacedContainer[]): Share {
    const { catalog, operations } = this.#parts;
    const { cluster, version, operationId, rollout } = deployment;
    const operation = operations.running(operationId);
    return {
      ...{ app, deployment, containers, operation },
      version: this.#version(app, version),
      selector: cluster === ALL_HOSTS ? [] : catalog.get(clusterRecords.key(cluster))?.value.selector,
      release: operation !== undefined && isRolling(deployment) ? { app, deployment, operation } : undefined,
      policy: rollout ?? this.#policyOf(app, deployment),
    };
  }

  /** Of containers that are exchanged without a rollout: what they take the place of was never reached, or came back late. */
  #policyOf(app: App, deployment: Deployment): ResolvedPolicy {
    const policy = resolvePolicy(app.rollout ?? {}, deployment.replicas);
    if (!this.#placer.makesRoom(deployment)) return policy;
    return { ...policy, stopFirst: NO_ROOM_BESIDE, maxUnavailable: policy.maxUnavailable ?? 1 };
  }

  #version(app: App, number: number): Version | undefined {
    return this.#parts.catalog.get(versionRecords.key(app.group, app.name, number))?.value;
  }

  async #drive(share: Share): Promise<void> {
    const { operations, later, removals, workTimes } = this.#parts;
    const { app, deployment, operation, release, policy, containers } = share;
    // The others may be through with it by now: what is half done here must not win against that when they meet again.
    if (release !== undefined && this.#parts.view.conditions().isolated) return;
    if (operation !== undefined && (await this.#isOver(share, operation))) return;
    if (operation === undefined && isRolling(deployment) && (await operations.endOrphan(app, deployment))) return;
    if (await this.#haveVolumesMoved(share)) return;
    const failed = containers.filter((c) => c.phase === 'failed' && c.hostStatus === 'alive');
    if (failed.length > 0 && (await this.#noteFailures(share, failed))) return;
    if (release !== undefined && (await this.#isCrashing(release, containers))) return;

    await this.#keepStopped(share);
    const plan = this.#planOf(share);
    await removals.carryOut(plan.actions.filter((action) => action.type === 'remove'));
    for (const container of plan.heldByVolumes)
      this.#placer.stuck.push({ container, rule: 'volume', detail: HELD_BY_VOLUME });
    if (await this.#placer.placeAll(share, plan)) return;
    later(workTimes.nextMs(policy.minHealthyMs) ?? Number.POSITIVE_INFINITY);
    if (release !== undefined) await this.#rollout.step(release, plan);
    else if (operation === undefined) return;
    else if (plan.isSettled) await operations.succeed(app, operation);
    else later(this.#leftMs());
  }

  #planOf(share: Share): Plan {
    const { view, clock, workTimes } = this.#parts;
    const { app, deployment, operation, policy } = share;
    const { rollout } = deployment;
    return planShare(share, {
      hasVolumes: (number) => hasVolume(this.#version(app, number)),
      isProven: (c) => {
        // Of what ran before, restarts may be long ago, or people's own.
        const isSuspect = c.restarts > 0 && c.operationId === share.release?.operation.id;
        return workTimes.hasWorked(c.id, isSuspect ? suspectMs(policy) : policy.minHealthyMs);
      },
      origin: rollout === undefined ? undefined : this.#version(app, rollout.from.version)?.number,
      askedMsAgo: operation === undefined ? undefined : clock.nowMs() - Date.parse(operation.createdAt),
      pending: this.#placer.pending,
      areMovesStuck: this.#placer.areMovesStuck,
      around: view.conditions(),
    });
  }

  /** Where the volumes of replicas are is written down once they run; a rollout of such replicas says that it stops first. */
  async #haveVolumesMoved({ app, deployment, version, containers, release }: Share): Promise<boolean> {
    const withVolumes = containers.filter((c) => hasVolume(this.#version(app, c.version)));
    if (!hasVolume(version) && withVolumes.length === 0) return false;
    const { view, operations } = this.#parts;
    const members = new Set(view.memberIds());
    const changed = updateHomes(deployment, withVolumes, (hostId) => members.has(hostId));
    if (changed !== undefined) {
      await operations.changeDeployment(app, deployment, (current) => ({ ...current, homes: { ...changed.homes } }));
      if (changed.lost.length > 0) operations.reportLostVolumes(app, changed.lost);
      return true;
    }
    return release !== undefined && hasVolume(version) && this.#rollout.stopsFirst(release, STOPS_FOR_VOLUMES);
  }

  async #isOver({ app, release }: Share, operation: AppOperationRecord): Promise<boolean> {
    const { operations, clock } = this.#parts;
    if (operation.cancelRequested === true) {
      const problem = problemOf('cancelled', 'Cancelled on request.', operation.id);
      if (release === undefined) await operations.fail(app, operation, problem);
      else if (release.deployment.rollout.reverting !== undefined) return false;
      else await this.#rollout.abort(release, problem);
      return true;
    }
    if (this.#watched.id !== operation.id) this.#watched = { id: operation.id, sinceMs: clock.monotonicMs() };
    if (release === undefined && this.#leftMs() < 0) {
      const detail = `Not done after ${OPERATION_MS / 60_000} minutes; what was before is restored.`;
      await operations.fail(app, operation, problemOf('timeout', detail, operation.id));
      return true;
    }
    return false;
  }

  /** Of the time that the operation has. Milliseconds. */
  #leftMs(): number {
    return this.#watched.sinceMs + OPERATION_MS - this.#parts.clock.monotonicMs();
  }

  /** Records failures, clears them from their hosts and slows down. True when the operation was given up. */
  async #noteFailures(share: Share, failed: readonly PlacedContainer[]): Promise<boolean> {
    const { operations, removals } = this.#parts;
    const { app, deployment, operation, release } = share;
    const own = failed.filter((c) => c.version === deployment.version);
    const all = operation === undefined || own.length === 0 ? [] : await operations.addFailures(operation, own);
    // A rollout that goes back is not to suffer for what the version did that it leaves.
    const ofVersion = all.filter((failure) => (failure.version ?? operation?.version) === deployment.version);
    const fatal = operation !== undefined && judgeFailures(ofVersion) === 'give-up' ? ofVersion.at(-1) : undefined;
    if (operation !== undefined && fatal !== undefined) {
      const problem = problemOf(fatal.code, fatal.detail, operation.id);
      if (release === undefined) await operations.fail(app, operation, problem);
      else if (release.deployment.rollout.paused === undefined) await this.#rollout.giveUp(release, problem);
    }
    await removals.carryOut(
      failed.map((c) => ({ type: 'remove', hostId: c.hostId, containerId: c.id, why: 'failed' })),
    );
    if (isOnItsOwn(share, deployment.version)) this.#placer.slowDown();
    return fatal !== undefined;
  }

  /** A new version that works for a while and then exits, again and again, is given up before all run it. */
  async #isCrashing(release: Release, containers: readonly PlacedContainer[]): Promise<boolean> {
    const { deployment, operation } = release;
    if (deployment.rollout.paused !== undefined) return false;
    const crashing = containers.find(
      (c) => c.version === deployment.version && c.operationId === operation.id && isInCrashLoop(c),
    );
    if (crashing === undefined) return false;
    const detail = `${crashing.name} ${crashing.reason?.detail ?? 'exits'}, after ${crashing.restarts} restarts.`;
    await this.#rollout.giveUp(release, problemOf('container-exited', detail, operation.id));
    return true;
  }

  async #keepStopped({ containers }: Share): Promise<void> {
    const { view, hosts, log } = this.#parts;
    const stop = ({ hostId, id }: PlacedContainer) =>
      hosts.power(hostId, id, 'stop').catch((error: unknown) => {
        log.debug(
          { container: id, error },
          'a container in the place of a stopped one could not be stopped; it is tried again',
        );
      });
    await Promise.all(toBeStopped(containers, view.conditions()).map(stop));
  }
}

/** Half of the deadlines at most, which it must not miss by this alone. */
const suspectMs = ({ minHealthyMs, healthyDeadlineMs, progressDeadlineMs }: ResolvedPolicy): number =>
  Math.max(minHealthyMs, Math.min(RESTARTED_MS, healthyDeadlineMs / 2, progressDeadlineMs / 2));

/** Restarts of one container that speak against its version while it is rolled out. */
const CRASHES_MAX = 2;

const isInCrashLoop = (c: PlacedContainer): boolean => c.phase === 'backoff' && c.restarts >= CRASHES_MAX;
