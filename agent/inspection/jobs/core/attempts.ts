import { fromDetail, type Message, msg, toDetail } from '../../../../protocol/messages/message.ts';
import type { ContainerState } from '../../../../protocol/schemas/foundation/host.ts';
import { type Attempt, type AttemptOutcome, RUN_DETAIL_MAX } from '../../../../protocol/schemas/workloads/run.ts';

/** What the steward knows about the container of an attempt. */
export type Observed =
  | { readonly kind: 'reported'; readonly container: ContainerState }
  /** Its host is in contact and does not have it, and an award that is still in flight could no longer create it. */
  | { readonly kind: 'gone' }
  | { readonly kind: 'host-lost' }
  /** It is too early to tell. */
  | { readonly kind: 'uncertain' };

export interface AttemptRules {
  readonly timeoutMs: number | undefined;
  readonly isOverdue: boolean;
  readonly isCancelled: boolean;
  readonly nowMs: number;
}

/** Checks whether a container has ended. It never runs again. */
export const hasEnded = ({ phase }: Pick<ContainerState, 'phase'>): boolean =>
  phase === 'completed' || phase === 'failed';

/** Checks whether an attempt was stopped for a replica with a higher priority. */
export const wasDisplaced = ({ isDisplaced }: Attempt): boolean => isDisplaced === true;

/** Updates an attempt from its container. An outcome is final, except that `unknown` is corrected if the container reappears. */
export function observeAttempt(attempt: Attempt, observed: Observed, rules: AttemptRules): Attempt {
  if (attempt.outcome !== undefined && attempt.outcome !== 'unknown') return attempt;
  const now = new Date(rules.nowMs).toISOString();
  if (observed.kind === 'reported') return fromContainer(attempt, observed.container, rules, now);
  if (observed.kind === 'uncertain' || attempt.outcome !== undefined) return attempt;
  const host = attempt.hostName;
  if (observed.kind === 'host-lost') return ended(attempt, 'unknown', msg('jobs.host-lost', { host }), now);
  if (rules.isCancelled) return ended(attempt, 'cancelled', msg('jobs.cancelled'), now);
  const why = msg(attempt.startedAt === undefined ? 'jobs.container-never-reported' : 'jobs.container-gone', { host });
  return ended(attempt, 'unknown', why, now);
}

function fromContainer(before: Attempt, container: ContainerState, rules: AttemptRules, now: string): Attempt {
  const { containerId, hostId, hostName, awardedAt } = before;
  const { phase, exitCode, reason } = container;
  if (phase === 'removing') return before;
  // The steward's clock is used, because the timeout is measured on it.
  const startedAt = before.startedAt ?? (phase === 'running' || exitCode !== undefined ? now : undefined);
  const attempt: Attempt = { containerId, hostId, hostName, awardedAt, ...(startedAt && { startedAt }) };
  if (!hasEnded(container)) return attempt;
  const why = reason === undefined ? msg('apps.failed-without-reason') : fromDetail(reason);
  if (reason?.code === 'container-interrupted') {
    return before.outcome === 'unknown' ? before : ended(attempt, 'unknown', why, now);
  }
  const exited = { ...attempt, ...(exitCode === undefined ? {} : { exitCode }) };
  if (reason?.code === 'displaced')
    return ended({ ...exited, isDisplaced: true }, 'failed', msg('priorities.attempt-displaced', { reason: why }), now);
  // A process that exits with 0 when it is told to stop has not finished its work.
  if (container.wanted === 'stopped') {
    return !rules.isCancelled && rules.isOverdue
      ? ended(exited, 'timed-out', msg('jobs.timed-out', { seconds: (rules.timeoutMs ?? 0) / 1_000 }), now)
      : ended(exited, 'cancelled', msg('jobs.cancelled'), now);
  }
  if (phase === 'completed' && exitCode === 0 && reason === undefined)
    return { ...exited, outcome: 'succeeded', finishedAt: now };
  return ended(exited, 'failed', why, now);
}

const ended = (attempt: Attempt, outcome: AttemptOutcome, why: Message, finishedAt: string): Attempt => ({
  ...attempt,
  outcome,
  finishedAt,
  ...toDetail(why, RUN_DETAIL_MAX),
});
