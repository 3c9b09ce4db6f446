import type { ContainerId } from '../../../protocol/ids.ts';
import { limits } from '../../../protocol/limits.ts';
import type { App } from '../../../protocol/schemas/workloads/app.ts';
import type { Run } from '../../../protocol/schemas/workloads/run.ts';
import { isActive, isJob } from '../../../protocol/workloads/run-state.ts';
import { catalogViewOf } from '../../foundation/catalog/catalog.ts';
import { historyOf } from '../../foundation/catalog/core/record-kind.ts';
import { isReachable, type PlacedContainer } from '../../foundation/hosts/core/placed-container.ts';
import type { MeshView } from '../../foundation/hosts/mesh-view.ts';
import { elapsedMs } from '../../foundation/lib/elapsed.ts';
import { RECHECK_MS } from '../../workloads/apps/controller/define-per-app.ts';
import { restoreHolding } from '../../workloads/apps/core/restore-holds.ts';
import { controlledAmong } from '../../workloads/apps/core/restore-pause.ts';
import { cancelRun, runsOf } from '../../workloads/apps/core/runs.ts';
import { isStackStopped } from '../../workloads/apps/core/stopped-stacks.ts';
import { appRecords, runRecords, versionRecords } from '../../workloads/apps/records.ts';
import { AttemptObserver } from './attempt-observer.ts';
import { hasEnded } from './core/attempts.ts';
import { advanceRun, nextAttemptAtMs, type RunSettings, surplusRuns, withAttempt } from './core/run-progress.ts';
import { revokeAttempt } from './place-attempt.ts';
import { RunStarter, type RunStarterDeps } from './run-starter.ts';

/** How long an ended container without a run is kept. The record of its run may not have reached this member yet. */
const STRAY_MS = 60_000;
/** A run stays this long after it has finished, whatever the history limit, so that clients can read its result. */
const RESULT_MS = 60_000;

export interface JobControllerDeps extends RunStarterDeps {
  readonly view: MeshView;
}

/** Executes the runs of one job. All durable state is in the run records, so a new steward can continue at any point. */
export class JobController {
  readonly #key: ReturnType<typeof appRecords.key>;
  readonly #deps: JobControllerDeps;
  readonly #observer: AttemptObserver;
  readonly #starter: RunStarter;
  /** When each container without a run was first seen, on the monotonic clock. */
  #strays = new Map<ContainerId, number>();

  constructor(stack: string, app: string, deps: JobControllerDeps) {
    this.#key = appRecords.key(stack, app);
    this.#deps = deps;
    this.#observer = new AttemptObserver(deps);
    this.#starter = new RunStarter(deps);
  }

  async step(): Promise<void> {
    const { catalog, writer, clock } = this.#deps;
    const app = catalog.get(this.#key)?.value;
    // The apps module removes the containers and runs of an app that is being deleted.
    if (app?.state !== 'active' || !isJob(app)) return;
    const current = () => runsOf(catalogViewOf(catalog), app);
    for (const run of current()) if (isActive(run) || run.state === 'unknown') await this.#advance(app, run);
    this.#observer.retain(current());
    await this.#stopAndRemove(app, current());
    await this.#starter.step(app, current());
    const isExpired = (run: Run) => this.#isDue(RESULT_MS - elapsedMs(clock, run.finishedAt ?? run.createdAt));
    await writer.remove(app, surplusRuns(current(), app.history ?? limits.runHistory).filter(isExpired));
  }

  /** Checks that no time is left. Otherwise it asks for a step at that time. */
  #isDue(leftMs: number): boolean {
    if (leftMs > 0) this.#deps.requeueAfter(leftMs);
    return leftMs <= 0;
  }

  #containersOf({ stack, name, uid }: App): PlacedContainer[] {
    const { catalog, view } = this.#deps;
    return controlledAmong(catalogViewOf(catalog), view.containersOf(stack, name)).filter(
      ({ appUid }) => appUid === uid,
    );
  }

  #isStopped({ stack, name }: App): boolean {
    const records = catalogViewOf(this.#deps.catalog);
    return isStackStopped(records, stack) || restoreHolding(records, stack, name) !== undefined;
  }

  #settingsOf({ stack, app, version }: Run): RunSettings | undefined {
    return this.#deps.catalog.get(versionRecords.key(stack, app, version))?.value.spec;
  }

  async #advance(app: App, seen: Run): Promise<void> {
    const { writer, operations, view, ownership } = this.#deps;
    const last = seen.attempts.at(-1);
    // The steward of a cron tick also withdraws attempts without asking the host, so the host's word is not enough for those.
    const isRevocable =
      seen.state === 'pending' && seen.scheduledAt === undefined && last !== undefined && !last.outcome;
    const isGone = isRevocable && this.#observer.observe(app, seen, last, this.#containersOf(app)).kind === 'gone';
    if (isGone && ownership.canTakeOver()) await revokeAttempt(this.#deps, seen, last);
    await writer.change(seen, (stored, context) => {
      const containers = this.#containersOf(app);
      const isCancelled =
        operations.running(stored.operationId)?.cancelRequested || this.#hasLostStop(stored) || this.#isStopped(app);
      let run = isCancelled ? cancelRun(stored) : stored;
      // A container that the record does not list was started by another steward, whose write was overridden or is still on its way.
      const unlisted = containers.find(
        ({ id, operationId }) => operationId === run.operationId && !run.attempts.some((a) => a.containerId === id),
      );
      // That steward may have revoked the last attempt, which an isolated one then recorded as unknown.
      const { startedAt, containerId: lastId } = run.attempts.at(-1) ?? {};
      if (unlisted && run.state === 'unknown' && !startedAt && !containers.some(({ id }) => id === lastId))
        run = { ...run, state: 'pending', attempts: run.attempts.slice(0, -1) };
      if (unlisted !== undefined && nextAttemptAtMs({ ...run, cancelRequested: false }) !== undefined) {
        const { id: containerId, hostId, createdAt: awardedAt } = unlisted;
        run = withAttempt(run, { containerId, hostId, hostName: view.nameOf(hostId), awardedAt });
      }
      const observe = (attempt: Run['attempts'][number]) => this.#observer.observe(app, run, attempt, containers);
      return advanceRun(run, this.#settingsOf(run) ?? {}, observe, context, this.#isOverdue(run));
    });
  }

  /** Checks whether a request to stop the run has lost against progress on the other side of a partition. */
  #hasLostStop({ stack, app, id }: Run): boolean {
    return this.#deps.catalog
      .list(historyOf(runRecords.key(stack, app, id)))
      .some(({ value }) => value.cancelRequested);
  }

  /** Stops the containers that must not go on, and removes those whose logs need not be kept. */
  async #stopAndRemove(app: App, runs: readonly Run[]): Promise<void> {
    const { clock, view, hosts, log, requeueAfter } = this.#deps;
    const signal = this.#deps.signal();
    const { mustLeave } = view.conditions();
    const strays = new Map<ContainerId, number>();
    const requests = this.#containersOf(app).flatMap((container) => {
      const { id, hostId, phase } = container;
      if (!isReachable(container) || phase === 'removing') return [];
      const remove = (why: string) => hosts.power(hostId, id, 'remove', { why, signal });
      const run = runs.find(({ operationId }) => operationId === container.operationId);
      if (run === undefined) {
        if (this.#isStopped(app)) return remove('undeployed');
        const sinceMs = this.#strays.get(id) ?? clock.monotonicMs();
        strays.set(id, sinceMs);
        return hasEnded(container) && this.#isDue(sinceMs + STRAY_MS - clock.monotonicMs())
          ? remove('run expired')
          : [];
      }
      if (hasEnded(container)) {
        const isRecorded = !run.attempts.some((a) => a.containerId === id && a.outcome === undefined);
        return isRecorded && (mustLeave(container) || this.#isStopped(app)) ? remove('job finished') : [];
      }
      if (!this.#isStopped(app) && !this.#mustStop(run, container)) return [];
      if (phase === 'claimed' || phase === 'pulling') return remove('on request');
      return container.wanted === 'stopped' ? [] : hosts.power(hostId, id, 'stop', { signal });
    });
    this.#strays = strays;
    // A host whose agent crashes loses the request.
    if (requests.length > 0) requeueAfter(RECHECK_MS);
    for (const result of await Promise.allSettled(requests)) {
      if (result.status === 'fulfilled') continue;
      log.debug({ error: result.reason }, 'failed to stop or remove the container of a run; will retry');
      requeueAfter(1_000);
    }
  }

  /** A container stops if its run is cancelled or has timed out, or if its host has returned after the run went on without it. */
  #mustStop(run: Run, container: PlacedContainer): boolean {
    const { view } = this.#deps;
    const attempt = run.attempts.find(({ containerId }) => containerId === container.id);
    if (run.cancelRequested === true || view.host(container.hostId)?.drainedAt !== undefined) return true;
    if (attempt === undefined) return false;
    return attempt !== run.attempts.at(-1) || run.state === 'failed' || this.#isOverdue(run);
  }

  /** Checks whether the last attempt has run for longer than the timeout. Pulling the image does not count. */
  #isOverdue(run: Run): boolean {
    const timeoutMs = this.#settingsOf(run)?.timeoutMs;
    const startedAt = run.attempts.at(-1)?.startedAt;
    if (timeoutMs === undefined || startedAt === undefined) return false;
    return this.#isDue(timeoutMs - elapsedMs(this.#deps.clock, startedAt));
  }
}
