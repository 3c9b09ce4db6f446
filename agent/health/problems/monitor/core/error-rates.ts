import type { App } from '../../../../../protocol/schemas/workloads/app.ts';
import { type Level, levelOf } from './latch.ts';
import { thresholdOf } from './thresholds.ts';

export const SAMPLE_MS = 10_000;
/** Five minutes. */
const SAMPLES_KEPT = 30;
/** Two minutes, which is longer than a burst of errors stays in the average. */
const STEADY_SAMPLES = 13;
/** In their first minute, errors that go on raise the average with each sample, and a burst does not. These samples span 30 seconds. */
const RISING = { samples: 4, factor: 1.1 };

/** Requests per second, on average over the last minute. */
export interface Rates {
  readonly requests: number;
  readonly errors: number;
}

type Settings = Pick<App, 'alerts'> | undefined;

const reaches = ({ requests, errors }: Rates, percent: number): boolean =>
  errors > 0 && 100 * errors >= percent * requests * (1 - 1e-9);

/** Checks for half the threshold. The sum over all hosts can reach a share only if some host does. */
export const isElevated = (rates: Rates, app: Settings): boolean =>
  reaches(rates, thresholdOf(app, 'errorPercent') / 2);

/** Adds a sample of all hosts. Returns no samples once none of them is elevated. */
export function addRates(before: readonly Rates[], rates: Rates, app: Settings): readonly Rates[] {
  const samples = [...before, rates].slice(-SAMPLES_KEPT);
  return samples.some((each) => isElevated(each, app)) ? samples : [];
}

export function errorLevelOf(samples: readonly Rates[], app: Settings): Level | undefined {
  const latest = samples.at(-1) ?? { requests: 0, errors: 0 };
  const requests = (samples.reduce((sum, each) => sum + each.requests, 0) * SAMPLE_MS) / 1_000;
  const isAbove = (rates: Rates) => reaches(rates, thresholdOf(app, 'errorPercent'));
  const isSteady = samples.length >= STEADY_SAMPLES && samples.slice(-STEADY_SAMPLES).every(isAbove);
  const last = samples.slice(-RISING.samples).map(({ errors }) => errors);
  const isRising =
    last.filter((errors, index) => errors > (last[index - 1] ?? 0) * RISING.factor).length === RISING.samples;
  const isHigh = requests >= thresholdOf(app, 'minRequests') && isAbove(latest) && (isSteady || isRising);
  return levelOf(isHigh, isElevated(latest, app));
}
