import { expect, it } from 'vitest';
import { type DataPoint, lastWithData } from '../../../../agent/data/backups/core/last-with-data.ts';

const day = (number: number) => `2027-01-${String(number).padStart(2, '0')}T00:00:00.000Z`;

/** Reads one point per day, as its size in MiB. `!` marks the first one after a reset, and `?` one without the optional fields. */
function pointsOf(history: string): DataPoint[] {
  let dataSince = day(1);
  return history.split(' ').map((text, index) => {
    if (text.endsWith('!')) dataSince = day(index + 2);
    const point = { createdAt: day(index + 2), sizeBytes: Number.parseFloat(text) * 1024 ** 2 };
    return text.endsWith('?') ? point : { ...point, dataSince, isEmpty: point.sizeBytes === 0 };
  });
}

it.each([
  ['100 90 60 70', []],
  ['0.5 0.1', []],
  ['40 41! 42', ['0 reset']],
  ['40? 40', []],
  ['40? 40!', ['0 reset']],
  ['0.1 0 0', ['0 emptied']],
  ['0 40!', []],
  ['100 100 40 41', ['1 shrank']],
  ['100 40 100', []],
  ['900 40! 40! 40! 40! 40!', ['0 reset', '3 reset', '4 reset']],
])('%s keeps %j', (history, expected) => {
  const points = pointsOf(history);
  expect([...lastWithData(points)].map(([point, loss]) => `${points.indexOf(point)} ${loss}`)).toEqual(expected);
});
