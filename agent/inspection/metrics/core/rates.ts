import type { UsageSample } from './history.ts';

/** Cumulative usage counters, and the current memory usage. */
export interface Counters {
  readonly cpuMicros: number;
  readonly memoryUsedBytes: number;
  readonly receivedBytes: number;
  readonly sentBytes: number;
  readonly readBytes: number;
  readonly writtenBytes: number;
}

/** Returns the mean rates between two readings. A counter that decreased was reset, so its whole value counts as the increase. */
export function sampleOf(before: Counters, now: Counters, elapsedMs: number): UsageSample {
  const perS = (field: keyof Counters): number => {
    const grown = now[field] >= before[field] ? now[field] - before[field] : now[field];
    return elapsedMs <= 0 ? 0 : (grown * 1_000) / elapsedMs;
  };
  return [
    perS('cpuMicros') / 1_000,
    now.memoryUsedBytes,
    perS('receivedBytes'),
    perS('sentBytes'),
    perS('readBytes'),
    perS('writtenBytes'),
  ];
}

/** Adds up the samples of a replica's containers. They all report the traffic of their shared network, so it counts once. */
export function sumOf(samples: readonly UsageSample[]): UsageSample {
  const column = (index: number) => samples.map((sample) => sample[index] ?? 0);
  const sum = (index: number) => column(index).reduce((total, value) => total + value, 0);
  return [sum(0), sum(1), Math.max(0, ...column(2)), Math.max(0, ...column(3)), sum(4), sum(5)];
}
