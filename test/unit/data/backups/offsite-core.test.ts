import { describe, expect, it } from 'vitest';
import { parseSftp } from '../../../../agent/data/backups/offsite/core/address.ts';
import type { IndexedBackup } from '../../../../agent/data/backups/offsite/core/backup-index.ts';
import { paths, tagsOf } from '../../../../agent/data/backups/offsite/core/layout.ts';
import { expiredBackups, planPrune } from '../../../../agent/data/backups/offsite/core/retention.ts';
import { backupProblems, dueTimes } from '../../../../agent/data/backups/offsite/core/schedule.ts';
import type { CatalogView } from '../../../../agent/foundation/catalog/core/verdict.ts';
import { outsidePauseRecord } from '../../../../agent/foundation/hosts/records.ts';
import type { OperationId } from '../../../../protocol/ids.ts';
import type { BackedUpVolume } from '../../../../protocol/schemas/data/backup-manifest.ts';

const HOUR_MS = 3_600_000;
const none = { last: 1, daily: 0, weekly: 0, monthly: 0 };
const failure = { kind: 'volume', stack: 'shop', name: 'data', detail: '' } as const;

/** A backup whose id is its time. Without `volume`, the volume has failed. */
function backup(
  time: string,
  volume: Partial<BackedUpVolume> | null = {},
  change: Partial<IndexedBackup> = {},
): IndexedBackup {
  const at = `2026-${time}:00:00.000Z`;
  const stored = {
    snapshotId: '',
    sizeBytes: 10,
    addedBytes: 0,
    takenAt: at,
    hostName: 'h1',
    isEmpty: false,
    copyId: '',
  };
  const volumes = volume
    ? [{ stack: 'shop', name: 'data', ...stored, settings: { sharing: 'shared' as const, createdAt: '' }, ...volume }]
    : [];
  const summary = {
    id: time as OperationId,
    target: 'main',
    meshId: 'm',
    startedAt: at,
    finishedAt: at,
    snapshotId: '',
    catalogBytes: 0,
    imageBytes: 0,
  };
  return {
    ...summary,
    volumes,
    hostPaths: [],
    leftOut: [],
    bundleIds: [],
    stacks: [],
    failed: volume ? [] : [failure],
    ...change,
  };
}

describe('retention', () => {
  const kept = (backups: IndexedBackup[], keep = none, existing = ['shop/data']) => {
    const expired = expiredBackups(backups, keep, new Set(existing));
    return backups.filter((each) => !expired.includes(each)).map(({ id }) => id);
  };

  it('keeps the newest backup of each day, week and month', () => {
    // 2 March 2026 is a Monday.
    const backups = ['03-03T09', '03-03T03', '03-02T03', '03-01T03', '02-28T03', '02-20T03', '01-31T03'].map((time) =>
      backup(time),
    );
    expect(kept(backups, { ...none, last: 2 })).toEqual(['03-03T09', '03-03T03']);
    expect(kept(backups, { ...none, daily: 2 })).toEqual(['03-03T09', '03-02T03']);
    expect(kept(backups, { ...none, weekly: 3 })).toEqual(['03-03T09', '03-01T03', '02-20T03']);
    expect(kept(backups, { ...none, monthly: 3 })).toEqual(['03-03T09', '02-28T03', '01-31T03']);
  });

  it("keeps a volume's last good backup even if no backup is complete", () => {
    const other = { failed: [{ ...failure, name: 'other' }] };
    const backups = [
      backup('03-04T03', null),
      backup('03-03T03', {}, { failed: [failure] }),
      backup('03-02T03', {}, other),
      backup('03-01T03', {}, other),
    ];
    expect(kept(backups)).toEqual(['03-04T03', '03-03T03', '03-02T03']);
  });

  it.for([{ isEmpty: true }, { dataSince: '2026-03-02T12:00:00.000Z' }])(
    'keeps the last backup before %o while the volume exists',
    (loss) => {
      const backups = [backup('03-04T03', loss), backup('03-03T03', loss), backup('03-02T03'), backup('03-01T03')];
      expect(kept(backups)).toEqual(['03-04T03', '03-02T03']);
      expect(kept(backups, none, [])).toEqual(['03-04T03']);
    },
  );

  it('deletes the leftovers of old unfinished backups, and no bundle that a manifest may need', () => {
    const nowMs = Date.parse('2026-03-10');
    const snapshot = (id: string, path: string, backupId: string, ageH = 100) => ({
      id,
      path,
      tags: tagsOf({ meshId: 'm', backupId }),
      time: new Date(nowMs - ageH * HOUR_MS).toISOString(),
    });
    const [old, latest] = [backup('03-01T03'), backup('03-02T03', {}, { bundleIds: ['shared'] })];
    const snapshots = [
      snapshot('old', paths.manifest, old.id),
      snapshot('shared', paths.images, old.id),
      snapshot('unused', paths.images, old.id),
      snapshot('its manifest was not listed', paths.catalog, latest.id),
      snapshot('abandoned', paths.catalog, 'crashed'),
      snapshot('in progress', paths.catalog, 'running', 20),
    ];
    const facts = { meshId: 'm', known: [latest, old], expired: [old], nowMs };
    expect(planPrune(snapshots, facts)).toEqual({ manifests: ['old'], data: ['unused', 'abandoned'] });
    expect(planPrune([...snapshots, snapshot('unread', paths.manifest, 'unknown')], facts)).toEqual({
      manifests: ['old'],
      data: ['abandoned'],
    });
  });
});

describe('the schedule', () => {
  const schedule = {
    target: 'main',
    schedule: { expression: '0 3 * * *' },
    keep: none,
    hostPaths: [],
    updatedAt: '2026-03-01T00:00:00.000Z',
  };
  const at = (time: string) => Date.parse(`2026-03-${time}Z`);
  const viewOf = (state: object, others: Record<string, object> = {}) => {
    const records: Record<string, object> = {
      'settings/backup-schedule': { ...schedule, schedule: schedule.schedule.expression },
      'backupstates/main': state,
      ...others,
    };
    return { get: (key: string) => records[key], list: () => [] } as CatalogView;
  };
  const kindsAt = (view: CatalogView, time: string) => backupProblems(view, at(time)).map(({ kind }) => kind);

  it('reports a backup that has not started an hour after it was due', () => {
    const view = viewOf({ scheduledAt: '2026-03-01T03:00:00.000Z' });
    expect(kindsAt(view, '02T03:59')).toEqual([]);
    expect(kindsAt(view, '02T04:01')).toEqual(['backup.missed']);
  });

  it('misses nothing during the pause of a restored mesh, or because of it', () => {
    expect(kindsAt(viewOf({}, { [outsidePauseRecord.key()]: {} }), '05T12:00')).toEqual([]);
    expect(
      kindsAt(viewOf({}, { [outsidePauseRecord.key()]: { resumedAt: '2026-03-05T11:00:00.000Z' } }), '05T12:30'),
    ).toEqual([]);
  });

  it.for([
    ['upstream-unavailable', 1, '01T03:25'],
    ['upstream-unavailable', 4, '02T03:00'],
    ['backup-partial', 1, '02T03:00'],
  ] as const)('after %s in attempt %i, backs up again at %s', ([code, failures, time]) => {
    const state = {
      scheduledAt: '2026-03-01T03:00:00.000Z',
      'backup-run': { at: '2026-03-01T03:05:00.000Z', failures, problem: { code } },
    };
    expect(dueTimes(viewOf(state), schedule)[0]).toEqual(['backup-run', at(time)]);
  });
});

it.for([
  ['sftp:ann@nas:/srv/a', { user: 'ann', host: 'nas', port: 22, path: '/srv/a' }],
  ['sftp://ann@[::1]:2222//srv/a', { user: 'ann', host: '::1', port: 2222, path: '/srv/a' }],
  ['sftp://ann@nas/relative', { user: 'ann', host: 'nas', port: 22, path: 'relative' }],
  ['sftp:ann@-oProxyCommand=x:/a', undefined],
  ['sftp:ann@nas"\nProxyCommand x:/a', undefined],
] as const)('reads %j as restic does', ([address, expected]) => {
  expect(parseSftp(address)).toEqual(expected);
});
