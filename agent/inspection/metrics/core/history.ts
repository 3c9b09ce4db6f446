import type { UsageHistory } from '../../../../protocol/schemas/inspection/usage.ts';

/** The usage at one point in time, in the order of {@link usageFields}. */
export type UsageSample = readonly [number, number, number, number, number, number];

export const usageFields = [
  'cpuMilli',
  'memoryBytes',
  'receivedBytesPerS',
  'sentBytesPerS',
  'readBytesPerS',
  'writtenBytesPerS',
] as const;

const columnNames = [...usageFields, 'memoryPeakBytes'] as const;

/** How long a container's history keeps each resolution: 5 s for ten minutes, 30 s for two hours, 5 min for a day. */
const usageSteps = [
  { stepMs: 5_000, points: 120 },
  { stepMs: 30_000, points: 240 },
  { stepMs: 300_000, points: 288 },
] as const;

/** A history in columns, oldest first. `values` has one column per usage field, and one for the peak memory. */
export interface UsageColumns {
  readonly stepMs: number;
  readonly atMs: number[];
  readonly values: readonly number[][];
}

/** Converts columns to the form that the API returns. */
export function namedColumns({ stepMs, atMs, values }: UsageColumns): UsageHistory {
  const named = columnNames.map((field, index) => [field, values[index] ?? []] as const);
  return { stepMs, atMs, ...(Object.fromEntries(named) as Record<(typeof columnNames)[number], number[]>) };
}

/** Keeps one day of a container's samples in up to 24 KiB, at lower resolution for older data. Each point is the mean of the samples in its step. */
export class History {
  readonly #rings = usageSteps.map(({ stepMs, points }) => new Ring(stepMs, points));

  add(atMs: number, sample: UsageSample): void {
    for (const ring of this.#rings) ring.add(atMs, sample);
  }

  /** Returns the points since `sinceMs`. @param stepMs the resolution. Default: the finest one that reaches back to `sinceMs`. */
  columns(sinceMs: number, nowMs: number, stepMs?: number): UsageColumns {
    const fitting = this.#rings.find((ring) =>
      // Allow one extra step, because a request for exactly the last ten minutes takes a moment to arrive.
      stepMs === undefined ? nowMs - sinceMs <= ring.spanMs + ring.stepMs : ring.stepMs === stepMs,
    );
    const ring = fitting ?? this.#rings.at(-1);
    if (ring === undefined) throw new Error('a history must have at least one ring');
    return ring.columns(sinceMs);
  }
}

/** How many points a new ring has room for. Most containers that a deploy replaces never need more. */
const FIRST_POINTS = 4;

/** A ring buffer of points at one resolution, which grows to its full size. Values are 32-bit floats, which is precise enough for a chart. */
class Ring {
  readonly stepMs: number;
  readonly #points: number;
  /** The time slot of the first sample, which is stored at position 0. */
  #firstSlot: number | undefined;
  #slots = new Float64Array(0);
  #values = new Float32Array(0);
  #counts = new Uint16Array(0);

  constructor(stepMs: number, points: number) {
    this.stepMs = stepMs;
    this.#points = points;
  }

  get spanMs(): number {
    return this.stepMs * this.#points;
  }

  #grow(capacity: number): void {
    const slots = this.#slots;
    const counts = this.#counts;
    const values = this.#values;
    this.#slots = new Float64Array(capacity);
    this.#counts = new Uint16Array(capacity);
    this.#values = new Float32Array(capacity * columnNames.length);
    this.#slots.set(slots);
    this.#counts.set(counts);
    this.#values.set(values);
  }

  add(atMs: number, sample: UsageSample): void {
    const slot = Math.floor(atMs / this.stepMs);
    this.#firstSlot ??= slot;
    const at = (((slot - this.#firstSlot) % this.#points) + this.#points) % this.#points;
    if (at >= this.#slots.length) this.#grow(Math.min(this.#points, Math.max(FIRST_POINTS, at * 2)));
    // The position holds another time slot. The latest write always replaces it, even if the clock was set back.
    if (this.#slots[at] !== slot) {
      this.#slots[at] = slot;
      this.#counts[at] = 0;
    }
    const count = (this.#counts[at] ?? 0) + 1;
    this.#counts[at] = count;
    sample.forEach((value, field) => {
      const index = at * columnNames.length + field;
      const before = count === 1 ? 0 : (this.#values[index] ?? 0);
      this.#values[index] = before + (value - before) / count;
    });
    const peak = at * columnNames.length + usageFields.length;
    this.#values[peak] = Math.max(sample[1], count === 1 ? 0 : (this.#values[peak] ?? 0));
  }

  columns(sinceMs: number): UsageColumns {
    const order = [...this.#slots.keys()]
      .filter((at) => (this.#counts[at] ?? 0) > 0 && ((this.#slots[at] ?? 0) + 1) * this.stepMs > sinceMs)
      .sort((a, b) => (this.#slots[a] ?? 0) - (this.#slots[b] ?? 0));
    return {
      stepMs: this.stepMs,
      atMs: order.map((at) => (this.#slots[at] ?? 0) * this.stepMs),
      values: columnNames.map((_, field) => order.map((at) => this.#values[at * columnNames.length + field] ?? 0)),
    };
  }
}
