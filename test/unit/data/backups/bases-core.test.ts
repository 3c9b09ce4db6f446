import { expect, it } from 'vitest';
import { isInBase } from '../../../../agent/data/backups/wal/core/base-files.ts';
import { chooseSpare } from '../../../../agent/data/backups/wal/core/spare-bases.ts';

it.each([
  ['18/docker/base/5/1259', true],
  ['18/docker/pg_wal/', true],
  ['18/docker/pg_wal/archive_status/', true],
  ['18/docker/pg_wal/00000002.history', true],
  ['18/docker/pg_replslot/', true],
  ['17/docker/pg_wal/000000010000000000000001', true],
  ['18/docker/pg_wal/000000010000000000000001', false],
  ['18/docker/pg_wal/archive_status/000000010000000000000001.ready', false],
  ['18/docker/pg_replslot/shoal_archive/', false],
  ['18/docker/postmaster.pid', false],
  ['18/docker/base/pgsql_tmp/pgsql_tmp1.0', false],
])('an online backup has %s: %s', (path, isKept) => {
  expect(isInBase(path, '18/docker/')).toBe(isKept);
});

/** Takes a base each day, with room for so many. Returns how many days the log reaches back after each. */
function reachOfEachDay(room: number): number[] {
  let bases: { id: string; takenMs: number }[] = [];
  return Array.from({ length: 60 }, (_, day) => {
    const spare = bases.slice(0, -1).map(({ id }) => id);
    const chosen = bases.length < room ? undefined : chooseSpare(spare, [bases], 7);
    bases = [...bases.filter(({ id }) => id !== chosen), { id: `day ${day}`, takenMs: day }];
    return day - (bases[0]?.takenMs ?? day);
  });
}

it.each([4, 5, 6])('reaches a week back with %i bases, and no more than two', (room) => {
  const reach = reachOfEachDay(room).slice(7);
  expect(Math.min(...reach)).toBeGreaterThanOrEqual(7);
  expect(Math.max(...reach)).toBeLessThanOrEqual(14);
});

it('does not keep the log forever with three bases', () => {
  expect(Math.max(...reachOfEachDay(3))).toBe(14);
});

it('gives up the oldest backup if no log starts from it', () => {
  expect(chooseSpare(['a', 'b'], [], 7)).toBe('a');
});
