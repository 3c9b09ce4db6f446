import { expect, it } from 'vitest';
import { parseSftp } from '../../../../agent/data/backups/places/restic/address.ts';
import { paths, tagsOf } from '../../../../agent/data/backups/places/restic/layout.ts';
import { planPrune } from '../../../../agent/data/backups/targets/core/plan-prune.ts';

const HOUR_MS = 3_600_000;

it('deletes the leftovers of old unfinished backups, and no bundle that a manifest may need', () => {
  const nowMs = Date.parse('2026-03-10');
  const snapshot = (id: string, path: string, backupId: string, ageH = 100) => ({
    id,
    path,
    tags: tagsOf({ meshId: 'm', backupId }),
    time: new Date(nowMs - ageH * HOUR_MS).toISOString(),
  });
  const [old, latest] = [{ id: 'old' }, { id: 'latest', bundleIds: ['shared'] }];
  const snapshots = [
    snapshot('old', paths.manifest, old.id),
    snapshot('shared', paths.images, old.id),
    snapshot('unused', paths.images, old.id),
    snapshot('its manifest was not listed', paths.catalog, latest.id),
    snapshot('abandoned', paths.catalog, 'crashed'),
    snapshot('in progress', paths.catalog, 'running', 20),
  ];
  const facts = { meshId: 'm', known: [latest], deletedIds: new Set([old.id]), nowMs };
  expect(planPrune(snapshots, facts)).toEqual({ manifests: ['old'], data: ['unused', 'abandoned'] });
  expect(planPrune([...snapshots, snapshot('unread', paths.manifest, 'unknown')], facts)).toEqual({
    manifests: ['old'],
    data: ['abandoned'],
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
