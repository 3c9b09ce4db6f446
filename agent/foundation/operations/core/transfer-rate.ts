/** How many bytes a step had transferred at some time on the monotonic clock. */
export interface Sample {
  readonly atMs: number;
  readonly bytes: number;
}

/** The rate is the average over this time, so it falls to 0 when a transfer stalls. */
const WINDOW_MS = 20_000;
const INTERVAL_MS = 1_000;

/** Adds a sample, and drops the old ones. If the bytes fall, another transfer has begun. */
export function withSample(samples: readonly Sample[], sample: Sample): readonly Sample[] {
  const last = samples.at(-1);
  // The first bytes may be those that an interrupted transfer has left.
  if (last === undefined || last.bytes === 0 || sample.bytes < last.bytes) return [sample];
  if (sample.atMs - last.atMs < INTERVAL_MS) return samples;
  const start = samples.findLastIndex(({ atMs }) => sample.atMs - atMs >= WINDOW_MS);
  return [...samples.slice(Math.max(0, start)), sample];
}

/** Returns the bytes per second, or undefined while that is unknown. */
export function rateOf(samples: readonly Sample[]): number | undefined {
  const first = samples[0];
  const last = samples.at(-1);
  if (first === undefined || last === undefined || first === last) return undefined;
  return Math.round(((last.bytes - first.bytes) * 1_000) / (last.atMs - first.atMs));
}

/** Returns the fields of a running step that say how fast it is, and how long it still needs at that rate. */
export function speedOf({ bytes = 0, totalBytes = 0, bytesPerS = 0 }): { bytesPerS?: number; leftMs?: number } {
  if (bytesPerS === 0) return {};
  return { bytesPerS, ...(totalBytes > bytes && { leftMs: Math.ceil((totalBytes - bytes) / bytesPerS) * 1_000 }) };
}
