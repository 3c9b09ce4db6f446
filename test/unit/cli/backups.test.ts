import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterEach, beforeEach, expect, onTestFinished, test } from 'vitest';
import { parsePastTime } from '../../../agent/cli/parse/backup.ts';
import { FakeApi } from './api-fake.ts';
import { shoal } from './io-fake.ts';
import { operationOf } from './operations.ts';

const RESTORE = 'POST /v1/stacks/shop/restore';
const SCHEDULE = 'PUT /v1/backup-schedules';
const idOf = (day: number) => `bk_${String(day).repeat(26)}`;
const backupOf = (day: number, fields: object = {}) => ({
  id: idOf(day),
  stack: 'shop',
  cause: 'schedule',
  takenAt: `2026-01-0${day}T03:00:00.000Z`,
  places: ['mesh'],
  sizeBytes: 1,
  volumes: [{ stack: 'shop', name: 'db-17', database: { name: 'db' } }],
  ...fields,
});
const schedule = {
  stack: 'shop',
  isEnabled: true,
  schedule: { expression: '@daily', timeZone: 'Europe/Berlin' },
  places: ['mesh'],
  keep: { last: 3, daily: 7, weekly: 0, monthly: 0 },
  chosen: ['keep'],
  leftOut: [],
  notices: [],
};
const plan = {
  backup: idOf(1),
  takenAt: backupOf(1).takenAt,
  apps: [],
  notices: [],
  risks: [{ id: 'r1', needsConfirmation: true, detail: 'It mounts /etc.' }],
  volumes: [{ stack: 'shop', name: 'db-17', database: 'db', isReplaced: true }],
  stoppedApps: ['web'],
};

let api: FakeApi;
beforeEach(async () => {
  api = await FakeApi.start();
  const oldest = backupOf(1, { lastBefore: 'reset', places: ['main'] });
  api.list('GET /v1/backups', [backupOf(4, { volumes: [] }), backupOf(3, { cause: 'restore' }), oldest, backupOf(2)]);
  api.list('GET /v1/backup-schedules', [schedule]).json(SCHEDULE, schedule);
  api.json(`${RESTORE}/plan`, plan).json(RESTORE, {});
});
afterEach(() => api.stop());

const run = (line: string) => shoal(api.url, line.split(' '));
const bodies = (route: string) => api.asked(route).map(({ body }) => body);

test.each([
  ['2 hours ago', '2027-01-31T10:00Z'],
  ['1 day 30 minutes ago', '2027-01-30T11:30Z'],
  ['2 weeks ago', '2027-01-17T12:00Z'],
  ['90m', '2027-01-31T10:30Z'],
  ['yesterday', '2027-01-30T12:00Z'],
  ['2027-01-05T08:00+01:00', '2027-01-05T07:00Z'],
  ['2027-01-05 08:00', new Date(2027, 0, 5, 8)],
  ['10 minutes ago', '2027-01-31T11:50Z'],
  ['30 seconds ago', '2027-01-31T11:59:30Z'],
  ['2027-01-05 08:00:07', new Date(2027, 0, 5, 8, 0, 7)],
  ['2027-01-05 08:00:07.123456+02', '2027-01-05T06:00:07.123Z'],
  ['2027-01-05 08:00:07.123 UTC', '2027-01-05T08:00:07.123Z'],
  ['2027-01-05', new Date(2027, 0, 5)],
])('--at reads "%s"', (text, time) => {
  expect(parsePastTime(text, Date.parse('2027-01-31T12:00Z'))).toBe(new Date(time).toISOString());
});

test.each(['', '2', '2 months ago', '2027-02-30', '2027-13-01', '2027-01-05 noon', '99999999999d'])(
  '--at refuses "%s"',
  (text) => {
    expect(() => parsePastTime(text)).toThrow('invalid time');
  },
);

test.each([
  ['restore shop', /lost in database shop\/db.*mounts \/etc.*stops and starts web.*can undo/s],
  ['restore shop --json', /lost in database/],
  ['restore shop --as copy --quiet', /mounts \/etc/],
  ['restore shop/db --yes', /shoal restore shop --only db/],
  ['restore shop --ttl 1d --yes', /need --as/],
  [`restore shop --backup ${idOf(1)} --at 1h --yes`, /cannot be used with/],
  ['backup create shop --stop --live', /cannot be used with/],
  ['backup create ', /invalid stack name/],
  [`backup rm ${idOf(4)}`, /permanently deletes the backup of stack shop/],
  ['backup schedule shop --keep-daily 0', /permanently deletes/],
  ['backup schedule shop --reset', /permanently deletes/],
  ['backup schedule --off', /only mesh admins/],
  ['backup drill shop --off --history', /no other flag/],
])('%s changes nothing', async (line, text) => {
  expect(await run(line)).toMatchObject({ exitCode: 2, stderr: expect.stringMatching(text) });
  expect(api.seen.filter(({ method, path }) => method !== 'GET' && !path.endsWith('/plan'))).toEqual([]);
});

test('restores the backup and accepts the risks that the user has confirmed', async () => {
  await run('restore shop --at 1h --dry-run');
  await shoal(api.url, ['restore', 'shop', '--at', '1h'], { isTty: true, input: 'shop\n' });
  expect(bodies(RESTORE)).toEqual([{ backup: idOf(1), acceptedRisks: ['r1'] }]);
});

test('a new schedule keeps its time zone, and keeping more needs no confirmation', async () => {
  await run('backup schedule shop --cron @hourly --keep-last 24 --only=');
  const hourly = { ...schedule.schedule, expression: '@hourly' };
  expect(bodies(SCHEDULE)).toEqual([{ stack: 'shop', schedule: hourly, keep: { last: 24 }, only: [] }]);
});

test('a new target offers a schedule on a terminal', async () => {
  api.json('PUT /v1/backup-targets/nas', {}).json('POST /v1/backup-probes', { unreachable: [] });
  const files = ['--ssh-key-file', '--passphrase-file'].flatMap((flag) => [flag, import.meta.filename]);
  const line = 'backup target set nas --address sftp:ann@nas:/srv --host-key KEY --confirm stored';
  const { stderr } = await shoal(api.url, [...line.split(' '), ...files], { isTty: true, input: 'y\n' });
  expect(stderr).toContain('Back up the whole mesh to nas every day?');
  expect(bodies(SCHEDULE)).toMatchObject([{ isEnabled: true, places: ['nas'] }]);
});

test.each([
  ['', 2],
  [' --at 2026-01-02T00:00Z', 1],
  [' --from main', 1],
  [` --backup ${idOf(3)}`, 3],
])('backup files%s reads the backup of day %i', async (flags, day) => {
  api.json(`GET /v1/backups/${idOf(day)}/files`, { items: [{ name: 'a\u001b', type: 'link' }], isTruncated: true });
  const { stdout, stderr } = await run(`backup files shop/db base/${flags}`);
  expect(stdout).toMatch(/^a +link/m);
  expect(stderr).toContain('only 1 entries');
  expect(stderr.includes('lost most of its data')).toBe(day === 2);
  expect(Object.fromEntries(api.seen.at(-1)?.query ?? [])).toMatchObject({ volume: 'shop/db-17', path: '/base' });
});

test('an export that breaks off leaves neither a file nor its backup', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'shoal-export-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const id = idOf(2).replace('bk', 'op');
  api.json('POST /v1/backups', { id }).operation(id, [operationOf('backup', [], { state: 'succeeded' })]);
  api.on(`GET /v1/backups/${idOf(2)}/content`, (response) =>
    response.writeHead(200, { 'content-type': 'application/gzip' }).end(gzipSync('tar').subarray(0, -4)),
  );
  expect((await run(`volume export shop/db -o ${folder}/db.tar.gz`)).stderr).toContain('broke off');
  expect([readdirSync(folder), api.asked(`DELETE /v1/backups/${idOf(2)}`).length]).toEqual([[], 1]);
});
