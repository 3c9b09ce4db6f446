import type { UsageHistory } from '../../../../protocol/schemas/inspection/usage.ts';
import type { ChartColumns, History, Measure } from './series-of.ts';

/**
 * Aligns the histories of several containers on one time axis. Hosts sample at different times, so the points are put into slots of
 * one step. A single empty slot repeats the previous value, and a longer gap stays empty.
 */
export function alignHistories<Name extends string>(
  histories: readonly History<NoInfer<Name>>[],
  measure: Name,
): ChartColumns {
  const stepMs = Math.max(1, ...histories.map((history) => history.stepMs));
  const columns = histories.map((history) => slotsOf(history, measure, stepMs));
  const slots = columns.flatMap((column) => [...column.keys()]);
  if (slots.length === 0) return [[], ...histories.map(() => [])];
  // Use reduce, because spreading this many values into Math.min could exceed the argument limit.
  const [first, last] = slots.reduce(([min, max], slot) => [Math.min(min, slot), Math.max(max, slot)], [
    Number.POSITIVE_INFINITY,
    Number.NEGATIVE_INFINITY,
  ] as [number, number]);
  const axis = Array.from({ length: last - first + 1 }, (_, index) => first + index);
  return [
    axis.map((slot) => (slot * stepMs) / 1_000),
    ...columns.map((column) => axis.map((slot) => column.get(slot) ?? null)),
  ];
}

/** Sums the histories per slot. A slot without any sample is a gap. */
export function sumHistories(histories: readonly UsageHistory[], measure: Measure): ChartColumns {
  const [atS, ...columns] = alignHistories(histories, measure);
  const sums = atS.map((_, index) => {
    const values = columns.flatMap((column) => column[index] ?? []);
    return values.length === 0 ? null : values.reduce((sum, value) => sum + value, 0);
  });
  // Drop the newest slots until every host has reported, because a partial sum would look like a drop in usage.
  const ends = columns.map((column) => column.findLastIndex((value) => value !== null));
  const current = ends.filter((end) => end >= atS.length - 1 - FILLING_SLOTS);
  const length = current.length === 0 ? atS.length : Math.min(...current) + 1;
  return [atS.slice(0, length), sums.slice(0, length)];
}

/** A container with no sample for more than this many slots is treated as gone, and the sum does not wait for it. */
const FILLING_SLOTS = 2;

function slotsOf<Name extends string>(
  history: History<Name>,
  measure: Name,
  stepMs: number,
): ReadonlyMap<number, number> {
  const slots = new Map<number, number>();
  let before: { readonly slot: number; readonly value: number } | undefined;
  for (const [index, atMs] of history.atMs.entries()) {
    const value = history[measure]?.[index];
    if (value === undefined || value === null) continue;
    const slot = Math.floor(atMs / stepMs);
    if (before !== undefined && slot - before.slot === 2) slots.set(slot - 1, before.value);
    slots.set(slot, value);
    before = { slot, value };
  }
  return slots;
}
