import { limits } from '../../../../protocol/limits.ts';
import { historySpanMs } from '../../../../protocol/schemas/inspection/usage.ts';

export const HOUR_MS = 3_600_000;

/** How long each resolution is kept. Points of an hour are computed from those of 5 minutes. */
export const resolutions = [
  { stepMs: 5_000, spanMs: 600_000 },
  { stepMs: 30_000, spanMs: 2 * HOUR_MS },
  { stepMs: 300_000, spanMs: historySpanMs },
] as const;

export interface RangeRequest {
  readonly sinceMs: number;
  /** Default: now. */
  readonly untilMs?: number;
  /** Default: the finest one that covers the range. */
  readonly stepMs?: number;
}

/** The steps that overlap with the time from `sinceMs` to just before `untilMs`. */
export type Range = Required<RangeRequest>;

/** Shortens a range to what is kept, and to what one response can hold. If nothing is left, `sinceMs` is not before `untilMs`. */
export function fitRange(request: RangeRequest, nowMs: number, keptMs = historySpanMs): Range {
  const untilMs = Math.min(request.untilMs ?? nowMs, nowMs);
  const wantedMs = Math.max(request.sinceMs, nowMs - keptMs, 0);
  const choices = [...resolutions, { stepMs: HOUR_MS, spanMs: historySpanMs }].map(({ stepMs, spanMs }) => ({
    stepMs,
    // One extra step, because a request for exactly the last ten minutes takes a moment to arrive.
    sinceMs: Math.max(wantedMs, nowMs - spanMs - stepMs, untilMs - (limits.usagePoints - 1) * stepMs),
  }));
  const chosen =
    choices.find(({ stepMs }) => stepMs === request.stepMs) ?? choices.find(({ sinceMs }) => sinceMs === wantedMs);
  return { stepMs: HOUR_MS, sinceMs: wantedMs, ...chosen, untilMs };
}

/** Returns the start of the first step of a range, and the end of its last one. */
export const boundsOf = ({ sinceMs, untilMs, stepMs }: Range) => ({
  sinceMs: Math.floor(sinceMs / stepMs) * stepMs,
  untilMs: Math.ceil(untilMs / stepMs) * stepMs,
});
