import { setTimeout as sleep } from 'node:timers/promises';
import type { Command } from 'commander';
import { exitCodes } from '../../../../protocol/errors.ts';
import type { Drill, StackDrills } from '../../../../protocol/schemas/data/drill.ts';
import { CliError, usageError } from '../../cli-error.ts';
import type { Handle } from '../../command-module.ts';
import { repeatable } from '../../flags/option.ts';
import { healthyDeadlineOption } from '../../flags/stack.ts';
import { parseName } from '../../parse/values.ts';
import type { Session } from '../../session.ts';
import { formatAge, formatDuration, printable, printableLine } from '../../view/format.ts';
import { fieldLines } from '../../view/table.ts';

const POLL_MS = 500;

interface DrillFlags {
  readonly schedule?: string;
  readonly timeZone?: string;
  readonly secret?: string[];
  readonly healthyDeadline?: number;
  readonly allowMissing?: boolean;
  readonly off?: boolean;
  readonly cancel?: boolean;
  readonly history?: boolean;
  readonly detach?: boolean;
}

/** Adds `shoal backup drill`. */
export function addDrillCommand(backup: Command, handle: Handle): void {
  const command = backup
    .command('drill')
    .description("Prove a stack's latest backup: restore it as a fork, wait for its health checks, and remove it")
    .argument('[stack]', 'Without it, list the drills of all stacks')
    .option('--schedule <expression>', 'Run drills on this schedule, such as @weekly, instead of one now')
    .option('--time-zone <time-zone>', 'Time zone of the schedule (default: UTC)')
    .addOption(repeatable('--secret <name>', 'Give the copy this secret, instead of a random value'))
    .addOption(healthyDeadlineOption())
    .option('--allow-missing', 'Replace NFS volumes, plugin volumes and host paths with empty volumes')
    .option('--off', 'Remove the schedule, and end the incident of a failed drill')
    .option('--cancel', 'Cancel the running drill')
    .option('--history', 'Show the schedule and the last drills')
    .option('-d, --detach', 'Exit without waiting');
  handle(command, drill);
}

async function drill(session: Session, flags: DrillFlags, [name]: readonly string[]): Promise<void> {
  const { schedule: expression, timeZone, off, cancel, history, detach } = flags;
  const body = { secrets: flags.secret, healthyDeadlineMs: flags.healthyDeadline, allowMissing: flags.allowMissing };
  const isStart = [expression, detach, ...Object.values(body)].some((value) => value !== undefined);
  const actions = [isStart, off, cancel, history].filter(Boolean).length;
  if (actions > 1) throw usageError('--off, --cancel and --history take no other flag');
  if (timeZone !== undefined && expression === undefined) throw usageError('--time-zone needs --schedule');
  if (name === undefined && actions > 0) throw usageError('a stack is required', 'shoal backup drill STACK');
  if (name === undefined) return list(session);
  const [params, api] = [{ stack: parseName(name, 'stack') }, await session.api()];
  if (off) return session.done(`drills of ${name} turned off`, await api.call('deleteDrillSchedule', { params }));
  if (cancel) return session.done(`drill of ${name} cancelled`, await api.call('cancelDrill', { params, body: {} }));
  if (history) return printHistory(session, await drillsOf(session, params.stack));
  if (expression !== undefined) {
    const status = await api.call('putDrillSchedule', {
      params,
      body: { ...body, schedule: { expression, timeZone } },
    });
    return session.done(
      `drills of ${name} scheduled; the next is at ${status.nextAt ?? 'the end of the pause'}`,
      status,
    );
  }
  const [started] = (await api.call('startDrill', { params, body })).drills;
  if (detach || started === undefined)
    return session.done(`drill queued; to see its result: shoal backup drill ${name} --history`, started);
  await follow(session, started);
}

async function drillsOf(session: Session, stack: string): Promise<StackDrills> {
  const [found] = await (await session.api()).list('listDrills', { query: { stack } });
  return found ?? { stack, drills: [], problems: [] };
}

const activityOf = ({ phase, backup, copy, operationId }: Drill): string =>
  ({
    waiting: 'waiting for its turn',
    restoring: operationId
      ? `restoring backup ${backup} as ${copy} (shoal op watch ${operationId})`
      : 'reading the backup',
    removing: 'removing the copy',
    done: '',
  })[phase];

async function follow(session: Session, started: Drill): Promise<void> {
  const { stack, number } = started;
  let [current, shown] = [started, ''];
  while (current.phase !== 'done') {
    if (activityOf(current) !== shown) session.info(activityOf(current));
    shown = activityOf(current);
    await sleep(POLL_MS);
    const found = (await drillsOf(session, stack)).drills.find((each) => each.number === number);
    if (found === undefined) throw new CliError(exitCodes.notFound, `drill ${number} of ${stack} no longer exists`);
    current = found;
  }
  const { result, backup, restoreMs = 0, problem } = current;
  printNotices(session, current);
  if (result === 'passed')
    return session.done(
      `drill passed: ${stack} was healthy ${formatDuration(restoreMs)} after the restore of ${backup} began`,
      current,
    );
  if (session.options.json) session.json(current);
  throw new CliError(exitCodes.failed, `drill ${result}${problem ? `: ${printable(problem.detail)}` : ''}`);
}

function printNotices(session: Session, { notices }: Drill): void {
  for (const { detail } of notices) session.info(session.paint('busy', `warning: ${printableLine(detail)}`));
}

const resultOf = (drill: Drill | undefined) => drill?.result ?? drill?.phase;
const ageOf = (drill: Drill | undefined) => drill && formatAge(drill.createdAt, Date.now());

function printHistory(session: Session, status: StackDrills): void {
  if (session.options.json) {
    session.json(status);
    return;
  }
  const { schedule, nextAt, drills, problems } = status;
  const fields = [
    ['schedule', schedule ? `${schedule.schedule.expression} (${schedule.schedule.timeZone ?? 'UTC'})` : 'none'],
    ['next', nextAt],
    ['secrets', schedule?.secrets?.join(', ')],
  ] as const;
  session.lines(fieldLines(fields, session.paint));
  session.table(
    [
      { title: 'DRILL', cell: ({ number }) => number },
      { title: 'AGE', cell: ageOf },
      { title: 'RESULT', cell: resultOf },
      { title: 'BACKUP', cell: ({ backup }) => backup },
      { title: 'RESTORE', cell: ({ restoreMs }) => (restoreMs === undefined ? undefined : formatDuration(restoreMs)) },
      { title: 'FAILED APP', cell: ({ failedApp }) => failedApp },
    ],
    drills,
    ({ number }) => String(number),
    'no drills',
  );
  if (drills[0]) printNotices(session, drills[0]);
  for (const { detail } of problems) session.info(printable(detail));
}

async function list(session: Session): Promise<void> {
  session.table(
    [
      { title: 'STACK', cell: ({ stack }) => stack },
      { title: 'SCHEDULE', cell: ({ schedule }) => schedule?.schedule.expression },
      { title: 'NEXT', cell: ({ nextAt }) => nextAt },
      { title: 'LAST', cell: ({ drills }) => resultOf(drills[0]) },
      { title: 'AGE', cell: ({ drills }) => ageOf(drills[0]) },
      { title: 'INCIDENTS', cell: ({ problems }) => problems.map(({ kind }) => kind).join(',') || undefined },
    ],
    await (await session.api()).list('listDrills'),
    ({ stack }) => stack,
    'no drills; to run one: shoal backup drill STACK',
  );
}
