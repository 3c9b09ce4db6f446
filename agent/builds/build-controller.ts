import { ShoalError } from '../../protocol/errors.ts';
import type { ReservationId } from '../../protocol/ids.ts';
import { fromDetail, msg } from '../../protocol/messages/message.ts';
import type { Build } from '../../protocol/schemas/build.ts';
import { pause } from '../lib/pause.ts';
import { type AttemptStatus, followCall } from './build-runner.ts';
import { type Attempt, afterInterruption, currentAttempt, queueName, withResult, withState } from './core/progress.ts';
import { buildsOf, buildWrite, dueBuilds } from './core/queue.ts';
import { matchesRef } from './core/refs.ts';
import type { BuildsDeps } from './deps.ts';
import { placeBuild } from './place-build.ts';
import { buildRecords, type QueueId, queueKey } from './records.ts';

const RETRY_MS = 1_000;
const PLACEMENT_RETRY_MS = 2_000;
const PLACEMENT_TIMEOUT_MS = 3_600_000;
/** Limits catalog writes while the reason why a build waits keeps changing. */
const REPORT_EVERY_MS = 30_000;
/** A build is given up on a host that has not responded for this long, even if the host counts as alive. */
const SILENCE_MS = 60_000;

/** Places and follows the builds of the queues that this member is the steward of. */
export class BuildController {
  readonly #deps: BuildsDeps;
  readonly #driven = new Set<string>();
  readonly #stopping = new AbortController();

  constructor(deps: BuildsDeps) {
    this.#deps = deps;
  }

  /** Takes on the builds of a queue that are due. */
  wake(queue: QueueId): void {
    for (const build of this.#due(queue)) if (!this.#driven.has(build.id)) void this.#drive(build);
  }

  wakeAll(): void {
    const builds = this.#deps.records.list(buildRecords.prefix());
    for (const queue of new Map(builds.map(({ value }) => [queueKey(value), value])).values()) this.wake(queue);
  }

  stop(): void {
    this.#stopping.abort();
  }

  #due(queue: QueueId): Build[] {
    const { view, hostId, records } = this.#deps;
    const isSteward = !this.#stopping.signal.aborted && view.stewardOf(queueKey(queue)) === hostId;
    return isSteward ? dueBuilds(buildsOf(records, queue)) : [];
  }

  #latest(build: Build): Build | undefined {
    return this.#due(build).find(({ id }) => id === build.id);
  }

  /** Checks that a build is still in the same state and attempt, and that this member may decide about it. */
  #isCurrent(build: Build): boolean {
    const { isReady, view } = this.#deps;
    const latest = this.#latest(build);
    const isSame = latest?.state === build.state && currentAttempt(latest)?.claimId === currentAttempt(build)?.claimId;
    return isSame && isReady() && !view.conditions().isolated;
  }

  async #drive(first: Build): Promise<void> {
    this.#driven.add(first.id);
    for (let build = this.#latest(first); build !== undefined; build = this.#latest(first)) {
      try {
        const attempt = currentAttempt(build);
        if (!this.#isCurrent(build)) await this.#pause(RETRY_MS);
        else await (attempt === undefined ? this.#place(build) : this.#follow(build, attempt));
      } catch (error) {
        if (!(error instanceof ShoalError)) throw error;
        this.#deps.log.warn({ error, build: build.id }, 'cannot advance a build; will retry');
        await this.#pause(RETRY_MS);
      }
    }
    this.#driven.delete(first.id);
  }

  async #place(build: Build): Promise<void> {
    const { clock } = this.#deps;
    const deadlineMs = clock.monotonicMs() + PLACEMENT_TIMEOUT_MS;
    let reportAtMs = 0;
    while (this.#isCurrent(build)) {
      const placement = await placeBuild(this.#deps, build, this.#stopping.signal);
      if (placement.ok) {
        const { attempt, reservationId, limits } = placement;
        const running = {
          ...withState(build, 'running', clock.nowMs()),
          limits,
          attempts: [...build.attempts, attempt],
        };
        // If the build was cancelled meanwhile, nothing is written and the reservation expires.
        await this.#write(build, running);
        return this.#follow(running, attempt, reservationId);
      }
      const { reasons } = placement;
      if (clock.monotonicMs() >= deadlineMs)
        return this.#write(build, withState(build, 'failed', clock.nowMs(), msg('builds.no-host', { reasons })));
      const waiting = withState(build, 'queued', clock.nowMs(), msg('builds.waiting', { reasons }));
      if (clock.monotonicMs() >= reportAtMs && waiting.detail !== this.#latest(build)?.detail) {
        reportAtMs = clock.monotonicMs() + REPORT_EVERY_MS;
        await this.#write(build, waiting);
      }
      await this.#pause(PLACEMENT_RETRY_MS);
    }
  }

  async #follow(build: Build, { hostId }: Attempt, reservationId?: ReservationId): Promise<void> {
    const { catalog, view, clock } = this.#deps;
    const record = catalog.record(buildRecords.key(build));
    let respondedAtMs = clock.monotonicMs();
    while (record !== undefined && this.#isCurrent(build)) {
      const status = await this.#deps.calls.tryCall(hostId, followCall, {
        record,
        ...(reservationId && { reservationId }),
      });
      const isExpected = view.aliveIds().includes(hostId) && clock.monotonicMs() - respondedAtMs < SILENCE_MS;
      if (status?.state === 'running') respondedAtMs = clock.monotonicMs();
      else if (status === undefined && isExpected) await this.#pause(RETRY_MS);
      else return this.#write(build, this.#afterAttempt(build, status));
    }
  }

  #afterAttempt(build: Build, status: AttemptStatus | undefined): Build {
    const { records, clock } = this.#deps;
    if (status?.state === 'failed') return withState(build, 'failed', clock.nowMs(), fromDetail(status));
    if (status?.state !== 'succeeded') return afterInterruption(build, clock.nowMs());
    const spec = records.get(queueKey(build))?.spec;
    // A user may try out any branch, but only those that the definition names are deployed.
    const isDeployed = spec && build.source.type === 'git' && matchesRef(spec.git, build.source.ref);
    return withResult(build, status.result, isDeployed ? spec.deploy?.app : undefined, clock.nowMs());
  }

  /** Stores the next state of a build, unless the build has changed meanwhile. */
  async #write(before: Build, after: Build): Promise<void> {
    const { steward, events } = this.#deps;
    let isWritten = false;
    await steward.change(
      queueKey(before),
      () => {
        isWritten = this.#isCurrent(before);
        return isWritten ? [buildWrite(after)] : [];
      },
      { isGuarded: after.state === 'running' },
    );
    const { group, number, state, repository, result, detail = '', codedDetail } = after;
    if (!isWritten || (state !== 'succeeded' && state !== 'failed')) return;
    const name = queueName(after);
    const message = result
      ? msg('builds.event-succeeded', { name, number, image: `${repository}:${result.tag}` })
      : msg('builds.event-failed', { name, number, reason: fromDetail({ detail, codedDetail }) });
    events.record({ kind: `build.${state}`, message, group, build: after.id });
  }

  #pause(ms: number): Promise<boolean> {
    return pause(this.#deps.clock, ms, this.#stopping.signal);
  }
}
