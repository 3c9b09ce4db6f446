import { isAborted, ShoalError } from '../../../../protocol/errors.ts';
import { fromDetail, msg, toDetail } from '../../../../protocol/messages/message.ts';
import type { BackupRecord } from '../../../../protocol/schemas/data/backups/backup.ts';
import type { DrillInput, DrillResult } from '../../../../protocol/schemas/data/backups/schedule.ts';
import { IN_MESH } from '../../../../protocol/schemas/data/backups/stored-data.ts';
import { withoutInternals } from '../../../../protocol/stacks/internal-names.ts';
import { ownerOf } from '../../../foundation/access/core/access.ts';
import { type CatalogView, timestamp } from '../../../foundation/catalog/core/verdict.ts';
import { outsidePauseOf } from '../../../foundation/hosts/core/outside-pause.ts';
import { elapsedMs } from '../../../foundation/lib/elapsed.ts';
import type { Op } from '../../../foundation/operations/op.ts';
import { defineOperation } from '../../../foundation/operations/operation-kind.ts';
import type { StepScope } from '../../../foundation/operations/step-scope.ts';
import { failureOf, LONG_TIMEOUT } from '../../../foundation/operations/steps.ts';
import { inventoryOf } from '../../../stacks/deploys/core/inventory.ts';
import { readStack } from '../../../workloads/apps/core/stacks.ts';
import { HEALTHY_DEADLINE_MS } from '../../../workloads/runtime/core/startup.ts';
import { backupsOf } from '../core/backups.ts';
import { isOffSite } from '../core/places.ts';
import type { RestoresApi } from '../restore/api.ts';
import { drillActorOf, forgetCopy, removeCopy, startCopy } from '../restore/temporary-fork.ts';
import { schedulesUsing } from '../schedules/core/schedules.ts';
import type { SchedulesDeps } from '../schedules/deps.ts';
import { drillOperation, drillsInTurn, isBackupComing, takingTurnsOf } from './core/decisions.ts';
import { canDrill, resultWrite } from './core/results.ts';
import { DRILLS_STEWARD_KEY } from './records.ts';

const HOUR_MS = 3_600_000;
const DRILL_HOURS_MAX = 12;

export type DrillsDeps = SchedulesDeps & { readonly platform: RestoresApi };
type Input = DrillInput & { readonly copy: string };

/** The backup before the release command of a stack's first deploy has no apps that a drill could start. */
const isOfWholeStack = ({ cause, only, deploy }: BackupRecord): boolean =>
  !['restore', 'fork', 'upload'].includes(cause) && !only && (cause !== 'release-command' || deploy !== undefined);

/** Finds the backup that a drill proves. By default that is the latest one in the place where the schedule keeps them. */
function findBackupToProve(view: CatalogView, stack: string, { backup, place }: DrillInput): BackupRecord | undefined {
  const all = backupsOf(view, stack, drillActorOf(view, stack)).filter(
    (each) =>
      (place === undefined || each.places.includes(place)) &&
      (backup === undefined ? isOfWholeStack(each) : each.id === backup),
  );
  // Default backups in the mesh are often newer, and must not keep the off-site ones from being proven.
  return all.find(({ places }) => places.some((name) => isOffSite(name) && schedulesUsing(view, name))) ?? all[0];
}

/** Checks whether a due drill has nothing to prove yet, but soon will. */
export const awaitsFirstBackup = (view: CatalogView, stack: string, nowMs: number): boolean =>
  isBackupComing(view, stack, nowMs) && findBackupToProve(view, stack, {}) === undefined;

/** Like `findBackupToProve`. @throws ShoalError not-found */
export function backupToProve(view: CatalogView, stack: string, input: DrillInput): BackupRecord {
  const found = findBackupToProve(view, stack, input);
  if (found === undefined) throw new ShoalError('not-found', msg('drills.no-backup', { stack }));
  return found;
}

/** Defines the operation that restores a backup as a fork, records whether that becomes healthy, and removes it. */
export const defineDrill = (deps: DrillsDeps) =>
  defineOperation(drillOperation, {
    stewardKey: () => DRILLS_STEWARD_KEY,
    quorum: 'majority',
    actor: ({ stack = '' }) => drillActorOf(deps.records, stack),
    plan: () => ['wait-for-drills', 'prove-backup', 'remove-copy'],
    async run(op) {
      const { records, clock } = deps;
      const { copy } = op.input;
      const found: Pick<DrillResult, 'backup' | 'restoreMs' | 'notices'> = { notices: [] };
      op.atEnd(({ id: operationId, problem }) => {
        const finishedAt = timestamp({ nowMs: clock.nowMs() });
        const failure = problem && { problem: toDetail(withoutInternals(fromDetail(problem)), 4_096) };
        const result = problem && isAborted(problem) ? undefined : { ...found, ...failure, operationId, finishedAt };
        const results = readStack(records, op.stack) ? [resultWrite(records, op.stack, finishedAt, result)] : [];
        return [...results, ...forgetCopy(records, copy)];
      });
      const turn = await op.step('wait-for-drills', (step) => beginDrill(deps, op, step));
      found.backup = turn.backup;
      const remove = (step: StepScope) => removeCopy(records, step, copy);
      op.undo('remove-copy', remove);
      Object.assign(found, await op.step('prove-backup', (step) => prove(deps, op, step, turn)));
      await op.commit();
      // The backup is proven all the same. A copy that stays is a problem of its own.
      await failureOf(op.step('remove-copy', remove));
    },
  });

/** Waits until the operation of a step may start its temporary fork. */
export async function awaitTurn(records: CatalogView, step: StepScope): Promise<void> {
  const inTurn = () => drillsInTurn(takingTurnsOf(records), ({ stack = '' }) => ownerOf(records, 'stack', stack));
  await step.wait(msg('drills.waiting'), () => inTurn().some(({ id }) => id === step.record.id), LONG_TIMEOUT);
}

async function beginDrill({ records, clock }: DrillsDeps, op: Op<Input>, step: StepScope) {
  await awaitTurn(records, step);
  return { backup: backupToProve(records, op.stack, op.input).id, startedMs: clock.nowMs() };
}

async function prove(deps: DrillsDeps, op: Op<Input>, step: StepScope, turn: { backup: string; startedMs: number }) {
  const { records, platform, view, clock } = deps;
  const { copy, ...options } = op.input;
  const record = backupToProve(records, op.stack, turn);
  const defaults = { place: record.places.find(isOffSite) ?? IN_MESH, healthyDeadlineMs: HEALTHY_DEADLINE_MS };
  const request = { ...defaults, ...options, backup: record.id, as: copy };
  const id = await startCopy(records, platform.restores, step, request);
  await step.join(id, () => {
    if (outsidePauseOf(records) || !canDrill(records, op.stack))
      throw new ShoalError('interrupted', msg('drills.interrupted'));
    if (elapsedMs(clock, turn.startedMs) > DRILL_HOURS_MAX * HOUR_MS)
      throw new ShoalError('timeout', msg('drills.too-slow', { hours: DRILL_HOURS_MAX }));
  });
  const unchecked = inventoryOf(records, copy).apps.filter(
    (name) => !view.containersOf(copy, name).some(({ health }) => health === 'healthy'),
  );
  const empty = [...record.leftOut, ...record.volumes.filter(({ isEmpty }) => isEmpty)].map(({ name }) => name);
  const notices = [
    ...(empty.length > 0 ? [msg('drills.empty', { names: empty })] : []),
    ...(unchecked.length > 0 ? [msg('drills.unchecked', { names: unchecked })] : []),
  ];
  for (const notice of notices) op.note(notice);
  const restoreMs = Math.max(0, Math.round(elapsedMs(clock, turn.startedMs)));
  return { restoreMs, notices: notices.map((notice) => toDetail(notice, 512)) };
}
