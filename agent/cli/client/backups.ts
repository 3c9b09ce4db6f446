import type { Backup } from '../../../protocol/schemas/data/backups/backup.ts';
import type { BackupSchedule } from '../../../protocol/schemas/data/backups/schedule.ts';
import { usageError } from '../cli-error.ts';
import { ignoreRefusal } from '../ignore-refusal.ts';
import type { Api } from './api.ts';

/** Lists backups by the time of their data, newest first. The API orders them by id, and an upload may be much older than that. */
export const fetchBackups = async (api: Api, stack: string | undefined): Promise<Backup[]> =>
  (await api.list('listBackups', { query: { stack } })).sort((a, b) => Date.parse(b.takenAt) - Date.parse(a.takenAt));

/** Finds a volume in a backup by its own name, or by that of its database. */
export function volumeIn({ volumes }: Backup, stack: string, name: string): Backup['volumes'][number] | undefined {
  const own = volumes.filter((each) => each.stack === stack);
  return own.find((each) => each.name === name) ?? own.find(({ database }) => database?.name === name);
}

/** Checks whether a backup can be the latest. One that a restore or a fork has taken is used only by its id. */
export const isRegular = ({ cause }: Backup): boolean => cause !== 'restore' && cause !== 'fork';

/** Returns the latest backup of a stack, or of one of its volumes or databases. */
export const fetchLastBackup = async (api: Api, stack: string, part?: string): Promise<Backup | undefined> =>
  (await fetchBackups(api, stack).catch(ignoreRefusal))
    ?.filter(isRegular)
    .find((each) => (part === undefined ? each.stack === stack : volumeIn(each, stack, part)));

/** Returns the backup schedule of a stack, or of the mesh. */
export async function fetchSchedule(api: Api, stack: string | undefined): Promise<BackupSchedule> {
  const found = (await api.list('listBackupSchedules', { query: { stack } })).find((each) => each.stack === stack);
  if (found !== undefined) return found;
  throw usageError('only mesh admins can use the schedule of the mesh', 'shoal backup schedule STACK');
}
