import { ShoalError } from '../../../protocol/errors.ts';
import { msg, toDetail } from '../../../protocol/messages/message.ts';
import type { Container } from '../../../protocol/schemas/foundation/host.ts';
import type { LogEntry } from '../../../protocol/schemas/inspection/logs.ts';
import type { Attempt, Run } from '../../../protocol/schemas/workloads/run.ts';
import { MAIN } from '../../../protocol/workloads/extra-containers.ts';
import { isActive } from '../../../protocol/workloads/run-state.ts';
import type { Catalog } from '../../foundation/catalog/catalog.ts';
import type { Watchers } from '../../foundation/catalog/watchers.ts';
import type { MeshView } from '../../foundation/hosts/mesh-view.ts';
import type { Clock } from '../../foundation/lib/clock.ts';
import { runRecords } from '../../workloads/apps/records.ts';
import type { LogsApi } from '../logs/api.ts';
import type { LogOptions } from '../logs/log-reader.ts';
import { hasEnded } from './core/attempts.ts';

/** How long the record of a host may lag behind the run that reports its container as started. */
const HOST_RECORD_LAG_MS = 3_000;

export interface RunLogsDeps {
  readonly catalog: Pick<Catalog, 'get'>;
  readonly view: Pick<MeshView, 'container'>;
  readonly watchers: Pick<Watchers, 'watch'>;
  readonly logs: Pick<LogsApi, 'logs' | 'previousLogs'>;
  readonly clock: Clock;
}

type Batches = AsyncGenerator<readonly LogEntry[]>;

/** Reads the output of a run: that of each attempt in turn, and by default only that of its main container. */
export class RunLogs {
  readonly #deps: RunLogsDeps;

  constructor(deps: RunLogsDeps) {
    this.#deps = deps;
  }

  /** With `follow`, waits for attempts to start, and ends when the run has finished and its last line has been read. */
  async *read({ stack, app, id }: Run, options: LogOptions, signal: AbortSignal): Batches {
    const current = () => this.#deps.catalog.get(runRecords.key(stack, app, id))?.value;
    const isOver = () => {
      const run = current();
      return !options.follow || run === undefined || !isActive(run);
    };
    for (let index = 0; !signal.aborted; index++) {
      const attemptNow = () => current()?.attempts[index];
      const canRead = () => attemptNow()?.outcome !== undefined || hasOutput(this.#containerOf(attemptNow()));
      await this.#until(() => isOver() || canRead(), signal);
      const attempt = attemptNow();
      if (attempt === undefined) return;
      if (!canRead() || (attempt.outcome !== undefined && attempt.startedAt === undefined)) continue;
      // The log of a lost host would never end.
      const lost = new AbortController();
      const done = new AbortController();
      const isLost = () => current() === undefined || attemptNow()?.outcome === 'unknown';
      const follow = options.follow && !isLost();
      if (follow) void this.#until(isLost, done.signal).then(() => lost.abort());
      try {
        yield* this.#attempt(attempt, { container: MAIN, ...options, follow }, AbortSignal.any([signal, lost.signal]));
      } finally {
        done.abort();
        lost.abort();
      }
    }
  }

  async *#attempt(attempt: Attempt, options: LogOptions, signal: AbortSignal): Batches {
    const { logs, clock } = this.#deps;
    const target = { container: attempt.containerId };
    const lagging = new AbortController();
    const lagMs = Date.parse(attempt.startedAt ?? attempt.awardedAt) + HOST_RECORD_LAG_MS - clock.nowMs();
    const cancel = clock.after(Math.max(0, Math.min(lagMs, HOST_RECORD_LAG_MS)), () => lagging.abort());
    await this.#until(() => this.#containerOf(attempt) !== undefined, AbortSignal.any([signal, lagging.signal]));
    cancel();
    const container = this.#containerOf(attempt);
    if (container !== undefined && container.phase !== 'failed') {
      yield* logs.logs(target, { ...options, untilExit: true }, signal);
      return;
    }
    try {
      yield* await logs.previousLogs(target, options, signal);
    } catch (error) {
      if (!(error instanceof ShoalError)) throw error;
      const { containerId, hostId, hostName } = attempt;
      const why = error.code === 'not-found' ? msg('jobs.logs-expired') : error.codedMessage;
      const place = { containerId, container: containerId, replica: 0, hostId, hostName };
      yield [{ type: 'missing', ...place, code: error.code, ...toDetail(why, 1_024) }];
    }
  }

  #containerOf(attempt: Attempt | undefined): Container | undefined {
    return attempt && this.#deps.view.container(attempt.containerId);
  }

  /** Resolves when the condition holds or the signal is aborted. */
  #until(condition: () => boolean, signal: AbortSignal): Promise<void> {
    const { promise, resolve } = Promise.withResolvers<void>();
    const check = () => {
      if (signal.aborted || condition()) resolve();
    };
    const unwatch = this.#deps.watchers.watch(check);
    signal.addEventListener('abort', check);
    check();
    return promise.finally(() => {
      unwatch();
      signal.removeEventListener('abort', check);
    });
  }
}

const hasOutput = (container: Container | undefined): boolean =>
  container !== undefined &&
  (container.phase === 'running' || container.phase === 'stopping' || (hasEnded(container) && 'exitCode' in container));
