import type { Clock } from './clock.ts';

/** A smaller change of the wall clock is not treated as a step. Members' clocks may differ by as much. */
const STEP_MIN_MS = 2_000;
const PERIODS_KEPT = 16;
const STARTS_KEPT = 10_000;

/** A span of monotonic time during which the wall clock was `offsetMs` ahead of it. */
type Period = { offsetMs: number; readonly fromMs: number; toMs: number };
/** `periods` has the current one first. `starts` maps timestamps to the monotonic clock, because a step back makes them occur twice. */
type History = { steps: number; readonly periods: Period[]; readonly starts: Map<number, number> };

const histories = new WeakMap<Clock, History>();

function historyOf(clock: Clock): History {
  const history: History = histories.get(clock) ?? { steps: 0, periods: [], starts: new Map() };
  histories.set(clock, history);
  const toMs = clock.monotonicMs();
  const offsetMs = clock.nowMs() - toMs;
  const [last] = history.periods;
  if (last !== undefined && Math.abs(offsetMs - last.offsetMs) < STEP_MIN_MS) last.offsetMs = offsetMs;
  else {
    history.periods.unshift({ offsetMs, fromMs: last?.toMs ?? Number.NEGATIVE_INFINITY, toMs });
    history.periods.splice(PERIODS_KEPT);
    if (last !== undefined) history.steps += 1;
  }
  if (last !== undefined) last.toMs = toMs;
  return history;
}

/** Returns how often the wall clock has been stepped. The controller runtime calls it every few seconds, which dates each step. */
export const countClockSteps = (clock: Clock): number => historyOf(clock).steps;

/**
 * Returns the time since a stored timestamp, without the steps that this process's wall clock has made since then.
 *
 * @param start when something happened, never a deadline. A time in the future gives a negative result, and an invalid one NaN.
 */
export function elapsedMs(clock: Clock, start: string | number): number {
  const { periods, starts } = historyOf(clock);
  const atMs = new Date(start).getTime();
  const nowMs = clock.monotonicMs();
  let startMs = starts.get(atMs);
  if (startMs === undefined) {
    const past = periods.filter(({ offsetMs }) => atMs - offsetMs <= nowMs + STEP_MIN_MS);
    if (periods.length === 1 || past.length === 0) return clock.nowMs() - atMs;
    const own = past.find(
      ({ offsetMs, fromMs, toMs }) => fromMs <= atMs - offsetMs && atMs - offsetMs <= toMs + STEP_MIN_MS,
    );
    // A time that this clock never showed comes from a member whose clock did not make the same step.
    const offsetMs = own?.offsetMs ?? Math.min(...past.map((period) => period.offsetMs));
    startMs = atMs - offsetMs;
    if (starts.size >= STARTS_KEPT) starts.clear();
    starts.set(atMs, startMs);
  }
  return Math.round(nowMs - startMs);
}

/** Returns the current time as if no clock had been stepped since `start`, to compare with a deadline that was set at that time. */
export const nowSinceMs = (clock: Clock, start: string | number): number =>
  new Date(start).getTime() + elapsedMs(clock, start);
