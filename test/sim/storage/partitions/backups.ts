import assert from 'node:assert';
import { gunzipSync } from 'node:zlib';
import { filesOfArchive } from '../../../../agent/storage/volumes/volume-files-fake.ts';
import type { Backup } from '../../../../protocol/schemas/data/backups/backup.ts';
import type { Ledger } from './ledger.ts';
import { onStack, type Subject, volumeOf } from './stack.ts';
import { type Outcome, poll, STACK, type User } from './user.ts';

/** A file that never changes, so that all backups share its pack. */
const SHARED_FILE = 'shared';
const MINUTE_MS = 60_000;

export const meshBackupsOf = async (user: User): Promise<Backup[]> =>
  (await user.list('listBackups', {})).filter(({ places }) => places.includes('mesh'));

async function filesOf(user: User, subject: Subject): Promise<Map<string, string>> {
  const volume = await user.get('getVolume', { params: { stack: STACK, volume: await volumeOf(user, subject) } });
  const copies = await user.world.volumes();
  return copies.find(({ host, name }) => host === volume?.hostName && name === volume.dockerName)?.files ?? new Map();
}

/** Takes a backup in the mesh, and notes in the ledger what it must have. */
export async function backUp(user: User, subject: Subject, ledger: Ledger): Promise<Outcome> {
  const files = await filesOf(user, subject);
  files.set(SHARED_FILE, 'the same in every backup');
  const expected = new Map([...files].filter(([name]) => name === 'rows' || name === SHARED_FILE));
  const before = (await meshBackupsOf(user)).map(({ id }) => id);
  const outcome = await user.run('createBackup', { body: { stack: STACK, places: ['mesh'] } });
  for (const { id, cause } of outcome === 'done' ? await meshBackupsOf(user) : [])
    if (cause === 'manual' && !before.includes(id)) ledger.backups.set(id, expected);
  return outcome;
}

/** Sets how many backups the stack's schedule keeps. By default, it takes none during a run. */
export const keepBackups = (user: User, last: number, expression = '@yearly'): Promise<Outcome> =>
  user.run('setBackupSchedule', {
    body: { ...onStack, isEnabled: true, schedule: { expression }, keep: { last, daily: 0, weekly: 0, monthly: 0 } },
  });

/** Lets the stack's schedule take two backups, which it keeps. */
export async function takeScheduledBackups(user: User): Promise<void> {
  assert.equal(await keepBackups(user, 3, '* * * * *'), 'done');
  for (const count of [1, 2]) {
    await user.world.jump(MINUTE_MS);
    const isTaken = async () => (await meshBackupsOf(user)).filter(({ cause }) => cause === 'schedule').length >= count;
    assert(await poll(user.world, 2 * MINUTE_MS, isTaken), 'the schedule has taken no backup');
  }
  assert.equal(await keepBackups(user, 3), 'done');
}

/** Lists the backups in the mesh that are missing, cannot be read through a member, or have other files than their volume had. */
export async function faultsOfBackups(user: User, ledger: Ledger): Promise<string[]> {
  const listed = await meshBackupsOf(user);
  const faults = [...ledger.backups.keys()]
    .filter((id) => listed.every((backup) => backup.id !== id))
    .map((id) => `backup missing: no user has deleted ${id}`);
  for (const { id, stack = '', state, volumes } of listed) {
    if (state === 'damaged') faults.push(`backup damaged: ${id}, although no host was lost`);
    for (const { name } of volumes) {
      const query = { stack, volume: name, place: 'mesh' };
      const file = await user.download({ params: { backup: id }, query });
      if (typeof file === 'string') {
        faults.push(`backup unreadable: ${name} of ${id} through ${user.host}: ${file}`);
        continue;
      }
      const files = await filesOfArchive(gunzipSync(file));
      for (const [path, text] of ledger.backups.get(id) ?? [])
        if (files.get(path) !== text)
          faults.push(`backup differs: ${path} of ${id} is ${files.get(path)}, not ${text}`);
    }
  }
  return faults;
}
