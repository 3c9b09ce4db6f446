import type { Api } from './client/api.ts';
import { ignoreRefusal } from './storage-problems.ts';
import { leftOutText } from './view/backups.ts';

/** Only the first line, because the output of an app may follow. */
const drillProblems = async (api: Api) =>
  ((await api.list('listDrills').catch(ignoreRefusal)) ?? []).flatMap(({ stack, problems }) =>
    problems.map(({ detail }) => ({
      ok: false,
      what: detail.replace(/\n.*/s, ''),
      next: `shoal backup drill ${stack} --history`,
    })),
  );

/** Returns the problems of the off-site backups and of drills, if the user may see them. */
export async function backupProblems(api: Api): Promise<string[]> {
  const [status, drills] = await Promise.all([api.call('getBackupSchedule').catch(ignoreRefusal), drillProblems(api)]);
  return [...(status?.problems ?? []).map(({ detail }) => detail), ...drills.map(({ what }) => what)];
}

/** Returns the checks of `shoal doctor` for off-site backups. A mesh without a schedule has only those of manual backups. */
export async function backupChecks(api: Api) {
  const status = await api.call('getBackupSchedule').catch(ignoreRefusal);
  const problems = [
    ...(status?.problems ?? []).map(({ detail }) => ({ ok: false, what: detail, next: 'shoal backup ls' })),
    ...(await drillProblems(api)),
  ];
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
