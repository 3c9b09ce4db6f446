import { historySpanMs } from '../../../../protocol/schemas/inspection/usage.ts';
import { LATENCY_BUCKETS_MS, type PathCounts } from '../../../traffic/ingress/core/proxy-state.ts';
import { mergePaths, notablePaths } from './paths.ts';
import { HOUR_MS, resolutions } from './range.ts';
import type { RingFormat } from './ring.ts';

/** The spare points cover a range that is widened to whole hours. */
const tiers = resolutions.map(({ stepMs, spanMs }) => ({ stepMs, points: spanMs / stepMs + 14 }));

export type Numbers = readonly number[];

/** Values are sums and counts, never means or percentiles, so that they can be combined across time and hosts. */
const numbers = (extension: string, count: number, maxIndex?: number): RingFormat<Numbers> => ({
  extension,
  tiers,
  valueBytes: 4 * count,
  encode(values, into) {
    for (let index = 0; index < count; index++) into.setFloat32(4 * index, values[index] ?? 0);
  },
  decode(from) {
    const values: number[] = [];
    for (let index = 0; index < count; index++) values.push(from.getFloat32(4 * index));
    return values;
  },
  merge: (a, b) =>
    a.map((value, index) => (index === maxIndex ? Math.max(value, b[index] ?? 0) : value + (b[index] ?? 0))),
});

/** The sum of each of `usageFields`, the highest memory use, and the number of samples. */
export const usageFormat = numbers('usage', 8, 6);
/** The errors of a route, and its requests in each latency bucket. */
export const requestsFormat = numbers('requests', 2 + LATENCY_BUCKETS_MS.length);
/** The milliseconds for which the proxy's counters were read. This tells a time without requests from a gap. */
export const measuredFormat = numbers('measured', 1);

/** The most notable paths of a route in each hour, as lines of JSON. About 25 fit. */
export const pathsFormat: RingFormat<readonly PathCounts[]> = {
  extension: 'paths',
  tiers: [{ stepMs: HOUR_MS, points: historySpanMs / HOUR_MS + 2 }],
  valueBytes: 1_016,
  encode(paths, into) {
    const text = notablePaths(paths).map((counts) => `${JSON.stringify(counts)}\n`);
    new TextEncoder().encodeInto(text.join(''), new Uint8Array(into.buffer, into.byteOffset, into.byteLength));
  },
  // The last line is padding, or did not fit.
  decode: (from) => JSON.parse(`[${new TextDecoder().decode(from).split('\n').slice(0, -1).join()}]`),
  merge: (a, b) => mergePaths([...a, ...b]),
};
