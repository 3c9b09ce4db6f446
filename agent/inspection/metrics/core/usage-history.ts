import { limits } from '../../../../protocol/limits.ts';
import type { UsageHistory } from '../../../../protocol/schemas/inspection/usage.ts';
import type { Numbers } from './formats.ts';
import { namedColumns, type UsageSample, usageFields } from './history.ts';

/** Returns the value of `usageFormat` for the samples that one round has taken of a host, or of an app's containers. */
export function usageValueOf(samples: readonly UsageSample[]): Numbers {
  const sums = usageFields.map((_, field) => samples.reduce((total, sample) => total + (sample[field] ?? 0), 0));
  return [...sums, sums[1] ?? 0, 1];
}

/**
 * Converts values of `usageFormat`, by time, to means. They are taken over all rounds of the host. Otherwise, a replica that moves
 * within a step would count in full on both hosts.
 */
export function usageHistoryOf(
  points: ReadonlyMap<number, Numbers>,
  host: ReadonlyMap<number, Numbers>,
  stepMs: number,
): UsageHistory {
  const rows = [...points].map(([atMs, value]) => {
    const rounds = Math.max(1, value[7] ?? 0, host.get(atMs)?.[7] ?? 0);
    return [...value.slice(0, 6).map((total) => total / rounds), value[6] ?? 0];
  });
  const values = Array.from({ length: 7 }, (_, field) => rows.map((row) => row[field] ?? 0));
  return namedColumns({ stepMs, atMs: [...points.keys()], values });
}

/**
 * Adds up the histories of several hosts. The newest point is left out if a host may not have reached its step yet, because it
 * would show a drop.
 */
export function totalOf(histories: readonly UsageHistory[], stepMs: number, nowMs: number): UsageHistory {
  const times = [...new Set(histories.flatMap(({ atMs }) => atMs))].sort((a, b) => a - b);
  const newestMs = times.at(-1) ?? 0;
  if (nowMs - newestMs < 10_000 && histories.some(({ atMs }) => atMs.at(-1) === newestMs - stepMs)) times.pop();
  const atMs = times.slice(-limits.usagePoints);
  const values = ([...usageFields, 'memoryPeakBytes'] as const).map((field) => {
    const sums = new Map<number, number>();
    for (const history of histories) {
      const column = history[field] ?? history.memoryBytes;
      for (const [index, at] of history.atMs.entries()) sums.set(at, (sums.get(at) ?? 0) + (column[index] ?? 0));
    }
    return atMs.map((at) => sums.get(at) ?? 0);
  });
  return namedColumns({ stepMs, atMs, values });
}

/** Removes the points from `untilMs` on. The history of a container includes them. */
export function endAt(history: UsageHistory, untilMs = Number.POSITIVE_INFINITY): UsageHistory {
  const atMs = history.atMs.filter((at) => at < untilMs);
  const columns = [...usageFields.map((field) => history[field]), history.memoryPeakBytes ?? history.memoryBytes];
  return namedColumns({ stepMs: history.stepMs, atMs, values: columns.map((column) => column.slice(0, atMs.length)) });
}
