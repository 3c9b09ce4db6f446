import { ShoalError } from '../../../../protocol/errors.ts';
import { fromDetail, type Message, msg } from '../../../../protocol/messages/message.ts';
import type { Command } from '../../../../protocol/schemas/commands.ts';
import type { StackBackupPlan, StackBackupRequest } from '../../../../protocol/schemas/data/stack-backup.ts';
import { runningOperationOf } from '../../../stacks/deploys/core/stacks.ts';
import { fullNameOf } from '../../../stacks/deploys/snapshots/core/stack-data.ts';
import { toNotices } from '../../../stacks/deploys/snapshots/core/start-operations.ts';
import { isError } from '../../../stacks/deploys/stack-planner.ts';
import { currentCopy } from '../../../storage/volumes/core/copies.ts';
import type { PlanContext } from '../../../workloads/apps/api.ts';
import { deployStateOf, readStack } from '../../../workloads/apps/core/stacks.ts';
import { keyOfVolume } from '../offsite/core/tasks.ts';
import { recentLosses } from '../offsite-restore/core/recent-losses.ts';
import { about, backupsOf, type SavedStack, storedStackOf } from './core/saved-stack.ts';
import type { StackBackupsDeps } from './deps.ts';
import { planData } from './plan-data.ts';
import { planRemoved } from './plan-removed.ts';
import { readSavedStack } from './read-stack.ts';

const NOTICES_MAX = 64;

type Mode = StackBackupPlan['mode'];

interface Planned {
  readonly volumes: StackBackupPlan['volumes'];
  readonly errors: readonly Message[];
  readonly notices: readonly Message[];
  command(): Promise<Command>;
}

/** Reads a stack from one of its backups, by default the latest. @throws ShoalError not-found, and the errors of `Restic` */
export function openStack(deps: StackBackupsDeps, stack: string, id: string | undefined, context: PlanContext) {
  const [backup] = backupsOf(deps.records, { stack, id, meshId: deps.meshId }, context.actor);
  if (backup === undefined) throw new ShoalError('not-found', msg('stack-backups.not-found', { stack }));
  return readSavedStack(deps, stack, backup, context);
}

/** A stack without a revision has never run, as after a restore that failed. */
function modeOf({ records }: StackBackupsDeps, stack: string, request: StackBackupRequest): Mode {
  const refuse = (detail: Message) => new ShoalError('invalid-request', detail);
  if (request.as !== undefined) {
    if (request.includeDatabases?.length || request.skipDatabases?.length)
      throw refuse(msg('stack-backups.not-for-forks'));
    return 'fork';
  }
  if (request.secrets?.length) throw refuse(msg('stack-backups.only-for-forks'));
  const record = deployStateOf(records, stack);
  const id = runningOperationOf(records, stack)?.id;
  if (id !== undefined) throw new ShoalError('in-progress', msg('stacks.in-progress', { stack, id }));
  return record?.revisions.length ? 'data' : 'stack';
}

/** Lists the data without which a restore would start something on an empty volume, or on data of two times. */
function lackedBy({ records }: StackBackupsDeps, { missing, optedOut, external }: SavedStack, mode: Mode): string[] {
  const empty = optedOut.filter(
    ({ copy }) => mode === 'fork' || (mode === 'stack' && !currentCopy(records, copy.stack, copy.volume)),
  );
  return [...missing, ...empty.map(({ copy }) => fullNameOf(copy)), ...(mode === 'fork' ? external : [])];
}

/** Says which of the replaced volumes had lost their data before the backup. The user must then choose a backup. */
function lossesIn({ records, meshId }: StackBackupsDeps, { backup }: SavedStack, { volumes }: Planned): Message[] {
  const lossBefore = recentLosses(records, [meshId, backup.meshId]);
  const replaced = new Set(volumes.map(fullNameOf));
  return backup.volumes.flatMap((each) => {
    const volume = keyOfVolume(each);
    const earlier = replaced.has(volume) ? lossBefore(each) : undefined;
    return earlier === undefined
      ? []
      : msg('offsite-restore.latest-lacks-data', { volume, earlier, latest: backup.id });
  });
}

async function planMode(
  deps: StackBackupsDeps,
  saved: SavedStack,
  mode: Mode,
  request: StackBackupRequest,
  context: PlanContext,
): Promise<Planned> {
  const { stack } = saved;
  const { as: name, secrets = [], healthyDeadlineMs } = request;
  if (name !== undefined) {
    const { forks } = deps.platform;
    const stored = storedStackOf(saved);
    const options = { name, secrets, stored, emptyVolumes: true, ...(healthyDeadlineMs && { healthyDeadlineMs }) };
    const { notices } = await forks.plan(stack, options, context);
    return {
      volumes: [],
      errors: notices.filter(isError).map(fromDetail),
      notices: notices.filter(({ level }) => level === 'warning').map(fromDetail),
      command: () => forks.command(stack, options, context),
    };
  }
  if (mode === 'stack') {
    // Its limits were in its stack record, which is gone.
    const { fork, preview } = readStack(saved.records, stack) ?? {};
    if (fork?.limits.length || preview) throw new ShoalError('conflict', msg('stack-backups.was-copy', { stack }));
    return planRemoved(deps, saved, request, context);
  }
  const { targets, errors, notices } = planData(deps, deps.records, saved, request);
  const command = async (): Promise<Command> => ({
    kind: 'stack-snapshot.restore',
    stack,
    targets: await deps.stackRestores.place(targets, context.signal),
    notices: toNotices([...saved.notices, ...notices].slice(0, NOTICES_MAX)),
  });
  return { volumes: targets, errors, notices, command };
}

/** Plans the restore of a stack from a backup. `command` throws the errors of the plan. */
export async function planRestore(
  deps: StackBackupsDeps,
  stack: string,
  request: StackBackupRequest,
  context: PlanContext,
): Promise<{ plan: StackBackupPlan; command(): Promise<Command> }> {
  const saved = await openStack(deps, stack, request.backup, context);
  const mode = modeOf(deps, stack, request);
  const planned = await planMode(deps, saved, mode, request, context);
  const lacked = request.allowMissing ? [] : lackedBy(deps, saved, mode);
  const errors = [
    ...about(lacked, (names) => msg('stack-backups.lacks', { names })),
    ...(request.backup === undefined ? lossesIn(deps, saved, planned) : []),
    ...planned.errors,
  ].slice(0, NOTICES_MAX);
  return {
    plan: {
      backup: saved.backup.id,
      startedAt: saved.backup.startedAt,
      mode,
      volumes: planned.volumes.map(({ stack, volume }) => ({ stack, volume })),
      errors: toNotices(errors),
      notices: toNotices([...saved.notices, ...planned.notices].slice(0, NOTICES_MAX)),
    },
    command: () =>
      errors.length > 0
        ? Promise.reject(new ShoalError('conflict', msg('common.lines', { lines: errors })))
        : planned.command(),
  };
}
