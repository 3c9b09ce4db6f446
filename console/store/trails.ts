import type { Usage, UsageHistory } from '../../protocol/schemas/usage.ts';

/** Recent usage samples of one host or container, oldest first. A missing sample is undefined. */
export interface Trail {
  readonly cpuMilli: readonly (number | undefined)[];
  readonly memoryBytes: readonly (number | undefined)[];
}

/** The number of samples kept, which covers five minutes. */
export const TRAIL_SLOTS = 60;
/** Appends one sample to each series, and drops series that have no samples left. */
export function extended(before: ReadonlyMap<string, Trail>, usage: Usage): ReadonlyMap<string, Trail> {
  const points = new Map([
    ...usage.hosts.map((host) => [host.hostId as string, host] as const),
    ...usage.containers.map((container) => [container.containerId as string, container] as const),
  ]);
  const next = new Map<string, Trail>();
  for (const id of new Set([...before.keys(), ...points.keys()])) {
    const [trail, point] = [before.get(id), points.get(id)];
    const cpuMilli = [...(trail?.cpuMilli ?? []), point?.cpuMilli].slice(-TRAIL_SLOTS);
    if (cpuMilli.every((value) => value === undefined)) continue;
    next.set(id, { cpuMilli, memoryBytes: [...(trail?.memoryBytes ?? []), point?.memoryBytes].slice(-TRAIL_SLOTS) });
  }
  return next;
}

/** Fills a series from the host's history. The newest sample of both is assumed to be from the same time. */
export function withPast({ cpuMilli, memoryBytes }: Trail, history: UsageHistory): Trail {
  const filled = (own: Trail['cpuMilli'], past: readonly number[]): Trail['cpuMilli'] => {
    const slots: (number | undefined)[] = new Array(TRAIL_SLOTS).fill(undefined);
    for (const [index, value] of past.entries()) {
      const stepMs = (history.atMs[index] ?? 0) - (history.atMs[index - 1] ?? 0);
      const missed = index === 0 ? 0 : Math.round(stepMs / history.stepMs) - 1;
      for (let slot = 0; slot < Math.min(missed, TRAIL_SLOTS); slot++) slots.push(undefined);
      slots.push(value);
    }
    return [...slots.slice(0, slots.length - own.length), ...own].slice(-TRAIL_SLOTS);
  };
  return { cpuMilli: filled(cpuMilli, history.cpuMilli), memoryBytes: filled(memoryBytes, history.memoryBytes) };
}
