import type { Api } from './client/api.ts';
import { ignoreRefusal } from './storage-problems.ts';
import { leftOutText } from './view/backups.ts';

/** Returns the problems of the off-site backups, if the user may see them. */
export const backupProblems = async (api: Api): Promise<string[]> =>
  (await api.call('getBackupSchedule').catch(ignoreRefusal))?.problems.map(({ detail }) => detail) ?? [];

/** Returns the checks of `shoal doctor` for off-site backups. A mesh without a schedule has only those of manual backups. */
export async function backupChecks(api: Api) {
  const status = await api.call('getBackupSchedule').catch(ignoreRefusal);
  const problems = (status?.problems ?? []).map(({ detail }) => ({ ok: false, what: detail, next: 'shoal backup ls' }));
  if (status?.schedule === undefined) return problems;
  const { unreachable } = await api.call('checkBackupHosts');
  return [
    ...(problems.length > 0
      ? problems
      : [{ ok: true, what: `next backup to ${status.schedule.target}: ${status.nextAt}` }]),
    ...unreachable.map(({ hostName, detail }) => ({ ok: false, what: `backups on ${hostName}: ${detail}` })),
    ...status.leftOut.map((each) => ({ ok: true, isWarning: true, what: `not backed up: ${leftOutText(each)}` })),
  ];
}
