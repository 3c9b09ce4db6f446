import type { UsageSample } from './history.ts';

/** Cumulative usage counters, and the current memory usage. */
export interface Counters {
  readonly cpuMicros: number;
  readonly memoryBytes: number;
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
    now.memoryBytes,
    perS('receivedBytes'),
    perS('sentBytes'),
    perS('readBytes'),
    perS('writtenBytes'),
  ];
}
