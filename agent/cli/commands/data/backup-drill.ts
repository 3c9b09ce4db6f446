import { type Command, Option } from 'commander';
import type { BackupSchedule, DrillResult } from '../../../../protocol/schemas/data/backups/schedule.ts';
import { usageError } from '../../cli-error.ts';
import { fetchSchedule } from '../../client/backups.ts';
import type { Handle } from '../../command-module.ts';
import { type DetachFlag, followOperation, withDetachFlag } from '../../flags/detach.ts';
import { option, repeatable } from '../../flags/option.ts';
import { healthyDeadlineOption } from '../../flags/stack.ts';
import { parseBackupId } from '../../parse/backup.ts';
import { parseName } from '../../parse/values.ts';
import type { Session } from '../../session.ts';
import { withExamples } from '../../short-help.ts';
import { scheduleText } from '../../view/backups.ts';
import { formatAge, formatDuration, printable } from '../../view/format.ts';
import { fieldLines } from '../../view/table.ts';

interface DrillFlags extends DetachFlag {
  readonly backup?: string;
  readonly from?: string;
  readonly schedule?: string;
  readonly timeZone?: string;
  readonly secret?: string[];
  readonly healthyDeadline?: number;
  readonly allowMissing?: boolean;
  readonly off?: boolean;
  readonly history?: boolean;
}

/** Adds `shoal backup drill`. */
export function addDrillCommand(backup: Command, handle: Handle): void {
  const schedule = new Option('--schedule <expression>', 'Run drills on this schedule, instead of one now');
  const command = backup
    .command('drill')
    .description("Prove a stack's backup: restore it as a fork, wait for its health checks, and remove it")
    .argument('[stack]', 'Without it, list the drills of all stacks')
    .addOption(option('--backup <id>', 'Prove this backup (default: the latest)', parseBackupId))
    .option('--from <place>', "Read only from this place: 'mesh' or a backup target")
    .addOption(schedule.conflicts(['backup', 'from', 'detach']))
    .option('--time-zone <time-zone>', 'Time zone of the schedule (default: UTC)')
    .addOption(repeatable('--secret <name>', 'Give the fork this secret, instead of a random value'))
    .addOption(healthyDeadlineOption())
    .option('--allow-missing', 'Replace NFS volumes, plugin volumes and host paths with empty volumes')
    .option('--off', 'Remove the schedule, and end the problem of a failed drill')
    .option('--history', 'Show the schedule and the last drills');
  withExamples(command, ['shoal backup drill shop', 'shoal backup drill shop --schedule @weekly']);
  handle(withDetachFlag(command), drill);
}

async function drill(session: Session, flags: DrillFlags, [name]: readonly string[]): Promise<void> {
  const { schedule: expression, timeZone, off, history, allowMissing } = flags;
  const flagCount = Object.keys(flags).length;
  if ((off || history) && flagCount > 1) throw usageError('--off and --history take no other flag');
  if (timeZone !== undefined && expression === undefined) throw usageError('--time-zone needs --schedule');
  if (name === undefined && flagCount > 0) throw usageError('a stack is required', 'shoal backup drill STACK');
  if (name === undefined) return list(session);
  const stack = parseName(name, 'stack');
  const api = await session.api();
  if (history) return printHistory(session, await fetchSchedule(api, stack));
  const options = { secrets: flags.secret, healthyDeadlineMs: flags.healthyDeadline, allowMissing };
  if (off || expression !== undefined) {
    const drill = expression === undefined ? null : { ...options, schedule: { expression, timeZone } };
    const saved = await api.call('setBackupSchedule', { body: { stack, drill } });
    const outcome = off ? 'turned off' : `scheduled; the next is at ${saved.nextDrillAt ?? 'the end of the pause'}`;
    return session.done(`drills of ${stack} ${outcome}`, saved);
  }
  const body = { ...options, isDrill: true, backup: flags.backup, place: flags.from };
  const response = await api.send('restoreStack', { params: { stack }, body });
  await followOperation(session, flags, response, 'drill passed');
  const result = (await fetchSchedule(api, stack)).drills.find(({ operationId }) => operationId === response.body.id);
  if (flags.detach || result === undefined) return;
  session.info(`drill passed: backup ${result.backup} was healthy after ${durationOf(result)}`);
}

function printRemarks(session: Session, { notices, problem }: DrillResult): void {
  for (const { detail } of notices) session.warn(detail);
  if (problem) session.info(printable(problem.detail));
}

const resultOf = (drill: DrillResult | undefined) => drill && (drill.problem ? 'failed' : 'passed');
const ageOf = (drill: DrillResult | undefined) => formatAge(drill?.finishedAt, Date.now());
const durationOf = ({ restoreMs }: DrillResult) => (restoreMs === undefined ? undefined : formatDuration(restoreMs));

function printHistory(session: Session, status: BackupSchedule): void {
  if (session.options.json) {
    session.json(status);
    return;
  }
  const { drill, nextDrillAt, drills } = status;
  const fields = [
    ['schedule', drill ? scheduleText(drill.schedule) : 'none'],
    ['next', nextDrillAt],
    ['secrets', drill?.secrets?.join(', ')],
  ] as const;
  session.lines(fieldLines(fields, session.paint));
  session.table(
    [
      { title: 'OPERATION', cell: ({ operationId }) => operationId },
      { title: 'AGE', cell: ageOf },
      { title: 'RESULT', cell: resultOf },
      { title: 'BACKUP', cell: ({ backup }) => backup },
      { title: 'RESTORE', cell: durationOf },
    ],
    drills,
    ({ operationId }) => operationId,
    'no drills',
  );
  if (drills[0]) printRemarks(session, drills[0]);
}

async function list(session: Session): Promise<void> {
  const schedules = await (await session.api()).list('listBackupSchedules');
  session.table(
    [
      { title: 'STACK', cell: ({ stack }) => stack },
      { title: 'SCHEDULE', cell: ({ drill }) => drill?.schedule.expression },
      { title: 'NEXT', cell: ({ nextDrillAt }) => nextDrillAt },
      { title: 'LAST', cell: ({ drills }) => resultOf(drills[0]) },
      { title: 'AGE', cell: ({ drills }) => ageOf(drills[0]) },
    ],
    schedules.filter(({ drill, drills }) => drill || drills.length > 0),
    ({ stack = '' }) => stack,
    'no drills; to run one: shoal backup drill STACK',
  );
}
