import { describe, expect, it } from 'vitest';
import { nextBackupMs, withFailure } from '../../../../agent/data/backups/schedules/core/due.ts';
import { expiredBackups, type ListedBackup } from '../../../../agent/data/backups/schedules/core/retention.ts';
import { meshScheduleRecord, meshStateRecord } from '../../../../agent/data/backups/schedules/records.ts';
import { overlay } from '../../../../agent/foundation/catalog/core/overlay.ts';
import { outsidePauseRecord } from '../../../../agent/foundation/hosts/records.ts';
import { verbatim } from '../../../../protocol/messages/message.ts';
import type { ScheduleState } from '../../../../protocol/schemas/data/backups/schedule.ts';

describe('retention', () => {
  const part = { key: 'shop/data', sizeBytes: 10 };
  /** Returns the positions of the backups that stay. By default they are a day apart, newest first. */
  function kept(changes: readonly object[], keep = {}): number[] {
    const usual = { cause: 'schedule', places: ['mesh'], failed: [], parts: [part] } as object;
    const backups = changes.map(
      (change, index) => ({ ...usual, id: `${index}`, takenAt: `2026-03-0${9 - index}`, ...change }) as ListedBackup,
    );
    const expired = expiredBackups(backups, { last: 1, daily: 0, weekly: 0, monthly: 0, ...keep });
    return backups.flatMap((each, index) => (expired.includes(each) ? [] : index));
  }

  it.each([
    [{ last: 2 }, [0, 1]],
    [{ daily: 2 }, [0, 2]],
    [{ weekly: 3 }, [0, 3, 5]],
    [{ monthly: 3 }, [0, 4, 6]],
  ])('keeps the newest backup of each period of %o', (keep, expected) => {
    // 2 March 2026 is a Monday.
    const days = ['03-03', '03-03', '03-02', '03-01', '02-28', '02-20', '01-31'];
    expect(
      kept(
        days.map((day) => ({ takenAt: `2026-${day}` })),
        keep,
      ),
    ).toEqual(expected);
  });

  const partial = { failed: [{}] };
  const [emptied, reset] = [{ parts: [{ ...part, isEmpty: true }] }, { parts: [{ ...part, dataSince: '2026-03-08' }] }];
  const undo = { cause: 'restore' };
  const release = (operationId: string) => ({ cause: 'release-command', deploy: { operationId } });
  it.each([
    [
      'manual and uploaded backups',
      [{}, {}, { cause: 'manual' }, { cause: 'manual' }, { cause: 'upload' }],
      [0, 2, 3, 4],
    ],
    ['three that undo a restore, however few the schedule keeps', [{}, {}, undo, undo, undo, undo], [0, 2, 3, 4]],
    ['the last of each cause', [{}, undo, undo, undo, release('a')], [0, 1, 2, 3, 4]],
    ['the first of the current deploy', [...Array(5).fill(release('b')), release('a')], [0, 1, 2, 4]],
    ['the last complete backup', [partial, partial, {}, {}], [0, 2]],
    ['the last that has a volume', [{ ...partial, parts: [] }, partial, partial], [0, 1]],
    ['the last before a volume was emptied', [emptied, emptied, {}, {}], [0, 2]],
    ['the last before a reset', [reset, reset, {}, {}], [0, 2]],
    ['nothing for a loss that was undone', [{}, emptied, {}], [0]],
    ['the last in each target', [{}, { places: ['main'] }, { places: ['main'] }, {}], [0, 1]],
  ])('keeps %s', (_, backups, expected) => expect(kept(backups)).toEqual(expected));
});

describe('the next backup', () => {
  const at = (time: string) => `2026-03-${time}:00.000Z`;
  const schedule = { isEnabled: true, schedule: { expression: '0 3 * * *' }, updatedAt: at('01T00:00') };
  function next(state: ScheduleState, pause?: object): string | null {
    const view = overlay({ get: () => undefined, list: () => [], listReadable: () => [] }, [
      { key: meshScheduleRecord.key(), value: schedule },
      { key: meshStateRecord.key(), value: state },
      { key: outsidePauseRecord.key(), value: pause },
    ]);
    return new Date(nextBackupMs(view, undefined)).toJSON();
  }

  it('follows three retries', () => {
    let state: ScheduleState = {};
    for (const time of ['01T03:00', '01T03:20', '01T03:40', '01T04:00', '02T03:00', '02T03:20']) {
      expect(next(state)).toBe(at(time));
      state = withFailure({ ...state, startedAt: at(time) }, verbatim('down'), Date.parse(at(time)));
    }
  });

  it('is not due during the pause of a restored mesh, or because of it', () => {
    expect([next({}, {}), next({}, { resumedAt: at('05T11:00') })]).toEqual([null, at('06T03:00')]);
  });
});
