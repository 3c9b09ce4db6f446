import type { Usage, UsageHistory } from '../../protocol/schemas/inspection/usage.ts';

/** Recent usage samples of one host or container, oldest first. A missing sample is undefined. */
export interface RecentUsage {
  readonly cpuMilli: readonly (number | undefined)[];
  readonly memoryBytes: readonly (number | undefined)[];
}

/** The number of samples kept, which covers five minutes. */
export const RECENT_SAMPLES = 60;
/** Appends one sample to each series, and drops series that have no samples left. */
export function appendSample(before: ReadonlyMap<string, RecentUsage>, usage: Usage): ReadonlyMap<string, RecentUsage> {
  const points = new Map([
    ...usage.hosts.map((host) => [host.hostId as string, host] as const),
    ...usage.containers.map((container) => [container.containerId as string, container] as const),
  ]);
  const next = new Map<string, RecentUsage>();
  for (const id of new Set([...before.keys(), ...points.keys()])) {
    const [samples, point] = [before.get(id), points.get(id)];
    const cpuMilli = [...(samples?.cpuMilli ?? []), point?.cpuMilli].slice(-RECENT_SAMPLES);
    if (cpuMilli.every((value) => value === undefined)) continue;
    next.set(id, {
      cpuMilli,
      memoryBytes: [...(samples?.memoryBytes ?? []), point?.memoryBytes].slice(-RECENT_SAMPLES),
    });
  }
  return next;
}

/** Fills a series from the host's history. The newest sample of both is assumed to be from the same time. */
export function backfill({ cpuMilli, memoryBytes }: RecentUsage, history: UsageHistory): RecentUsage {
  const filled = (own: RecentUsage['cpuMilli'], past: readonly number[]): RecentUsage['cpuMilli'] => {
    const slots: (number | undefined)[] = new Array(RECENT_SAMPLES).fill(undefined);
    for (const [index, value] of past.entries()) {
      const stepMs = (history.atMs[index] ?? 0) - (history.atMs[index - 1] ?? 0);
      const missed = index === 0 ? 0 : Math.round(stepMs / history.stepMs) - 1;
      for (let slot = 0; slot < Math.min(missed, RECENT_SAMPLES); slot++) slots.push(undefined);
      slots.push(value);
    }
    return [...slots.slice(0, slots.length - own.length), ...own].slice(-RECENT_SAMPLES);
  };
  return { cpuMilli: filled(cpuMilli, history.cpuMilli), memoryBytes: filled(memoryBytes, history.memoryBytes) };
}
