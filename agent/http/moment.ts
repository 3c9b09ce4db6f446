const unitsMs: Readonly<Record<string, number>> = { ms: 1, s: 1_000, m: 60_000, h: 3_600_000, d: 86_400_000 };

/** A moment as it was asked for; a duration such as `10m` is so long ago by this member's clock. */
export function momentOf(text: string, nowMs: number): string {
  const agoMs = durationMsOf(text);
  return agoMs === undefined ? text : new Date(Math.max(0, nowMs - agoMs)).toISOString();
}

/** @returns undefined for what is no duration */
export function durationMsOf(text: string): number | undefined {
  const [, count, unit = ''] = /^(\d+)(ms|s|m|h|d)$/.exec(text) ?? [];
  return count === undefined ? undefined : Number(count) * (unitsMs[unit] ?? 1);
}
