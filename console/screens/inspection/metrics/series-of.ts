import type { UsageHistory } from '../../../../protocol/schemas/inspection/usage.ts';

/** A metric of a usage history. */
export type Measure = Exclude<keyof UsageHistory, 'stepMs' | 'atMs' | 'availableFromMs'>;

/** Chart data: a column of seconds since the epoch, then one column per series. Null is a gap. */
export type ChartColumns = readonly [readonly number[], ...(readonly (number | null)[])[]];

/** A history of usage or of requests. */
export type History<Name extends string> = Pick<UsageHistory, 'stepMs' | 'atMs'> &
  Partial<Record<Name, readonly (number | null)[]>>;

/** Points that are more than this many steps apart are not connected. */
const GAP_STEPS = 1.75;

/** Converts a history to chart columns. It inserts gaps where nothing was measured, such as while the agent was down. */
export function seriesOf<Name extends string>(
  history: History<NoInfer<Name>>,
  measures: readonly Name[],
): ChartColumns {
  const atS: number[] = [];
  const columns: (number | null)[][] = measures.map(() => []);
  for (const [index, atMs] of history.atMs.entries()) {
    const before = history.atMs[index - 1];
    if (before !== undefined && atMs - before > GAP_STEPS * history.stepMs) {
      atS.push((before + history.stepMs) / 1_000);
      for (const column of columns) column.push(null);
    }
    atS.push(atMs / 1_000);
    for (const [at, measure] of measures.entries()) columns[at]?.push(history[measure]?.[index] ?? null);
  }
  return [atS, ...columns];
}

export interface Summary {
  readonly now: number;
  readonly mean: number;
  readonly max: number;
}

/** Returns the latest, mean and maximum value, or undefined if there are no values. */
export function summaryOf(values: readonly number[] = []): Summary | undefined {
  const now = values.at(-1);
  if (now === undefined) return undefined;
  let sum = 0;
  let max = 0;
  for (const value of values) {
    sum += value;
    max = Math.max(max, value);
  }
  return { now, mean: sum / values.length, max };
}
