import { expect, it } from 'vitest';
import { drillsInTurn } from '../../../../agent/data/backups/drills/core/decisions.ts';
import { drillResultsOf, resultWrite } from '../../../../agent/data/backups/drills/core/results.ts';
import { overlay } from '../../../../agent/foundation/catalog/core/overlay.ts';
import type { CatalogView } from '../../../../agent/foundation/catalog/core/verdict.ts';
import type { DrillResult } from '../../../../protocol/schemas/data/backups/schedule.ts';

it.each([
  ['red1 red2', 'red1'],
  ['red1 red2 blue1', 'red1 blue1'],
  ['red1 blue1 green1', 'red1 blue1'],
])('of the drills %s, it runs %s', (drills, expected) => {
  expect(drillsInTurn(drills.split(' '), (drill) => drill.slice(0, -1)).join(' ')).toBe(expected);
});

it('keeps ten results, which cancelled drills do not push out', () => {
  let view: CatalogView = { get: () => undefined, list: () => [], listReadable: () => [] };
  for (let restoreMs = 0; restoreMs < 24; restoreMs++)
    view = overlay(view, [resultWrite(view, 'shop', '', restoreMs < 12 ? ({ restoreMs } as DrillResult) : undefined)]);
  expect(drillResultsOf(view, 'shop').map(({ restoreMs }) => restoreMs)).toEqual([11, 10, 9, 8, 7, 6, 5, 4, 3, 2]);
});
