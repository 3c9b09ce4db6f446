import { describe, expect, it } from 'vitest';
import { recordKinds } from '../../../../agent/daemon/modules.ts';
import { EMPTY_VIEW, overlay } from '../../../../agent/foundation/catalog/core/overlay.ts';
import { createRecordValidator } from '../../../../agent/foundation/catalog/record-validator.ts';
import { withSavedLogins } from '../../../../agent/foundation/migrations/core/early-format-2/backups.ts';
import {
  migrateDescription,
  migrateSaved,
  migrateValue,
} from '../../../../agent/foundation/migrations/core/migrate.ts';
import type { Change, Entry } from '../../../../agent/foundation/migrations/core/step.ts';
import { currentCopy } from '../../../../agent/storage/volumes/core/copies.ts';
import { readDatabase } from '../../../../agent/storage/volumes/core/database-owners.ts';
import { listOldCopies } from '../../../../agent/storage/volumes/core/old-copies.ts';
import { ulid } from '../../../../protocol/ids.ts';

const at = '2027-01-01T00:00:00.000Z';
const hostId = `12D3KooW${'a'.repeat(44)}`;
const idOf = (number: number) => ulid(number * 1_000, () => number / 32);
const validate = createRecordValidator(recordKinds);

function copy(volume: string, number: number, fields: object): Entry {
  const id = idOf(number);
  const value = { stack: 'shop', volume, id, hostId, hostName: 'h1', dockerName: `docker-${number}`, ...fields };
  return { key: `volumecopies/shop/${volume}/${id}`, value };
}

const volume = (name: string): Entry => ({
  key: `volumes/shop/${name}`,
  value: { stack: 'shop', name, sharing: 'shared', createdAt: at },
});

const data = { volume: 'db-data-2', version: '16', image: 'postgres:16', databaseName: 'orders' };
const keptData = { volume: 'db-data-1', version: '15', image: 'postgres:15', databaseName: 'first' };
const identity = { stack: 'shop', name: 'db', passwordSecret: 'db.database-password', createdAt: at };
const oldDatabase = { ...identity, engine: 'postgres', user: 'owner', ...data, keptVolumes: [] };
const upgraded = [
  { key: 'databases/shop/db', value: { ...oldDatabase, keptVolumes: [keptData] } },
  volume('db-data-1'),
  volume('db-data-2'),
  copy('db-data-1', 1, { generation: 4 }),
  copy('db-data-2', 2, { generation: 1 }),
];

function applied(entries: readonly Entry[], changes: readonly Change[]): Entry[] {
  const values = new Map([...entries, ...changes].map(({ key, value }) => [key, value]));
  return [...values].flatMap(([key, value]) => (value === undefined ? [] : { key, value }));
}

/** Runs all steps, and checks that the result is valid and needs no further step. */
function migrated(entries: readonly Entry[], hasOwnBackup = false): Entry[] {
  const read = entries.map(({ key, value }) => ({ key, value: migrateValue(key, value) }));
  const result = applied(
    read,
    migrateSaved(read, () => hasOwnBackup),
  );
  for (const { key, value } of result) {
    if (!/^(versions|teams)\//.test(key)) expect(validate(key, value), key).toBeUndefined();
    expect(migrateValue(key, value)).toBe(value);
  }
  expect(migrateSaved(result, () => hasOwnBackup)).toEqual([]);
  return result;
}

const viewOf = (entries: readonly Entry[]) => overlay(EMPTY_VIEW, entries);

describe('a copy', () => {
  const finished = { takenAt: at, sourceId: idOf(9), isEmpty: false, isFenced: true };
  const standby = { sequence: 2, finished };

  it.each<[string, object, object]>([
    ['is current', { generation: 2, keptSince: at }, { state: 'active', generation: 2, keptSince: at }],
    ['is empty', { generation: 1, isDisposable: true }, { state: 'active', generation: 1, isDisposable: true }],
    ['has failed over', { generation: 1, failedOverAt: at }, { state: 'active', generation: 1, failedOverAt: at }],
    ['was moved', { generation: 1, expiresAt: at, keptSince: at }, { state: 'retired', generation: 1, expiresAt: at }],
    ['is being filled', { generation: 0, handover: 'stopped' }, { state: 'filling', handover: 'stopped' }],
    ['is a standby', { generation: 0, standby }, { state: 'standby', standby }],
    ['was a standby, and is kept', { generation: 0, standby: { ...standby, isRetired: true } }, { state: 'retired' }],
    ['was a standby, and is not', { generation: 0, standby, expiresAt: at }, { state: 'deleted' }],
    ['was deleted', { generation: 0, expiresAt: at, wasCurrent: true }, { state: 'deleted', wasCurrent: true }],
  ])('that %s gets its state', (_what, before, after) => {
    expect(migrated([copy('data', 1, before)])).toEqual([copy('data', 1, after)]);
  });

  it('is converted alone only as a lost version, or inside a deletion', () => {
    const { key, value } = copy('data', 1, { generation: 1 });
    expect(migrateValue(key, value)).toBe(value);
    expect(migrateValue(`history/${key}/stamp`, value)).toMatchObject({ state: 'active' });
    const deletion = { volume: volume('data').value, copy: value, seenBy: [] };
    expect(migrated([{ key: 'volumedeletions/shop/data', value: deletion }])).toMatchObject([
      { value: { copy: { state: 'active' } } },
    ]);
  });

  it.each([
    [1, 1],
    [3, 1],
    [3, 3],
    [1, 2],
  ])('of generation %d is a second history beside a later one of generation %d', (old, later) => {
    const entries = [copy('data', 1, { generation: old }), copy('data', 2, { state: 'active', generation: later })];
    const view = viewOf(migrated(entries));
    expect(currentCopy(view, 'shop', 'data')?.dockerName).toBe('docker-2');
    expect(listOldCopies(view, 'shop', 'data')).toMatchObject([{ dockerName: 'docker-1', isSecondHistory: true }]);
  });

  it('is current beside a later one that has no data', () => {
    const empty = copy('data', 2, { state: 'active', generation: 1, isDisposable: true });
    const view = viewOf(migrated([copy('data', 1, { generation: 1 }), empty]));
    expect(currentCopy(view, 'shop', 'data')?.dockerName).toBe('docker-1');
  });
});

describe('a database', () => {
  it('without kept volumes is converted alone, with its replicas and its primary', () => {
    const ha = { image: `ha@sha256:${'0'.repeat(64)}`, base: {}, primary: { replica: 2, since: at } };
    const { keptVolumes: _, ...record } = { ...oldDatabase, ha, pgdata: '/var/lib/postgresql/x' };
    const value = migrateValue('databases/shop/db', { ...record, keptVolumes: [] });
    expect(readDatabase(viewOf([{ key: 'databases/shop/db', value }]), 'shop', 'db')).toEqual(record);
  });

  it('gets its kept volumes as old copies that never expire', () => {
    const result = migrated(upgraded);
    const view = viewOf(result);
    expect(currentCopy(view, 'shop', 'db-data-2')?.database).toMatchObject({ version: '16', user: 'owner' });
    expect(listOldCopies(view, 'shop', 'db-data-2')).toEqual([
      { id: idOf(1), hostId, hostName: 'h1', dockerName: 'docker-1', image: 'postgres:15' },
    ]);
    expect(result.filter(({ key }) => key.includes('db-data-1'))).toEqual([]);
  });

  const reader = {
    key: 'versions/shop/reader/1',
    value: { app: 'reader', spec: { volumes: [{ name: 'db-data-1' }] } },
  };

  it.each([
    ['another app mounts', [...upgraded, reader], false],
    ['a backup has', upgraded, true],
  ])('leaves a kept volume that %s', (_what, entries, hasOwnBackup) => {
    expect(currentCopy(viewOf(migrated(entries, hasOwnBackup)), 'shop', 'db-data-1')?.dockerName).toBe('docker-1');
  });

  it('keeps all data and its current copy if a member repeats the step after any part of its writes', () => {
    const entries = [
      ...upgraded,
      copy('data', 3, { generation: 1, failedOverAt: at }),
      copy('data', 4, { generation: 3 }),
      copy('logs', 5, { generation: 2 }),
      copy('logs', 6, { state: 'active', generation: 1 }),
    ];
    const changes = migrateSaved(entries, () => false);
    for (let subset = 0; subset < 2 ** changes.length; subset++) {
      const arrived = changes.filter((_, index) => subset & (1 << index));
      const late = changes.filter((change) => !arrived.includes(change));
      const partial = applied(entries, arrived);
      const repeated = migrateSaved(partial, () => false);
      // Either of two writes to one key can win.
      for (const result of [applied(partial, [...late, ...repeated]), applied(partial, [...repeated, ...late])]) {
        const view = viewOf(result);
        const current = ['db-data-2', 'data', 'logs'].map((name) => currentCopy(view, 'shop', name)?.dockerName);
        expect(current).toEqual(['docker-2', 'docker-4', 'docker-6']);
        expect(new Set(result.flatMap(({ value }) => Reflect.get(value, 'dockerName') ?? [])).size).toBe(6);
      }
    }
  });
});

describe('a backup', () => {
  const backupOf = (engine: string) => ({
    volumes: [{ stack: 'shop', name: 'db-data-1', database: { name: 'db', engine } }, { name: 'files' }],
  });

  it.each([
    ['postgres', { user: 'app', databaseName: 'app' }],
    ['redis', { user: 'default', databaseName: '0' }],
  ])('of %s gets the default login, as a record, a download and a manifest', (engine, database) => {
    const expected = { volumes: [{ database }, { name: 'files' }] };
    expect(migrateValue('backups/shop/id', backupOf(engine))).toMatchObject(expected);
    expect(migrateDescription(backupOf(engine))).toMatchObject(expected);
    expect(migrateDescription({ stacks: [backupOf(engine)] })).toMatchObject({ stacks: [expected] });
  });

  it('gets the real login from a saved catalog', () => {
    const saved = [{ ...oldDatabase, keptVolumes: [keptData] }];
    expect(withSavedLogins(backupOf('postgres'), saved).volumes[0]).toMatchObject({
      database: { user: 'owner', databaseName: 'first' },
    });
  });
});

describe('an operation', () => {
  const upgrade = { id: 'op', kind: 'database-upgrade', stack: 'shop', state: 'running', createdAt: at };
  const input = { database: 'db', from: { volume: 'db-data-1', appVersion: 3 }, to: data };

  it('that was filling a new volume of a database has failed, and says how to go on', () => {
    expect(migrateValue('operations/op', { ...upgrade, input })).toMatchObject({
      state: 'failed',
      problem: { detail: expect.stringContaining('`shoal deploy shop/db --version 3`') },
    });
  });

  it.each([
    { ...upgrade, input, state: 'succeeded' },
    { ...upgrade, input: { database: 'db', from: {}, to: {} } },
  ])('stays as it is otherwise', (value) => {
    expect(migrateValue('operations/op', value)).toBe(value);
  });

  it('that restores in place replaces no apps', () => {
    expect(migrateValue('operations/op', { kind: 'restore', input: { inPlace: { apps: [] } } })).toMatchObject({
      input: { inPlace: { apps: [], replacedApps: [] } },
    });
  });
});

it('an adopted project has no settings for other programs', () => {
  expect(migrateValue('adoptedprojects/shop', { sharedNetworks: [{ app: 'web' }] })).toEqual({
    sharedNetworks: [{ app: 'web', programSettings: { labels: {}, env: {} } }],
  });
});

it('a renamed stack that was deleted keeps its ID for its team', () => {
  const used = { kind: 'stack', name: 'store', team: 'red', usedAt: at };
  const team = { key: 'teams/red', value: { name: 'red', createdAt: at } };
  const deleted = { kind: 'stack-id', name: 'shop', lastName: 'store', team: 'red', teamCreatedAt: at, usedAt: at };
  expect(migrated([team, { key: 'usednames/stack/store', value: { ...used, stackId: 'shop' } }])).toEqual([
    team,
    { key: 'usednames/stack/store', value: used },
    { key: 'usednames/stack-id/shop', value: deleted },
  ]);
});

it('the return of a host to a restored mesh moves to its new kind, unless that has it already', () => {
  const old = { key: `adoptions/${hostId}`, value: { hostId, adopted: 2, unmatched: {} } };
  const moved = (matched: number) => ({ key: `rejoins/${hostId}`, value: { hostId, matched, unmatched: {} } });
  expect(migrated([old])).toEqual([moved(2)]);
  expect(migrated([old, moved(5)])).toEqual([moved(5)]);
});

it.each([{}, { volumes: 1, input: null, copy: [], keptVolumes: [null], generation: 1, sharedNetworks: [1] }])(
  'no step touches the damaged value %j',
  (value) => {
    const entries = recordKinds.map(({ name }) => ({ key: `${name}/shop/x`, value }));
    for (const { key } of entries) expect(migrateValue(key, value)).toBe(value);
    expect([migrateSaved(entries, () => false), migrateDescription(value)]).toEqual([[], value]);
  },
);
