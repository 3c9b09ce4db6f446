import { expect, it } from 'vitest';
import { drillWrite, isNext, queueWrites } from '../../../../agent/data/backups/drills/core/decisions.ts';
import { drillsOf } from '../../../../agent/data/backups/drills/core/history.ts';
import { overlay } from '../../../../agent/foundation/catalog/core/overlay.ts';
import type { Drill } from '../../../../protocol/schemas/data/drill.ts';

const at = (second: number) => new Date(second * 1_000).toISOString();
const viewOf = (drills: readonly Drill[]) => overlay({ get: () => undefined, list: () => [] }, drills.map(drillWrite));

/** Parses `TEAM:PHASE`, oldest first. */
const drillsFrom = (text: string): Drill[] =>
  text.split(' ').map((each, index) => {
    const [team = '', phase] = each.split(':');
    const fields = { stack: `s${index}`, number: 1, copy: 'copy', createdAt: at(index), notices: [] };
    return { ...fields, owner: { team, createdAt: at(0) }, phase: phase as Drill['phase'] };
  });

it.each([
  ['red:done blue:waiting red:waiting', ['s1']],
  ['red:restoring red:waiting blue:waiting', ['s2']],
  ['red:removing red:waiting', []],
  ['red:restoring blue:restoring green:waiting', []],
  ['red:removing blue:restoring green:waiting', ['s2']],
])('of the drills %s, it starts %j', (text, expected) => {
  const drills = drillsFrom(text);
  expect(drills.filter((drill) => isNext(viewOf(drills), drill)).map(({ stack }) => stack)).toEqual(expected);
});

it('keeps ten drills, and a failure that only cancelled ones have followed', () => {
  const earlier = drillsFrom(Array(12).fill('red:done').join(' ')).map(
    (drill, index): Drill => ({
      ...drill,
      stack: 'shop',
      number: index + 1,
      result: index < 2 ? 'failed' : 'cancelled',
    }),
  );
  const view = overlay(viewOf(earlier), queueWrites(viewOf(earlier), 'shop', {}, 0));
  expect(drillsOf(view).map(({ number }) => number)).toEqual([2, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13]);
});
