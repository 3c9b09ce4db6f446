import type { BackupTarget } from '../../protocol/schemas/data/backup-target.ts';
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

const problemsOf = (targets: readonly BackupTarget[] = []): string[] =>
  targets.flatMap(({ problems }) => problems.map(({ detail }) => detail));

/** Returns the problems of the off-site backups and of drills, if the user may see them. */
export async function backupProblems(api: Api): Promise<string[]> {
  const [targets, drills] = await Promise.all([api.list('listBackupTargets').catch(ignoreRefusal), drillProblems(api)]);
  return [...problemsOf(targets), ...drills.map(({ what }) => what)];
}

/** Returns the checks of `shoal doctor` for off-site backups. A mesh without a schedule has only those of manual backups. */
export async function backupChecks(api: Api) {
  const targets = await api.list('listBackupTargets').catch(ignoreRefusal);
  const problems = [
    ...problemsOf(targets).map((what) => ({ ok: false, what, next: 'shoal backup ls' })),
    ...(await drillProblems(api)),
  ];
  const schedule = targets?.length ? (await api.call('getSettings'))['backup-schedule'] : undefined;
  if (schedule === undefined) return problems;
  const { unreachable } = await api.call('checkBackupHosts');
  return [
    ...(problems.length > 0 ? problems : [{ ok: true, what: `next backup to ${schedule.target}: ${schedule.nextAt}` }]),
    ...unreachable.map(({ hostName, detail }) => ({ ok: false, what: `backups on ${hostName}: ${detail}` })),
    ...schedule.leftOut.map((each) => ({ ok: true, isWarning: true, what: `not backed up: ${leftOutText(each)}` })),
  ];
}
