import type { Backup } from '../../../protocol/schemas/data/backups/backup.ts';
import { BACKED_UP_LOG, rowsOfLog } from '../../framework/simulated-wal.ts';
import { codesOf, kindOf } from '../client.ts';
import type { Run } from '../run.ts';
import { DATABASE, stacks, storeOf } from '../test-app.ts';
import { ROWS_PATH } from './restored-data.ts';

const INVARIANT = 'backups restore';

/** Reads every volume of every backup in the mesh, and expects each row from before the backup was taken. */
export async function readMeshBackups(run: Run): Promise<void> {
  for (const stack of stacks) {
    const listed = await run.admin().list('listBackups', { query: { stack } });
    const listedAtMs = run.world.nowMs();
    for (const backup of listed.filter((each) => each.stack === stack && each.places.includes('mesh'))) {
      if (backup.state !== 'damaged') await readBackup(run, { ...backup, stack }, listedAtMs);
      else if (run.lost.size === 0)
        run.journal.fail(INVARIANT, 'damaged without a lost host', `${backup.id} of ${stack}`);
    }
  }
}

async function readBackup(run: Run, backup: Backup & { readonly stack: string }, listedAtMs: number): Promise<void> {
  const { journal, ledger } = run;
  const { id, stack, state, cause, takenAt } = backup;
  for (const { stack: owner, name, database } of backup.volumes) {
    const admin = run.admin();
    const query = { stack, volume: owner === stack ? name : `${owner}/${name}`, path: ROWS_PATH, place: 'mesh' };
    const { file, problem } = await admin.send('downloadBackupFile', { params: { backup: id }, query });
    // Only a target has this volume of a partial backup.
    if (state === 'partial' && codesOf(problem).includes('archives.not-in-place')) continue;
    if (problem !== undefined && !codesOf(problem).includes('archives.no-file')) {
      // Retention may have deleted it.
      const isListed = (await admin.list('listBackups', { query: { stack, id } })).length > 0;
      if (isListed) journal.fail(INVARIANT, `unreadable ${kindOf(problem)}`, `${name} of ${id}: ${problem.detail}`);
      return;
    }
    journal.count('volume of a backup in the mesh read');
    if (state !== 'complete' || cause === 'upload' || (database?.name !== DATABASE && storeOf(name) !== name)) continue;
    const store = `${owner}/${storeOf(name)}`;
    // An online backup has its newest rows only in its log.
    const ofLog = { params: { backup: id }, query: { ...query, path: `/${BACKED_UP_LOG}` } };
    const log = database && (await admin.send('downloadBackupFile', ofLog)).file;
    const rows = log ? rowsOfLog(Buffer.from(log).toString()) : Buffer.from(file ?? []).toString();
    const missing = await ledger.missingFromCopy(store, Date.parse(takenAt), listedAtMs, rows);
    if (missing.length > 0)
      journal.fail(INVARIANT, 'rows are missing', `${id} of ${store} lacks ${missing[0]} to ${missing.at(-1)}`);
  }
}
