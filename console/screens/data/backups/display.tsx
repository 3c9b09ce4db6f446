import type { ApiQuery } from '../../../../protocol/api-client.ts';
import type { Backup, LeftOut } from '../../../../protocol/schemas/data/backups/backup.ts';
import { IN_MESH } from '../../../../protocol/schemas/data/backups/stored-data.ts';
import { formatDateTime } from '../../../format/time.ts';
import { linkTo } from '../../../store/link.ts';
import { can } from '../../../store/permissions.ts';
import { useItem, useList } from '../../../store/resource.ts';
import { goTo } from '../../../store/router.ts';
import { backupText as text } from '../../../text/backup-text.ts';
import { detailText, language } from '../../../text/text.ts';

/** The time of the next backup and the problems of a target change without a notification. */
const POLL_MS = 60_000;

export const backupKey = ({ id, stack }: Backup): string => `${id}/${stack}`;

export const useBackups = (query: ApiQuery<'listBackups'>) =>
  useList('listBackups', { query, topics: ['volumes', 'operations'], keyOf: backupKey });

export const useBackupTargets = () =>
  useList('listBackupTargets', { topics: ['volumes'], keyOf: ({ name }) => name, pollMs: POLL_MS });

/** Loads the schedule of a stack, or that of the mesh, which only mesh admins get. */
export function useSchedule(stack?: string) {
  const { value, problem } = useItem('listBackupSchedules', {
    query: { stack },
    topics: ['volumes', 'hosts', 'operations'],
    pollMs: POLL_MS,
  });
  return { schedule: value?.items.find((each) => each.stack === stack), problem };
}

/** Only mesh admins manage targets and the backups of the whole mesh. */
export const isMeshAdmin = (): boolean => can('backup-target.put');

export const timeOf = (at: string): string => formatDateTime(at, language.value);

export const placeLabel = (name: string): string => (name === IN_MESH ? text('mesh') : text('offSite', { name }));

/** Opens the page of the operation that a request starts. */
export const follow = async (started: Promise<{ readonly id: string }>): Promise<void> =>
  goTo(linkTo(['operations', (await started).id]));

export const leftOutNotice = ({ reason, stack, name }: LeftOut) => ({
  detail: text('leftOut', { name: `${stack} · ${name}`, reason: text(`leftOut.${reason}`) }),
});

/** Lists everything that a backup lacks. */
export const noticesOf = ({ failed, leftOut, notices = [] }: Backup) => [
  ...failed.map((each) => ({ detail: `${each.name}: ${detailText(each)}` })),
  ...leftOut.map(leftOutNotice),
  ...notices,
];
