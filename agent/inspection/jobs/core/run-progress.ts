import { msg } from '../../../../protocol/messages/message.ts';
import type { Attempt, Run } from '../../../../protocol/schemas/workloads/run.ts';
import type { VersionSpec } from '../../../../protocol/schemas/workloads/version.ts';
import { isActive } from '../../../../protocol/workloads/run-state.ts';
import { backoffMs } from '../../../foundation/lib/core/backoff.ts';
import type { Context } from '../../../foundation/lib/core/context.ts';
import { endRun } from '../../../workloads/apps/core/runs.ts';
import { type Observed, observeAttempt } from './attempts.ts';

/** The retries of a job with the restart policy `on-failure`. */
const ON_FAILURE_RETRIES = 3;
const RETRY_FIRST_MS = 1_000;
const RETRY_MAX_MS = 60_000;

export type RunSettings = Pick<VersionSpec, 'restart' | 'retries' | 'timeoutMs'>;

export const retriesOf = ({ retries, restart }: RunSettings): number =>
  retries ?? (restart === 'on-failure' ? ON_FAILURE_RETRIES : 0);

/** Updates a run from what is known about its containers. Returns an equal run if nothing has changed. */
export function advanceRun(
  run: Run,
  settings: RunSettings,
  observe: (attempt: Attempt) => Observed,
  context: Context,
  isOverdue = false,
): Run {
  if (!isActive(run) && run.state !== 'unknown') return run;
  const isCancelled = run.cancelRequested === true;
  const rules = { timeoutMs: settings.timeoutMs, isOverdue, isCancelled, nowMs: context.nowMs };
  const last = run.attempts.at(-1);
  // Only the last attempt can change, so that at most one is in progress.
  const attempt = last && observeAttempt(last, observe(last), rules);
  const { exitCode: _code, finishedAt: _at, detail: _detail, codedDetail: _coded, ...bare } = run;
  const next = { ...bare, attempts: attempt === undefined ? [] : [...run.attempts.slice(0, -1), attempt] };
  if (attempt !== undefined) {
    const { containerId: _id, hostId: _host, hostName: _name, awardedAt: _awarded, ...progress } = attempt;
    const { startedAt, outcome, ...result } = progress;
    if (outcome === undefined) return { ...next, state: startedAt === undefined ? 'pending' : 'running' };
    const isFinal = outcome === 'succeeded' || outcome === 'cancelled' || run.attempts.length > retriesOf(settings);
    if (isFinal || (isCancelled && outcome === 'unknown')) return { ...next, ...result, state: outcome };
  }
  if (isCancelled) return endRun(next, 'cancelled', msg('jobs.cancelled'), context);
  return attempt === last ? run : { ...next, state: 'pending' };
}

/** Returns when a run's next attempt may start, or undefined if it needs none. The delay doubles with each retry. */
export function nextAttemptAtMs({ state, attempts, createdAt, cancelRequested }: Run): number | undefined {
  if (state !== 'pending' || cancelRequested === true) return undefined;
  const last = attempts.at(-1);
  if (last === undefined) return Date.parse(createdAt);
  if (last.finishedAt === undefined) return undefined;
  return Date.parse(last.finishedAt) + backoffMs(attempts.length, RETRY_FIRST_MS, RETRY_MAX_MS);
}

/** Adds an attempt to a run that was waiting for one. */
export function withAttempt({ detail: _waited, codedDetail: _coded, ...run }: Run, attempt: Attempt): Run {
  return { ...run, attempts: [...run.attempts, attempt] };
}

/** Returns the latest missed tick, unless a later run has succeeded. `runs` are sorted from oldest to newest. */
export function openMissOf(runs: readonly Run[]): Run | undefined {
  const last = runs.findLast(({ state }) => state === 'missed' || state === 'succeeded');
  return last?.state === 'missed' ? last : undefined;
}

/**
 * Returns the finished runs beyond the history limit. `runs` are sorted from oldest to newest. Ticks that started no run are
 * counted separately, so that they cannot push out the result of the long run that caused them.
 *
 * Pruning never changes `openMissOf`: an open miss stays, and a successful run takes the missed ticks before it along.
 */
export function surplusRuns(runs: readonly Run[], history: number): Run[] {
  const finished = runs.filter((run) => !isActive(run));
  const byKind = Map.groupBy(finished, ({ state }) => state === 'skipped' || state === 'missed');
  const surplus = new Set([...byKind.values()].flatMap((kind) => kind.slice(0, -history)));
  const lastSuccess = finished.findLastIndex((run) => run.state === 'succeeded' && surplus.has(run));
  const openMiss = openMissOf(runs);
  return finished.filter(
    (run, index) => run !== openMiss && (surplus.has(run) || (run.state === 'missed' && index < lastSuccess)),
  );
}
