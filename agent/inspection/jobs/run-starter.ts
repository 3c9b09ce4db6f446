import { type Message, msg, toDetail } from '../../../protocol/messages/message.ts';
import type { App } from '../../../protocol/schemas/workloads/app.ts';
import { RUN_DETAIL_MAX, type Run } from '../../../protocol/schemas/workloads/run.ts';
import { type Catalog, catalogViewOf } from '../../foundation/catalog/catalog.ts';
import { clusterRecords } from '../../foundation/hosts/records.ts';
import { nowSinceMs } from '../../foundation/lib/elapsed.ts';
import type { OperationWriter } from '../../workloads/apps/controller/operation-writer.ts';
import { displacingReplicas } from '../../workloads/apps/core/deploy/displacing.ts';
import type { WithVolumePlacement } from '../../workloads/apps/core/deploy/version-volumes.ts';
import { refusalMessage } from '../../workloads/apps/core/messages.ts';
import { endRun, runsOf } from '../../workloads/apps/core/runs.ts';
import { readVersion } from '../../workloads/apps/core/versions.ts';
import type { Auctioneer } from '../../workloads/placement/auctioneer.ts';
import { wasDisplaced } from './core/attempts.ts';
import { nextAttemptAtMs } from './core/run-progress.ts';
import { type PlaceAttemptDeps, placeAttempt } from './place-attempt.ts';
import type { RunOwnership } from './run-ownership.ts';

/** How long a run waits for a host, if it is unattended or the hosts are only busy. A user's run otherwise fails at once. */
const PLACEMENT_MS = 5 * 60_000;
/** How long a run waits for a machine that a pool is creating. */
const MACHINE_MS = 3_600_000;
const AUCTION_EVERY_MS = 2_000;
/** A run that was displaced waits for room without a limit. After `PLACEMENT_MS`, it asks this often. */
const LATE_AUCTION_EVERY_MS = 30_000;
const HOSTS_NAMED_MAX = 8;

export interface RunStarterDeps extends PlaceAttemptDeps, WithVolumePlacement {
  readonly catalog: Catalog;
  readonly auctioneer: Pick<Auctioneer, 'requestMachines'>;
  readonly ownership: Pick<RunOwnership, 'canStart' | 'canTakeOver'>;
  readonly operations: Pick<OperationWriter, 'running' | 'addDecisions' | 'setAwaitedMachines'>;
}

/** The times of a run that waits for its next attempt, on the monotonic clock. */
interface Waiting {
  readonly sinceMs: number;
  nextAuctionMs: number;
}

/** Finds hosts for the runs of one job that are waiting for an attempt. */
export class RunStarter {
  readonly #deps: RunStarterDeps;
  #waiting = new Map<string, Waiting>();

  constructor(deps: RunStarterDeps) {
    this.#deps = deps;
  }

  async step(app: App, runs: readonly Run[]): Promise<void> {
    const { clock, requeueAfter, ownership } = this.#deps;
    const before = this.#waiting;
    this.#waiting = new Map();
    for (const run of runs) {
      const atMs = nextAttemptAtMs(run);
      if (atMs === undefined) continue;
      const waiting = before.get(run.id) ?? { sinceMs: clock.monotonicMs(), nextAuctionMs: 0 };
      this.#waiting.set(run.id, waiting);
      const failedAt = run.attempts.at(-1)?.finishedAt;
      const retryInMs = failedAt === undefined ? 0 : atMs - nowSinceMs(clock, failedAt);
      const waitMs = Math.max(retryInMs, waiting.nextAuctionMs - clock.monotonicMs());
      requeueAfter(waitMs > 0 ? waitMs : AUCTION_EVERY_MS);
      if (waitMs <= 0 && ownership.canStart(run, waiting.sinceMs)) await this.#start(app, run, waiting);
    }
  }

  async #start(app: App, run: Run, waiting: Waiting): Promise<void> {
    const { catalog, clock, operations, writer } = this.#deps;
    const { cluster, operationId } = run;
    const version = readVersion(catalogViewOf(catalog), app, run.version);
    const selector = cluster === 'default' ? [] : catalog.get(clusterRecords.key(cluster))?.value.selector;
    const isLate = clock.monotonicMs() - waiting.sinceMs >= PLACEMENT_MS;
    const unplaced = (why: Message, isFinal: boolean) =>
      writer.change(run, (current, context) => {
        if (nextAttemptAtMs(current) === undefined) return current;
        if (isFinal) return endRun(current, 'failed', why, context);
        // Refusals contain numbers that keep changing, so only the first explanation is written.
        return current.detail === undefined ? { ...current, ...toDetail(why, RUN_DETAIL_MAX) } : current;
      });
    if (version === undefined || selector === undefined) {
      const why =
        version === undefined
          ? msg('apps.version-unreadable', { version: run.version })
          : msg('apps.cluster-unreadable', { cluster });
      await unplaced(why, isLate);
      return;
    }
    const deployment = { cluster, version: version.number, replicas: 1, operationId };
    const volumes = this.#deps.volumePlacement().ofVersion(app, cluster, version);
    const location = volumes.of(0);
    const mustRunAlone = volumes.isSoleWriter || (volumes.isColocated && location.volumeHost === undefined);
    const isRunning = ({ attempts }: Run) => attempts.some(({ outcome }) => outcome === undefined);
    if (mustRunAlone && runsOf(catalogViewOf(catalog), app).some(isRunning)) {
      await unplaced(msg('jobs.volume-in-use'), false);
      return;
    }
    const request = { app, deployment, version, selector, replicas: [0], ...location, allOrNothing: true };
    const displacing = displacingReplicas(catalogViewOf(catalog), app, request);
    const outcome = await placeAttempt(this.#deps, run, { ...request, displacing });
    const operation = operations.running(operationId);
    if (operation !== undefined) await operations.addDecisions(operation, outcome.decisions);
    if (outcome.kind === 'placed') return;
    waiting.nextAuctionMs = clock.monotonicMs() + (isLate ? LATE_AUCTION_EVERY_MS : AUCTION_EVERY_MS);
    if (outcome.kind === 'cancelled') return;
    const waitedMs = clock.monotonicMs() - waiting.sinceMs;
    const reply = await this.#deps.auctioneer.requestMachines(request, outcome, { waitedMs });
    if (reply?.isWaiting) {
      if (operation !== undefined) await operations.setAwaitedMachines(operation, reply.reason);
      await unplaced(reply.reason, waitedMs >= MACHINE_MS && !run.attempts.slice(-1).some(wasDisplaced));
      return;
    }
    const isAttended = run.attempts.length === 0 && run.scheduledAt === undefined;
    const lines = [msg('jobs.unplaceable'), ...outcome.refusals.slice(0, HOSTS_NAMED_MAX).map(refusalMessage)];
    const isFinal = isAttended ? isLate || !outcome.isTransient : isLate && !run.attempts.slice(-1).some(wasDisplaced);
    await unplaced(msg('common.lines', { lines: reply ? [...lines, reply.reason] : lines }), isFinal);
  }
}
